// The words of Databricks's grammar, and what each leads to.
#include "sql/dialect/warehouse/tables.h"

#include "sql/dialect/databricks/databricks.h"
#include "sql/dialect/databricks/statements.h"

namespace helios::sql::dialect::databricks {

const Syntax& SyntaxOf() {
  static constexpr Word kSigns[] = {Word::kNullSafeEquals, Word::kEqualsEquals};
  static const warehouse::JoinedSyntax joined(
      {.signs = kSigns, .statements = Statements()},
      {.nulls_are_smallest = true, .has_standard_queries = true});
  return joined.syntax();
}

}  // namespace helios::sql::dialect::databricks
