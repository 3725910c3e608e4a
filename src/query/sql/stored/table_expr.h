// Expressions of table definitions, outside of any query.
#pragma once

#include <string>
#include <vector>

#include "common/catalog/objects.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

class BindContext;
struct QueryScope;

// Removes tables' names from columns: in a table's own expressions they say nothing, and the table
// may get another name.
void DropQualifiers(ast::Expr& root);
// The rows that WHEN of a trigger sees, `old` and `new`, one behind the other.
void AddTriggerRows(BindContext& context, QueryScope& scope,
                    const std::vector<TableColumn>& columns);
// Column `index` of type `from`, cast to `to`.
Result<expr::ExprPtr> CastColumn(uint32_t index, SqlType from, SqlType to, PlannerContext& context);
// $slot, as UPDATE would assign it to the column.
Result<expr::ExprPtr> AssignSlot(uint32_t slot, SqlType slot_type, const catalog::Column& column,
                                 PlannerContext& context);
// column = $slot
Result<expr::ExprPtr> ColumnEqualsSlot(uint32_t column, SqlType column_type, uint32_t slot,
                                       SqlType slot_type, PlannerContext& context);
// nextval of an identity column's sequence, of the column's type.
Result<expr::ExprPtr> NextValueOf(const catalog::Column& column, PlannerContext& context);
// The same for a value that a statement gives, under another rule than kPlain.
Result<expr::ExprPtr> TakenValueOf(const catalog::Column& column, expr::ExprPtr value,
                                   IdentityRule rule, PlannerContext& context);
// A fresh parameter slot behind the statement's own.
uint32_t NewSlot(plan::Plan& plan, SqlType type);

}  // namespace helios::sql::binder
