#pragma once

#include "cluster/membership/first_group_lease.h"
#include "cluster/router/router.h"
#include "query/session/compute_nodes/storage_lease.h"

namespace helios::server {

// The lease of a compute node, as its engine ends and renews it.
class ComputeLease final : public compute::StorageLease {
 public:
  ComputeLease(cluster::FirstGroupLease& lease, router::Router& router)
      : lease_(lease), router_(router) {}

  Status status() const override { return lease_.status(); }
  void End(const Status& cause) override { static_cast<void>(lease_.End(cause).ok()); }
  Status Renew() override {
    HELIOS_TRY(lease_.Reopen());
    router_.SetFirstTransaction(lease_.leader().first_txn);
    return Status::Ok();
  }
  void GiveUp(const Status& reason) override {
    End(reason);
    const sys::MutexLock lock(mutex_);
    failure_ = reason;
  }

  // OK, or why the engine has to be opened anew. From any thread.
  Status failure() const {
    const sys::MutexLock lock(mutex_);
    return failure_;
  }

 private:
  cluster::FirstGroupLease& lease_;
  router::Router& router_;
  mutable sys::Mutex mutex_;
  Status failure_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::server
