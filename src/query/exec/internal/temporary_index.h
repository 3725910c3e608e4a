// A correlated sub-select that is no join reads its table again for each outer row. Where it
// compares a column with an outer value, and has run a few times, the rows go into a hash index in
// memory, and later runs look them up there. Without the memory it goes on reading the table.
#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// These give `plain`, the operator of the node, itself if no such index can serve it.
Result<OperatorPtr> WithTemporaryIndex(QueryState& query, const plan::ScanNode& node,
                                       ParallelGroup* group, OperatorPtr plain);
// For a filter of a WITH query. `input`: the child of `plain`.
OperatorPtr WithTemporaryIndex(QueryState& query, const plan::FilterNode& node, Operator& input,
                               OperatorPtr plain);

}  // namespace helios::exec
