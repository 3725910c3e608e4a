#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"

namespace helios::compute {

struct EngineCore;

// Times are microseconds since 1970; 0: not yet.
struct SubscriptionWorker {
  int32_t process_id = 0;
  Oid table = kInvalidOid;  // That it copies; none: it applies the stream.
  uint64_t received_lsn = 0;
  int64_t send_us = 0;  // Of the last message, by the publisher's clock.
  int64_t receipt_us = 0;
  uint64_t reported_lsn = 0;  // What the publisher was last told to be applied.
  int64_t reported_us = 0;
  uint64_t copied_rows = 0;
};

struct SubscriptionActivity {
  Oid subscription = kInvalidOid;
  std::vector<SubscriptionWorker> workers;
  uint64_t apply_error_count = 0;
  uint64_t sync_error_count = 0;
  int64_t reset_us = 0;
  // The last error, until the work that it stopped has succeeded. It may show values of rows.
  std::string error_sqlstate;
  std::string error_message;
  Oid error_table = kInvalidOid;  // Whose copy failed; none: the stream did.
  uint64_t error_lsn = 0;         // For SKIP; 0: the error belongs to no transaction.
};

// What the workers of subscriptions on this server show of themselves.
//
// Thread safety: all calls, from any thread.
class SubscriptionBoard {
 public:
  // `edit` runs under the board's lock.
  void Edit(Oid subscription, const std::function<void(SubscriptionActivity&)>& edit);
  // Adds the worker, unless all subscriptions together have so many already.
  bool Admit(Oid subscription, const SubscriptionWorker& worker, int64_t worker_count_max);
  // Adds the worker, or replaces the one with its process id.
  void Show(Oid subscription, const SubscriptionWorker& worker);
  void Hide(Oid subscription, int32_t process_id);
  void Forget(Oid subscription);
  // kInvalidOid: of all.
  void ResetCounts(Oid subscription, int64_t now_us);
  std::vector<SubscriptionActivity> List() const;

 private:
  mutable sys::Mutex mutex_;
  std::map<Oid, SubscriptionActivity> activities_ HELIOS_GUARDED_BY(mutex_);
};

// The same for the boards of all compute nodes, as in servers/all_servers.h.
Result<std::vector<SubscriptionActivity>> ListSubscriptionActivities(EngineCore& core);
Status ResetSubscriptionCounts(EngineCore& core, Oid subscription);

}  // namespace helios::compute
