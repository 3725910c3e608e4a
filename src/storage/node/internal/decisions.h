#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage_api/groups.h"

namespace helios::storage {

// Which transactions this group has committed for other groups, and when
// (docs/adr/0049-one-clock-for-all-groups.md). The decision is in the batch of the commit. So a
// transaction that has ended without one was rolled back.
//
// Thread safety: all calls, from any thread.
class Decisions {
 public:
  Decisions(kv::KvStore& store, CommitLog& log) : store_(store), log_(log) {}

  // From now until End, the transaction is being committed: its timestamp may be drawn already.
  void Begin(TxnId txn, std::vector<hidb::GroupId> branches);
  void End(TxnId txn);
  bool IsOpen(TxnId txn) const;
  // Adds the decision to the batch of the commit, between Begin and End.
  void AddCommit(TxnId txn, Timestamp timestamp, kv::WriteBatch* batch) const;
  // When it was committed. Waits while it is being committed.
  Result<std::optional<Timestamp>> Find(TxnId txn) const;

  // Deletes decisions from before `before` that nobody asks for any more. `oldest_branch` says of a
  // group below which transaction all branches have ended. All commits up to `visible` are there.
  Status Forget(Timestamp before, Timestamp visible,
                const std::function<Result<TxnId>(hidb::GroupId)>& oldest_branch);

 private:
  kv::KvStore& store_;
  CommitLog& log_;
  mutable sys::Mutex mutex_;
  mutable sys::CondVar ended_;
  // Those that are being committed, and the groups with branches.
  std::map<uint64_t, std::vector<hidb::GroupId>> open_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<size_t> open_count_{0};
  // Where Forget goes on, which one thread calls. A few older ones may stay until the next start.
  uint64_t sought_from_ = 0;
  // A group's last answer to Forget. It holds for the decisions that were made by then, since their
  // branches were prepared before. Without it, each group would ask all others each time.
  struct OldestBranch {
    TxnId txn;
    Timestamp known_up_to = 0;
  };
  std::map<hidb::GroupId, OldestBranch> oldest_branches_;
};

}  // namespace helios::storage
