#pragma once

#include "query/sql/binder/internal/calls.h"
#include "query/sql/plan/node.h"

namespace helios::sql::binder {

// The body of a function that is no more than one expression, in SQL, with the call's arguments in
// their places; null: the function must be called. It is called too where the expression would do
// something else: evaluate an argument more or less often, or answer NULL otherwise.
// `may_be_null`: false where a strict function is never called with NULL.
Result<ExprPtr> InlineRoutine(BindContext& context, const ResolvedCall& call,
                              bool may_be_null = true);

// The query of a set-returning function in SQL in place of `functions`, with the same ids. Null:
// the function must be called, under the same conditions as in PostgreSQL.
Result<plan::NodePtr> InlineSetRoutine(BindContext& context,
                                       const plan::TableFunctionNode& functions);

}  // namespace helios::sql::binder
