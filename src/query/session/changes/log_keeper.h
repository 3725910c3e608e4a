#pragma once

#include <atomic>
#include <cstdint>

#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "query/session/changes/slot_records.h"

namespace helios::compute {

struct EngineCore;

// Where the floor of the log belongs: at the slot that is furthest behind, of those that hold at
// most `kept_bytes_max`. It rises in large steps, because each of them costs readers of tables.
Lsn NextLogFloor(const LogState& log, uint64_t kept_bytes_max);

// Looks after the change log on a thread of its own. It raises the floor, removes the slots that
// are gone, ends the logging of databases that nobody reads, and keeps the metrics.
//
// Thread safety: none. Lifetime: `core` outlives it, and has a catalog.
class ChangeLogKeeper {
 public:
  explicit ChangeLogKeeper(EngineCore& core);
  ~ChangeLogKeeper();

 private:
  void Run();
  bool Waits();  // False: it is to stop.
  Status Look();
  Status RaiseFloor();
  Status RemoveGone(const LogState& log);
  Status EndLogging(const LogState& log);
  // Reads the state of the log into the metrics.
  Result<LogState> Measure();

  EngineCore& core_;
  int32_t process_id_ = 0;  // For its locks; 0: it has needed none yet.
  std::atomic<uint64_t> slot_count_{0};
  std::atomic<uint64_t> lost_count_{0};
  std::atomic<uint64_t> lag_bytes_{0};
  std::atomic<uint64_t> log_bytes_{0};
  std::atomic<bool> is_canceled_{false};
  sys::Mutex mutex_;
  sys::CondVar stopped_;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  const bool has_measured_;  // At the start.
  sys::Thread thread_;
};

}  // namespace helios::compute
