#include "query/sql/binder/internal/own_rules.h"

#include "query/sql/binder/internal/binder.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/resolve/expr_rules.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::binder {

const Rules* OwnRulesOf(const ast::Expr& expr) {
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  if (call == nullptr || call->name.size() != 2 || call->args.size() != 1 ||
      (call->name[1] != kOwnRulesCall && call->name[1] != kWrittenRulesCall)) {
    return nullptr;
  }
  const bool is_plain = !call->distinct && !call->variadic && call->order_by.empty() &&
                        call->filter == nullptr && call->over == nullptr &&
                        call->args[0]->kind != ast::ExprKind::kNamedArgument;
  if (!is_plain) return nullptr;
  const DialectParts* const parts = FindDialect(&CatalogMarks::rules_schema, call->name[0]);
  return parts == nullptr || parts->stored_rules == nullptr ? nullptr : &parts->stored_rules();
}

Result<ExprPtr> BindByRules(BindContext& context, const Rules& rules, const ast::Expr& expr,
                            QueryScope& scope) {
  const Temporarily written(context.types().written_rules(), &rules);
  const Temporarily stored(context.types().stored_rules(), &rules);
  const Temporarily casts(context.types().shown_casts(), static_cast<ShownCasts*>(nullptr));
  return BindExpr(context, expr, scope);
}

Result<ExprPtr> ForOwnColumn(BindContext& context, const ast::Expr& tree, ExprPtr value,
                             SqlType type, std::string_view column) {
  const Rules* const own = OwnRulesOf(tree);
  if (own == nullptr) return value;
  const ExprRules* const rules = ExprRulesOf(*own);
  if (rules == nullptr) return own->Assign(context.types(), std::move(value), type, column, -1);
  return rules->ForComputedColumn(context.types(), std::move(value), type, column);
}

}  // namespace helios::sql::binder
