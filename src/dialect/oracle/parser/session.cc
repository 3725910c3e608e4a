// ALTER SESSION. A parameter is honoured, has the value that holds anyway, or is refused.
#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/statements/statements.h"
#include "dialect/db2/parser/readers.h"
#include "dialect/oracle/parser/readers.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::oracle {
namespace {

constexpr std::string_view kFormatParameters[] = {"nls_date_format", "nls_timestamp_format",
                                                  "nls_timestamp_tz_format"};

std::string ReadTimeZoneScript(Parser& parser) {
  if (parser.Take(Word::kLocal)) return "RESET TimeZone";
  const std::string zone = parser.Take("dbtimezone") ? "+00:00" : warehouse::ReadString(parser);
  if (!zone.starts_with('+') && !zone.starts_with('-'))
    return "SET TimeZone = " + QuoteLiteral(zone);
  // A name of PostgreSQL's counts its offset westwards.
  return "SET TimeZone = " +
         QuoteLiteral(fmt::format("<{}>{}{}", zone, zone[0] == '+' ? '-' : '+', zone.substr(1)));
}

// Appends PostgreSQL's statements for one parameter.
void ReadSessionParameter(Parser& parser, std::vector<std::string>* scripts) {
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
  if (name == "time_zone") return scripts->push_back(ReadTimeZoneScript(parser));
  if (name == "current_schema") {
    return scripts->push_back("SET search_path = " + QuoteLiteral(parser.ReadName()));
  }
  if (name == "isolation_level") {
    const bool keeps_snapshot = parser.Take(Word::kSerializable);
    if (!keeps_snapshot) parser.Expect(Word::kRead, Word::kCommitted);
    return scripts->push_back(fmt::format("SET default_transaction_isolation = '{}'",
                                          keeps_snapshot ? "repeatable read" : "read committed"));
  }
  const std::string value = warehouse::ReadValue(parser);
  for (const std::string_view format : kFormatParameters) {
    if (name == format) {
      return scripts->push_back(fmt::format("SET oracle.{} = {}", name, QuoteLiteral(value)));
    }
    // A territory brings its formats.
    if (name == "nls_territory") scripts->push_back(fmt::format("SET oracle.{} = ''", format));
  }
  for (const auto& [parameter, fixed] : kFixed) {
    if (parameter == name && EqualsIgnoringCase(value, fixed)) return;
  }
  parser.Refuse(fmt::format("ALTER SESSION SET {} = {}", AsciiUpper(name), value), location);
}

}  // namespace

ast::StatementPtr ReadSessionChange(Parser& parser) {
  if (!parser.Take(Word::kSet)) return warehouse::RefuseWord(parser, "ALTER SESSION");
  std::vector<std::string> scripts;
  do {
    ReadSessionParameter(parser, &scripts);
  } while (!warehouse::AtStatementEnd(parser));
  // It is a SET even if it changes nothing.
  if (scripts.empty()) scripts.emplace_back("SET oracle.nls_language = 'AMERICAN'");
  if (scripts.size() == 1) return db2::StatementOfScript(parser, scripts[0]);
  warehouse::Series series(parser);
  for (const std::string& script : scripts) series.Add(script);
  return series.Take(/*commits=*/false);
}

}  // namespace helios::sql::dialect::oracle
