#include "query/ddl/tables/own_columns.h"

#include "common/catalog/objects.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

namespace ast = sql::ast;

ast::ExprPtr WithoutSchema(const ast::Expr& expr, const catalog::Snapshot& snapshot,
                           const catalog::Table& table) {
  ast::ExprPtr copy = ast::Clone(expr);
  const catalog::Schema* schema = snapshot.FindSchema(table.schema);
  if (schema == nullptr) return copy;
  ast::WalkExprs(*copy, [&](ast::Expr& node) {
    auto* column = ast::TryAs<ast::ColumnRef>(&node);
    if (column == nullptr) return ast::WalkStep::kDescend;
    const size_t qualifier_count = column->names.size() - (column->star ? 0 : 1);
    if (qualifier_count == 2 && column->names[0] == schema->name &&
        column->names[1] == table.name) {
      column->names.erase(column->names.begin());
    }
    return ast::WalkStep::kDescend;
  });
  return copy;
}

}  // namespace helios::compute
