#pragma once

#include <memory>
#include <vector>

#include "storage_api/storage_service.h"

namespace helios::hidb {

// What a statement needs of group 0 before it runs.
struct StatementRequest {
  struct Lock {
    SpaceId object = 0;
    TableLockMode mode = TableLockMode::kAccessShare;
    LockOptions options;
  };
  TxnId txn;  // None: one begins if there are locks, and is gone again after an error.
  uint64_t owner = 0;
  std::vector<Lock> locks;
  SnapshotHorizon horizon = SnapshotHorizon::kDurable;
};

struct BegunStatement {
  TxnId txn;
  std::unique_ptr<SnapshotLease> snapshot;  // Taken after the locks.
};

}  // namespace helios::hidb
