#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "query/exec/internal/write/table_writer.h"
#include "query/sql/plan/partition_targets.h"

namespace helios::exec {

// Writes rows of a partitioned table: each goes to the writer of its partition, which keeps true
// what the partition asks. Row keys are those of common/types/codec/partition_row_key.h. A row
// whose new version belongs to another partition is deleted here and inserted there.
//
// A table and those that inherit from it are written in the same way. There no row moves.
//
// Thread safety: none.
class PartitionWriter final : public TableWriter {
 public:
  PartitionWriter(QueryState& query, const plan::WriteTarget& target);
  ~PartitionWriter() override;

  Status Prepare(Chunk* rows, PolicyChecks* policies) override;
  Status MakeRowKeys(const Chunk& rows, std::vector<std::string>* keys) override;
  Status Insert(const Chunk& rows, const std::vector<std::string>& keys) override;
  Status BeforeUpdate(const Assignments& set, Chunk* old_rows, std::vector<std::string>* keys,
                      Chunk* new_rows) override;
  Status BeforeDelete(Chunk* old_rows, std::vector<std::string>* keys) override;
  Status CheckUntouched(const Chunk& old_rows, const std::vector<std::string>& keys,
                        const StoredColumns& stored) override;
  Status PrepareUpdate(const std::vector<std::string>& keys, const StoredColumns& stored,
                       const Assignments& set, Chunk* rows, PolicyChecks* policies) override;
  Status Update(const Chunk& old_rows, const std::vector<std::string>& old_keys,
                const Chunk& new_rows, const StoredColumns& stored) override;
  Status Delete(const Chunk& old_rows, const std::vector<std::string>& keys,
                const StoredColumns& stored) override;
  // Also where a key that only the row's partition has keeps it out.
  Status FindExcluded(std::optional<int32_t> arbiter, const Chunk& rows,
                      std::vector<bool>* drop) override;
  Status FindHolders(int32_t arbiter, const Chunk& rows, std::optional<hidb::RowLockMode> lock_mode,
                     std::vector<std::string>* holders,
                     std::vector<std::string>* constraint_keys) override;
  Status LockForChange(const std::vector<std::string>& keys, hidb::RowLockMode mode) override;
  Status LockNewest(const std::vector<std::string>& keys, hidb::RowLockMode mode) override;
  Status FetchNewest(std::vector<std::string>* keys, Chunk* rows,
                     const std::vector<uint32_t>& unread) override;
  Result<bool> SeesAll(const std::vector<std::string>& keys) override;
  void KeepInPartitions() override { keeps_in_partitions_ = true; }
  void GroupByPartition() override {
    if (!has_before_triggers_) order_ = Order::kOfPartitions;
  }
  void ShowMovesApart() override { shows_moves_apart_ = true; }

 private:
  // Rows of one partition, by their places in what was given.
  struct Piece {
    uint32_t leaf = 0;
    bool moves = false;  // Their old versions lie in other partitions.
    std::shared_ptr<Selection> rows;
  };
  using Pieces = std::vector<Piece>;
  using Keys = std::vector<std::string>;
  using Visitor = std::function<Status(TableWriter&, const Piece&, const Keys&)>;
  // In which order rows of several partitions are written: all of one after those of the other, or
  // as they came. Triggers that come after them fire in that order.
  enum class Order : uint8_t { kOfPartitions, kOfRows };

  // The partition of each row. 23514 when there is none for one of them.
  Status Route(const Chunk& rows, std::vector<uint32_t>* leaves);
  Status NoPartition(const plan::PartitionTargets::Level& level, size_t index,
                     const std::vector<Vector>& keys, size_t row) const;
  // The same for the new versions of rows of the partitions `from`.
  Status RouteChanged(const Chunk& rows, const std::vector<uint32_t>& from,
                      std::vector<uint32_t>* leaves);
  // By the partitions that keys name.
  std::vector<uint32_t> LeavesOf(const Keys& keys) const;
  // `from`: the partitions that rows come from; null: they come from none.
  static Pieces Split(const std::vector<uint32_t>& leaves,
                      const std::vector<uint32_t>* from = nullptr,
                      Order order = Order::kOfPartitions);
  Result<TableWriter*> WriterOf(uint32_t leaf);

  // Whether the partition has the target's columns in the same order.
  bool HasSameColumns(uint32_t leaf) const {
    const plan::PartitionTargets::Leaf& own = partitions_.leaves[leaf];
    return own.columns.empty() && own.target->layout->columns.size() == width();
  }
  // Rows as the partition has them, and back. Columns behind the table's stay where they are.
  Chunk ToLeaf(const Chunk& rows, const Piece& piece) const;
  Chunk FromLeaf(Chunk rows, uint32_t leaf) const;
  // Keys as the partition has them, and back.
  static Keys ToLeaf(const Keys& keys, const Piece& piece);
  std::string FromLeaf(std::string_view key, uint32_t leaf) const;
  Assignments ToLeaf(const Assignments& set, uint32_t leaf) const;
  // Puts parts together in the order that their rows had, as far as they are all there.
  static void Join(const Pieces& pieces, std::vector<Chunk> parts, Chunk* out);

  // Calls `visit` for the rows of each partition that keys name.
  Status ForEachPiece(const Keys& keys, const Visitor& visit, Order order = Order::kOfPartitions);
  // The triggers of a statement are those of the table that it names, and so are transition tables.
  Status BeginTriggers(uint8_t event, SetColumns set = {});
  Status Capture(uint8_t event, const Chunk* old_rows, const Chunk* new_rows);
  Status CaptureUpdate(const Chunk& old_rows, const Chunk& new_rows, const Pieces& pieces);
  // Tells the partitions of the rows what an UPDATE sets, for their triggers that come after it.
  // Requires: none of their triggers comes before it.
  Status TellSetColumns(const Assignments& set, const Keys& keys);
  Status HideRow(Status status);
  Status CheckStays(uint32_t leaf, const Chunk& rows);
  Result<bool> BeforeArrival(uint32_t leaf, Chunk* row);
  Status TakeStopped(TableWriter& writer, uint32_t leaf, Chunk old_row, const Keys& keys);
  Status TakeMoved(const Chunk& old_rows, const Keys& keys, const Chunk& new_rows,
                   const Pieces& moved);

  const plan::PartitionTargets& partitions_;
  std::vector<std::vector<Expression>> route_keys_;    // By level.
  std::vector<std::unique_ptr<TableWriter>> writers_;  // By leaf; null: not needed yet.
  const uint8_t captured_events_;
  bool has_before_triggers_ = false;
  bool has_column_triggers_ = false;  // UPDATE OF.
  bool keeps_in_partitions_ = false;
  bool shows_moves_apart_ = false;
  Order order_ = Order::kOfPartitions;
};

// Whether a partition has a unique or exclusion index that is no part of one of the table.
bool HasKeysOfPartitions(const plan::WriteTarget& target);

}  // namespace helios::exec
