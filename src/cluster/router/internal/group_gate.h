#pragma once

#include <set>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage_api/groups.h"

namespace helios::router {

// The way to the other groups. Before the first call there, it ends what an earlier server has
// left: an old commit must not arrive after somebody else has got its locks in group 0.
//
// Thread safety: all calls, from any thread.
class GroupGate {
 public:
  // `first_txn`: all transactions below it are an earlier server's.
  GroupGate(hidb::Groups& groups, TxnId first_txn) : groups_(groups), first_txn_(first_txn) {}

  Result<hidb::StorageService*> Find(hidb::GroupId group);
  // Group 0 has another leader.
  void SetFirstTransaction(TxnId first_txn);
  // Data groups that were used so far, ascending.
  std::vector<hidb::GroupId> List() const;

 private:
  hidb::Groups& groups_;

  mutable sys::Mutex mutex_;
  TxnId first_txn_ HELIOS_GUARDED_BY(mutex_);
  std::set<hidb::GroupId> open_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::router
