// A node as one of several groups.
#include "storage/node/backups/part_writer.h"
#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/leader_switchover.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/node.h"

namespace helios::storage {

hidb::GroupTransactions& Node::across_groups() { return *across_groups_; }

void Node::MakeAcrossGroups() {
  part_writer_ = std::make_unique<PartWriter>(PartWriter::Environment{
      .group = options_.group,
      .is_follower = options_.is_follower,
      .clock = clock_,
      .store = *store_,
      .encryption = options_.encryption.get(),
      .staged = *staged_,
      .catalog_mutex = catalog_mutex_,
      .newest = [this]() -> Result<Timestamp> {
        HELIOS_TRY(const auto lease, AcquireSnapshot(hidb::SnapshotHorizon::kStored));
        return lease->timestamp();
      },
      .await_complete = [this](Timestamp timestamp) { return across_groups_->AwaitAll(timestamp); },
      .oldest_snapshot = [this] { return OldestSnapshot(); }});
  const TxnId inherited = switchover_->inherited().first_txn;
  across_groups_ = std::make_unique<AcrossGroups>(AcrossGroups::Environment{
      .groups = options_.groups,
      .group = options_.group,
      .is_follower = options_.is_follower,
      .leader = {inherited.valid() ? inherited : locks_->ListOpen().next,
                 options_.keeps_only_metadata},
      .group_clock = group_clock_.get(),
      .clock = clock_,
      .store = *store_,
      .log = *log_,
      .oracle = *oracle_,
      .locks = *locks_,
      .sequences = *sequences_,
      .prepared = *prepared_,
      .decisions = *decisions_,
      .staged = *staged_,
      .backup_parts = part_writer_.get(),
      .switchover = switchover_.get(),
      .catalog_mutex = catalog_mutex_,
      .storage = *this,
      .oldest_snapshot = [this] { return OldestSnapshot(); },
      .acquire = [this](hidb::SnapshotHorizon horizon) { return LeaseOf(horizon); },
      .commit = [this](const hidb::CommitRequest& request) { return CommitHere(request); },
      .roll_back = [this](TxnId txn) { return FinishUnwritten(txn); },
      .follower = {options_.groups, options_.group, *log_,
                   [this](Timestamp bound) { row_cache_->Clear(bound); },
                   [this](Timestamp complete) { ShowUpTo(complete); }}});
  if (!is_data_group()) return;
  collector_->SetAwaitWrites([this](hidb::SpaceId space, Timestamp timestamp) {
    return across_groups_->AwaitWrites(space, timestamp);
  });
}

}  // namespace helios::storage
