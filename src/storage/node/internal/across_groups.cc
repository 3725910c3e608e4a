#include "storage/node/internal/across_groups.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "storage/node/internal/local_keys.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

// Whoever works on a transaction or a branch has ended it by then. Others may look after it.
constexpr int64_t kOrphanUs = 3 * sys::kMicrosPerSecond;
// So long somebody may ask for the outcome of a commit whose answer was lost.
constexpr int64_t kDecisionUs = 60 * sys::kMicrosPerSecond;
constexpr uint64_t kTimestampsMax = uint64_t{1} << 32;  // In one draw.

Status LogIsLost() {
  return Error(ErrorCode::kIoError)
      .Message("could not find out what is committed: a group could not store its log")
      .Hint("The disk failed to store the log. Restart that server, then look at the data.");
}

Status Misplaced(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("this group does not {}", what);
}

}  // namespace

Status AcrossGroups::Load() {
  kv::PinnedValue value;
  HELIOS_TRY(const bool has_bound,
             environment_.store.Get(kv::Family::kLocal, kRemoteTxnBoundKey, &value));
  if (!has_bound) return Status::Ok();
  HELIOS_TRY(const uint64_t first, ByteReader(value.view()).LittleEndian<uint64_t>());
  remote_txns_.SetBound(TxnId(first));
  return Status::Ok();
}

Status AcrossGroups::CheckLeads() const {
  if (!environment_.is_follower) return Status::Ok();
  return Error(ErrorCode::kCannotConnectNow).Message("this server does not lead its group");
}

Status AcrossGroups::CheckDataGroup() const {
  HELIOS_TRY(CheckLeads());
  return is_data_group() ? Status::Ok() : Misplaced("take part in transactions of others");
}

// --- time

Result<hidb::TimestampBlock> AcrossGroups::DrawTimestamps(const hidb::TimestampRequest& request) {
  const uint64_t count = request.count;
  HELIOS_TRY(CheckLeads());
  if (is_data_group()) return Misplaced("give timestamps");
  if (count == 0 || count > kTimestampsMax) return Misplaced("give so many timestamps");
  // The commits of the caller may have values of sequences, and may build on rows that were locked
  // here. A crash must not take those back when it leaves the commits.
  HELIOS_TRY(environment_.sequences.Sync());
  if (!environment_.oracle.AwaitAllStored()) return LogIsLost();
  HELIOS_TRY(const txn::TimestampOracle::Given given, environment_.oracle.Give(count));
  HELIOS_TRY(KeepBound(given.bound));
  HELIOS_TRY(environment_.log.ConfirmNewest());
  return hidb::TimestampBlock{given.first, environment_.oldest_snapshot(),
                              remote_commits_.Admit(request)};
}

Status AcrossGroups::CheckSnapshot(Timestamp snapshot) {
  const GroupClock* const clock = environment_.group_clock;

  const Timestamp oldest = clock == nullptr ? environment_.oldest_snapshot() : clock->watermark();
  if (snapshot >= oldest) return Status::Ok();
  return Error(ErrorCode::kSerializationFailure)
      .Message("the transaction's snapshot is lost")
      .Detail(
          "The metadata group has another leader, or has not heard from the compute node for too "
          "long.")
      .Hint("The transaction might succeed if retried.");
}

// Commits of this node come behind the bound in the same log. Those of other groups do not, so that
// the bound must be durable before them.
Status AcrossGroups::KeepBound(Timestamp bound) {
  if (durable_bound_.load(std::memory_order_acquire) >= bound) return Status::Ok();
  const sys::MutexLock lock(bound_mutex_);
  if (durable_bound_.load(std::memory_order_acquire) >= bound) return Status::Ok();
  const std::unique_ptr<kv::WriteBatch> nothing = environment_.log.NewBatch();
  HELIOS_TRY(environment_.log.Append(nothing.get(), {.sync = true}));
  durable_bound_.store(bound, std::memory_order_release);
  return Status::Ok();
}

// --- other compute nodes

Result<hidb::LeaderState> AcrossGroups::AskLeader() {
  HELIOS_TRY(CheckLeads());
  if (is_data_group()) return Misplaced("keep the catalog");
  HELIOS_TRY(environment_.log.ConfirmNewest());
  return environment_.leader;
}

void AcrossGroups::NoteCatalog(const hidb::CommitRequest& request, Timestamp timestamp) {
  if (is_first_of_several()) catalog_log_.Add({timestamp, request.catalog});
}

Result<hidb::CatalogNews> AcrossGroups::ReadCatalog(uint64_t known_version) {
  HELIOS_TRY(CheckLeads());
  if (is_data_group()) return Misplaced("keep the catalog");
  const sys::MutexLock lock(environment_.catalog_mutex);
  const uint64_t version = environment_.storage.CatalogVersion();
  std::optional<hidb::CatalogNews> news = catalog_log_.Since(known_version, version);
  if (news.has_value()) return *std::move(news);
  hidb::CatalogNews whole{.version = version, .is_whole = true};
  HELIOS_TRY(std::vector<hidb::CatalogRecord> records, environment_.storage.LoadCatalog());
  whole.commits.push_back({environment_.oracle.visible(), std::move(records)});
  return whole;
}

Status AcrossGroups::RollBackOwn(TxnId txn) {
  if (!is_first_of_several()) return environment_.roll_back(txn);
  const std::optional<hidb::GroupId> group = remote_commits_.BeginAbort(txn);
  if (!group.has_value() || AwaitRemoteCommit(txn, *group)) return environment_.roll_back(txn);
  remote_commits_.Postpone(txn);
  return Status::Ok();
}

// Whatever the answer is, no commit follows it: the next draw would not admit one.
bool AcrossGroups::AwaitRemoteCommit(TxnId txn, hidb::GroupId group) {
  const Result<hidb::StorageService*> decider = environment_.groups->Find(group);
  return decider.ok() && (*decider)->across_groups().AskOutcome(txn, 0).ok();
}

void AcrossGroups::NoteEnd(TxnId txn) {
  if (is_first_of_several()) remote_commits_.Forget(txn);
}

// --- switchover

Result<std::map<TxnId, hidb::GroupId>> AcrossGroups::StopRemoteCommits(
    std::span<const TxnId> carried) {
  std::map<TxnId, hidb::GroupId> groups = remote_commits_.Stop();
  for (const auto& [txn, group] : groups) {
    if (std::ranges::count(carried, txn) > 0 || AwaitRemoteCommit(txn, group)) continue;
    return Error(ErrorCode::kConnectionFailure)
        .Message("data group g{} does not tell how a commit has ended", group);
  }
  return groups;
}

void AcrossGroups::Inherit(TxnId txn, hidb::GroupId committing_group) {
  if (committing_group != 0) remote_commits_.Admit({.group = committing_group, .commits = {txn}});
  if (!is_data_group()) return;
  const Status joined =
      remote_txns_.Join(txn, environment_.clock.MonotonicMicros(), [] { return true; });
  // EndBefore has shut it out after the record was logged.
  if (!joined.ok()) static_cast<void>(environment_.roll_back(txn).ok());
}

// --- the data of other groups

Result<std::string> AcrossGroups::RegisterData(const hidb::DataName& data) {
  HELIOS_TRY(CheckLeads());
  if (is_data_group()) return Misplaced("know the data of others");
  const std::string key = LocalKey(kDataNamePrefix, data.group);
  const sys::MutexLock lock(names_mutex_);
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_known, environment_.store.Get(kv::Family::kLocal, key, &value));
  if (is_known && value.view() != data.lost) return std::string(value.view());
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->Put(kv::Family::kLocal, key, data.name);
  HELIOS_TRY(environment_.log.Append(batch.get(), {.sync = true}));
  return data.name;
}

// --- readers

Status AcrossGroups::CheckOwnWrites(const hidb::ReadView& view) const {
  const auto own = view.writes == nullptr ? nullptr : view.writes->staged();
  if (own == nullptr) return Status::Ok();
  const std::shared_ptr<const StagedStates> states = environment_.staged.Capture();
  for (const hidb::WriteSet::Staged& staged : *own) {
    if (staged.group != environment_.group) continue;
    if (states != nullptr && states->contains(staged.timestamp) &&
        states->at(staged.timestamp).txn != TxnId())
      continue;
    return Error(ErrorCode::kSerializationFailure)
        .Message("the transaction's writes are lost: a server that took part was replaced")
        .Hint("The transaction might succeed if retried.");
  }
  return Status::Ok();
}

Result<std::unique_ptr<hidb::SnapshotLease>> AcrossGroups::BeginRead(
    std::span<const ReadArea> areas, hidb::ReadView* view, hidb::SnapshotHorizon newer) {
  txn::TimestampOracle& oracle = environment_.oracle;
  std::unique_ptr<hidb::SnapshotLease> lease;
  const bool is_newest = view->timestamp == kTimestampMax;
  if (!is_data_group()) {
    // No branch is ever prepared here.
    const bool is_complete = is_newest || view->timestamp <= oracle.stored();
    if (!is_complete && !oracle.AwaitComplete(view->timestamp)) return LogIsLost();
    return lease;
  }
  HELIOS_TRY(CheckOwnWrites(*view));
  if (environment_.is_follower) {
    HELIOS_TRY(follower_reads_.CatchUp(areas, view->timestamp));
    return lease;
  }
  if (is_newest || (view->takes_newer && view->timestamp > oracle.visible())) {
    // What was acknowledged before has to be in the new snapshot.
    HELIOS_TRY(FinishBranches(areas, 0));
    lease = environment_.acquire(is_newest ? hidb::SnapshotHorizon::kStored : newer);
    view->timestamp = lease->timestamp();
  } else if (!oracle.AwaitComplete(view->timestamp)) {
    return LogIsLost();
  }
  // Afterwards: what others have committed in this one's place, it does not know.
  HELIOS_TRY(environment_.log.ConfirmNewest());
  HELIOS_TRY(FinishBranches(areas, view->timestamp));
  return lease;
}

Status AcrossGroups::FinishBranches(std::span<const ReadArea> areas, Timestamp reader) {
  if (!environment_.prepared.has_branches()) return Status::Ok();
  for (const PreparedRegistry::Branch& branch : environment_.prepared.FindBranches(areas)) {
    HELIOS_TRY(Finish(branch, reader));
  }
  return Status::Ok();
}

Status AcrossGroups::AwaitWrites(hidb::SpaceId space, Timestamp timestamp) {
  if (!environment_.is_follower) {
    const ReadArea all{.space = space & ~hidb::kOutsideBit};
    return FinishBranches({&all, 1}, timestamp);
  }
  // The leader had prepared the branch before it wrote of a timestamp above the decision.
  HELIOS_TRY(const bool has_branches, environment_.prepared.HasStoredBranches());
  if (!has_branches) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("a transaction over several groups has not ended here");
}

Status AcrossGroups::AwaitAll(Timestamp timestamp) {
  if (!environment_.oracle.AwaitComplete(timestamp)) return LogIsLost();
  HELIOS_TRY(environment_.log.ConfirmNewest());
  for (const PreparedRegistry::Branch& branch :
       environment_.prepared.ListBranches(std::numeric_limits<int64_t>::max())) {
    HELIOS_TRY(Finish(branch, timestamp));
  }
  return Status::Ok();
}

Status AcrossGroups::Finish(const PreparedRegistry::Branch& branch, Timestamp reader) {
  HELIOS_TRY(hidb::StorageService* const decider, environment_.groups->Find(branch.decider));
  HELIOS_TRY(const hidb::Decision decision,
             decider->across_groups().AskOutcome(branch.txn, reader));
  if (decision.outcome == hidb::Decision::Outcome::kUndecided) return Status::Ok();
  return End(branch.txn, decision);
}

// --- remote transactions

Status AcrossGroups::Join(TxnId txn, uint64_t owner) {
  HELIOS_TRY(CheckDataGroup());
  return remote_txns_.Join(txn, environment_.clock.MonotonicMicros(), [this, txn, owner] {
    // Else it has a branch here, from before a restart.
    const bool is_new = !environment_.locks.IsActive(txn);
    if (is_new) environment_.locks.Join(txn, owner);
    return is_new;
  });
}

Status AcrossGroups::RollBack(TxnId txn) {
  const auto interrupt = [this, txn] { environment_.locks.FailWait(txn); };
  return remote_txns_.Remove(txn, interrupt) ? environment_.roll_back(txn) : Status::Ok();
}

Status AcrossGroups::EndBefore(TxnId first) {
  HELIOS_TRY(CheckDataGroup());
  // The next leader needs to know it too.
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->SetFreesSpace();
  batch->Put(kv::Family::kLocal, kRemoteTxnBoundKey, EncodeNumber(first.value()));
  HELIOS_TRY(environment_.log.Append(batch.get(), {.sync = true}));
  remote_txns_.SetBound(first);
  for (const TxnId txn : remote_txns_.List(first, std::numeric_limits<int64_t>::max())) {
    HELIOS_TRY(RollBack(txn));
  }
  return Status::Ok();
}

// A server that was replaced has not ended its transactions. Group 0 does not know them any more.
void AcrossGroups::EndLostRemoteTxns(int64_t joined_us) {
  const std::vector<TxnId> remote_txns =
      remote_txns_.List(TxnId(std::numeric_limits<uint64_t>::max()), joined_us);
  if (remote_txns.empty()) return;
  const Result<hidb::StorageService*> first = environment_.groups->Find(0);
  if (!first.ok()) return;
  const hidb::OpenTransactions known = (*first)->ListOpenTransactions();
  for (const TxnId txn : remote_txns) {
    const bool is_lost = txn < known.next && !std::ranges::binary_search(known.open, txn);
    // An error is the disk's, and the next write reports it.
    if (is_lost) static_cast<void>(RollBack(txn).ok());
  }
}

// --- commits

Status AcrossGroups::Prepare(const hidb::BranchRequest& request) {
  HELIOS_TRY(CheckDataGroup());
  HELIOS_TRY(RemoteTxns::Call call, remote_txns_.Enter(request.txn));
  // Nobody applies a branch to a space that is gone.
  for (const hidb::SpaceId space : request.dropped_spaces) {
    const ReadArea all{.space = space};
    HELIOS_TRY(FinishBranches({&all, 1}, 0));
  }
  HELIOS_TRY(environment_.prepared.PrepareBranch(request));
  call.SetGone();
  return Status::Ok();
}

Result<Timestamp> AcrossGroups::Decide(const hidb::CommitRequest& request,
                                       const std::vector<hidb::GroupId>& branches) {
  HELIOS_TRY(CheckLeads());
  std::optional<RemoteTxns::Call> call;
  if (is_data_group()) {
    HELIOS_TRY(call, remote_txns_.Enter(request.txn));
  }
  environment_.decisions.Begin(request.txn, branches);
  if (is_data_group()) environment_.group_clock->BeginCommit(request.txn);
  Result<Timestamp> timestamp = environment_.commit(request);
  if (is_data_group()) environment_.group_clock->EndCommit(request.txn);
  environment_.decisions.End(request.txn);
  if (timestamp.ok() && call.has_value()) call->SetGone();
  return timestamp;
}

Result<hidb::Decision> AcrossGroups::AskOutcome(TxnId txn, Timestamp reader) {
  using Outcome = hidb::Decision::Outcome;
  HELIOS_TRY(CheckLeads());
  // If it has drawn no timestamp yet, it will draw a later one.
  if (reader != 0) environment_.oracle.PassOver(reader);
  // Asked first: who ends in between has said so in the log by then.
  const bool is_active = environment_.locks.IsActive(txn);
  HELIOS_TRY(const std::optional<Timestamp> committed, environment_.decisions.Find(txn));
  if (committed.has_value()) {
    if (!environment_.oracle.AwaitComplete(*committed)) return LogIsLost();
    return hidb::Decision{Outcome::kCommitted, *committed};
  }
  if (is_active) {
    // It may have outlived this leader, and have been committed by the next.
    HELIOS_TRY(environment_.log.ConfirmNewest());
    return hidb::Decision{Outcome::kUndecided};
  }
  // Only who has the whole log can tell that there is nothing in it.
  if (!environment_.oracle.AwaitAllStored()) return LogIsLost();
  HELIOS_TRY(environment_.log.ConfirmNewest());
  return hidb::Decision{Outcome::kRolledBack};
}

Status AcrossGroups::End(TxnId txn, const hidb::Decision& decision) {
  HELIOS_TRY(CheckDataGroup());
  switch (decision.outcome) {
    case hidb::Decision::Outcome::kCommitted:
      if (decision.timestamp == 0) break;
      return environment_.prepared.EndBranch(txn, decision.timestamp);
    case hidb::Decision::Outcome::kRolledBack:
      return environment_.prepared.EndBranch(txn, 0);
    case hidb::Decision::Outcome::kUndecided:
      break;
  }
  return Misplaced("end what is not decided");
}

Result<std::vector<hidb::InDoubtBranch>> AcrossGroups::ListBranches() {
  HELIOS_TRY(CheckLeads());
  const int64_t now_us = environment_.clock.MonotonicMicros();
  std::vector<hidb::InDoubtBranch> branches;
  for (const PreparedRegistry::Branch& one : environment_.prepared.ListBranches(now_us)) {
    branches.push_back({one.txn, environment_.group, one.decider, now_us - one.prepared_us});
  }
  return branches;
}

Result<TxnId> AcrossGroups::OldestBranch() {
  HELIOS_TRY(CheckLeads());
  const TxnId oldest = environment_.prepared.OldestBranch();
  HELIOS_TRY(environment_.log.ConfirmNewest());
  return oldest;
}

// By the time that has passed here. Timestamps tell no age: they come from another machine's clock.
Timestamp AcrossGroups::FindForgettable(Timestamp visible) {
  const int64_t now_us = environment_.clock.MonotonicMicros();
  sightings_.push_back({now_us, visible});
  while (now_us - sightings_.front().monotonic_us >= kDecisionUs) {
    forgettable_ = sightings_.front().visible + 1;
    sightings_.pop_front();
  }
  return forgettable_;
}

// Errors end with the next round, or with the write that reports them to a client.
void AcrossGroups::RunMaintenance() {
  if (environment_.groups == nullptr) return;
  const int64_t orphaned_us = environment_.clock.MonotonicMicros() - kOrphanUs;
  if (is_data_group()) {
    // A draw brings the watermark along.
    const Result<Timestamp> now = environment_.oracle.Begin();
    if (now.ok()) environment_.oracle.Publish(*now);
    EndLostRemoteTxns(orphaned_us);
    for (const PreparedRegistry::Branch& branch : environment_.prepared.ListBranches(orphaned_us)) {
      static_cast<void>(Finish(branch, 0).ok());
    }
  }
  for (const auto& [txn, group] : remote_commits_.ListPostponed()) {
    if (AwaitRemoteCommit(txn, group)) static_cast<void>(environment_.roll_back(txn).ok());
  }
  const auto oldest_branch = [this](hidb::GroupId group) -> Result<TxnId> {
    HELIOS_TRY(hidb::StorageService* const service, environment_.groups->Find(group));
    return service->across_groups().OldestBranch();
  };
  const Timestamp visible = environment_.oracle.visible();
  static_cast<void>(
      environment_.decisions.Forget(FindForgettable(visible), visible, oldest_branch).ok());
}

}  // namespace helios::storage
