#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/estimate_node.h"

namespace helios::exec {

// Each call of Next reads one more round of the large table, and gives one answer. The order of the
// units follows from the state of random(). Requires: it is opened only once.
Result<OperatorPtr> MakeEstimate(QueryState& query, const plan::EstimateNode& node);

}  // namespace helios::exec
