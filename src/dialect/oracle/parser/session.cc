// ALTER SESSION. A parameter is honoured, has the value that holds anyway, or is refused.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "dialect/common/statements/statements.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

constexpr std::string_view kFormatParameters[] = {"nls_date_format", "nls_timestamp_format",
                                                  "nls_timestamp_tz_format"};

// Nothing: the server's own.
std::optional<std::string> ReadTimeZone(Parser& parser) {
  if (parser.Take(Word::kLocal)) return std::nullopt;
  std::string zone = parser.Take("dbtimezone") ? "+00:00" : warehouse::ReadString(parser);
  if (!zone.starts_with('+') && !zone.starts_with('-')) return zone;
  // A name of PostgreSQL's counts its offset westwards.
  return fmt::format("<{}>{}{}", zone, zone[0] == '+' ? '-' : '+', zone.substr(1));
}

// Appends the statements for one parameter.
void ReadSessionParameter(Parser& parser, std::vector<ast::StatementPtr>* sets) {
  static constexpr std::pair<std::string_view, std::string_view> kFixed[] = {
      {"nls_language", "american"},     {"nls_date_language", "american"},
      {"nls_date_language", "english"}, {"nls_territory", "america"},
      {"nls_numeric_characters", ".,"}, {"nls_sort", "binary"},
      {"nls_comp", "binary"},           {"nls_calendar", "gregorian"},
      {"nls_length_semantics", "char"}, {"nls_currency", "$"},
      {"nls_iso_currency", "america"},  {"recyclebin", "off"}};
  const int location = parser.location();
  const std::string name = parser.ReadLabel();
  parser.Take(Word::kEquals);
  if (name == "time_zone") return sets->push_back(MakeSet("timezone", ReadTimeZone(parser)));
  if (name == "current_schema") {
    return sets->push_back(MakeSet("search_path", parser.ReadName()));
  }
  if (name == "isolation_level") {
    const bool keeps_snapshot = parser.Take(Word::kSerializable);
    if (!keeps_snapshot) parser.Expect(Word::kRead, Word::kCommitted);
    return sets->push_back(MakeSet("default_transaction_isolation",
                                   keeps_snapshot ? "repeatable read" : "read committed"));
  }
  const std::string value = warehouse::ReadValue(parser);
  for (const std::string_view format : kFormatParameters) {
    if (name == format) {
      return sets->push_back(MakeSet("oracle." + name, value));
    }
    // A territory brings its formats.
    if (name == "nls_territory") sets->push_back(MakeSet(fmt::format("oracle.{}", format), ""));
  }
  for (const auto& [parameter, fixed] : kFixed) {
    if (parameter == name && EqualsIgnoringCase(value, fixed)) return;
  }
  parser.Refuse(fmt::format("ALTER SESSION SET {} = {}", AsciiUpper(name), value), location);
}

}  // namespace

ast::StatementPtr ReadSessionChange(Parser& parser) {
  if (!parser.Take(Word::kSet)) return warehouse::RefuseWord(parser, "ALTER SESSION");
  std::vector<ast::StatementPtr> sets;
  do {
    ReadSessionParameter(parser, &sets);
  } while (!warehouse::AtStatementEnd(parser));
  // It is a SET even if it changes nothing.
  if (sets.empty()) return MakeSet("oracle.nls_language", "AMERICAN");
  if (sets.size() == 1) return std::move(sets[0]);
  warehouse::Series series(parser);
  for (ast::StatementPtr& set : sets) series.Add(std::move(set));
  return series.Take(/*commits=*/false);
}

}  // namespace helios::sql::dialect::oracle
