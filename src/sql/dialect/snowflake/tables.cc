// The words of Snowflake's grammar, and what each leads to.
#include "sql/dialect/warehouse/tables.h"

#include "sql/dialect/snowflake/snowflake.h"
#include "sql/dialect/snowflake/statements.h"

namespace helios::sql::dialect::snowflake {

const Syntax& SyntaxOf() {
  static constexpr Word kSigns[] = {Word::kLeftBrace, Word::kRightBrace};
  static const warehouse::JoinedSyntax joined({.signs = kSigns, .statements = Statements()},
                                              {.has_standard_queries = true});
  return joined.syntax();
}

}  // namespace helios::sql::dialect::snowflake
