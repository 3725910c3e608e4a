#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/file_scan_node.h"

namespace helios::exec {

// `group`: of copies that share the files' parts; null: there is one operator.
OperatorPtr MakeFileScan(QueryState& query, const plan::FileScanNode& node, ParallelGroup* group);

}  // namespace helios::exec
