#include "cluster/router/internal/group_gate.h"

namespace helios::router {

Result<hidb::StorageService*> GroupGate::Find(hidb::GroupId group) {
  HELIOS_TRY(hidb::StorageService* const service, groups_.Find(group));
  if (group == 0) return service;
  sys::MutexLock lock(mutex_);
  while (!open_.contains(group)) {
    const TxnId first = first_txn_;
    lock.Unlock();
    // Two callers may do it at once, which harms nobody: this server's transactions lie above.
    HELIOS_TRY(service->across_groups().EndBefore(first));
    lock.Lock();
    if (first == first_txn_) open_.insert(group);
  }
  return service;
}

void GroupGate::SetFirstTransaction(TxnId first_txn) {
  const sys::MutexLock lock(mutex_);
  if (first_txn != first_txn_) open_.clear();
  first_txn_ = first_txn;
}

std::vector<hidb::GroupId> GroupGate::List() const {
  const sys::MutexLock lock(mutex_);
  return {open_.begin(), open_.end()};
}

}  // namespace helios::router
