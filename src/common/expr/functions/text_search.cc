// to_tsvector, to_tsquery, ts_headline and their siblings. Each has an overload that takes the
// configuration, and one that asks the session for it.

#include <algorithm>

#include "common/expr/internal/text_search_functions.h"
#include "common/expr/kernel/kernel.h"
#include "common/expr/routine_call.h"
#include "common/textsearch/headline.h"
#include "common/types/array.h"
#include "common/types/json/json.h"
#include "common/types/search/match.h"
#include "common/types/search/query_rewrite.h"

namespace helios::expr {
namespace {

using textsearch::Configuration;
using textsearch::Normalizer;
using textsearch::PlacedWord;
using Kind = QueryNode::Kind;

Result<const Configuration*> ConfigurationOf(FunctionCall& call, uint32_t oid) {
  return CallState<Normalizer>(call).RequireConfiguration(oid, call.context.text_format.lookup);
}

Result<uint32_t> CurrentConfiguration(FunctionCall& call) {
  if (call.context.session == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("default_text_search_config cannot be used in this place")
        .Hint("Name the text search configuration as the first argument.");
  }
  const Vector name = Value::Text("default_text_search_config").ToConstant();
  const Vector* const arguments[] = {&name};
  Vector answer{SqlType{type_oid::kText}};
  HELIOS_TRY(call.context.session->Call("current_setting", arguments, 0, &answer, 0));
  std::string_view shown = answer.View(0);
  constexpr std::string_view kSchema = "pg_catalog.";
  if (shown.starts_with(kSchema)) shown.remove_prefix(kSchema.size());
  const Configuration* const found = textsearch::FindConfigurationNamed(shown);
  if (found != nullptr) return found->oid;
  if (const TypeLookup* lookup = call.context.text_format.lookup)
    return lookup->ResolveName(type_oid::kRegconfig, shown);
  return Error(ErrorCode::kUndefinedObject)
      .Message("text search configuration \"{}\" does not exist", shown);
}

// The function without its first argument, the configuration.
template <auto F, typename R, typename... A>
R CallByDefault(R (*)(FunctionCall&, uint32_t, A...), FunctionCall& call,
                std::type_identity_t<A>... arguments) {
  HELIOS_TRY(const uint32_t configuration, CurrentConfiguration(call));
  return F(call, configuration, arguments...);
}
template <auto F>
Result<std::string> ByDefault(FunctionCall& call, std::string_view text) {
  return CallByDefault<F>(F, call, text);
}
template <auto F>
Result<std::string> ByDefault2(FunctionCall& call, std::string_view a, std::string_view b) {
  return CallByDefault<F>(F, call, a, b);
}
template <auto F>
Result<std::string> ByDefault3(FunctionCall& call, std::string_view a, std::string_view b,
                               std::string_view c) {
  return CallByDefault<F>(F, call, a, b, c);
}

// --- documents

Result<std::string> DocumentOfText(FunctionCall& call, uint32_t configuration,
                                   std::string_view text) {
  HELIOS_TRY(const Configuration* const known, ConfigurationOf(call, configuration));
  std::vector<PlacedWord> words;
  uint32_t place = 0;
  CallState<Normalizer>(call).AppendWords(*known, text, &place, &words);
  return textsearch::MakeDocument(std::move(words));
}

// Which values of a json document are part of its text.
struct JsonParts {
  bool strings = false;
  bool numbers = false;
  bool bools = false;
  bool names = false;
};

Result<JsonParts> ParseJsonParts(std::string_view filter) {
  constexpr std::string_view kHint =
      "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".";
  std::vector<std::string_view> values;
  if (JsonTypeOf(filter) == JsonType::kObject) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("wrong flag type, only arrays and scalars are allowed");
  }
  if (JsonTypeOf(filter) == JsonType::kArray) {
    for (const JsonMember& member : JsonMembers(filter)) values.push_back(member.value);
  } else {
    values.push_back(filter);
  }
  JsonParts parts;
  for (const std::string_view value : values) {
    if (JsonTypeOf(value) != JsonType::kString) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("flag array element is not a string")
          .Hint("{}", kHint);
    }
    HELIOS_TRY(const std::string name, JsonUnescape(value));
    const bool is_all = name == "all";
    if (!is_all && name != "string" && name != "numeric" && name != "boolean" && name != "key") {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("wrong flag in flag array: \"{}\"", name)
          .Hint("{}", kHint);
    }
    parts.strings |= is_all || name == "string";
    parts.numbers |= is_all || name == "numeric";
    parts.bools |= is_all || name == "boolean";
    parts.names |= is_all || name == "key";
  }
  return parts;
}

class JsonText {
 public:
  JsonText(const Configuration& configuration, JsonParts parts, Normalizer* normalizer)
      : configuration_(configuration), parts_(parts), normalizer_(normalizer) {}

  Status Add(std::string_view json) {
    switch (JsonTypeOf(json)) {
      case JsonType::kNull:
        return Status::Ok();
      case JsonType::kString:
        return parts_.strings ? AddString(json) : Status::Ok();
      case JsonType::kNumber:
        if (parts_.numbers) AddWords(json);
        return Status::Ok();
      case JsonType::kBool:
        if (parts_.bools) AddWords(json);
        return Status::Ok();
      case JsonType::kArray:
      case JsonType::kObject:
        break;
    }
    for (const JsonMember& member : JsonMembers(json)) {
      if (parts_.names && !member.key.empty()) HELIOS_TRY(AddString(member.key));
      HELIOS_TRY(Add(member.value));
    }
    return Status::Ok();
  }
  std::vector<PlacedWord> Take() { return std::move(words_); }

 private:
  Status AddString(std::string_view token) {
    HELIOS_TRY(const std::string text, JsonUnescape(token));
    AddWords(text);
    return Status::Ok();
  }
  // A place stays free between two values, so that no phrase reaches over both.
  void AddWords(std::string_view text) {
    const size_t count = words_.size();
    normalizer_->AppendWords(configuration_, text, &place_, &words_);
    if (words_.size() > count) ++place_;
  }

  const Configuration& configuration_;
  const JsonParts parts_;
  Normalizer* const normalizer_;
  uint32_t place_ = 0;
  std::vector<PlacedWord> words_;
};

Result<std::string> DocumentOfParts(FunctionCall& call, uint32_t configuration,
                                    std::string_view json, JsonParts parts) {
  HELIOS_TRY(const Configuration* const known, ConfigurationOf(call, configuration));
  JsonText text(*known, parts, &CallState<Normalizer>(call));
  HELIOS_TRY(text.Add(json));
  return textsearch::MakeDocument(text.Take());
}
Result<std::string> DocumentOfStrings(FunctionCall& call, uint32_t configuration,
                                      std::string_view json) {
  JsonParts parts;
  parts.strings = true;
  return DocumentOfParts(call, configuration, json, parts);
}
Result<std::string> DocumentOfJson(FunctionCall& call, uint32_t configuration,
                                   std::string_view json, std::string_view filter) {
  HELIOS_TRY(const JsonParts parts, ParseJsonParts(filter));
  return DocumentOfParts(call, configuration, json, parts);
}

// --- queries

template <QuerySyntax kSyntax, Kind kJoint>
Result<std::string> QueryOf(FunctionCall& call, uint32_t configuration, std::string_view text) {
  HELIOS_TRY(const Configuration* const known, ConfigurationOf(call, configuration));
  HELIOS_TRY(const QueryNodes nodes,
             CallState<Normalizer>(call).MakeQuery(*known, text, kSyntax, kJoint));
  return MakeTsquery(nodes);
}
constexpr auto kToQuery = QueryOf<QuerySyntax::kOperators, Kind::kPhrase>;
constexpr auto kPlainQuery = QueryOf<QuerySyntax::kPlain, Kind::kAnd>;
constexpr auto kPhraseQuery = QueryOf<QuerySyntax::kPlain, Kind::kPhrase>;
constexpr auto kWebQuery = QueryOf<QuerySyntax::kWebSearch, Kind::kPhrase>;

Result<bool> TextMatches(FunctionCall& call, std::string_view text, std::string_view query) {
  HELIOS_TRY(const uint32_t configuration, CurrentConfiguration(call));
  HELIOS_TRY(const std::string document, DocumentOfText(call, configuration, text));
  return MatchesQuery(document, ReadTsquery(query));
}
Result<bool> TextMatchesText(FunctionCall& call, std::string_view text, std::string_view words) {
  HELIOS_TRY(const uint32_t configuration, CurrentConfiguration(call));
  HELIOS_TRY(const std::string query, kPlainQuery(call, configuration, words));
  return TextMatches(call, text, query);
}

// --- the rest

Result<std::string> HeadlineWith(FunctionCall& call, uint32_t configuration, std::string_view text,
                                 std::string_view query, std::string_view written) {
  HELIOS_TRY(const Configuration* const known, ConfigurationOf(call, configuration));
  HELIOS_TRY(const textsearch::HeadlineOptions options, textsearch::ParseHeadlineOptions(written));
  return textsearch::MakeHeadline(*known, text, ReadTsquery(query), options, call.context.canceled,
                                  &CallState<Normalizer>(call));
}
Result<std::string> Headline(FunctionCall& call, uint32_t configuration, std::string_view text,
                             std::string_view query) {
  return HeadlineWith(call, configuration, text, query, "");
}

// Nothing: the dictionary does not know the word.
std::optional<std::string> LexemesOf(const textsearch::Dictionary& dictionary,
                                     std::string_view word, Normalizer* normalizer) {
  const auto [is_known, lexeme] = normalizer->Normalize(dictionary, word);
  if (!is_known) return std::nullopt;
  ArrayBuilder lexemes(type_oid::kText);
  if (lexeme.has_value()) lexemes.AddBytes(*lexeme);
  return lexemes.Finish();
}

Result<std::optional<std::string>> Lexize(FunctionCall& call, uint32_t oid, std::string_view word) {
  HELIOS_TRY(const auto dictionary,
             textsearch::RequireDictionary(oid, call.context.text_format.lookup));
  return LexemesOf(dictionary, word, &CallState<Normalizer>(call));
}

Result<std::string> Rewrite(std::string_view query, std::string_view target,
                            std::string_view substitute) {
  HELIOS_TRY(const QueryNodes nodes,
             RewriteQuery(ReadTsquery(query), ReadTsquery(target), ReadTsquery(substitute)));
  return MakeTsquery(nodes);
}

constexpr KernelEntry kKernels[] = {
    {"get_current_ts_config", Map<CurrentConfiguration>},
    {"to_tsvector_byid", Map<DocumentOfText>},
    {"to_tsvector", Map<ByDefault<DocumentOfText>>},
    {"json_string_to_tsvector_byid", Map<DocumentOfStrings>},
    {"json_string_to_tsvector", Map<ByDefault<DocumentOfStrings>>},
    {"jsonb_string_to_tsvector_byid", Map<DocumentOfStrings>},
    {"jsonb_string_to_tsvector", Map<ByDefault<DocumentOfStrings>>},
    {"json_to_tsvector_byid", Map<DocumentOfJson>},
    {"json_to_tsvector", Map<ByDefault2<DocumentOfJson>>},
    {"jsonb_to_tsvector_byid", Map<DocumentOfJson>},
    {"jsonb_to_tsvector", Map<ByDefault2<DocumentOfJson>>},
    {"to_tsquery_byid", Map<kToQuery>},
    {"to_tsquery", Map<ByDefault<kToQuery>>},
    {"plainto_tsquery_byid", Map<kPlainQuery>},
    {"plainto_tsquery", Map<ByDefault<kPlainQuery>>},
    {"phraseto_tsquery_byid", Map<kPhraseQuery>},
    {"phraseto_tsquery", Map<ByDefault<kPhraseQuery>>},
    {"websearch_to_tsquery_byid", Map<kWebQuery>},
    {"websearch_to_tsquery", Map<ByDefault<kWebQuery>>},
    {"ts_match_tq", Map<TextMatches>},
    {"ts_match_tt", Map<TextMatchesText>},
    {"ts_headline_byid_opt", Map<HeadlineWith>},
    {"ts_headline_byid", Map<Headline>},
    {"ts_headline_opt", Map<ByDefault3<HeadlineWith>>},
    {"ts_headline", Map<ByDefault2<Headline>>},
    {"ts_lexize", Map<Lexize>},
    {"tsquery_rewrite", Map<Rewrite>},
    {"tsquery_rewrite_query", CallRoutine},
};

// --- functions that show how a text is read

class ValueRows : public TableFunctionState {
 public:
  void Add(std::vector<Value> row) { rows_.push_back(std::move(row)); }
  Status Next(Chunk* out) override {
    size_t count = 0;
    for (; count < kVectorRowsMax && next_ < rows_.size(); ++count, ++next_) {
      for (size_t i = 0; i < rows_[next_].size(); ++i) {
        rows_[next_][i].Store(&out->column(i), count);
      }
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  std::vector<std::vector<Value>> rows_;
  size_t next_ = 0;
};
using RowsResult = Result<std::unique_ptr<TableFunctionState>>;

template <bool kByName>
Status CheckParser(const Vector& parser, size_t row) {
  if constexpr (kByName) {
    const std::string_view name = parser.View(row);
    if (name == "default" || name == "pg_catalog.default") return Status::Ok();
    return Error(ErrorCode::kUndefinedObject)
        .Message("text search parser \"{}\" does not exist", name);
  } else {
    const auto oid = parser.At<uint32_t>(row);
    if (oid == textsearch::kDefaultParser) return Status::Ok();
    return Error(ErrorCode::kInternal)
        .Message("cache lookup failed for text search parser {}", oid);
  }
}

template <bool kByName>
RowsResult StartParse(EvalContext&, Arguments arguments, size_t row, std::span<const SqlType>) {
  HELIOS_TRY(CheckParser<kByName>(*arguments[0], row));
  auto rows = std::make_unique<ValueRows>();
  textsearch::WordParser parser(arguments[1]->View(row));
  for (textsearch::Token token; parser.Next(&token);) {
    rows->Add(
        {Value::Int4(static_cast<int32_t>(token.type)), Value::Text(std::string(token.text))});
  }
  return rows;
}

template <bool kByName>
RowsResult StartTokenTypes(EvalContext&, Arguments arguments, size_t row,
                           std::span<const SqlType>) {
  HELIOS_TRY(CheckParser<kByName>(*arguments[0], row));
  auto rows = std::make_unique<ValueRows>();
  for (int type = 1; type <= textsearch::kTokenTypeCount; ++type) {
    const auto& info = textsearch::InfoOf(static_cast<textsearch::TokenType>(type));
    rows->Add({Value::Int4(type), Value::Text(std::string(info.name)),
               Value::Text(std::string(info.description))});
  }
  return rows;
}

RowsResult StartDebug(EvalContext& context, Arguments arguments, size_t row,
                      std::span<const SqlType>) {
  Normalizer normalizer;
  HELIOS_TRY(
      const Configuration* const known,
      normalizer.RequireConfiguration(arguments[0]->At<uint32_t>(row), context.text_format.lookup));
  constexpr Oid kRegdictionaryArray = 3770;
  const SqlType dictionary_type{type_oid::kRegdictionary};
  const SqlType lexemes_type{type_oid::kTextArray};
  auto rows = std::make_unique<ValueRows>();

  textsearch::WordParser parser(arguments[1]->View(row));
  for (textsearch::Token token; parser.Next(&token);) {
    const auto& info = textsearch::InfoOf(token.type);

    ArrayBuilder dictionaries(type_oid::kRegdictionary);
    Value chosen = Value::Null(dictionary_type);
    Value lexemes = Value::Null(lexemes_type);
    for (const textsearch::Dictionary& dictionary : known->DictionariesOf(token.type)) {
      dictionaries.AddFixed(dictionary.oid);
      const auto found = LexemesOf(dictionary, token.text, &normalizer);
      if (!chosen.is_null() || !found.has_value()) continue;
      chosen = Value::Fixed(dictionary_type, dictionary.oid);
      lexemes = Value::Bytes(lexemes_type, *found);
    }
    rows->Add({Value::Text(std::string(info.name)), Value::Text(std::string(info.description)),
               Value::Text(std::string(token.text)),
               Value::Bytes(SqlType{kRegdictionaryArray}, dictionaries.Finish()), chosen, lexemes});
  }
  return rows;
}

constexpr TableKernelEntry kTableKernels[] = {
    {"ts_parse_byid", StartParse<false>},
    {"ts_parse_byname", StartParse<true>},
    {"ts_token_type_byid", StartTokenTypes<false>},
    {"ts_token_type_byname", StartTokenTypes<true>},
    {"sql_6183", StartDebug},
    // The session runs these two, since they run a statement.
    {"ts_stat1", nullptr},
    {"ts_stat2", nullptr},
    {"tsvector_unnest", StartLexemes},
};

}  // namespace

std::span<const KernelEntry> TextSearchKernels() { return kKernels; }
std::span<const TableKernelEntry> TextSearchFunctions() { return kTableKernels; }

bool AsksForTextSearchConfig(std::string_view key) {
  constexpr std::string_view kKeys[] = {"get_current_ts_config", "json_string_to_tsvector",
                                        "json_to_tsvector",      "jsonb_string_to_tsvector",
                                        "jsonb_to_tsvector",     "phraseto_tsquery",
                                        "plainto_tsquery",       "to_tsquery",
                                        "to_tsvector",           "ts_headline",
                                        "ts_headline_opt",       "ts_match_tq",
                                        "ts_match_tt",           "websearch_to_tsquery"};
  return std::ranges::find(kKeys, key) != std::end(kKeys);
}

}  // namespace helios::expr
