#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

#include "common/base/thread_annotations.h"
#include "common/catalog/snapshot.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "query/session/engine_core.h"

namespace helios::compute {

// Analyses tables by itself once enough of their rows are new, on a thread of its own, one table at
// a time.
//
// Thread safety: none. Lifetime: `core` outlives it.
class StatisticsRefresher {
 public:
  explicit StatisticsRefresher(EngineCore& core);
  // Cancels what it is at.
  ~StatisticsRefresher();

 private:
  using RowCounts = std::map<hidb::SpaceId, uint64_t>;

  void Run();
  bool Waits();  // False: it is to stop.
  bool IsStopping();
  bool IsOutdated(const catalog::Table& table) const;
  // Notes how many rows outdated tables have in `counts`.
  void RefreshDatabase(const catalog::Snapshot& snapshot, const RowCounts& counts_before,
                       RowCounts* counts);
  Status Refresh(const std::string& database, Oid table);

  EngineCore& core_;
  sys::Mutex mutex_;
  sys::CondVar stopped_;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::atomic<int32_t> session_pid_{0};  // Of the session that works; 0: none does.
  sys::Thread thread_;
};

}  // namespace helios::compute
