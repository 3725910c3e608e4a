#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "cluster/membership/call_metrics.h"
#include "cluster/membership/storage_transport.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage_api/groups.h"
#include "storage_api/remote_storage.h"

namespace helios::cluster {

// Group 0 as a compute node on another machine uses it. All that the server holds there is one
// lease: transactions, locks on tables, snapshots and temporary tables. A thread renews it.
//
// Invariants:
// - The lease belongs to one leader of group 0, and to those that it is handed over to.
// - Once no leader answers that knows it, it has ended, and all calls fail with 08006 until Reopen.
//
// Thread safety: all calls, from any thread. Lifetime: longer than what its storage gives out.
class FirstGroupLease {
 public:
  // 08006 when nobody leads group 0, F0000 when its release is too old.
  static Result<std::unique_ptr<FirstGroupLease>> Open(StorageTransport::Options way);
  ~FirstGroupLease();

  // Its CatalogVersion is the newest that an answer has told of.
  hidb::StorageService& storage() { return *storage_; }
  const hidb::LeaderState& leader() const { return leader_; }

  // OK, or why the lease has ended.
  Status status() const;
  // OK if the leader has released nothing of this server so far. It takes a call only if no answer
  // has come for long.
  Status Check();
  // Gives the lease up. Returns what status says from now on.
  Status End(const Status& cause);
  // Takes another lease for the same storage(). Errors as of Open. Requires: it has ended, and one
  // thread calls this and leader().
  Status Reopen();

 private:
  class WatchedTransport;
  class WatchedExchange;

  explicit FirstGroupLease(StorageTransport::Options way) : way_(std::move(way)) {}
  Status Begin();
  // Ends the lease after an error of `transport`, unless that belongs to an earlier one.
  Status NoteFailure(const StorageTransport* transport, const Status& cause);
  Status EndLocked(const Status& cause) HELIOS_REQUIRES(mutex_);
  void Renew();

  const StorageTransport::Options way_;
  CallMetrics calls_{"g0"};
  std::atomic<bool> has_ended_{false};
  std::atomic<int64_t> confirmed_us_{0};  // When a request was sent that the leader has answered.
  mutable sys::Mutex mutex_;
  Status end_ HELIOS_GUARDED_BY(mutex_);
  sys::CondVar ended_;
  // One for each lease; shared with its exchanges.
  std::shared_ptr<StorageTransport> transport_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<hidb::RemoteStorage> storage_;
  hidb::LeaderState leader_;
  sys::Thread thread_;
};

}  // namespace helios::cluster
