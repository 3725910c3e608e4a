// Operators and functions of the types tsvector and tsquery.

#include <algorithm>
#include <iterator>

#include "common/expr/internal/text_rows.h"
#include "common/expr/internal/text_search_functions.h"
#include "common/expr/kernel/array_values.h"
#include "common/expr/kernel/kernel.h"
#include "common/types/search/match.h"

namespace helios::expr {
namespace {

using Kind = QueryNode::Kind;

// --- documents

int32_t CountLexemes(std::string_view document) {
  return static_cast<int32_t>(TsvectorReader(document).size());
}

Result<std::string> Strip(std::string_view document) {
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  for (Lexeme& lexeme : lexemes) lexeme.positions.clear();
  return MakeTsvector(lexemes);
}

Result<uint32_t> ParseWeight(std::string_view letter) {
  const int weight = letter.size() == 1 ? WeightOfLetter(letter[0]) : -1;
  if (weight >= 0) return static_cast<uint32_t>(weight);
  const int shown = letter.empty() ? 0 : static_cast<int>(letter[0]);
  return Error(ErrorCode::kInternal).Message("unrecognized weight: {}", shown);
}

void SetWeight(uint32_t weight, Lexeme* lexeme) {
  for (LexemePosition& position : lexeme->positions) position = {position.place(), weight};
}

Result<std::string> SetWeights(std::string_view document, std::string_view letter) {
  HELIOS_TRY(const uint32_t weight, ParseWeight(letter));
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  for (Lexeme& lexeme : lexemes) SetWeight(weight, &lexeme);
  return MakeTsvector(lexemes);
}

Result<std::string> SetWeightsOf(std::string_view document, std::string_view letter,
                                 std::string_view words) {
  HELIOS_TRY(const uint32_t weight, ParseWeight(letter));
  const std::vector<std::string> chosen = TextElements(words);
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  for (Lexeme& lexeme : lexemes) {
    if (std::ranges::find(chosen, lexeme.word) != chosen.end()) SetWeight(weight, &lexeme);
  }
  return MakeTsvector(lexemes);
}

Result<std::string> DeleteWord(std::string_view document, std::string_view word) {
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  std::erase_if(lexemes, [word](const Lexeme& lexeme) { return lexeme.word == word; });
  return MakeTsvector(lexemes);
}
Result<std::string> DeleteWords(std::string_view document, std::string_view words) {
  const std::vector<std::string> dropped = TextElements(words);
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  std::erase_if(lexemes, [&dropped](const Lexeme& lexeme) {
    return std::ranges::find(dropped, lexeme.word) != dropped.end();
  });
  return MakeTsvector(lexemes);
}

Result<std::string> Filter(std::string_view document, std::string_view letters) {
  const ArrayReader array(letters);
  uint32_t kept = 0;
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) {
      return Error(ErrorCode::kNullNotAllowed).Message("weight array may not contain nulls");
    }
    const Result<uint32_t> weight = ParseWeight(array.Bytes(i));
    if (!weight.ok()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("unrecognized weight: \"{}\"", array.Bytes(i));
    }
    kept |= 1u << *weight;
  }
  std::vector<Lexeme> lexemes = ReadTsvector(document);
  for (Lexeme& lexeme : lexemes) {
    std::erase_if(lexeme.positions,
                  [kept](LexemePosition position) { return (kept >> position.weight() & 1) == 0; });
  }
  std::erase_if(lexemes, [](const Lexeme& lexeme) { return lexeme.positions.empty(); });
  return MakeTsvector(lexemes);
}

// Adds positions of the second of two documents behind those of the first.
void AppendBehind(const std::vector<LexemePosition>& positions, uint32_t offset,
                  std::vector<LexemePosition>* to) {
  for (const LexemePosition position : positions) {
    if (to->size() >= kLexemePositionsMax ||
        (!to->empty() && to->back().place() == LexemePosition::kPlaceMax)) {
      break;
    }
    to->emplace_back(position.place() + offset, position.weight());
  }
}

Result<std::string> Concatenate(std::string_view left, std::string_view right) {
  std::vector<Lexeme> first = ReadTsvector(left);
  std::vector<Lexeme> second = ReadTsvector(right);
  uint32_t offset = 0;
  for (const Lexeme& lexeme : first) {
    if (!lexeme.positions.empty()) offset = std::max(offset, lexeme.positions.back().place());
  }
  std::vector<Lexeme> joined;
  joined.reserve(first.size() + second.size());
  auto from_first = first.begin();
  for (Lexeme& lexeme : second) {
    while (from_first != first.end() && from_first->word < lexeme.word) {
      joined.push_back(std::move(*from_first++));
    }
    const bool is_in_both = from_first != first.end() && from_first->word == lexeme.word;
    Lexeme& added = joined.emplace_back();
    if (is_in_both) {
      added = std::move(*from_first++);
    } else {
      added.word = std::move(lexeme.word);
    }
    AppendBehind(lexeme.positions, offset, &added.positions);
  }
  std::move(from_first, first.end(), std::back_inserter(joined));
  return MakeTsvector(joined);
}

std::string ToArray(std::string_view document) {
  const TsvectorReader reader(document);
  ArrayBuilder array(type_oid::kText);
  for (uint32_t i = 0; i < reader.size(); ++i) array.AddBytes(reader.word(i));
  return array.Finish();
}
Result<std::string> FromArray(std::string_view words) {
  const ArrayReader array(words);
  std::vector<Lexeme> lexemes;
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) {
      return Error(ErrorCode::kNullNotAllowed).Message("lexeme array may not contain nulls");
    }
    const std::string_view word = array.Bytes(i);
    if (word.empty()) {
      return Error(ErrorCode::kZeroLengthCharacterString)
          .Message("lexeme array may not contain empty strings");
    }
    if (word.size() > kLexemeBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("word is too long ({} bytes, max {} bytes)", word.size(), kLexemeBytesMax);
    }
    lexemes.push_back({std::string(word), {}});
  }
  return MakeTsvectorOfUnsorted(std::move(lexemes));
}

// --- queries

template <Kind kKind>
std::string Join(std::string_view left, std::string_view right) {
  if (left.empty()) return std::string(right);
  if (right.empty()) return std::string(left);
  QueryNode node;
  node.kind = kKind;
  return std::string(left) + std::string(right) + MakeTsquery({node});
}
Result<std::string> JoinPhrase(std::string_view left, std::string_view right, int32_t distance) {
  if (distance < 0 || distance > static_cast<int32_t>(kPhraseDistanceMax)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message(
            "distance in phrase operator must be an integer value between zero and {} inclusive",
            kPhraseDistanceMax);
  }
  if (left.empty()) return std::string(right);
  if (right.empty()) return std::string(left);
  QueryNode node;
  node.kind = Kind::kPhrase;
  node.distance = static_cast<uint16_t>(distance);
  return std::string(left) + std::string(right) + MakeTsquery({node});
}
Result<std::string> JoinNeighbours(std::string_view left, std::string_view right) {
  return JoinPhrase(left, right, 1);
}
std::string Negate(std::string_view query) {
  if (query.empty()) return "";
  QueryNode node;
  node.kind = Kind::kNot;
  return std::string(query) + MakeTsquery({node});
}

int32_t CountNodes(std::string_view query) {
  return static_cast<int32_t>(ReadTsquery(query).size());
}

// What an index can look for: negated words, and what they leave open, are left out.
std::string ShowSearched(std::string_view query) {
  if (query.empty()) return "";
  struct Part {
    size_t begin;
    bool is_open;
  };
  QueryNodes kept;
  std::vector<Part> parts;
  for (QueryNode& node : ReadTsquery(query)) {
    if (!node.is_operator()) {
      parts.push_back({kept.size(), false});
      kept.push_back(std::move(node));
      continue;
    }
    const Part right = parts.back();
    if (node.kind != Kind::kNot) parts.pop_back();
    Part& part = parts.back();
    const bool has_both = !part.is_open && !right.is_open;
    if (node.kind == Kind::kNot || (node.kind == Kind::kOr && !has_both)) {
      kept.resize(part.begin);
      part.is_open = true;
    } else {
      part.is_open = part.is_open && right.is_open;
      if (has_both) kept.push_back(std::move(node));
    }
  }
  if (kept.empty()) return "T";
  std::string shown;
  FormatQueryNodes(kept, &shown);
  return shown;
}

std::vector<std::string> WordsOf(std::string_view query) {
  std::vector<std::string> words;
  for (QueryNode& node : ReadTsquery(query)) {
    if (node.kind == Kind::kWord) words.push_back(std::move(node.word));
  }
  std::ranges::sort(words);
  return words;
}
bool HasWordsOf(std::string_view query, std::string_view other) {
  const std::vector<std::string> words = WordsOf(query);
  return std::ranges::all_of(WordsOf(other), [&words](const std::string& word) {
    return std::ranges::binary_search(words, word);
  });
}
bool HasWordsIn(std::string_view query, std::string_view other) { return HasWordsOf(other, query); }

// --- both

// The query of a call, which is the same for most rows.
const QueryNodes& NodesOf(FunctionCall& call, std::string_view query) {
  struct Known {
    bool is_read = false;
    std::string value;
    QueryNodes nodes;
  };
  Known& known = CallState<Known>(call);
  if (!known.is_read || known.value != query)
    known = {true, std::string(query), ReadTsquery(query)};
  return known.nodes;
}

bool Matches(FunctionCall& call, std::string_view document, std::string_view query) {
  return MatchesQuery(document, NodesOf(call, query));
}
bool IsMatched(FunctionCall& call, std::string_view query, std::string_view document) {
  return MatchesQuery(document, NodesOf(call, query));
}

using RankFunction = float (*)(const float*, std::string_view, const QueryNodes&, int32_t);

template <RankFunction kRank>
float RankNormalized(FunctionCall& call, std::string_view document, std::string_view query,
                     int32_t normalization) {
  return kRank(kDefaultRankWeights, document, NodesOf(call, query), normalization);
}
template <RankFunction kRank>
float Rank(FunctionCall& call, std::string_view document, std::string_view query) {
  return RankNormalized<kRank>(call, document, query, 0);
}

template <RankFunction kRank>
Result<float> RankWeightedNormalized(FunctionCall& call, std::string_view written,
                                     std::string_view document, std::string_view query,
                                     int32_t normalization) {
  const ArrayReader array(written);
  constexpr uint32_t kCount = std::size(kDefaultRankWeights);
  if (array.dimension_count() != 1) {
    return Error(ErrorCode::kArraySubscriptError)
        .Message("array of weight must be one-dimensional");
  }
  if (array.size() < kCount) {
    return Error(ErrorCode::kArraySubscriptError).Message("array of weight is too short");
  }
  if (array.has_nulls()) {
    return Error(ErrorCode::kNullNotAllowed).Message("array of weight must not contain nulls");
  }
  float weights[kCount];
  for (uint32_t i = 0; i < kCount; ++i) {
    const auto weight = array.Fixed<float>(i);
    weights[i] = weight >= 0 ? weight : kDefaultRankWeights[i];
    if (weights[i] > 1) {
      return Error(ErrorCode::kInvalidParameterValue).Message("weight out of range");
    }
  }
  return kRank(weights, document, NodesOf(call, query), normalization);
}
template <RankFunction kRank>
Result<float> RankWeighted(FunctionCall& call, std::string_view written, std::string_view document,
                           std::string_view query) {
  return RankWeightedNormalized<kRank>(call, written, document, query, 0);
}

constexpr KernelEntry kKernels[] = {
    {"tsvector_length", Map<CountLexemes>},
    {"tsvector_strip", Map<Strip>},
    {"tsvector_setweight", Map<SetWeights>},
    {"tsvector_setweight_by_filter", Map<SetWeightsOf>},
    {"tsvector_delete_str", Map<DeleteWord>},
    {"tsvector_delete_arr", Map<DeleteWords>},
    {"tsvector_filter", Map<Filter>},
    {"tsvector_concat", Map<Concatenate>},
    {"tsvector_to_array", Map<ToArray>},
    {"array_to_tsvector", Map<FromArray>},
    {"tsquery_and", Map<Join<Kind::kAnd>>},
    {"tsquery_or", Map<Join<Kind::kOr>>},
    {"tsquery_phrase", Map<JoinNeighbours>},
    {"tsquery_phrase_distance", Map<JoinPhrase>},
    {"tsquery_not", Map<Negate>},
    {"tsquery_numnode", Map<CountNodes>},
    {"tsquerytree", Map<ShowSearched>},
    {"tsq_mcontains", Map<HasWordsOf>},
    {"tsq_mcontained", Map<HasWordsIn>},
    {"ts_match_vq", Map<Matches>},
    {"ts_match_qv", Map<IsMatched>},
    {"ts_rank_tt", Map<Rank<RankByWords>>},
    {"ts_rank_ttf", Map<RankNormalized<RankByWords>>},
    {"ts_rank_wtt", Map<RankWeighted<RankByWords>>},
    {"ts_rank_wttf", Map<RankWeightedNormalized<RankByWords>>},
    {"ts_rankcd_tt", Map<Rank<RankByCovers>>},
    {"ts_rankcd_ttf", Map<RankNormalized<RankByCovers>>},
    {"ts_rankcd_wtt", Map<RankWeighted<RankByCovers>>},
    {"ts_rankcd_wttf", Map<RankWeightedNormalized<RankByCovers>>},
};

}  // namespace

std::span<const KernelEntry> TsvectorKernels() { return kKernels; }

Result<std::unique_ptr<TableFunctionState>> StartLexemes(EvalContext&, Arguments arguments,
                                                         size_t row, std::span<const SqlType>) {
  const TsvectorReader document(arguments[0]->View(row));
  auto rows = std::make_unique<TextRows>();
  for (uint32_t i = 0; i < document.size(); ++i) {
    TextRows::Row cells = {std::string(document.word(i)), std::nullopt, std::nullopt};
    if (const uint16_t count = document.position_count(i); count > 0) {
      ArrayBuilder places(type_oid::kInt2);
      ArrayBuilder weights(type_oid::kText);
      for (uint32_t j = 0; j < count; ++j) {
        const LexemePosition position = document.position(i, j);
        places.AddFixed(static_cast<int16_t>(position.place()));
        weights.AddBytes(std::string_view(&"DCBA"[position.weight()], 1));
      }
      cells[1] = places.Finish();
      cells[2] = weights.Finish();
    }
    rows->Add(cells);
  }
  return rows;
}

}  // namespace helios::expr
