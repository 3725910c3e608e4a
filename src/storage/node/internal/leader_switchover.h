#pragma once

#include <memory>
#include <vector>

#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/internal/switchover_record.h"
#include "storage/txn/snapshot_registry.h"
#include "storage_api/switchover.h"

namespace helios::storage {

// A node's side of a switchover: logs open transactions, and restores those of the last leader.
//
// Thread safety: one call at a time. A start calls Load, and then Attach.
class LeaderSwitchover final : public hidb::Switchover {
 public:
  struct Environment {
    kv::KvStore& store;
    CommitLog& log;
    txn::LockTable& locks;
    StagedRegistry& staged;
    Outcomes& outcomes;
    bool is_data_group = false;
  };
  explicit LeaderSwitchover(const Environment& environment) : environment_(environment) {}

  // Takes the record out of the store, and restores its locks. Adds its staged timestamps to
  // `kept`, which stays ascending.
  Status Load(std::vector<Timestamp>* kept);
  // Until TakeInherited.
  const SwitchoverRecord& inherited() const { return inherited_; }
  // Both outlive this object. Requires: no garbage was collected since the start.
  void Attach(AcrossGroups& groups, txn::SnapshotRegistry& snapshots);

  Status Log(const hidb::OpenWork& work) override;
  Status Withdraw() override;
  hidb::InheritedWork TakeInherited() override;
  std::unique_ptr<hidb::SnapshotLease> HoldSnapshot(Timestamp timestamp) override;

 private:
  Status Erase();
  void AddStaged(SwitchoverRecord* record) const;

  const Environment environment_;
  AcrossGroups* groups_ = nullptr;
  txn::SnapshotRegistry* snapshots_ = nullptr;
  SwitchoverRecord inherited_;
  std::unique_ptr<hidb::SnapshotLease> oldest_snapshot_;
};

}  // namespace helios::storage
