#include "storage/node/internal/leader_switchover.h"

#include <algorithm>
#include <utility>

#include "storage/node/internal/local_keys.h"

namespace helios::storage {

namespace {

constexpr size_t kRecordBytesMax = 32 << 20;

class RestoredLease final : public hidb::SnapshotLease {
 public:
  RestoredLease(txn::SnapshotRegistry& registry, Timestamp timestamp) : registry_(registry) {
    registry.Restore(&entry_, timestamp);
  }
  ~RestoredLease() override { registry_.Release(&entry_); }
  Timestamp timestamp() const override { return entry_.timestamp(); }

 private:
  txn::SnapshotRegistry& registry_;
  txn::SnapshotRegistry::Entry entry_;
};

}  // namespace

// --- the old leader

Status LeaderSwitchover::Log(const hidb::OpenWork& work) {
  SwitchoverRecord record{.term = environment_.log.State().term,
                          .first_txn = groups_->first_txn(),
                          .oldest_snapshot = work.oldest_snapshot,
                          .temporary_spaces = work.temporary_spaces,
                          .note = work.note};
  HELIOS_TRY(auto committing_groups, groups_->StopRemoteCommits(work.transactions));
  std::vector<RemoteTxns::Call> calls;  // So that maintenance ends none of them meanwhile.
  for (const TxnId txn : work.transactions) {
    if (environment_.is_data_group) {
      Result<RemoteTxns::Call> call = groups_->Enter(txn);
      if (!call.ok()) continue;
      calls.push_back(std::move(call).value());
    }
    // A commit that has failed may have ended it.
    if (!environment_.locks.IsActive(txn)) continue;
    record.transactions.push_back({.id = txn,
                                   .owner = environment_.locks.OwnerOf(txn),
                                   .committing_group = committing_groups[txn],
                                   .locks = environment_.locks.HeldBy(txn)});
  }
  AddStaged(&record);
  const std::string bytes = EncodeSwitchover(record);
  if (bytes.size() > kRecordBytesMax)
    return Error(ErrorCode::kProgramLimitExceeded).Message("open transactions hold too many locks");
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->Put(kv::Family::kLocal, kSwitchoverKey, bytes);
  return environment_.log.Append(batch.get(), {.sync = true});
}

void LeaderSwitchover::AddStaged(SwitchoverRecord* record) const {
  const std::shared_ptr<const StagedStates> states = environment_.staged.Capture();
  if (states == nullptr) return;
  for (const auto& [timestamp, state] : *states) {
    const auto owner =
        std::ranges::find(record->transactions, state.txn, &SwitchoverRecord::Transaction::id);
    if (owner != record->transactions.end()) owner->staged.push_back(timestamp);
  }
}

Status LeaderSwitchover::Erase() {
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->SetFreesSpace();
  batch->Delete(kv::Family::kLocal, kSwitchoverKey);
  return environment_.log.Append(batch.get(), {.sync = true});
}

Status LeaderSwitchover::Withdraw() {
  HELIOS_TRY(Erase());
  groups_->AllowRemoteCommits();
  return Status::Ok();
}

// --- the new leader

Status LeaderSwitchover::Load(std::vector<Timestamp>* kept) {
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_stored,
             environment_.store.Get(kv::Family::kLocal, kSwitchoverKey, &value));
  if (!is_stored) return Status::Ok();
  Result<SwitchoverRecord> record = DecodeSwitchover(value.view());
  HELIOS_TRY(Erase());
  // A leader of an older release leaves the record where it is, and gives the locks to others.
  // Without the record, the change of leader counts as a failover.
  const uint64_t last_term = environment_.log.is_shared() ? environment_.log.State().term - 1 : 0;
  if (!record.ok() || record->term != last_term) return Status::Ok();
  inherited_ = std::move(record).value();
  // One whose first phase had an unknown outcome may have come back as prepared.
  std::erase_if(inherited_.transactions,
                [this](const auto& txn) { return environment_.locks.IsActive(txn.id); });
  for (const SwitchoverRecord::Transaction& txn : inherited_.transactions) {
    environment_.locks.Restore(txn.id, txn.owner, txn.locks);
    HELIOS_TRY(environment_.outcomes.Resume(txn.id));
    if (!txn.staged.empty()) environment_.staged.Add(txn.staged, txn.id);
    kept->insert(kept->end(), txn.staged.begin(), txn.staged.end());
  }
  std::ranges::sort(*kept);
  return Status::Ok();
}

void LeaderSwitchover::Attach(AcrossGroups& groups, txn::SnapshotRegistry& snapshots) {
  groups_ = &groups;
  snapshots_ = &snapshots;
  if (inherited_.oldest_snapshot != kTimestampMax)
    oldest_snapshot_ = HoldSnapshot(inherited_.oldest_snapshot);
  for (const SwitchoverRecord::Transaction& txn : inherited_.transactions)
    groups.Inherit(txn.id, txn.committing_group);
}

hidb::InheritedWork LeaderSwitchover::TakeInherited() {
  SwitchoverRecord record = std::exchange(inherited_, {});
  hidb::InheritedWork work{.note = std::move(record.note),
                           .oldest_snapshot = std::move(oldest_snapshot_)};
  for (const SwitchoverRecord::Transaction& txn : record.transactions)
    work.transactions.insert(txn.id);
  return work;
}

std::unique_ptr<hidb::SnapshotLease> LeaderSwitchover::HoldSnapshot(Timestamp timestamp) {
  return std::make_unique<RestoredLease>(*snapshots_, timestamp);
}

}  // namespace helios::storage
