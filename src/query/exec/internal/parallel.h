#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::exec {

// What the operators of one node share when several threads each run a copy of the subtree. For a
// scan, these are the morsels that are left. For a hash join, it is the table that it probes.
struct SharedState {
  virtual ~SharedState() = default;
  // Back to the beginning, before the copies are opened anew.
  virtual void Reset() = 0;
};

// One subtree run by several threads. The first operator of a node to be built makes the shared
// state; the others find it.
//
// Thread safety: operators are built and opened by one thread, the first copy first.
struct ParallelGroup {
  size_t worker_count = 1;
  // Set while the first copy opens when only that copy may run (a join's build side had to spill).
  bool first_only = false;
  // Set by a copy that will have too few rows to share: the next runs begin with `first_only`.
  std::atomic<bool> wants_first_only{false};
  std::unordered_map<const plan::Node*, std::shared_ptr<SharedState>> states;

  // How many copies are read to their end. Requires: all are open.
  size_t running_count() const { return first_only ? 1 : worker_count; }
  template <typename T>
  std::shared_ptr<T> Share(const plan::Node& node) {
    std::shared_ptr<SharedState>& state = states[&node];
    if (state == nullptr) state = std::make_shared<T>();
    return std::static_pointer_cast<T>(state);
  }
};

// Whether copies of the subtree may run side by side: only operators that can share, nothing
// volatile, no subplans.
bool IsParallelSafe(const plan::Node& node);

// About how many rows a scan reads, also those that its filter drops.
double ScannedRows(hidb::StorageService* storage, const plan::ScanNode& scan);
inline double ScannedRows(const QueryState& query, const plan::ScanNode& scan) {
  return ScannedRows(query.context.storage, scan);
}

// The same for the scans that feed the node, without the right sides of joins.
double PipelineRows(const QueryState& query, const plan::Node& node);

// The input of an operator that takes all rows before it gives any. It is one operator, or copies
// of it on several threads. Copies need a subtree that allows them and reads enough rows.
//
// Thread safety: none; ForEach uses threads of its own.
class Source {
 public:
  // `build` makes each copy; empty: BuildOperator does.
  using BuildCopy = std::function<Result<OperatorPtr>(ParallelGroup* group)>;
  static Result<std::unique_ptr<Source>> Make(QueryState& query, const plan::Node& node,
                                              bool allow_parallel, const BuildCopy& build = {});

  static bool IsWorthSharing(const QueryState& query, const plan::Node& node);

  Source(QueryState& query, OperatorPtr input) : query_(query) {
    copies_.push_back(std::move(input));
  }

  // At most this many workers call `consume` at a time, with numbers below it.
  size_t worker_count() const { return copies_.size(); }
  // See Operator::TakeScaled.
  void TakeScaled() {
    for (const OperatorPtr& copy : copies_) copy->TakeScaled();
  }
  Status Open();
  // Hands every chunk to `consume`, which may use and change it until it returns. Calls of
  // different workers come at the same time, those of one worker one after the other.
  Status ForEach(const std::function<Status(size_t worker, Chunk& chunk)>& consume);
  // In place of ForEach: the caller reads each of the first running_count() copies to its end.
  size_t running_count() const { return group_.running_count(); }
  Status Next(size_t worker, Chunk* out) { return copies_[worker]->Next(out); }
  // For `consume`: Operator::input_place of the chunk at hand.
  uint64_t input_place(size_t worker) const { return copies_[worker]->input_place(); }
  // For `consume`: ForEach returns without the chunks that are left.
  void Stop() { is_stopped_.store(true, std::memory_order_relaxed); }

 private:
  explicit Source(QueryState& query) : query_(query) {}

  QueryState& query_;
  ParallelGroup group_;
  std::vector<OperatorPtr> copies_;
  std::atomic<bool> is_stopped_{false};
};

}  // namespace helios::exec
