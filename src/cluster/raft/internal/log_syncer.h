#pragma once

#include <cstdint>
#include <functional>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/kv/kv_store.h"

namespace helios::raft {

// Syncs the leader's log on a thread of its own. Meanwhile the member's thread sends the next
// entries, and applies earlier ones. One sync serves all requests that came during the one before.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the store.
class LogSyncer {
 public:
  // Called on the syncer's thread, with the newest request that the sync has served.
  using Report = std::function<void(Result<uint64_t> number)>;

  LogSyncer(kv::KvStore& store, Report report);
  // Serves the last request first.
  ~LogSyncer();

  // Asks to make durable what is written so far. Requires: the numbers rise.
  void Request(uint64_t number);

 private:
  void Run();

  kv::KvStore& store_;
  const Report report_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  uint64_t requested_ HELIOS_GUARDED_BY(mutex_) = 0;  // 0: nothing waits.
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::Thread thread_;
};

}  // namespace helios::raft
