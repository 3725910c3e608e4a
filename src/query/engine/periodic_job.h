#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "common/sys/pause.h"
#include "query/session/engine_core.h"
#include "query/session/session_options.h"

namespace helios::compute {

class SessionImpl;

// Work that the leader does by itself at intervals, on a thread of its own.
//
// Thread safety: the calls are for that thread. Lifetime: `core` outlives it.
class PeriodicJob {
 public:
  PeriodicJob(EngineCore& core, const char* name, int64_t interval_us, std::function<void()> round);
  // Cancels what it is at.
  ~PeriodicJob();

  bool IsStopping();
  // Calls `work` in a session of the first superuser, and commits.
  Status InSession(const std::string& database, const std::function<Status(SessionImpl&)>& work);

  // The same in any session, without a transaction.
  Status InSessionOf(const SessionOptions& options,
                     const std::function<Status(SessionImpl&)>& work);

 private:
  bool Waits(int64_t interval_us);  // False: it is to stop.

  EngineCore& core_;
  sys::Mutex mutex_;
  sys::CondVar stopped_;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::atomic<int32_t> session_pid_{0};  // Of the session that works; 0: none does.
  sys::Thread thread_;
};

}  // namespace helios::compute
