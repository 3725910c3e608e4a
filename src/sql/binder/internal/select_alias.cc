#include "sql/binder/internal/select_alias.h"

#include <algorithm>

#include "sql/binder/internal/target_list.h"
#include "sql/plan/walk.h"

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
  if (scope.aliases == nullptr || scope.inside_aggregate) return ExprPtr();
  // In expressions of ORDER BY and GROUP BY, any column comes before an item.
  const bool prefers_input =
      scope.clause != Clause::kHaving || IsGroupedBy(context, *scope.select, name);
  if (prefers_input && IsInput(context, scope, name)) return ExprPtr();
  const TargetEntry* found = nullptr;
  for (const TargetEntry& target : *scope.aliases) {
    if (target.junk || !context.SameName(NameKind::kColumn, name, target.name)) continue;
    if (found != nullptr && !expr::Equal(*found->expr, *target.expr)) {
      return Error(ErrorCode::kAmbiguousColumn)
          .Message("column reference \"{}\" is ambiguous", name)
          .Position(PositionOf(location));
    }
    found = &target;
  }
  if (found == nullptr) return ExprPtr();
  HELIOS_TRY(CheckItem(context, scope, *found->expr, location));
  ExprPtr item = found->expr->Clone();
  item->location = location;
  return item;
}

}  // namespace helios::sql::binder
