// Calls of users' functions that give one value.
#pragma once

#include "query/sql/binder/internal/call_binder.h"

namespace helios::sql::binder {

// The call, or the function's body in its place. Arguments and result have the types that a dialect
// has declared for them. Requires: `call` is of a function of the catalog.
Result<ExprPtr> BindRoutineCall(BindContext& context, ResolvedCall call, QueryScope& scope,
                                int location);

// That which the called function declares. kInvalidOid: it follows from the arguments.
Oid CollationOfResult(BindContext& context, const expr::Expr& call);

}  // namespace helios::sql::binder
