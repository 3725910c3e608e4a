// What columns ask of the values that they take: defaults, and the conditions of domains.
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/planner.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql {

Result<std::vector<expr::ExprPtr>> BindColumnDefaults(const catalog::Table& table,
                                                      PlannerContext& context) {
  std::vector<expr::ExprPtr> defaults;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    HELIOS_TRY(const binder::SharedExpr value, binder::BoundDefault(table, column, context));
    defaults.push_back(value == nullptr ? nullptr : value->Clone());
  }
  return defaults;
}

Result<std::vector<expr::ExprPtr>> BindDomainChecks(const catalog::Table& table,
                                                    PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  std::vector<expr::ExprPtr> checks;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    const auto position = static_cast<uint32_t>(checks.size());
    HELIOS_TRY(expr::ExprPtr check,
               binding.types().AskDomains(binding.types().Typed(
                   std::make_unique<expr::ColumnExpr>(position, column.type))));
    if (check->kind == expr::ExprKind::kColumn) check = nullptr;
    checks.push_back(std::move(check));
  }
  return checks;
}

}  // namespace helios::sql
