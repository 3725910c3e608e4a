#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage/txn/lock_table.h"
#include "storage_api/groups.h"

namespace helios::storage {

// The transactions that group 0 has let commit in a data group. One that is aborted here meanwhile
// keeps its locks on tables until that group is done with it. Otherwise the next holder of a lock
// could miss its rows.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the locks.
class RemoteCommits {
 public:
  explicit RemoteCommits(const txn::LockTable& locks) : locks_(locks) {}

  // Lets the commits of the request go ahead, and returns those that must not.
  std::vector<TxnId> Admit(const hidb::TimestampRequest& request);
  // Admits the transaction no more. Returns the group that may be committing it.
  std::optional<hidb::GroupId> BeginAbort(TxnId txn);
  // That group has not answered.
  void Postpone(TxnId txn);
  std::vector<std::pair<TxnId, hidb::GroupId>> ListPostponed() const;
  // Its locks are released.
  void Forget(TxnId txn);

  // From Stop to Resume, Admit calls all transactions lost. Returns those that a group may be
  // committing.
  std::map<TxnId, hidb::GroupId> Stop();
  void Resume();

 private:
  struct Commit {
    hidb::GroupId group = 0;  // 0: it was not admitted.
    bool is_aborted = false;
    bool is_postponed = false;
  };

  const txn::LockTable& locks_;
  mutable sys::Mutex mutex_;
  std::map<TxnId, Commit> commits_ HELIOS_GUARDED_BY(mutex_);
  bool is_stopped_ HELIOS_GUARDED_BY(mutex_) = false;
};

}  // namespace helios::storage
