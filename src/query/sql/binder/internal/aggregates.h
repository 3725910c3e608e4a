// Calls that look at several rows. Each is bound once, remembered in its query's scope, and stands
// in the expression as a column.
#pragma once

#include "query/sql/binder/internal/calls.h"

namespace helios::sql::binder {

Result<ExprPtr> BindAggregate(BindContext& context, const ast::FunctionCall& call,
                              ResolvedCall resolved, QueryScope& scope);
// A call with OVER, of a window function or an aggregate.
Result<ExprPtr> BindWindowCall(BindContext& context, const ast::FunctionCall& call,
                               ResolvedCall resolved, QueryScope& scope);
Result<ExprPtr> BindGrouping(BindContext& context, const ast::Grouping& grouping,
                             QueryScope& scope);

}  // namespace helios::sql::binder
