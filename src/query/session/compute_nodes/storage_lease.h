#pragma once

#include "common/base/status.h"

namespace helios::compute {

// Covers the transactions, snapshots and temporary tables of a compute node at the metadata group.
//
// Thread safety: one call at a time, from a thread of the engine.
class StorageLease {
 public:
  // OK, or why it has ended.
  virtual Status status() const = 0;
  // All calls of storage fail until Renew.
  virtual void End(const Status& cause) = 0;
  // Takes another. Requires: no session relies on the last one.
  virtual Status Renew() = 0;
  // The engine is of no more use: its sessions were told to end. Must not close the engine itself.
  virtual void GiveUp(const Status& reason) = 0;

 protected:
  ~StorageLease() = default;
};

}  // namespace helios::compute
