// The end of transactions. Most write in one group, which commits them as if it were alone. For the
// others, all groups but one prepare, and that one decides
// (docs/adr/0049-one-clock-for-all-groups.md).
#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>
#include <utility>

#include "base/check.h"
#include "hidb/change_log.h"
#include "router/internal/divided_writes.h"
#include "router/internal/group_gate.h"
#include "router/internal/moving_shards.h"
#include "router/internal/participant.h"
#include "router/internal/transactions.h"
#include "router/router.h"
#include "sys/deadline.h"
#include "sys/mutex.h"
#include "sys/pause.h"

namespace helios::router {
namespace {

using Outcome = hidb::Decision::Outcome;

// How often somebody asks for the outcome of a commit whose answer was lost.
constexpr std::chrono::milliseconds kOutcomeInterval(20);
// A group keeps a decision for twice this time. Later, a missing one may have been forgotten.
constexpr int64_t kAbsenceProvesUs = 30 * sys::kMicrosPerSecond;

// Whether the commit may have taken place all the same.
bool IsLost(const Status& status) {
  return status.Is(ErrorCode::kStatementCompletionUnknown) ||
         status.Is(ErrorCode::kConnectionFailure);
}

// Whether all that was read in a space lies in the group. Of a range in a sharded table nobody
// knows.
bool HasReadOnlyIn(hidb::GroupId group, const hidb::CommitRequest& request, hidb::SpaceId space,
                   const SpaceMap::Home& home) {
  if (home.shards == nullptr) return home.group == group;
  const hidb::ShardMap& shards = *home.shards->shards;
  if (shards.GroupsAt(request.snapshot).size() == 1) return shards.groups[0] == group;
  const std::optional<std::vector<std::string>> keys = request.reads->KeysIn(space);
  return home.shards->has_rows && keys.has_value() && AreSettled(shards, *keys, request.snapshot) &&
         std::ranges::all_of(*keys, [&](const std::string& key) {
           return shards.GroupOfSlot(shards.SlotOfRow(key)) == group;
         });
}

// A group on another machine hears of a transaction only with its first call there. One that is to
// decide must know it before any branch is prepared. Otherwise it would tell whoever meets a branch
// that the transaction was rolled back, and commit it afterwards.
Status MakeKnown(TxnId txn, hidb::StorageService& group) {
  // The highest mark says that an answer was lost.
  const uint64_t mark = group.LockMark(txn);
  if (mark > 0 && mark < UINT64_MAX) return Status::Ok();
  return group.LockRows({.txn = txn, .snapshot = kTimestampMax}).status();
}

}  // namespace

// What the commit does in each group, group by group.
Result<std::vector<Participant>> Router::Divide(const hidb::CommitRequest& request,
                                                const Transaction& txn) {
  std::map<hidb::GroupId, Participant> participants;
  WriteCounts counts = txn.staged_counts;
  for (const hidb::GroupId group : txn.joined) participants[group];
  if (request.writes != nullptr) {
    for (const hidb::GroupId group : WrittenGroups(*request.writes, spaces_, &counts)) {
      participants[group].has_buffered = true;
    }
    if (const auto staged = request.writes->staged(); staged != nullptr) {
      for (const hidb::WriteSet::Staged& entry : *staged) {
        const auto found = txn.staged.find(entry.timestamp);
        participants[found == txn.staged.end() ? 0 : found->second].staged.push_back(entry);
      }
    }
  }
  for (const hidb::SpaceId space : request.dropped_spaces) {
    std::vector<hidb::GroupId> groups = spaces_.GroupsOf(space);
    // Group 0 has counted the row ids of a sharded table.
    if (groups.size() > 1 && groups[0] != 0) groups.push_back(0);
    for (const hidb::GroupId group : groups) participants[group].dropped_spaces.push_back(space);
  }
  for (const hidb::DroppedColumn& dropped : request.dropped_columns) {
    for (const hidb::GroupId group : GroupsWithRows(spaces_, dropped.table)) {
      participants[group].dropped_columns.push_back(dropped);
    }
  }
  if (!request.catalog.empty() || !request.temporary_spaces.empty() || txn.keeps_outcome) {
    participants[0].must_decide = true;
  }
  std::vector<Participant> divided;
  for (auto& [group, participant] : participants) {
    participant.group = group;
    divided.push_back(std::move(participant));
  }
  // A single group that changes gets the request as it is.
  if (std::ranges::count_if(divided, &Participant::changes) < 2) return divided;
  WriteParts parts;
  for (const Participant& participant : divided) {
    if (!participant.has_writes()) continue;
    std::unique_ptr<hidb::WriteSet>& part = parts[participant.group];
    part = std::make_unique<hidb::WriteSet>(&memory_);
    // First: it takes the place of what is buffered.
    if (!participant.staged.empty()) part->ReplaceByStaged(participant.staged);
  }
  if (parts.empty()) return divided;
  HELIOS_TRY(DivideFinal(*request.writes, spaces_, counts, &parts));
  CountMovedRows(*request.writes, spaces_, gather_.find, &parts);
  for (Participant& participant : divided) {
    if (participant.has_writes()) participant.writes = std::move(parts.at(participant.group));
  }
  return divided;
}

Status Router::CheckSerializable(const hidb::CommitRequest& request,
                                 std::span<const Participant> participants) const {
  // Who writes nothing has read one snapshot.
  if (request.reads == nullptr || request.writes == nullptr || request.writes->empty()) {
    return Status::Ok();
  }
  // The change log brings group 0 into a transaction that keeps to a data group otherwise. That
  // group then validates the reads when it prepares.
  if (participants.size() == 2 && participants.front().group == 0 &&
      request.writes->Capture().buffer->HasWrites(hidb::kChangePartSpace)) {
    participants = participants.subspan(1);
  }
  const hidb::GroupId group = participants.front().group;
  const auto is_read_there = [&](hidb::SpaceId space) {
    return HasReadOnlyIn(group, request, space, spaces_.Locate(space));
  };
  if (participants.size() == 1 && std::ranges::all_of(request.reads->Spaces(), is_read_there)) {
    return Status::Ok();
  }
  const auto moves = [&](hidb::SpaceId space) {
    const std::shared_ptr<const ShardedSpace> sharded = spaces_.FindShards(space);
    return sharded != nullptr && !sharded->shards->IsSettledAt(request.snapshot);
  };
  if (std::ranges::any_of(request.reads->Spaces(), moves) ||
      std::ranges::any_of(request.writes->Spaces(), moves)) {
    return Error(ErrorCode::kSerializationFailure)
        .Message("could not serialize access due to a move of shards")
        .Hint("The transaction might succeed if retried after the move.");
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("SERIALIZABLE is not supported for transactions over several groups")
      .Hint("Use REPEATABLE READ, or place the tables in one group.");
}

Result<Timestamp> Router::Commit(const hidb::CommitRequest& request) {
  Transaction* const txn = transactions_->Find(request.txn);
  if (txn == nullptr) return first_.Commit(request);
  std::vector<Participant> participants;
  if (!spaces_.empty() || !txn->joined.empty()) {
    HELIOS_TRY(participants, Divide(request, *txn));
    if (!participants.empty()) HELIOS_TRY(CheckSerializable(request, participants));
  }
  const bool is_local = std::ranges::all_of(
      participants, [](const Participant& participant) { return participant.group == 0; });
  HELIOS_TRY(const Timestamp timestamp,
             is_local ? first_.Commit(request) : CommitParticipants(request, txn, participants));
  transactions_->End(request.txn);
  return timestamp;
}

Result<Timestamp> Router::CommitParticipants(const hidb::CommitRequest& request, Transaction* txn,
                                             std::span<Participant> participants) {
  // Group 0 never prepares. Otherwise, the largest share is the one that is not logged twice.
  const auto bytes = [](const Participant& participant) {
    return participant.writes == nullptr ? size_t{0} : participant.writes->bytes();
  };
  const auto decider =
      std::ranges::max_element(participants, [&](const Participant& a, const Participant& b) {
        const auto rank = [&](const Participant& participant) {
          return std::tuple(participant.changes(), participant.group == 0, bytes(participant));
        };
        return rank(a) < rank(b);
      });
  hidb::CommitRequest end;
  end.txn = request.txn;
  end.durable = request.durable;
  if (!decider->changes()) {
    // What the transaction has seen in data groups is durable: nothing is left but its locks. The
    // client has relied on those, so each group must still know the transaction.
    HELIOS_TRY(OnEach(txn->joined, [this, txn](hidb::GroupId group) -> Status {
      HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
      HELIOS_TRY(service->LockRows({.txn = txn->id, .snapshot = kTimestampMax}).status());
      service->Abort(txn->id);
      return Status::Ok();
    }));
    return first_.Commit(end);
  }
  HELIOS_TRY(PrepareParticipants(request, txn, *decider, participants));
  std::vector<hidb::GroupId> branches;
  for (const Participant& participant : participants) {
    if (participant.group != decider->group && participant.group != 0)
      branches.push_back(participant.group);
  }
  HELIOS_TRY(const Timestamp timestamp, Decide(request, txn, *decider, branches));
  EndBranches(txn->id, timestamp, branches);
  // It is committed, whatever becomes of its locks on tables.
  if (decider->group != 0 && !first_.Commit(end).ok()) first_.Abort(txn->id);
  return timestamp;
}

// The first phase, in all groups but that which decides, and group 0, which has locks alone then.
Status Router::PrepareParticipants(const hidb::CommitRequest& request, Transaction* txn,
                                   const Participant& decider,
                                   std::span<Participant> participants) {
  std::vector<hidb::GroupId> branches;
  for (const Participant& participant : participants) {
    // Here, because calls for one transaction come one at a time.
    HELIOS_TRY(Join(txn, participant.group));
    if (participant.group != decider.group && participant.group != 0)
      branches.push_back(participant.group);
  }
  if (branches.empty()) return Status::Ok();
  if (decider.group != 0) {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(decider.group));
    HELIOS_TRY(MakeKnown(txn->id, *service));
  }
  txn->may_be_prepared = true;
  return OnEach(branches, [&](hidb::GroupId group) -> Status {
    Participant& participant = *std::ranges::find(participants, group, &Participant::group);
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
    hidb::BranchRequest branch;
    branch.txn = txn->id;
    branch.decider = decider.group;
    branch.branches = branches;
    branch.writes = participant.writes.get();
    branch.dropped_spaces = participant.dropped_spaces;
    branch.dropped_columns = participant.dropped_columns;
    if (request.writes != nullptr && !request.writes->empty()) {
      branch.reads = request.reads;
      branch.snapshot = request.snapshot;
    }
    return service->across_groups().Prepare(branch);
  });
}

Result<Timestamp> Router::Decide(const hidb::CommitRequest& request, Transaction* txn,
                                 const Participant& decider,
                                 const std::vector<hidb::GroupId>& branches) {
  hidb::CommitRequest participant = request;
  // Branches end durably, so a power loss must not take their decision back.
  participant.durable = request.durable || !branches.empty();
  if (decider.writes != nullptr) {
    participant.writes = decider.writes.get();
  } else if (!decider.has_writes()) {
    participant.writes = nullptr;
  }
  participant.dropped_spaces = decider.dropped_spaces;
  participant.dropped_columns = decider.dropped_columns;
  HELIOS_TRY(hidb::StorageService* const service, Join(txn, decider.group));
  const int64_t sent_us = clock_.MonotonicMicros();
  Result<Timestamp> timestamp = service->across_groups().Decide(participant, branches);
  if (timestamp.ok() || !IsLost(timestamp.status())) return timestamp;
  return FindOutcome(txn, decider.group, sent_us, std::move(timestamp).status());
}

// The answer of the deciding group was lost, or the group has lost its leader.
Result<Timestamp> Router::FindOutcome(Transaction* txn, hidb::GroupId decider, int64_t sent_us,
                                      Status lost) {
  const auto ask = [&]() -> Result<hidb::Decision> {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(decider));
    // If the request has not come through, it must not do so later.
    service->Abort(txn->id);
    return service->across_groups().AskOutcome(txn->id, 0);
  };
  // Group 0 is here: its log is lost, and it will not say more.
  const int64_t deadline_us = clock_.MonotonicMicros() + options_.outcome_patience_us;
  while (decider != 0 && clock_.MonotonicMicros() < deadline_us) {
    sys::Pause(std::chrono::microseconds(kOutcomeInterval).count());
    const Result<hidb::Decision> decision = ask();
    if (!decision.ok() || decision->outcome == Outcome::kUndecided) continue;
    if (decision->outcome == Outcome::kCommitted) return decision->timestamp;
    if (clock_.MonotonicMicros() - sent_us > kAbsenceProvesUs) break;
    return Error(ErrorCode::kSerializationFailure)
        .Message("could not commit: a server that took part was replaced")
        .Hint("The transaction might succeed if retried.");
  }
  txn->is_unknown = true;
  if (lost.Is(ErrorCode::kStatementCompletionUnknown)) return lost;
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction was committed: a group does not answer")
      .Detail("{}", lost.info().message);
}

// The second phase. The client has its answer meanwhile. Where it fails, readers and the group
// itself find out what to do.
void Router::EndBranches(TxnId txn, Timestamp timestamp, std::span<const hidb::GroupId> branches) {
  for (const hidb::GroupId group : branches) {
    const auto end = [this, txn, timestamp, group] {
      const Result<hidb::StorageService*> service = gate_->Find(group);
      if (!service.ok()) return;
      const hidb::Decision decision{Outcome::kCommitted, timestamp};
      static_cast<void>((*service)->across_groups().End(txn, decision).ok());
    };
    if (!RunBeside(end)) end();
  }
}

void Router::Abort(TxnId id) {
  Transaction* const txn = transactions_->Find(id);
  if (txn != nullptr && !txn->joined.empty()) {
    const auto end = [txn](hidb::StorageService& service) -> Status {
      if (txn->may_be_prepared && !txn->is_unknown) {
        HELIOS_TRY(service.across_groups().End(txn->id, {Outcome::kRolledBack}));
      }
      service.Abort(txn->id);
      return Status::Ok();
    };
    // A group that does not answer ends it by itself, once group 0 does not know it any more.
    const Status status = OnEach(txn->joined, [&](hidb::GroupId group) -> Status {
      HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
      return end(*service);
    });
    static_cast<void>(status.ok());
  }
  first_.Abort(id);
  transactions_->End(id);
}

bool Router::RunBeside(std::function<void()> task, bool urgent) {
  if (options_.run_beside != nullptr) return options_.run_beside(std::move(task));
  return pool_.Submit(std::move(task), urgent);
}

Status Router::OnEach(std::span<const hidb::GroupId> groups,
                      const std::function<Status(hidb::GroupId)>& work) {
  return OnEachOf(groups.size(), [&](size_t i) { return work(groups[i]); });
}

Status Router::OnEachOf(size_t count, const std::function<Status(size_t)>& work) {
  if (count == 1) return work(0);
  struct Calls {
    sys::Mutex mutex;
    sys::CondVar ended;
    size_t open_count HELIOS_GUARDED_BY(mutex) = 0;
    Status first_error HELIOS_GUARDED_BY(mutex);
  } calls;
  const auto call = [&calls, &work](size_t number) {
    Status status = work(number);
    const sys::MutexLock lock(calls.mutex);
    if (!status.ok() && calls.first_error.ok()) calls.first_error = std::move(status);
    // Under the mutex: whoever waits takes `calls` away.
    if (--calls.open_count == 0) calls.ended.notify_all();
  };
  {
    const sys::MutexLock lock(calls.mutex);
    calls.open_count = count;
  }
  for (size_t i = 0; i < count; ++i) {
    // The last one needs no other thread.
    const bool is_last = i + 1 == count;
    if (is_last || !RunBeside([&call, i] { call(i); }, /*urgent=*/true)) call(i);
  }
  sys::MutexLock lock(calls.mutex);
  while (calls.open_count > 0) calls.ended.Wait(lock);
  return std::move(calls.first_error);
}

Status Router::StageWrites(TxnId id, hidb::WriteSet* writes) {
  Transaction* const txn = transactions_->Find(id);
  if (txn == nullptr || spaces_.empty()) return first_.StageWrites(id, writes);
  WriteCounts counts = txn->staged_counts;
  WriteParts parts;
  for (const hidb::GroupId group : WrittenGroups(*writes, spaces_, &counts)) {
    parts.emplace(group, std::make_unique<hidb::WriteSet>(&memory_));
  }
  const bool is_local = parts.empty() || (parts.size() == 1 && parts.contains(0));
  if (is_local) {
    HELIOS_TRY(first_.StageWrites(id, writes));
    txn->staged_counts = std::move(counts);
    return Status::Ok();
  }
  HELIOS_TRY(DivideBuffered(*writes, spaces_, &parts));
  std::vector<hidb::GroupId> groups;
  for (const auto& [group, part] : parts) {
    HELIOS_TRY(Join(txn, group).status());
    groups.push_back(group);
  }
  HELIOS_TRY(OnEach(groups, [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
    return service->StageWrites(id, parts.at(group).get());
  }));
  hidb::WriteSet::StagedList staged;
  for (const auto& [group, part] : parts) {
    const std::shared_ptr<const hidb::WriteSet::StagedList> own = part->staged();
    HELIOS_CHECK(own != nullptr);
    for (const hidb::WriteSet::Staged& entry : *own) {
      staged.push_back({entry.timestamp, entry.command, group});
      if (group != 0) txn->staged.emplace(entry.timestamp, group);
    }
  }
  std::ranges::sort(staged, {}, &hidb::WriteSet::Staged::timestamp);
  writes->ReplaceByStaged(staged);
  txn->staged_counts = std::move(counts);
  return Status::Ok();
}

}  // namespace helios::router
