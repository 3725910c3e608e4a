#pragma once

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Whether all that the node does is to unnest one array for each row of its first child: in the
// select list, or as a lateral function.
bool IsUnnest(const plan::Node& node);

// Does that for a chunk at a time. Requires: IsUnnest.
OperatorPtr MakeUnnest(QueryState& query, const plan::Node& node, OperatorPtr child);

}  // namespace helios::exec
