#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "exec/internal/operator.h"
#include "hidb/shards.h"
#include "sql/plan/source_nodes.h"
#include "types/codec/key_codec.h"

namespace helios::exec {

// The key columns of an index, or of a table's primary key.
std::vector<KeyColumn> KeyColumnsOf(const hidb::TableLayout& table);
std::vector<KeyColumn> KeyColumnsOf(const hidb::IndexLayout& index);

// The key ranges that a scan's bounds give now: disjoint, ascending. None: no rows. A scan without
// bounds gives one open range.
Result<std::vector<hidb::KeyRange>> EvaluateBounds(const plan::ScanNode& node,
                                                   expr::EvalContext& context);

// The slot that all rows have that the scan wants now. None: its filter does not tell.
Result<std::optional<hidb::Slot>> SlotOf(QueryState& query, const plan::ScanNode& node);

// 55000 for a materialized view that has no rows yet, not even none: it has no storage.
Status RequirePopulated(const plan::ScanNode& node);

Result<OperatorPtr> MakeScan(QueryState& query, const plan::ScanNode& node, ParallelGroup* group);
// Its rows are what steps make of those of the scan. `make_steps` is asked whenever it opens.
using MakeSteps = std::function<Result<std::shared_ptr<const hidb::ScanSteps>>()>;
Result<OperatorPtr> MakeSteppedScan(QueryState& query, const plan::ScanNode& node,
                                    MakeSteps make_steps);
// What storage is asked for the scan now, for a join that runs there.
Result<hidb::ScanRequest> RequestOf(QueryState& query, const plan::ScanNode& node);

}  // namespace helios::exec
