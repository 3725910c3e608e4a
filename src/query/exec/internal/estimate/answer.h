#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "query/exec/internal/aggregate_shape.h"
#include "query/exec/internal/estimate/bounds.h"
#include "query/exec/internal/group_table.h"
#include "query/sql/plan/estimate_node.h"

namespace helios::exec {

// One answer of an estimate: takes the tallies of all threads, then the rows of the query so far,
// and writes these as JSON with estimates in the place of their aggregates.
//
// Thread safety: none. Lifetime: shorter than that of all it is made of.
class EstimateAnswer {
 public:
  EstimateAnswer(QueryState& query, const plan::EstimateNode& node, const AggregateShape& shape,
                 BoundsMaker& bounds);

  // As UnitGroups::ForEachChunk gives them. 54000 when there are too many groups.
  Status AddTallies(const Chunk& totals, std::span<const Tally> tallies);
  size_t group_count() const { return tallies_.size(); }
  // Rows of the node's child 1. `sample` none: all is read, and they are exact.
  Status AddRows(const Chunk& rows, const std::optional<BoundsMaker::Sample>& sample);
  // Afterwards it takes nothing more.
  std::string Finish();

 private:
  // Fills `found_`. Group `i` of the aggregate is in column `columns[i]`.
  void FindGroups(const Chunk& rows, std::span<const uint32_t> columns);
  Status AppendValue(const Vector& column, size_t row);
  Status AppendExact(const Vector& column, size_t row);
  void AppendEstimate(const Bounded& bounded);

  QueryState& query_;
  const plan::EstimateNode& node_;
  const AggregateShape& shape_;
  BoundsMaker& bounds_;
  const StateLayout no_states_;
  std::optional<GroupTable> table_;  // None: there is no GROUP BY.
  GroupTable::Found found_;
  std::unordered_map<const char*, std::vector<Tally>> tallies_;  // By group, then by measure.
  std::string text_;
  MemoryReservation memory_;  // Of these two.
};

}  // namespace helios::exec
