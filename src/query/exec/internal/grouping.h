#pragma once

#include <memory>
#include <span>
#include <vector>

#include "query/exec/internal/aggregate_shape.h"
#include "query/exec/internal/distinct_filter.h"
#include "query/exec/internal/group_rows.h"
#include "query/exec/internal/group_table.h"
#include "query/exec/internal/key_cells.h"
#include "query/exec/internal/repeated_keys.h"
#include "query/exec/internal/sorter.h"
#include "query/exec/internal/spilled_values.h"

namespace helios::exec {

// One grouping set's groups with what its calls need besides: sets of distinct arguments, rows to
// sort.
//
// Thread safety: none.
class Grouping {
 public:
  Grouping(QueryState& query, const AggregateShape& shape, size_t set, int depth);

  // Takes rows of a wide chunk. When the table is frozen, rows of unknown groups are spilled.
  Status Consume(const Chunk& wide);
  // The same for rows whose groups are runs that begin at `first_rows`, and lie nowhere else. Only
  // once, and without Consume.
  Status ConsumeRuns(const Chunk& wide, std::span<const SelectionIndex> first_rows);
  // Adds the groups of `other` in partition `partition` to this, taking their states.
  Status Merge(Grouping& other, size_t partition);
  // No more rows: runs the calls that wanted an order.
  Status Finish();
  // All groups, in the order of their making. They live as long as this.
  GroupRows ListGroups();

  GroupTable& table() { return *table_; }
  size_t bytes() const;
  // Rows that were spilled, by partition; empty: none.
  std::vector<std::unique_ptr<ChunkBuffer>>& spilled() { return spilled_; }
  uint64_t spilled_value_bytes() const { return values_ == nullptr ? 0 : values_->byte_count(); }
  int depth() const { return depth_; }

 private:
  struct CallState {
    // Both take rows of the group's address as int8, arguments, sort keys.
    std::unique_ptr<DistinctFilter> distinct;  // By group and arguments.
    std::unique_ptr<Sorter> sorter;
    std::shared_ptr<void> kept;  // AggregateCall::kept.
  };

  // Counts the memory of the groups. When it is short, percentiles begin to spill.
  Status Account();
  Status FindGroups(const Chunk& wide);
  std::vector<const Vector*> GroupColumns(const Chunk& wide) const;
  void FindGroupsOf(std::span<const Vector* const> columns,
                    const std::shared_ptr<const Selection>& rows);
  void FindRepeatedGroups(std::span<const Vector* const> columns);
  template <typename Index>
  void FindRememberedGroups(std::span<const Vector* const> columns, std::span<const Index> indexes,
                            char** groups);
  bool FindGroupsQuickly(std::span<const Vector* const> columns, size_t row_count);
  void FindGroupsOfEntries(std::span<const Vector* const> columns, size_t row_count);
  // Null: all.
  std::shared_ptr<const Selection> ChooseRows(size_t call, const Chunk& wide) const;
  Status Update(size_t call, const Chunk& wide);
  Status UpdateDistinct(size_t call);
  Status UpdateSorted(size_t call);
  // Rows of a call that sorts or wants distinct arguments, once they are known to be distinct.
  Status Feed(size_t call, Chunk* rows);
  Status Apply(size_t call, const std::vector<Vector>& arguments, size_t count, char* const* rows);
  Status ApplyByGroup(size_t call, const std::vector<Vector>& arguments);
  expr::AggregateCall ContextOf(size_t call);

  QueryState& query_;
  const AggregateShape& shape_;
  const size_t set_;
  const int depth_;
  size_t key_count_;  // Of the set's groups, those that are hashed and compared.
  std::unique_ptr<GroupTable> table_;
  std::vector<CallState> calls_;
  std::vector<std::unique_ptr<ChunkBuffer>> spilled_;
  std::shared_ptr<SpilledValues> values_;  // Shared with the calls that use it. Null: none does.
  GroupTable::Found found_;
  std::vector<uint64_t> hashes_;
  // Of the last chunk, where its keys repeat: the groups, and the rows of each unless they are few.
  RepeatedKeys repeated_;
  std::vector<char*> groups_;
  std::vector<std::shared_ptr<const Selection>> rows_by_group_;
  // Where the only key shows a dictionary: the groups of its entries, null for those not met yet.
  std::shared_ptr<const void> dictionary_;  // Held, so that no other one gets its address.
  std::vector<char*> groups_of_entries_;
  KeyCells cells_;
};

}  // namespace helios::exec
