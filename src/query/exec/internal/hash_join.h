#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <vector>

#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "query/exec/internal/hash_bits.h"
#include "query/exec/internal/join_probe.h"
#include "query/exec/internal/number_bits.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/parallel.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// The build side, made by the first copy of the join that opens and read by all of them.
struct JoinBuild : SharedState {
  void Reset() override {
    table.reset();
    partitions.clear();
    some_keys.clear();
    const sys::MutexLock lock(numbers_mutex);
    numbers.clear();
    built = false;
    ended_count = 0;
  }

  std::unique_ptr<Source> source;
  std::unique_ptr<JoinTable> table;
  // If the build side did not fit into memory: its rows, split by hash. `table` is then null.
  std::vector<std::unique_ptr<ChunkBuffer>> partitions;
  // Hashes of some of the table's keys, by the positions of these keys. Scans on the left side that
  // know no other keys fill it while they open.
  std::map<std::vector<uint32_t>, HashBits> some_keys;
  // The integers that a key has, as a bitmap. The first scan that has looked up many of them makes
  // it. Null: they lie too far apart, or the key has none.
  sys::Mutex numbers_mutex;
  std::map<uint32_t, std::unique_ptr<const NumberBits>> numbers HELIOS_GUARDED_BY(numbers_mutex);
  std::atomic<size_t> ended_count{0};  // Copies of the join that have read their last left row.
  bool built = false;
  bool saw_rows = false;
  bool has_null_key = false;
};

// Hash join. Builds a table of the right side when it opens, then takes the left side chunk by
// chunk. A build side that does not fit is split by hash together with the left side and joined
// part by part (Grace).
//
// kRightSemi and kRightAnti only mark the rows of the table. They read the whole left side before
// they give any row, so several threads may do it.
class HashJoin : public Operator {
 public:
  // The left side is one of the two.
  HashJoin(QueryState& query, const plan::JoinNode& node, OperatorPtr left,
           std::unique_ptr<Source> left_source, std::shared_ptr<JoinBuild> build,
           ParallelGroup* group);
  void TakeScaled() override { takes_scaled_ = true; }
  uint64_t input_place() const override {
    return left_done_ || partitioned_ ? kLastPlace : left_->input_place();
  }

 protected:
  Status DoOpen() override;
  Status DoNext(Chunk* out) override;

 private:
  using JoinType = plan::JoinType;
  struct PartitionTask {
    std::unique_ptr<ChunkBuffer> build, probe;
    int depth;
  };

  // --- build
  Status Build();
  Status BuildPartitions();
  Status MakeBuildChunk(Chunk& rows, Expressions& keys, Chunk* out);
  std::unique_ptr<JoinTable> NewTable(size_t part_count) const;
  bool KeepsNullKeys() const;
  bool MustNotSpill() const;
  bool IsOver(size_t bytes) const;

  // --- partitions
  Status PartitionProbe();
  Status SplitInto(const Chunk& rows, const Chunk& keys, int depth,
                   std::vector<std::unique_ptr<ChunkBuffer>>* to);
  std::vector<std::unique_ptr<ChunkBuffer>> NewPartitions();
  Result<bool> NextPartition();

  // --- probe
  // Left columns come with scaled numerics. Fewer are left after the join, if anybody wants them
  // encoded.
  void EncodeLeft(Chunk* rows) const;
  Status NextLeft(Chunk* out);
  Result<bool> StartLeft();
  void EmitUnmatchedLeft(Chunk* out);
  Status NextPairs(Chunk* out, bool* produced);
  Status NextFiltered(Chunk* out, bool* produced);
  Status MarkRight();
  Status NextRight(Chunk* out);

  const plan::JoinNode& join_;
  OperatorPtr left_;
  std::unique_ptr<Source> left_source_;
  std::shared_ptr<JoinBuild> build_;
  ParallelGroup* const group_;
  const JoinRows shape_;
  Expressions left_keys_;  // For partitions.
  // The first is this thread's; kRightSemi and kRightAnti have one for each that reads the source.
  std::vector<std::unique_ptr<JoinProbe>> probes_;
  JoinProbe& probe_;

  JoinTable* table_ = nullptr;            // The one being probed.
  std::unique_ptr<JoinTable> own_table_;  // Of the partition at hand.
  std::vector<PartitionTask> tasks_;
  std::unique_ptr<ChunkBuffer> probe_rows_;  // Of the partition at hand.
  ChunkBuffer::Cursor probe_cursor_;
  bool partitioned_ = false;
  Chunk ordered_;  // Of JoinNode::keeps_order: left rows, joined one at a time.
  size_t next_ordered_ = 0;

  bool takes_scaled_ = false;  // Whoever reads the join knows them too.
  bool left_done_ = false;
  bool gives_right_ = true;  // Of several copies, the one that ends last does.
  bool pending_unmatched_ = false;
  std::vector<const char*> right_rows_;  // Given without a left row.
  size_t right_part_ = 0, right_block_ = 0, right_row_ = 0;
};

}  // namespace helios::exec
