#pragma once

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Whether all that the node does is to call one built-in set-returning function for each row of its
// first child: in the select list, or as a lateral function. Any thread may do that.
bool CallsOneSetFunction(const plan::Node& node);

// Does that for a chunk at a time. Requires: CallsOneSetFunction.
OperatorPtr MakeSetFunction(QueryState& query, const plan::Node& node, OperatorPtr child);

}  // namespace helios::exec
