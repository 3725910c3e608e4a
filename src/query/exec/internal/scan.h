#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "query/exec/internal/operator.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/shards.h"

namespace helios::exec {

// The key columns of an index, or of a table's primary key.
std::vector<KeyColumn> KeyColumnsOf(const hidb::TableLayout& table);
std::vector<KeyColumn> KeyColumnsOf(const hidb::IndexLayout& index);

// The key ranges that a scan's bounds give now: disjoint, ascending. None: no rows. A scan without
// bounds gives one open range.
Result<std::vector<hidb::KeyRange>> EvaluateBounds(const plan::ScanNode& node,
                                                   expr::EvalContext& context);

// The same for ScanNode::skip_bounds. It asks storage for each value of the first part.
Result<std::vector<hidb::KeyRange>> FindSkipRanges(QueryState& query, const plan::ScanNode& node);

// The slot that all rows have that the scan wants now. None: its filter does not tell.
Result<std::optional<hidb::Slot>> SlotOf(QueryState& query, const plan::ScanNode& node);

// 55000 for a materialized view that has no rows yet, not even none: it has no storage.
Status RequirePopulated(const plan::ScanNode& node);

Result<OperatorPtr> MakeScan(QueryState& query, const plan::ScanNode& node, ParallelGroup* group);
// Its rows are what steps make of those of the scan. `make_steps` is asked whenever it opens.
using MakeSteps = std::function<Result<std::shared_ptr<const hidb::ScanSteps>>()>;
Result<OperatorPtr> MakeSteppedScan(QueryState& query, const plan::ScanNode& node,
                                    MakeSteps make_steps);
// What a scan asks of storage besides its rows; it may change before Open. Null: no plain scan.
hidb::PartialWork* FindPartialWork(Operator& input);
// Ranges of row keys, disjoint and ascending, and the Operator::input_place of their rows.
struct GivenMorsel {
  std::vector<hidb::KeyRange> ranges;
  uint32_t place = 0;
};
// The group's copies of the scan read these and nothing else, once they are opened anew.
void GiveMorsels(const plan::ScanNode& node, std::vector<GivenMorsel> morsels,
                 ParallelGroup& group);
// What storage is asked for the scan now, for a join that runs there. The keys of the joins in
// `query.joins_above` go along.
Result<hidb::ScanRequest> RequestOf(QueryState& query, const plan::ScanNode& node);

}  // namespace helios::exec
