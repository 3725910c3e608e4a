#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/sys/clock.h"
#include "storage_api/scan.h"

namespace helios::catalog {
struct SystemTable;
}
namespace helios::hidb {
class StorageService;
}
namespace helios::sql::plan {
struct Node;
struct Plan;
}  // namespace helios::sql::plan

namespace helios::exec {

namespace plan = sql::plan;

// Rows of one read of a system table. Thread safety: none.
class SystemTableStream {
 public:
  virtual ~SystemTableStream() = default;
  // Replaces `out` by the next rows, of the columns asked for; no rows: the end.
  virtual Status Next(Chunk* out) = 0;
};

// The system tables as one session sees them; implemented by compute.
class SystemTableSource {
 public:
  virtual ~SystemTableSource() = default;
  // `columns`: positions in the table, the output in order. `equal`: (column of the table, value)
  // that the reader will ask for in any case; a source may use them to make fewer rows.
  virtual Result<std::unique_ptr<SystemTableStream>> Open(
      const catalog::SystemTable& table, std::span<const uint32_t> columns,
      std::span<const std::pair<uint32_t, Value>> equal) = 0;
};

// What a statement needs of its session to leave out rows that violate constraints.
class ViolationSkipper {
 public:
  virtual ~ViolationSkipper() = default;
  // Later writes carry this new command or a higher one.
  virtual hidb::CommandId BeginRow() = 0;
  // Takes back what was done since, and warns.
  virtual void Skip(hidb::CommandId first, const Status& violation) = 0;
};

class ChangeListener;
class DeferredChecks;
class ForeignAccess;
class KeptRun;
class Progress;
class SpillArea;
class TriggerRunner;
class WorkerPool;

// How a statement takes part in range locks (docs/adr/0104-range-locks.md).
enum class RangeLocking : uint8_t {
  kByTable,  // As kWrites for tables with the option `range_locks`, else not at all.
  kWrites,   // It locks the keys that it writes.
  kWaits,    // It also waits for uncommitted rows where it searches rows to lock.
  kReads,    // It also locks the ranges that it reads.
};

// What a statement runs in. Everything pointed to outlives the execution; the plan and the values
// are its own.
struct ExecutionContext {
  hidb::StorageService* storage = nullptr;
  TxnId txn;                         // For row locks.
  hidb::WriteSet* writes = nullptr;  // Null: a statement that neither writes nor reads own writes.
  Timestamp snapshot = 0;
  hidb::ReadSet* reads = nullptr;  // Of a serializable transaction.
  hidb::CommandId command = 1;     // Own writes of earlier commands are seen.
  // The transaction's newest command, which new writes carry: a function that the statement calls
  // may have run later ones. Null: `command`.
  const hidb::CommandId* newest_command = nullptr;
  hidb::CommandId write_command() const {
    return newest_command == nullptr ? command : *newest_command;
  }
  bool repeatable_read = false;  // A changed row is 40001; else kWriteConflict: run again.
  RangeLocking range_locking = RangeLocking::kByTable;
  bool may_read_newer = false;  // The snapshot is this statement's alone: a newer one would do.
  // The transaction has locked rows, so that it may have seen what is not durable yet.
  bool has_locked_rows = false;
  std::vector<Value> parameters;  // $1..$n, of the plan's types.
  // Text format, session services, times. `parameters`, `subplan_runner` and `canceled` are set by
  // the execution.
  expr::EvalContext settings;
  MemoryTracker* memory = nullptr;  // Null: nothing is counted.
  size_t memory_limit_bytes = 0;    // Of this execution, below the tracker's; 0: no other.
  SystemTableSource* system_tables = nullptr;
  ForeignAccess* foreign = nullptr;   // Null: foreign tables are 0A000.
  Oid role = kInvalidOid;             // The current one, whose user mappings count.
  TriggerRunner* triggers = nullptr;  // Null: writing to a table with triggers is 0A000.
  ChangeListener* changes = nullptr;  // Null: nobody asks which rows change.
  SpillArea* spill = nullptr;         // Null: over the limit is 53200.
  WorkerPool* workers = nullptr;      // Null: one thread.
  const std::atomic<bool>* canceled = nullptr;
  DeferredChecks* deferred = nullptr;  // Null: deferrable constraints are checked at once.
  int64_t lock_timeout_us = 0;         // 0: none.
  hidb::NearestOptions nearest;        // What searches of vector indexes may take.
  float ivfflat_target_recall = 0;     // That in `nearest` is for hnsw.
  // Gets the number of rows that the statement's UPDATE leaves with the values that they had. Null:
  // nobody asks, and nothing is compared.
  uint64_t* unchanged_rows = nullptr;
  bool instrument = false;       // Collect NodeStats (EXPLAIN ANALYZE).
  Progress* progress = nullptr;  // Of the same plan. Null: nobody watches.
  // What one operator may hold in memory before it spills; the tracker's limits hold besides.
  size_t operator_memory_bytes = size_t{256} << 20;
  // Rows of the chunks that operators make; tests set it low. At most kVectorRowsMax.
  size_t vector_rows = kVectorRowsMax;
  const sys::Clock* clock = &sys::SystemClock();  // For instrumentation.
  KeptRun* kept_run = nullptr;  // Of earlier executions of the same plan; null: nothing is kept.
  // Told now and then how many rows the filling of an index has read. Empty: nobody asks.
  std::function<void(uint64_t row_count)> note_rows;
  // For Plan::skips_violations. Null: they are errors.
  ViolationSkipper* skipper = nullptr;
  // A scan with fewer estimated rows stays on the calling thread.
  double parallel_rows_min = 50000;
};

// What EXPLAIN ANALYZE tells of a plan node.
struct NodeStats {
  uint64_t rows = 0;  // Of all loops.
  uint64_t loops = 0;
  int64_t first_row_us = 0;  // Until the first row of the first loop.
  int64_t total_us = 0;      // Children included.
  size_t memory_bytes = 0;   // Peak of a materialising operator.
  uint64_t spilled_bytes = 0;
  uint64_t removed_rows = 0;                   // By a filter or join condition.
  std::optional<hidb::NearestReport> nearest;  // Of the last search in a vector index.
  hidb::SegmentReport segments;                // Of scans.
  std::vector<hidb::GroupReport> groups;       // Of what asks data groups, and not one alone.
};

struct QueryState;

// One run of a plan. May be held open between fetches.
//
// A statement about one row by its primary key (Plan::point) takes a fast path without operators:
// Start does all its work, and the first Next gives its row. Instrumented statements do not take
// it.
//
// Thread safety: none, but calls may come from different threads one after the other. After an
// error, Next gives no more rows. An execution that only reads may be destroyed early. One that
// writes must be read to its end, or its writes rolled back.
class Execution {
 public:
  static Result<std::unique_ptr<Execution>> Start(std::shared_ptr<const plan::Plan> plan,
                                                  ExecutionContext&& context);
  ~Execution();

  // Replaces `out` by the next rows; no rows: the end. A statement without result rows does all its
  // work in the first call. The rows are valid until the next call.
  Status Next(Chunk* out);
  // Rows inserted, updated or deleted by the statement itself (not by its WITH queries or foreign
  // keys), or rows returned by a SELECT so far.
  uint64_t affected_rows() const;
  // No more rows will come. The fast path knows it with its only row, others after the last one.
  bool is_finished() const { return finished_; }
  // Null when not instrumented or never run.
  const NodeStats* StatsOf(const plan::Node& node) const;
  // What counts the memory of this execution alone, for callers that keep its rows; null when the
  // context sets no limit for it, and on the fast path.
  std::shared_ptr<MemoryTracker> memory() const;

 private:
  Execution();
  std::unique_ptr<QueryState> state_;  // Null on the fast path.
  // Of the fast path: its row, until Next gives it, and what affected_rows() tells.
  Chunk row_;
  uint64_t affected_rows_ = 0;
  bool opened_ = false;
  bool finished_ = false;
};

}  // namespace helios::exec
