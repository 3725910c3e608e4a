#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "cdc/subscriber/job.h"
#include "cdc/subscriber/stop_signal.h"
#include "cdc/subscriber/table_copy.h"
#include "common/base/thread_annotations.h"
#include "common/catalog/subscription.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::subscriber {

// The first copies of one subscription's tables, on up to max_sync_workers_per_subscription
// threads. They go on while the stream fails and begins again.
//
// Thread safety: all calls, from any thread. The destructor ends the copies that run.
class CopyPool {
 public:
  explicit CopyPool(Job job) : job_(std::move(job)) {}
  ~CopyPool();

  // Passes over the tables that it knows already.
  void Add(const std::vector<catalog::SubscribedTable>& tables);
  // A new stream calls it before it reads the positions, which tell of these copies.
  void ForgetFinished();

  // Whether a table has a snapshot that the present stream does not know of. The table will need
  // all changes since then, so the stream must confirm nothing.
  bool HoldsSlot() const;
  // Whether copies have finished, and no other is about to: a new stream should take them in.
  bool WantsNewStream() const;

 private:
  struct Task {
    enum class State : uint8_t { kWaiting, kRunning, kFinished };
    catalog::SubscribedTable table;
    State state = State::kWaiting;
    int failure_count = 0;
    int64_t due_us = 0;
  };

  void Work();
  // Waits for a task that is due. None: no task waits, or the pool ends.
  std::optional<Task> Take();
  void Finish(const Task& task, CopyOutcome outcome);

  const Job job_;
  StopSignal stop_;
  mutable sys::Mutex mutex_;
  std::map<uint32_t, Task> tasks_ HELIOS_GUARDED_BY(mutex_);  // By the number of the table.
  size_t thread_count_ HELIOS_GUARDED_BY(mutex_) = 0;         // Of those that still take tasks.
  std::vector<sys::Thread> threads_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::subscriber
