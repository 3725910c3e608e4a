#pragma once

#include "query/exec/internal/operator.h"
#include "query/exec/internal/parallel.h"
#include "query/sql/plan/partition_scan_node.h"

namespace helios::exec {

// Builds its children itself, those that it reads.
OperatorPtr MakePartitionScan(QueryState& query, const plan::PartitionScanNode& node,
                              ParallelGroup* group);

}  // namespace helios::exec
