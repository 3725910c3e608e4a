#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "storage_api/storage_service.h"

namespace helios::hidb {

// What other servers hold at a leader that is about to step down.
struct OpenWork {
  std::vector<TxnId> transactions;
  Timestamp oldest_snapshot = kTimestampMax;
  std::vector<SpaceId> temporary_spaces;
  std::string note;  // For the caller's successor; it means nothing to storage.
};

struct InheritedWork {
  std::string note;                                // Empty: the last leader has left nothing.
  std::unique_ptr<SnapshotLease> oldest_snapshot;  // Null: there was none.
  std::set<TxnId> transactions;
};

// Carries open transactions over a planned change of leader (docs/adr/0100-switchover.md).
//
// Thread safety: one call at a time.
class Switchover {
 public:
  // The leader of the next term restores the work, with its locks and staged writes. Requires: no
  // call for these transactions runs until Withdraw has succeeded, even after an error.
  virtual Status Log(const OpenWork& work) = 0;
  // This server leads on, so nobody must restore what was logged.
  virtual Status Withdraw() = 0;

  // Once, before any request is served.
  virtual InheritedWork TakeInherited() = 0;
  // Requires: a snapshot that is no later is held.
  virtual std::unique_ptr<SnapshotLease> HoldSnapshot(Timestamp timestamp) = 0;

 protected:
  ~Switchover() = default;
};

}  // namespace helios::hidb
