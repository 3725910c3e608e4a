#include "sql/dialect/snowflake/statements.h"

#include "sql/dialect/core/queries.h"

namespace helios::sql::dialect::snowflake {

std::span<const StatementRule> Statements() {
  static constexpr StatementRule kStatements[] = {{Word::kSelect, ReadQueryStatement}};
  return kStatements;
}

ast::FromPtr ReadSchemaView(Parser&, const ast::RelationName&) { return nullptr; }

ast::ExprPtr ReadSessionCall(Parser&, std::string_view, int) { return nullptr; }

Result<ast::StatementPtr> RewriteStatement(const ast::Statement&, const PlannerContext&) {
  return ast::StatementPtr();
}

}  // namespace helios::sql::dialect::snowflake
