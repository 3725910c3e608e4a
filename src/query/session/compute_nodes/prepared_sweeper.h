#pragma once

#include <memory>
#include <set>

#include "common/base/ids.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::compute {

struct EngineCore;

// Frees the advisory locks of prepared transactions that a vanished compute node has left behind.
// It may have handed them over and never prepared, or have ended the transaction and not told the
// coordinator. The thread begins with the first such server.
//
// Thread safety: all calls, from any thread.
class PreparedSweeper {
 public:
  explicit PreparedSweeper(EngineCore& core) : core_(core) {}
  ~PreparedSweeper() { Stop(); }

  // A server is gone: watches all transactions that have handed over locks, until they end.
  void SuspectAll();
  // Nothing is freed after it.
  void Stop();

 private:
  void Run();
  // Returns those that are still open or prepared.
  std::set<TxnId> ReleaseEnded(std::set<TxnId> suspects);

  EngineCore& core_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::set<TxnId> suspects_ HELIOS_GUARDED_BY(mutex_);
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::unique_ptr<sys::Thread> thread_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::compute
