#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "common/sys/mutex.h"
#include "query/exec/internal/grouping.h"

namespace helios::exec {

// One run of GROUP BY, or of plain aggregates.
//
// Each worker aggregates what it reads into groupings of its own, one for each grouping set. With
// one worker those are the result. Otherwise their rows are listed by partition, and the lists are
// merged one by one. Rows of groups that found no room were spilled by partition, and are
// aggregated after the groups that did.
//
// Thread safety: Consume for different workers at the same time; Next for different readers at the
// same time. Lifetime: the shape outlives it, and it outlives its readers.
class HashAggregation {
 public:
  HashAggregation(QueryState& query, const AggregateShape& shape, size_t worker_count);
  ~HashAggregation();

  Status Consume(size_t worker, const Chunk& wide);
  // How many different groups the worker has at least. Requires: one grouping set, and few groups.
  size_t group_count(size_t worker) const { return workers_[worker][0]->table().group_count(); }
  // No more rows. With `has_one_reader`, all threads merge now. Otherwise each reader merges what
  // it is about to give, which is then in its cache.
  Status Finish(bool has_one_reader);

  // What one thread is giving out.
  struct Reader {
    std::unique_ptr<Grouping> grouping;  // That has the rows; null: the workers have.
    GroupRows groups;
    size_t next = 0;
  };
  // Groups that no other reader gets. No rows: the end.
  Status Next(Reader* reader, Chunk* out);

  size_t memory_bytes() const { return memory_bytes_; }
  // Since the last call.
  uint64_t TakeSpilledBytes();

 private:
  struct Distinct;
  // Groups that a reader can take.
  struct Ready {
    std::unique_ptr<Grouping> grouping;
    GroupRows groups;
    bool is_merged = true;
  };
  // Spilled rows of one partition, to be aggregated by themselves.
  struct Spilled {
    size_t set = 0;
    size_t partition = 0;
    int depth = 0;
    bool adds_workers = false;  // The groups that the workers have of the partition come first.
    std::vector<std::unique_ptr<ChunkBuffer>> rows;
  };

  Status FeedDistinct(Distinct& distinct);
  Status FinishSet(size_t set);
  Status ListPartitions(size_t set);
  void AddSpilledPartitions(size_t set);
  Result<Ready> FinishGrouping(size_t set, std::unique_ptr<Grouping> grouping);
  Result<Ready> AggregateSpilled(Spilled spilled);
  // False: nothing is left.
  Result<bool> Advance(Reader* reader);

  QueryState& query_;
  const AggregateShape& shape_;
  std::deque<Arena> arenas_;  // Of merged partitions. They outlive the states that use them.
  std::vector<std::vector<std::unique_ptr<Grouping>>> workers_;  // Each by grouping set.
  std::vector<std::unique_ptr<Distinct>> distincts_;
  size_t memory_bytes_ = 0;
  sys::Mutex mutex_;
  // Guarded by mutex_ once readers have begun. The last one goes first.
  std::vector<Ready> ready_;
  std::vector<Spilled> spilled_;
  uint64_t spilled_bytes_ = 0;
};

}  // namespace helios::exec
