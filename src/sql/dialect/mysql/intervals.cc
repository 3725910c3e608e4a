// Dates plus and minus amounts of time.
#include "base/ascii.h"
#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

Unit ReadUnit(Parser& parser) {
  static constexpr Unit kUnits[] = {
      {"microsecond", true},
      {"second", true},
      {"minute", true},
      {"hour", true},
      {"day", false},
      {"week", false},
      {"month", false},
      {"quarter", false},
      {"year", false},
      {"year_month", false},
      {"second_microsecond", true},
      {"minute_microsecond", true},
      {"minute_second", true},
      {"hour_microsecond", true},
      {"hour_second", true},
      {"hour_minute", true},
      {"day_microsecond", true},
      {"day_second", true},
      {"day_minute", true},
      {"day_hour", true},
  };
  constexpr std::string_view kOldPrefix = "sql_tsi_";
  std::string name = AsciiLower(parser.token().text);
  if (name.starts_with(kOldPrefix)) name.erase(0, kOldPrefix.size());
  for (const Unit& unit : kUnits) {
    if (!parser.Is(TokenKind::kWord) || unit.name != name) continue;
    parser.Advance();
    return unit;
  }
  parser.Fail();
  return kUnits[0];
}

ast::ExprPtr MakeDateSum(ast::ExprPtr date, ast::ExprPtr amount, const Unit& unit, bool is_minus,
                         int location) {
  ast::ExprPtr interval = dialect::MakeCall({kSchema, "make_interval"}, location, std::move(amount),
                                            dialect::MakeText(std::string(unit.name), location));
  if (is_minus) {
    interval = dialect::MakeOperator({"-"}, nullptr, std::move(interval), location);
  }
  const char* const function = unit.is_of_clock ? "add_time" : "add_days";
  return dialect::MakeCall({kSchema, function}, location, std::move(date), std::move(interval));
}

}  // namespace helios::sql::mysql
