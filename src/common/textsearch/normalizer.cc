#include "common/textsearch/normalizer.h"

#include <libstemmer.h>

#include <algorithm>

#include "common/types/case_folding.h"
#include "common/types/search/tsvector.h"

namespace helios::textsearch {

Normalizer::Normalizer() = default;
Normalizer::~Normalizer() = default;

void Normalizer::StemmerDeleter::operator()(sb_stemmer* stemmer) const {
  sb_stemmer_delete(stemmer);
}

Normalizer::Prepared& Normalizer::Prepare(const Dictionary& dictionary) {
  const auto [found, is_new] = prepared_.try_emplace(dictionary.oid);
  Prepared& prepared = found->second;
  if (!is_new) return prepared;
  if (!dictionary.language.empty()) {
    prepared.stemmer.reset(sb_stemmer_new(std::string(dictionary.language).c_str(), "UTF_8"));
    HELIOS_CHECK(prepared.stemmer != nullptr);
  }
  for (std::string_view rest = dictionary.stop_words; !rest.empty();) {
    const size_t end = std::min(rest.find(' '), rest.size());
    prepared.stop_words.insert(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return prepared;
}

Result<const Configuration*> Normalizer::RequireConfiguration(Oid oid, const TypeLookup* lookup) {
  if (const Configuration* built_in = FindConfiguration(oid)) return built_in;
  if (const auto known = configurations_.find(oid); known != configurations_.end())
    return &known->second;
  const auto* const users = dynamic_cast<const UserDefinitions*>(lookup);
  auto found = users == nullptr ? std::nullopt : users->FindSearchConfiguration(oid);
  if (found.has_value()) return &(configurations_[oid] = std::move(*found));
  return Error(ErrorCode::kUndefinedObject)
      .Message("text search configuration with OID {} does not exist", oid);
}

Result<Dictionary> RequireDictionary(Oid oid, const TypeLookup* lookup) {
  if (const Dictionary* built_in = FindDictionary(oid)) return *built_in;
  const auto* const users = dynamic_cast<const UserDefinitions*>(lookup);
  const auto found = users == nullptr ? std::nullopt : users->FindSearchDictionary(oid);
  if (found.has_value()) return *found;
  return Error(ErrorCode::kUndefinedObject)
      .Message("text search dictionary with OID {} does not exist", oid);
}

Normalizer::Answer Normalizer::Normalize(const Configuration& configuration, const Token& token) {
  std::optional<std::string> filtered;
  for (const Dictionary& dictionary : configuration.DictionariesOf(token.type)) {
    Answer answer = Normalize(dictionary, filtered.has_value() ? *filtered : token.text);
    if (!answer.is_known) continue;
    if (dictionary.method != kUnaccentTemplate) return answer;
    filtered = std::move(answer.lexeme);
  }
  return {};
}

Normalizer::Answer Normalizer::Normalize(const Dictionary& dictionary, std::string_view word) {
  if (dictionary.method == kUnaccentTemplate) {
    if (!unaccenter_.has_value()) unaccenter_.emplace();
    std::string plain = unaccenter_->Run(word);
    return plain == word ? Answer() : Answer{true, std::move(plain)};
  }
  // What is longer is no word of a language. Some stemmers take a time that grows faster than it.
  constexpr size_t kStemmedBytesMax = 1000;
  std::string lexeme = LowerText(word);
  Prepared& prepared = Prepare(dictionary);
  const bool is_stemmed = prepared.stemmer != nullptr;
  if (is_stemmed && word.size() > kStemmedBytesMax) return {true, std::move(lexeme)};
  if (lexeme.empty() || prepared.stop_words.contains(lexeme)) return {true};
  if (!dictionary.accepts) return {};
  if (!is_stemmed) return {true, std::move(lexeme)};
  const sb_symbol* const stem =
      sb_stemmer_stem(prepared.stemmer.get(), reinterpret_cast<const sb_symbol*>(lexeme.data()),
                      static_cast<int>(lexeme.size()));
  HELIOS_CHECK(stem != nullptr);
  const int length = sb_stemmer_length(prepared.stemmer.get());
  // Of some words nothing is left: they stay as they are.
  if (length > 0) lexeme.assign(reinterpret_cast<const char*>(stem), static_cast<size_t>(length));
  return {true, std::move(lexeme)};
}

void Normalizer::AppendWords(const Configuration& configuration, std::string_view text,
                             uint32_t* place, std::vector<PlacedWord>* words) {
  WordParser parser(text);
  for (Token token; parser.Next(&token);) {
    if (token.text.size() > kLexemeBytesMax) continue;
    auto [is_known, lexeme] = Normalize(configuration, token);
    if (is_known) ++*place;
    if (lexeme.has_value()) words->push_back({std::move(*lexeme), *place});
  }
}

Result<QueryNodes> Normalizer::MakeQuery(const Configuration& configuration, std::string_view text,
                                         QuerySyntax syntax, QueryNode::Kind joint) {
  const AddQueryWord add = [&](const QueryNode& written, QueryNodes* nodes) {
    std::vector<PlacedWord> words;
    uint32_t place = 0;
    AppendWords(configuration, written.word, &place, &words);
    const auto join = [&] {
      QueryNode& node = nodes->emplace_back();
      node.kind = joint;
      node.distance = joint == QueryNode::Kind::kPhrase ? 1 : 0;
    };
    if (words.empty()) nodes->emplace_back().kind = QueryNode::Kind::kStopWord;
    uint32_t last = 0;
    for (PlacedWord& word : words) {
      // Stop words between two others count as places of a phrase.
      for (; last > 0 && last + 1 < word.place; ++last) {
        nodes->emplace_back().kind = QueryNode::Kind::kStopWord;
        join();
      }
      QueryNode& node = nodes->emplace_back();
      node.is_prefix = written.is_prefix;
      node.weights = written.weights;
      node.word = std::move(word.word);
      if (last > 0) join();
      last = word.place;
    }
    return Status::Ok();
  };
  HELIOS_TRY(QueryNodes nodes, ParseQueryNodes(text, syntax, add));
  return WithoutStopWords(std::move(nodes));
}

Result<std::string> MakeDocument(std::vector<PlacedWord> words) {
  std::ranges::stable_sort(words, [](const PlacedWord& a, const PlacedWord& b) {
    return a.word != b.word ? a.word < b.word : a.place < b.place;
  });
  std::vector<Lexeme> lexemes;
  for (PlacedWord& word : words) {
    if (lexemes.empty() || lexemes.back().word != word.word) {
      lexemes.push_back({std::move(word.word), {}});
    }
    std::vector<LexemePosition>& positions = lexemes.back().positions;
    const LexemePosition position(word.place, 0);
    // One less than a tsvector may have: so many does PostgreSQL keep of a text.
    if (positions.size() < kLexemePositionsMax - 1 &&
        (positions.empty() || positions.back() != position)) {
      positions.push_back(position);
    }
  }
  return MakeTsvector(lexemes);
}

}  // namespace helios::textsearch
