#pragma once

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Asks for EXECUTE as `role`, which is the session's if it is kInvalidOid. Of functions that the
// server brings only some are not for everybody.
void NeedExecute(BindContext& binding, Oid role, Oid function);

// Asks for EXECUTE on what the expression calls. Casts call functions that nobody has named.
void NoteCalls(BindContext& binding, const expr::Expr& expr);

// For an expression that no plan's list of rights covers (common/expr/guarded_calls.h): lets it ask
// for those that `binding` has noted, unless everybody has them.
ExprPtr Guard(BindContext& binding, ExprPtr expr);

}  // namespace helios::sql::binder
