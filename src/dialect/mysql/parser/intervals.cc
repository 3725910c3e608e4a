// Dates plus and minus amounts of time.
#include "common/base/ascii.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

Unit ReadUnit(Parser& parser) {
  static constexpr Unit kUnits[] = {
      {"microsecond"},
      {"second"},
      {"minute"},
      {"hour"},
      {"day"},
      {"week"},
      {"month"},
      {"quarter"},
      {"year"},
      {"year_month"},
      {"second_microsecond"},
      {"minute_microsecond"},
      {"minute_second"},
      {"hour_microsecond"},
      {"hour_second"},
      {"hour_minute"},
      {"day_microsecond"},
      {"day_second"},
      {"day_minute"},
      {"day_hour"},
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
  return dialect::MakeCall({kSchema, is_minus ? "_date_sub" : "_date_add"}, location,
                           std::move(date), std::move(amount),
                           dialect::MakeText(std::string(unit.name), location));
}

}  // namespace helios::sql::mysql
