#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "query/exec/internal/estimate/bounds.h"
#include "query/exec/internal/grouping.h"
#include "query/sql/plan/estimate_node.h"

namespace helios::exec {

// 54000 for more groups than an answer may have.
Status CheckEstimatedGroupCount(size_t group_count);

// One thread's groups of an estimate. It aggregates as any query does. After each unit it looks by
// how much the aggregates have grown, which is what that unit has added.
//
// Thread safety: none. Lifetime: shorter than that of all it is made of.
class UnitGroups {
 public:
  // How many rows the units have given; those that gave none are left out.
  struct UnitRows {
    uint64_t unit_count = 0;
    uint64_t least = UINT64_MAX;
    uint64_t greatest = 0;
  };

  UnitGroups(QueryState& query, const plan::EstimateNode& node, const AggregateShape& shape);

  // Takes rows of the aggregate's input. `unit`: as UnitOrder::UnitAt gives it. Requires: the rows
  // of a unit come together. 53200 when the groups outgrow their memory.
  Status Consume(const Chunk& rows, uint32_t unit);
  // The unit that came last has no more rows.
  Status EndUnit();

  // Shows the output of the partial aggregate so far, and for each of its rows a tally for each
  // measure. The tallies are as of the last EndUnit.
  Status ForEachChunk(const std::function<Status(const Chunk&, std::span<Tally>)>& visit);
  const UnitRows& unit_rows() const { return unit_rows_; }

 private:
  QueryState& query_;
  const plan::EstimateNode& node_;
  const AggregateShape& shape_;
  Expressions expressions_;
  Grouping grouping_;
  GroupRows groups_;            // Those that ForEachChunk has met, in the order of their making.
  std::vector<Tally> tallies_;  // By group, then by measure.
  MemoryReservation memory_;    // Of these.
  uint32_t unit_ = 0;
  uint64_t row_count_ = 0;  // Since the last EndUnit.
  UnitRows unit_rows_;
};

}  // namespace helios::exec
