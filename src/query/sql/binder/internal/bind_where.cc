#include "query/sql/binder/internal/bind_where.h"

#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"

namespace helios::sql::binder {

namespace {

// Null: it is no such column of a table.
const catalog::Column* FindNotNullDate(const QueryScope& scope, const expr::Expr& value) {
  if (value.kind != expr::ExprKind::kColumn ||
      (value.type.oid != type_oid::kDate && value.type.oid != type_oid::kTimestamp))
    return nullptr;
  for (const ScopeRelation* const relation : scope.relations) {
    if (relation->catalog_table == nullptr) continue;
    for (size_t i = 0; i < relation->column_numbers.size(); ++i) {
      if (relation->columns[i].id != expr::As<expr::ColumnExpr>(value).index) continue;
      const catalog::Column* const column =
          relation->catalog_table->FindColumn(relation->column_numbers[i]);
      return column != nullptr && column->not_null ? column : nullptr;
    }
  }
  return nullptr;
}

Result<ExprPtr> AdmitZeroDates(BindContext& context, const QueryScope& scope, ExprPtr condition) {
  if (condition->kind == expr::ExprKind::kAnd) {
    for (ExprPtr& part : condition->children) {
      HELIOS_TRY(part, AdmitZeroDates(context, scope, std::move(part)));
    }
  }
  if (condition->kind != expr::ExprKind::kIsNull || expr::As<expr::IsNullExpr>(*condition).negated)
    return condition;
  const catalog::Column* const column = FindNotNullDate(scope, *condition->children[0]);
  if (column == nullptr) return condition;
  HELIOS_TRY(ExprPtr zero,
             context.types().rules().Lenient().MissingValue(context.types(), *column));
  if (zero == nullptr) return condition;
  HELIOS_TRY(ExprPtr is_zero, MakeOperator(context, "=", condition->children[0]->Clone(),
                                           std::move(zero), condition->location));
  auto either = std::make_unique<expr::OrExpr>();
  either->children.push_back(std::move(condition));  // An outer join makes NULLs.
  either->children.push_back(std::move(is_zero));
  return ExprPtr(std::move(either));
}

}  // namespace

Result<ExprPtr> BindWhereCondition(BindContext& context, const ast::Expr& where,
                                   QueryScope& scope) {
  scope.clause = Clause::kWhere;
  HELIOS_TRY(ExprPtr condition, BindExpr(context, where, scope));
  HELIOS_TRY(condition, context.types().CoerceBoolean(std::move(condition), "WHERE"));
  return AdmitZeroDates(context, scope, std::move(condition));
}

}  // namespace helios::sql::binder
