#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"
#include "storage_api/partial_work.h"
#include "storage_api/row_filters.h"

namespace helios::exec {

// For ORDER BY with a limit above a plain scan. Storage learns which rows come too late, and no
// longer reads their other columns.

// The filter for such a sort; null where the sort's input is not a scan, or the order not one of
// its columns.
std::unique_ptr<hidb::FirstRowsFilter> MakeFirstRowsFilter(const plan::SortNode& sort);
// What the sort reads. `filter`, of MakeFirstRowsFilter, outlives it.
Result<OperatorPtr> BuildFilteredInput(QueryState& query, const plan::SortNode& sort,
                                       hidb::RowFilter* filter, ParallelGroup* group);

// A scan with a filter besides those of joins.
Result<OperatorPtr> MakeFilteredScan(QueryState& query, const plan::ScanNode& node,
                                     hidb::RowFilter* filter, ParallelGroup* group);

}  // namespace helios::exec
