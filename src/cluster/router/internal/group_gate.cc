#include "cluster/router/internal/group_gate.h"

namespace helios::router {

Result<hidb::StorageService*> GroupGate::Find(hidb::GroupId group) {
  HELIOS_TRY(hidb::StorageService* const service, groups_.Find(group));
  if (group == 0) return service;
  {
    const sys::MutexLock lock(mutex_);
    if (open_.contains(group)) return service;
  }
  // Two callers may do it at once, which harms nobody: this server's transactions lie above.
  HELIOS_TRY(service->across_groups().EndBefore(first_txn_));
  const sys::MutexLock lock(mutex_);
  open_.insert(group);
  return service;
}

std::vector<hidb::GroupId> GroupGate::List() const {
  const sys::MutexLock lock(mutex_);
  return {open_.begin(), open_.end()};
}

}  // namespace helios::router
