// Rows as values.
#pragma once

#include <string>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// `operand`.field; 42703, 42809.
Result<ExprPtr> SelectField(BindContext& context, ExprPtr operand, const std::string& field,
                            int location);

// Whether SelectField finds the field.
bool HasField(BindContext& context, const expr::Expr& operand, const std::string& field);
// The same for `operand.name` as it is written, which may also mean the call name(operand): then
// `is_call` is set.
Result<ExprPtr> SelectFieldOrCall(BindContext& context, QueryScope& scope, ExprPtr operand,
                                  const std::string& name, int location, bool* is_call);
// name(operand); null: no function takes the operand.
Result<ExprPtr> CallByName(BindContext& context, QueryScope& scope, ExprPtr operand,
                           const std::string& name, int location);

// The value, or NULL where an outer join found no row of the relation.
ExprPtr GuardMissing(BindContext& context, const ScopeRelation& relation, ExprPtr value,
                     int location);
// Marks rows of those relations from `first` to `end` that an outer join may leave out and that the
// query names as a whole. `side` is the join's side that they lie below.
void MarkPresent(BindContext& context, QueryScope& scope, size_t first, size_t end,
                 plan::NodePtr* side);

// Gives each row of `side` a column that is true, and so NULL where an outer join finds no row.
uint32_t AddPresent(BindContext& context, QueryScope& scope, NodePtr* side);

}  // namespace helios::sql::binder
