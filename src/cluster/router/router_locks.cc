// Locks. Those on tables are in group 0, those on rows where the rows are.
//
// Transactions that lock the same rows in the same order must not block each other for ever,
// whatever groups the rows lie in. So a request never waits with a lock in hand that comes later in
// its order.
#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "cluster/router/internal/deadlock_search.h"
#include "cluster/router/internal/group_gate.h"
#include "cluster/router/internal/lock_places.h"
#include "cluster/router/internal/long_waits.h"
#include "cluster/router/internal/moving_shards.h"
#include "cluster/router/internal/transactions.h"
#include "cluster/router/router.h"
#include "common/base/check.h"
#include "storage_api/statements.h"

namespace helios::router {

// The keys of one request that have their locks in one group.
struct LockShare {
  hidb::GroupId group = 0;
  std::vector<std::string> keys;
  std::vector<size_t> places;  // Where they are in the request.
  std::vector<hidb::RowLockOutcome> outcomes = {};
  uint64_t mark = 0;  // The transaction's locks there without these.
};

namespace {

// Says that a mark is a position in Transaction::marks, not a place in the locks of group 0.
constexpr uint64_t kListedMark = uint64_t{1} << 63;

// Those from `first` up to `end`.
std::vector<LockShare> DivideKeys(std::span<const std::string> keys,
                                  const std::vector<hidb::GroupId>& groups, size_t first,
                                  size_t end) {
  std::map<hidb::GroupId, LockShare> shares;
  for (size_t i = first; i < end; ++i) {
    LockShare& share = shares[groups[i]];
    share.group = groups[i];
    share.keys.push_back(keys[i]);
    share.places.push_back(i);
  }
  std::vector<LockShare> divided;
  divided.reserve(shares.size());
  for (auto& [group, share] : shares) divided.push_back(std::move(share));
  return divided;
}

// The first place in the request of a key that somebody else has; else `end`.
size_t FirstHeld(const std::vector<LockShare>& shares, size_t end) {
  for (const LockShare& share : shares) {
    for (size_t i = 0; i < share.places.size(); ++i) {
      if (share.outcomes[i].skipped) end = std::min(end, share.places[i]);
    }
  }
  return end;
}

void NoteOutcomes(const std::vector<LockShare>& shares,
                  std::vector<hidb::RowLockOutcome>* outcomes) {
  for (const LockShare& share : shares) {
    for (size_t i = 0; i < share.places.size(); ++i) {
      (*outcomes)[share.places[i]] = share.outcomes[i];
    }
  }
}

// Whether a move of the table's shards has ended since the request's snapshot.
bool IsBeforeMove(const hidb::RowLockRequest& request, const SpaceMap& spaces) {
  if (request.snapshot == kTimestampMax) return false;
  const std::shared_ptr<const ShardedSpace> space = spaces.FindShards(request.space);
  return space != nullptr && request.snapshot < space->shards->settled_at;
}

}  // namespace

// The group's service, once the group knows the transaction.
Result<hidb::StorageService*> Router::Join(Transaction* txn, hidb::GroupId group) {
  if (group == 0) return &first_;
  HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
  if (txn->HasJoined(group)) return service;
  // Before the call: if its answer is lost, the end of the transaction has to reach the group.
  txn->joined.push_back(group);
  HELIOS_TRY(service->across_groups().Join(txn->id, txn->owner));
  return service;
}

// The group that has the locks on all keys. None: there are several, and `groups` gets that of each
// key.
std::optional<hidb::GroupId> Router::GroupOfLocks(const hidb::RowLockRequest& request,
                                                  std::vector<hidb::GroupId>* groups) const {
  const SpaceMap::Home home = spaces_.Locate(request.space);
  if (home.shards == nullptr) return home.group;
  for (const std::string& key : request.keys) groups->push_back(GroupOfLock(*home.shards, key));
  if (groups->empty()) return 0;
  if (std::ranges::adjacent_find(*groups, std::not_equal_to<>()) != groups->end()) return {};
  return groups->front();
}

Result<std::vector<hidb::RowLockOutcome>> Router::LockRows(const hidb::RowLockRequest& request) {
  if (IsBeforeMove(request, spaces_)) {
    // The groups that have the locks now do not know what has happened to the rows elsewhere.
    hidb::RowLockRequest plain = request;
    plain.snapshot = kTimestampMax;
    HELIOS_TRY(std::vector<hidb::RowLockOutcome> outcomes, LockRows(plain));
    for (hidb::RowLockOutcome& outcome : outcomes) outcome.changed = !outcome.skipped;
    return outcomes;
  }
  Transaction* const txn = transactions_->Find(request.txn);
  std::vector<hidb::GroupId> groups;
  const std::optional<hidb::GroupId> only = GroupOfLocks(request, &groups);
  // Whoever has locks in one group alone closes no cycle over several.
  if (txn == nullptr || (only == 0 && txn->joined.empty())) return first_.LockRows(request);
  if (only.has_value()) {
    HELIOS_TRY(hidb::StorageService* const service, Join(txn, *only));
    const LongWaits::Wait wait(*long_waits_);
    return service->LockRows(request);
  }
  for (const hidb::GroupId group : std::set(groups.begin(), groups.end())) {
    HELIOS_TRY(Join(txn, group).status());
  }
  const LongWaits::Wait wait(*long_waits_);
  return LockInOrder(request, groups);
}

// All groups are asked side by side, and nobody waits there. If somebody else has a key, the locks
// of this round are given back. Those in front of the key are taken again, and the request waits
// for it alone. `groups`: by key.
Result<std::vector<hidb::RowLockOutcome>> Router::LockInOrder(
    const hidb::RowLockRequest& request, const std::vector<hidb::GroupId>& groups) {
  const size_t count = request.keys.size();
  const bool may_wait = request.options.wait == hidb::LockWait::kWait && !request.is_covered;
  std::vector<hidb::RowLockOutcome> outcomes(count);
  size_t next = 0;      // All in front of it are locked.
  size_t held = count;  // Somebody else has had this key, and none in front of it.
  while (next < count) {
    std::vector<LockShare> shares = DivideKeys(request.keys, groups, next, held);
    HELIOS_TRY(LockBeside(request, /*only_free=*/may_wait, shares));
    const size_t first_held = may_wait ? FirstHeld(shares, held) : held;
    if (first_held < held) {
      HELIOS_TRY(GiveBack(request.txn, shares));
      held = first_held;
      continue;
    }
    NoteOutcomes(shares, &outcomes);
    if (held == count) break;
    std::vector<LockShare> alone = DivideKeys(request.keys, groups, held, held + 1);
    HELIOS_TRY(LockBeside(request, /*only_free=*/false, alone));
    NoteOutcomes(alone, &outcomes);
    next = held + 1;
    held = count;
  }
  return outcomes;
}

// `only_free`: as with kSkipLocked.
Status Router::LockBeside(const hidb::RowLockRequest& request, bool only_free,
                          std::span<LockShare> shares) {
  return OnEachOf(shares.size(), [&](size_t i) -> Status {
    LockShare& share = shares[i];
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(share.group));
    hidb::RowLockRequest own = request;
    own.keys = share.keys;
    if (only_free) own.options.wait = hidb::LockWait::kSkipLocked;
    share.mark = service->LockMark(request.txn);
    HELIOS_TRY(share.outcomes, service->LockRows(own));
    return Status::Ok();
  });
}

Status Router::GiveBack(TxnId txn, std::span<LockShare> shares) {
  return OnEachOf(shares.size(), [&](size_t i) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(shares[i].group));
    service->ReleaseLocks(txn, shares[i].mark);
    return Status::Ok();
  });
}

Status Router::LockAndGet(const hidb::RowLockRequest& lock, const hidb::GetRequest& read,
                          hidb::LockedRows* out) {
  Transaction* const txn = transactions_->Find(lock.txn);
  std::vector<hidb::GroupId> groups;
  std::optional<hidb::GroupId> only = GroupOfLocks(lock, &groups);
  // The rows may lie elsewhere than their locks.
  if (const auto space = groups.empty() ? nullptr : spaces_.FindShards(lock.space)) {
    const Timestamp oldest = std::min(lock.snapshot, read.view.timestamp);
    if (!AreSettled(*space->shards, lock.keys, oldest)) only.reset();
  }
  if (txn == nullptr || (only == 0 && txn->joined.empty())) {
    return first_.LockAndGet(lock, read, out);
  }
  if (only.has_value()) {
    HELIOS_TRY(hidb::StorageService* const service, Join(txn, *only));
    const LongWaits::Wait wait(*long_waits_);
    HELIOS_TRY(service->LockAndGet(lock, read, out));
    return CheckLease();
  }
  const uint64_t mark = LockMark(lock.txn);
  HELIOS_TRY(out->outcomes, LockRows(lock));
  HELIOS_TRY(Get(read, &out->rows, &out->found));
  if (out->rows.row_count() == 0) ReleaseLocks(lock.txn, mark);
  return Status::Ok();
}

Result<hidb::BegunStatement> Router::BeginStatement(const hidb::StatementRequest& request) {
  const Transaction* const txn = transactions_->Find(request.txn);
  std::optional<LongWaits::Wait> wait;
  if (txn != nullptr && !txn->joined.empty() && !request.locks.empty()) wait.emplace(*long_waits_);
  HELIOS_TRY(hidb::BegunStatement begun, first_.BeginStatement(request));
  if (begun.txn != request.txn) transactions_->Begin(begun.txn, request.owner);
  return begun;
}

Status Router::LockTable(TxnId id, hidb::SpaceId object, hidb::TableLockMode mode,
                         const hidb::LockOptions& options) {
  const Transaction* const txn = transactions_->Find(id);
  if (txn == nullptr || txn->joined.empty()) return first_.LockTable(id, object, mode, options);
  const LongWaits::Wait wait(*long_waits_);
  return first_.LockTable(id, object, mode, options);
}

Status Router::AwaitTableHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                                 const hidb::LockOptions& options) {
  const LongWaits::Wait wait(*long_waits_);
  return first_.AwaitTableHolders(txn, object, mode, options);
}

std::vector<hidb::GroupId> Router::ListDataGroups() const {
  std::set<hidb::GroupId> groups;
  // A standby reaches none.
  if (!first_.is_follower())
    std::ranges::copy(spaces_.ListUsed(), std::inserter(groups, groups.end()));
  std::ranges::copy(gate_->List(), std::inserter(groups, groups.end()));
  groups.erase(0);
  return {groups.begin(), groups.end()};
}

std::vector<hidb::LockState> Router::Locks(hidb::LockScope scope) {
  std::vector<hidb::LockState> locks = first_.Locks(scope);
  for (const hidb::GroupId group : ListDataGroups()) {
    const Result<hidb::StorageService*> service = gate_->Find(group);
    if (!service.ok()) continue;
    std::ranges::move((*service)->Locks(scope), std::back_inserter(locks));
  }
  if (std::ranges::all_of(locks, [](const auto& lock) { return lock.blockers.empty(); }))
    return locks;
  // The branches of a prepared transaction still name the session that has made them.
  const Result<std::vector<hidb::PreparedTransaction>> prepared = first_.prepared().List();
  for (hidb::LockState& lock : locks) {
    for (hidb::LockParty& blocker : lock.blockers) {
      if (prepared.ok() &&
          std::ranges::count(*prepared, blocker.txn, &hidb::PreparedTransaction::txn) > 0)
        blocker.owner &= ~uint64_t{UINT32_MAX};
    }
  }
  return locks;
}

// The lists of the groups are not of one moment, so a cycle counts only if it is there twice.
Status Router::EndDeadlock() {
  WaitGraph graph;
  graph.Add(Locks(hidb::LockScope::kWaits));
  if (!graph.FindVictim().has_value()) return Status::Ok();
  WaitGraph again;
  again.Add(Locks(hidb::LockScope::kWaits));
  graph.Intersect(again);
  const std::optional<TxnId> victim = graph.FindVictim();
  if (!victim.has_value()) return Status::Ok();
  // It waits in one of them.
  first_.across_groups().FailWait(*victim);
  for (const hidb::GroupId group : ListDataGroups()) {
    const Result<hidb::StorageService*> service = gate_->Find(group);
    if (service.ok()) (*service)->across_groups().FailWait(*victim);
  }
  return Status::Ok();
}

uint64_t Router::LockMark(TxnId id) {
  Transaction* const txn = transactions_->Find(id);
  if (txn == nullptr || txn->joined.empty()) return first_.LockMark(id);
  std::vector<uint64_t> places = {first_.LockMark(id)};
  for (const hidb::GroupId group : txn->joined) {
    const Result<hidb::StorageService*> service = gate_->Find(group);
    // Without an answer, locks rather stay too long.
    places.push_back(service.ok() ? (*service)->LockMark(id)
                                  : std::numeric_limits<uint64_t>::max());
  }
  if (txn->marks.empty() || txn->marks.back() != places) txn->marks.push_back(std::move(places));
  return kListedMark | (txn->marks.size() - 1);
}

void Router::ReleaseLocks(TxnId id, uint64_t mark) {
  const Transaction* const txn = transactions_->Find(id);
  if (txn == nullptr || txn->joined.empty()) return first_.ReleaseLocks(id, mark);
  // A mark from before a group has joined: all locks there came later.
  std::vector<uint64_t> places = {mark};
  if ((mark & kListedMark) != 0) places = txn->marks.at(mark & ~kListedMark);
  places.resize(txn->joined.size() + 1, 0);
  first_.ReleaseLocks(id, places[0]);
  const Status status = OnEachOf(txn->joined.size(), [&](size_t i) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(txn->joined[i]));
    service->ReleaseLocks(id, places[i + 1]);
    return Status::Ok();
  });
  static_cast<void>(status.ok());
}

}  // namespace helios::router
