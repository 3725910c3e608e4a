// Options of tables, views, schemas and databases. Those about how rows are laid out or how long
// old ones are kept change no result, and are passed over.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Properties with which Delta refuses writes, or changes them.
bool ChangesWrites(const ast::Option& property) {
  const std::string key = AsciiLower(property.name.substr(kPropertyPrefix.size()));
  return (key == "delta.appendonly" && AsciiLower(property.text) != "false") ||
         key.starts_with("delta.constraints.");
}

// Behind CLUSTER BY.
void SkipClustering(Parser& parser) {
  if (parser.Take("auto") || parser.Take("none")) return;
  parser.Take("linear");
  SkipParentheses(parser);
}

// Says what is not supported of the options that have a name. False: none of them is here.
bool RefuseObjectOption(Parser& parser) {
  constexpr std::string_view kRefused[] = {
      "location",          "options",   "stored",      "row",
      "managed",           "tag",       "aggregation", "default_ddl_collation",
      "clustered",         "catalog",   "at",          "before",
      "version",           "timestamp", "schema",      "stage_file_format",
      "metrics",           "collation", "default",     "external_volume",
      "stage_copy_options"};
  if (std::ranges::none_of(kRefused, [&](std::string_view word) { return parser.Is(word); })) {
    return false;
  }
  const bool is_past =
      parser.Is("at") || parser.Is("before") || parser.Is("version") || parser.Is("timestamp");
  RefuseWord(parser, is_past ? "time travel with" : "the option");
  return true;
}

}  // namespace

bool IsHintParameter(const Parser& parser) {
  return parser.Is("data_retention_time_in_days") || parser.Is("max_data_extension_time_in_days") ||
         parser.Is("change_tracking");
}

bool ReadObjectOption(Parser& parser, ObjectOptions* options) {
  if (parser.Take(Word::kComment)) {
    parser.Take(Word::kEquals);
    options->comment = ReadString(parser);
  } else if (parser.Take("tblproperties")) {
    options->properties = ReadProperties(parser, /*has_values=*/true);
  } else if (TakeWords(parser, "copy", "grants")) {
    options->copies_grants = true;
  } else if (TakeWords(parser, "cluster", "by")) {
    SkipClustering(parser);
  } else if (parser.Take("data_retention_time_in_days")) {
    parser.Expect(Word::kEquals);
    // Generated scripts spell out Snowflake's default. Whoever asks for more relies on time travel.
    const std::string days = ReadValue(parser);
    if (days != "0" && days != "1") parser.Refuse("DATA_RETENTION_TIME_IN_DAYS above 1");
  } else if (IsHintParameter(parser)) {
    parser.Advance();
    parser.Expect(Word::kEquals);
    ReadValue(parser);
  } else if (parser.Take("enable_schema_evolution")) {
    parser.Expect(Word::kEquals);
    if (ReadFlag(parser)) parser.Refuse("ENABLE_SCHEMA_EVOLUTION");
  } else if (parser.Take(Word::kUsing)) {
    if (!parser.Take("delta")) RefuseWord(parser, "USING");
  } else if (parser.Is(Word::kWith) && parser.Ahead().kind == TokenKind::kWord) {
    parser.Advance();
    RefuseWord(parser, "the option WITH");
  } else {
    return RefuseObjectOption(parser);
  }
  return true;
}

std::vector<ast::Option> ReadProperties(Parser& parser, bool has_values) {
  std::vector<ast::Option> properties;
  ReadListInParentheses(parser, [&] {
    const int location = parser.location();
    std::string key = ReadValue(parser);
    while (parser.Take(Word::kDot)) key += "." + parser.ReadLabel();
    // The catalog shows an option as name=value.
    if (key.contains('=')) parser.Refuse("a property with = in its key", location);
    properties.push_back(MakeOption(std::string(kPropertyPrefix) + key, ""));
    if (!has_values) return;
    parser.Take(Word::kEquals);
    properties.back().text = ReadValue(parser);
    if (ChangesWrites(properties.back())) parser.Refuse("the property " + key, location);
  });
  return properties;
}

void AddComment(ast::ObjectType type, ast::ObjectName object,
                const std::optional<std::string>& comment, Series* series) {
  if (!comment.has_value()) return;
  ast::StatementPtr statement = MakeComment(type, {}, *comment, -1);
  ast::As<ast::CommentStatement>(*statement).object = std::move(object);
  series->Add(std::move(statement));
}

}  // namespace helios::sql::dialect::warehouse
