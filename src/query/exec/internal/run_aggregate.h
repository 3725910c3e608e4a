// GROUP BY on the first columns of the key in whose order the rows come
// (plan::AggregateNode::follows_key).
#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

bool CanAggregateRuns(const QueryState& query, const plan::AggregateNode& node);
// Builds its child itself. Requires: CanAggregateRuns.
Result<OperatorPtr> MakeRunAggregate(QueryState& query, const plan::AggregateNode& node,
                                     ParallelGroup* group);

}  // namespace helios::exec
