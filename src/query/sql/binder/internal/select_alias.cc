#include "query/sql/binder/internal/select_alias.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {

bool IsGroupedBy(const BindContext& context, const ast::SelectStatement& select,
                 const std::string& name) {
  return std::ranges::any_of(select.group_by, [&](const ast::GroupingItem& item) {
    const auto* column = ast::TryAs<ast::ColumnRef>(item.expr.get());
    return column != nullptr && !column->star && column->names.size() == 1 &&
           context.SameName(NameKind::kColumn, name, column->names[0]);
  });
}

bool IsInput(const BindContext& context, const QueryScope& scope, const std::string& name) {
  return std::ranges::any_of(scope.relations, [&](const ScopeRelation* relation) {
    return relation->columns_visible &&
           std::ranges::any_of(relation->columns, [&](const ScopeColumn& column) {
             return context.SameName(NameKind::kColumn, name, column.name);
           });
  });
}

// The item may hold what HAVING does not take.
Status CheckItem(BindContext& context, const QueryScope& scope, const expr::Expr& item,
                 int location) {
  plan::IdSet ids;
  plan::CollectIds(item, context.subplans(), &ids);
  for (const PendingAggregate& aggregate : scope.aggregates) {
    if (scope.clause != Clause::kWhere && scope.clause != Clause::kFilter &&
        !scope.inside_aggregate)
      break;
    if (ids.contains(aggregate.id)) HELIOS_TRY(CheckAggregate(scope, location));
  }
  for (const PendingWindow& window : scope.windows) {
    if (ids.contains(window.id)) HELIOS_TRY(CheckWindowCall(scope, location));
  }
  for (const PendingSet& set : scope.sets) {
    if (ids.contains(set.id)) HELIOS_TRY(CheckSetReturning(scope, location));
  }
  return Status::Ok();
}

}  // namespace

Result<ExprPtr> FindAlias(BindContext& context, const QueryScope& scope, const std::string& name,
                          int location) {
  // sum(x) AS x: inside of the call x is a column.
  if (scope.aliases == nullptr) return ExprPtr();
  const bool has_formulas = FormulaRulesOf(context.rules()) != nullptr;
  if (scope.inside_aggregate && !has_formulas) return ExprPtr();
  // In expressions of ORDER BY and GROUP BY, any column comes before an item.
  const bool prefers_input = scope.clause != Clause::kHaving || scope.inside_aggregate ||
                             IsGroupedBy(context, *scope.select, name);
  if (prefers_input && IsInput(context, scope, name)) return ExprPtr();
  const TargetEntry* found = nullptr;
  for (const TargetEntry& target : *scope.aliases) {
    if (target.junk || !context.SameName(NameKind::kColumn, name, target.name)) continue;
    if (found != nullptr && !expr::Equal(*found->expr, *target.expr)) {
      return Error(ErrorCode::kAmbiguousColumn, ErrorReason::kAmbiguousColumn)
          .Message("column reference \"{}\" is ambiguous", name)
          .Position(PositionOf(location));
    }
    found = &target;
  }
  if (found == nullptr) return ExprPtr();
  HELIOS_TRY(CheckItem(context, scope, *found->expr, location));
  HELIOS_TRY(ExprPtr item, has_formulas ? CopyIfSmall(*found->expr) : found->expr->Clone());
  item->location = location;
  return item;
}

}  // namespace helios::sql::binder
