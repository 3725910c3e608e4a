// Aggregates that users made, as calls run them.
#pragma once

#include "query/sql/binder/internal/calls.h"
#include "query/sql/plan/node.h"

namespace helios::sql::binder {

// The aggregate that the call runs. That of a user is made here, with steps for the types of this
// call, and the plan keeps it. `window`: the call as one with OVER, when its frame is known.
// Requires: the call has been resolved to an aggregate.
Result<const expr::AggregateFunction*> FunctionFor(BindContext& context, const ResolvedCall& call,
                                                   const plan::WindowNode::Call* window,
                                                   int location);

}  // namespace helios::sql::binder
