// Divides the writes of a transaction among its groups. two_phase_commit.h commits them.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cluster/router/internal/divided_writes.h"
#include "cluster/router/internal/group_gate.h"
#include "cluster/router/internal/moving_shards.h"
#include "cluster/router/internal/participant.h"
#include "cluster/router/internal/transactions.h"
#include "cluster/router/router.h"
#include "cluster/router/two_phase_commit.h"
#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "storage_api/change_log.h"

namespace helios::router {
namespace {

// The groups in which somebody may have written what a serializable transaction has read.
std::set<hidb::GroupId> ReadGroups(const hidb::CommitRequest& request, const SpaceMap& spaces) {
  std::set<hidb::GroupId> groups;
  for (const hidb::SpaceId space : request.reads->Spaces()) {
    const SpaceMap::Home home = spaces.Locate(space);
    if (home.shards == nullptr) {
      groups.insert(home.group);
      continue;
    }
    const hidb::ShardMap& shards = *home.shards->shards;
    const std::optional<std::vector<std::string>> keys = request.reads->KeysIn(space);
    if (home.shards->has_rows && keys.has_value() && AreSettled(shards, *keys, request.snapshot)) {
      for (const std::string& key : *keys) groups.insert(shards.GroupOfSlot(shards.SlotOfRow(key)));
    } else {
      for (const hidb::GroupId group : shards.GroupsAt(request.snapshot)) groups.insert(group);
    }
  }
  return groups;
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
  if (!request.catalog.empty() || !request.temporary_spaces.empty() || txn.is_decided_in_first) {
    participants[0].must_decide = true;
  }
  if (IsValidated(request)) {
    // Group 0 prepares no branch, so it can only validate as it decides.
    for (const hidb::GroupId group : ReadGroups(request, spaces_))
      participants[group].must_decide |= group == 0;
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

Result<Timestamp> Router::Commit(const hidb::CommitRequest& request) {
  Transaction* const txn = transactions_->Find(request.txn);
  if (txn == nullptr) return first_.Commit(request);
  std::vector<Participant> participants;
  if (!spaces_.empty() || !txn->joined.empty()) {
    HELIOS_TRY(participants, Divide(request, *txn));
  }
  const bool is_local = std::ranges::all_of(
      participants, [](const Participant& participant) { return participant.group == 0; });
  HELIOS_TRY(const Timestamp timestamp,
             is_local ? first_.Commit(request) : two_phase_->Commit(request, txn, participants));
  transactions_->End(request.txn);
  return timestamp;
}

void Router::Abort(TxnId id) {
  Transaction* const txn = transactions_->Find(id);
  if (txn != nullptr && !txn->joined.empty()) {
    two_phase_->RollBack(*txn);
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
