#include "storage/txn/lock_table.h"

#include <algorithm>
#include <chrono>
#include <unordered_set>

#include "common/base/canceled.h"
#include "common/base/check.h"
#include "common/base/error_reasons.h"
#include "common/sys/deadline.h"
#include "storage/txn/internal/lock_types.h"
#include "storage/txn/internal/locked_ranges.h"
#include "storage_api/range_locks.h"

namespace helios::txn {
namespace {

constexpr size_t kShardCount = 64;
constexpr size_t kRegistryCount = 16;
// How often a sleeper looks at its cancel flag and its deadline.
constexpr std::chrono::milliseconds kPollInterval(5);

std::string Describe(LockKind kind, const std::string& relation, hidb::SpaceId space) {
  const std::string name = relation.empty() ? fmt::format("{}", space) : relation;
  return kind == LockKind::kRow ? fmt::format("a row in relation \"{}\"", name)
                                : fmt::format("relation \"{}\"", name);
}

Status DeadlockOfSeveral() {
  return Error(ErrorCode::kDeadlockDetected)
      .Message("deadlock detected")
      .Detail("Transactions wait for each other in several groups.");
}

}  // namespace

LockTable::LockTable(const sys::Clock& clock, Options options)
    : clock_(clock),
      options_(options),
      shards_(std::make_unique<Shard[]>(kShardCount)),
      registries_(std::make_unique<Registry[]>(kRegistryCount)),
      ranges_(std::make_unique<LockedRanges>()),
      next_txn_(options.first_txn) {}

LockTable::~LockTable() { RemoveMemory(memory_bytes_.load()); }

size_t LockTable::AddMemory(size_t bytes) {
  const size_t own = memory_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  if (options_.shared_bytes == nullptr) return own + bytes;
  return options_.shared_bytes->fetch_add(bytes, std::memory_order_relaxed) + bytes;
}

void LockTable::RemoveMemory(size_t bytes) {
  memory_bytes_.fetch_sub(bytes, std::memory_order_relaxed);
  if (options_.shared_bytes != nullptr)
    options_.shared_bytes->fetch_sub(bytes, std::memory_order_relaxed);
}

LockTable::Shard& LockTable::ShardOf(uint64_t hash) const {
  return shards_[hash >> 32 & (kShardCount - 1)];
}

LockTable::Registry& LockTable::RegistryOf(TxnId txn) const {
  return registries_[txn.value() & (kRegistryCount - 1)];
}

TxnId LockTable::Begin(uint64_t owner) {
  auto txn = std::make_unique<Transaction>();
  txn->owner = owner;
  txn->table_scope = static_cast<uint32_t>(owner >> 32);
  uint64_t next = next_txn_.load(std::memory_order_relaxed);
  while (true) {
    const TxnId id(next);
    Registry& registry = RegistryOf(id);
    const sys::MutexLock lock(registry.mutex);
    // The id is taken under the lock that its entry is made under: whoever knows that it was given
    // out, and then gets the lock, finds the entry (ListOpen).
    if (!next_txn_.compare_exchange_strong(next, next + 1, std::memory_order_relaxed)) continue;
    txn->id = id;
    HELIOS_CHECK(registry.transactions.emplace(id.value(), std::move(txn)).second);
    return id;
  }
}

void LockTable::Join(TxnId id, uint64_t owner) {
  auto txn = std::make_unique<Transaction>();
  txn->id = id;
  txn->owner = owner;
  txn->table_scope = static_cast<uint32_t>(owner >> 32);
  Registry& registry = RegistryOf(id);
  const sys::MutexLock lock(registry.mutex);
  HELIOS_CHECK(registry.transactions.emplace(id.value(), std::move(txn)).second);
}

hidb::OpenTransactions LockTable::ListOpen() const {
  hidb::OpenTransactions result;
  // First: those that begin during the search are not below it.
  result.next = TxnId(next_txn_.load(std::memory_order_acquire));
  for (size_t index = 0; index < kRegistryCount; ++index) {
    const Registry& registry = registries_[index];
    const sys::MutexLock lock(registry.mutex);
    for (const auto& [id, txn] : registry.transactions) {
      if (id < result.next.value()) result.open.emplace_back(id);
    }
  }
  std::sort(result.open.begin(), result.open.end());
  return result;
}

LockTable::Transaction* LockTable::Find(TxnId txn) const {
  Registry& registry = RegistryOf(txn);
  const sys::MutexLock lock(registry.mutex);
  const auto found = registry.transactions.find(txn.value());
  return found == registry.transactions.end() ? nullptr : found->second.get();
}

bool LockTable::IsActive(TxnId txn) const { return Find(txn) != nullptr; }

size_t LockTable::active_count() const {
  size_t count = 0;
  for (size_t index = 0; index < kRegistryCount; ++index) {
    const Registry& registry = registries_[index];
    const sys::MutexLock lock(registry.mutex);
    count += registry.transactions.size();
  }
  return count;
}

Result<bool> LockTable::LockRow(TxnId txn, hidb::SpaceId space, std::string_view key,
                                hidb::RowLockMode mode, const hidb::LockOptions& options) {
  if (space == hidb::kRangeLockSpace)
    return LockRange(txn, key, mode > hidb::RowLockMode::kShare, options);
  return Acquire(txn, {LockKind::kRow, space, key}, static_cast<uint8_t>(mode), options);
}

Status LockTable::LockObject(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                             const hidb::LockOptions& options) {
  HELIOS_TRY(Acquire(txn, {LockKind::kTable, object, {}}, static_cast<uint8_t>(mode), options));
  return Status::Ok();
}

Result<bool> LockTable::Acquire(TxnId id, const Target& target, uint8_t mode,
                                const hidb::LockOptions& options) {
  Transaction* const txn = Find(id);
  if (txn == nullptr) {
    return Error(ErrorCode::kInvalidTransactionState)
        .Message("transaction {} has ended", id.value());
  }
  const bool is_row = target.kind == LockKind::kRow;
  const Target own{target.kind, target.space, is_row ? target.key : txn->TableKey()};
  const uint64_t hash = own.Hash();
  Shard& shard = ShardOf(hash);
  const uint8_t conflicts = ConflictMask(own.kind, mode);
  sys::MutexLock guard(shard.mutex);
  bool added = false;
  Lock* const lock = shard.FindOrAdd(hash, own, &added);
  if (added) {
    const size_t bytes = kLockOverheadBytes + own.key.size();
    const size_t total = AddMemory(bytes);
    // Few tables are locked, and who has no memory for rows may lock the table instead.
    if (is_row && options_.memory_bytes_max != 0 && total > options_.memory_bytes_max) {
      shard.Remove(lock);
      RemoveMemory(bytes);
      return Error(ErrorCode::kOutOfMemory)
          .Message("out of shared memory")
          .Hint("Too many rows are locked. Use fewer rows a transaction or a larger memory limit.");
    }
    lock_count_.fetch_add(1, std::memory_order_relaxed);
  }
  Holder* const holder = lock->Find(txn);
  if (holder != nullptr && (holder->modes >> mode & 1) != 0) return true;
  uint8_t obstacles = lock->OthersModes(txn);
  const bool is_held =
      lock->first_waiter != nullptr &&
      std::ranges::any_of(lock->holders, [&](const Holder& one) { return lock->IsOwn(one, txn); });
  if (!is_held) {
    for (Waiter* waiter = lock->first_waiter; waiter != nullptr; waiter = waiter->next) {
      obstacles |= 1 << waiter->mode;
    }
  }
  if ((conflicts & obstacles) == 0) {
    if (holder != nullptr) {
      holder->modes |= 1 << mode;
    } else {
      lock->holders.push_back({txn, static_cast<uint8_t>(1 << mode)});
    }
    txn->Granted(lock, mode);
    return true;
  }
  if (options.wait == hidb::LockWait::kSkipLocked) return false;
  if (options.wait == hidb::LockWait::kNoWait) {
    return Error(ErrorCode::kLockNotAvailable, ErrorReason::kLockNotFree)
        .Message("could not obtain lock on {}{} \"{}\"", is_row ? "row in " : "", "relation",
                 options.relation);
  }
  Waiter waiter{txn, lock, mode, &options.relation};
  shard.Enqueue(lock, &waiter, is_held);
  guard.Unlock();
  return Wait(waiter, options);
}

// Sleeps until the lock is granted or something ends the wait. The waiter is in the queue.
Result<bool> LockTable::Wait(Waiter& waiter, const hidb::LockOptions& options) {
  Status failure;
  {
    const sys::MutexLock graph(graph_mutex_);
    HELIOS_CHECK(waits_.emplace(waiter.txn->id.value(), &waiter).second);
    failure = CheckDeadlock(waiter);
    wait_count_.fetch_add(1, std::memory_order_relaxed);
  }
  const int64_t deadline_us =
      options.timeout_us == 0 ? sys::kNoDeadline : clock_.MonotonicMicros() + options.timeout_us;
  if (failure.ok()) {
    sys::MutexLock sleep(waiter.mutex);
    while (!waiter.granted) {
      if (waiter.is_failed) {
        deadlock_count_.fetch_add(1, std::memory_order_relaxed);
        failure = DeadlockOfSeveral();
        break;
      }
      if (options.canceled != nullptr && options.canceled->load(std::memory_order_relaxed)) {
        failure = Canceled();
        break;
      }
      if (clock_.MonotonicMicros() >= deadline_us) {
        failure =
            Error(ErrorCode::kLockNotAvailable).Message("canceling statement due to lock timeout");
        break;
      }
      if (options.canceled == nullptr && deadline_us == sys::kNoDeadline) {
        waiter.wake.Wait(sleep);
      } else {
        (void)waiter.wake.WaitUntil(sleep, sys::DeadlineAfter(kPollInterval));
      }
    }
  }
  {
    const sys::MutexLock graph(graph_mutex_);
    HELIOS_CHECK(waits_.erase(waiter.txn->id.value()) == 1);
  }
  // Under the shard's lock nobody else touches the waiter any more: it may go after this.
  Shard& shard = ShardOf(waiter.lock->hash);
  const sys::MutexLock guard(shard.mutex);
  if (waiter.granted) {
    waiter.txn->Granted(waiter.lock, waiter.mode);
    return true;
  }
  HELIOS_CHECK(!failure.ok());
  shard.Dequeue(waiter.lock, &waiter);
  // Those behind may have waited only for this request.
  shard.GrantWaiters(waiter.lock);
  return failure;
}

void LockTable::FailWait(TxnId txn) {
  const sys::MutexLock graph(graph_mutex_);
  if (awaits_.contains(txn.value())) failed_awaits_.insert(txn.value());
  const auto wait = waits_.find(txn.value());
  if (wait == waits_.end()) return;
  // The waiter stays while it is in the graph.
  Waiter& waiter = *wait->second;
  const sys::MutexLock sleep(waiter.mutex);
  waiter.is_failed = true;
  waiter.wake.notify_one();
}

// The transactions that `waiter` waits for: conflicting holders, and conflicting requests before
// it.
std::vector<TxnId> LockTable::BlockersOf(const Waiter& waiter) {
  std::vector<TxnId> blockers;
  Lock& lock = *waiter.lock;
  const sys::MutexLock guard(ShardOf(lock.hash).mutex);
  if (waiter.granted) return blockers;
  const uint8_t conflicts = ConflictMask(lock.kind, waiter.mode);
  for (const Holder& holder : lock.holders) {
    if (lock.IsOwn(holder, waiter.txn) || (holder.modes & conflicts) == 0) continue;
    blockers.push_back(holder.txn->id);
    if (lock.kind == LockKind::kRow) continue;
    for (const auto& [id, other] : waits_) {
      if (lock.IsOwn(holder, other->txn)) blockers.back() = TxnId(id);
    }
  }
  for (const Waiter* ahead = waiter.previous; ahead != nullptr; ahead = ahead->previous) {
    if ((conflicts >> ahead->mode & 1) != 0) blockers.push_back(ahead->txn->id);
  }
  return blockers;
}

// Grants a request that only the requests before it hold up. False: a holder is in its way.
bool LockTable::Overtake(Waiter& waiter) {
  Lock* const lock = waiter.lock;
  Shard& shard = ShardOf(lock->hash);
  const sys::MutexLock guard(shard.mutex);
  if (waiter.granted) return true;
  if ((ConflictMask(lock->kind, waiter.mode) & lock->OthersModes(waiter.txn)) != 0) return false;
  shard.Dequeue(lock, &waiter);
  shard.Enqueue(lock, &waiter, /*at_front=*/true);
  shard.GrantWaiters(lock);
  return true;
}

// Depth-first search for a path of waits from `waiter` back to its transaction. Under the graph's
// mutex waiters in waits_ stay where they are.
Status LockTable::CheckDeadlock(Waiter& waiter) {
  struct Step {
    Waiter* waiter;
    std::vector<TxnId> blockers;
    size_t next = 0;
  };
  std::vector<Step> path;
  std::unordered_set<uint64_t> seen;
  path.push_back({&waiter, BlockersOf(waiter)});
  while (!path.empty()) {
    Step& step = path.back();
    if (step.next == step.blockers.size()) {
      path.pop_back();
      continue;
    }
    const TxnId blocker = step.blockers[step.next++];
    if (blocker == waiter.txn->id) {
      for (const Step& link : path) {
        if (Overtake(*link.waiter)) return CheckDeadlock(waiter);
      }
      deadlock_count_.fetch_add(1, std::memory_order_relaxed);
      std::string detail;
      for (const Step& link : path) {
        if (!detail.empty()) detail += '\n';
        const Lock& lock = *link.waiter->lock;
        detail +=
            fmt::format("Transaction {} waits for {} on {}; blocked by transaction {}.",
                        link.waiter->txn->id.value(), LockModeName(lock.kind, link.waiter->mode),
                        Describe(lock.kind, *link.waiter->relation, lock.space),
                        link.blockers[link.next - 1].value());
      }
      return Error(ErrorCode::kDeadlockDetected).Message("deadlock detected").Detail("{}", detail);
    }
    if (!seen.insert(blocker.value()).second) continue;
    const auto wait = waits_.find(blocker.value());
    if (wait != waits_.end()) path.push_back({wait->second, BlockersOf(*wait->second)});
  }
  return Status::Ok();
}

// Whether `from` waits, directly or through others, for `to`.
bool LockTable::WaitsFor(TxnId from, TxnId to) {
  const sys::MutexLock graph(graph_mutex_);
  std::vector<TxnId> open = {from};
  std::unordered_set<uint64_t> seen;
  while (!open.empty()) {
    const TxnId next = open.back();
    open.pop_back();
    if (!seen.insert(next.value()).second) continue;
    std::vector<TxnId> blockers;
    if (const auto wait = waits_.find(next.value()); wait != waits_.end()) {
      blockers = BlockersOf(*wait->second);
    } else if (const auto awaited = awaits_.find(next.value()); awaited != awaits_.end()) {
      blockers = {awaited->second};
    }
    for (const TxnId blocker : blockers) {
      if (blocker == to) return true;
      open.push_back(blocker);
    }
  }
  return false;
}

hidb::LockParty LockTable::PartyOf(TxnId txn) const {
  Registry& registry = RegistryOf(txn);
  const sys::MutexLock lock(registry.mutex);
  const auto found = registry.transactions.find(txn.value());
  return {txn, found == registry.transactions.end() ? 0 : found->second->owner.load()};
}

std::vector<hidb::LockState> LockTable::List(hidb::LockScope scope) {
  // Who waits for a row waits, as PostgreSQL shows it, for the transaction that has it.
  constexpr std::string_view kWaitForEnd = "ShareLock";
  std::vector<hidb::LockState> states;
  {
    const sys::MutexLock graph(graph_mutex_);
    for (const auto& [txn, waiter] : waits_) {
      const Lock& lock = *waiter->lock;
      const bool is_row = lock.kind == LockKind::kRow;
      hidb::LockState state{.who = PartyOf(TxnId(txn)),
                            .object = is_row ? 0 : lock.space,
                            .mode = is_row ? kWaitForEnd : LockModeName(lock.kind, waiter->mode),
                            .blockers = {}};
      for (const TxnId blocker : BlockersOf(*waiter)) state.blockers.push_back(PartyOf(blocker));
      // Without any it was granted a moment ago.
      if (!state.blockers.empty()) states.push_back(std::move(state));
    }
    for (const auto& [txn, holder] : awaits_) {
      states.push_back({PartyOf(TxnId(txn)), 0, kWaitForEnd, {PartyOf(holder)}});
    }
  }
  if (scope == hidb::LockScope::kWaits) return states;
  for (size_t index = 0; index < kShardCount; ++index) shards_[index].ListTables(&states);
  return states;
}

Status LockTable::AwaitHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                               const hidb::LockOptions& options) {
  const Transaction* const waiting = Find(txn);
  const Target target{LockKind::kTable, object,
                      waiting == nullptr ? std::string_view() : waiting->TableKey()};
  const uint8_t conflicts = ConflictMask(target.kind, static_cast<uint8_t>(mode));
  const uint64_t hash = target.Hash();
  std::vector<TxnId> holders;
  {
    Shard& shard = ShardOf(hash);
    const sys::MutexLock guard(shard.mutex);
    const Lock* const lock = shard.Find(hash, target);
    if (lock == nullptr) return Status::Ok();
    for (const Holder& holder : lock->holders) {
      if ((waiting == nullptr || !lock->IsOwn(holder, waiting)) &&
          (holder.modes & conflicts) != 0) {
        holders.push_back(holder.txn->id);
      }
    }
  }
  if (holders.empty()) return Status::Ok();
  wait_count_.fetch_add(1, std::memory_order_relaxed);
  const int64_t deadline_us =
      options.timeout_us == 0 ? sys::kNoDeadline : clock_.MonotonicMicros() + options.timeout_us;
  for (const TxnId holder : holders) HELIOS_TRY(AwaitEnd(txn, holder, deadline_us, options));
  return Status::Ok();
}

// Nobody signals the end of a transaction: DDL can afford to look now and then.
Status LockTable::AwaitEnd(TxnId txn, TxnId holder, int64_t deadline_us,
                           const hidb::LockOptions& options) {
  {
    const sys::MutexLock graph(graph_mutex_);
    HELIOS_CHECK(awaits_.emplace(txn.value(), holder).second);
  }
  Status status;
  sys::Mutex mutex;
  sys::CondVar never;
  sys::MutexLock sleep(mutex);
  const auto is_failed = [this, txn] {
    const sys::MutexLock graph(graph_mutex_);
    return failed_awaits_.contains(txn.value());
  };
  while (status.ok() && IsActive(holder)) {
    if (is_failed()) {
      deadlock_count_.fetch_add(1, std::memory_order_relaxed);
      status = DeadlockOfSeveral();
    } else if (options.canceled != nullptr && options.canceled->load(std::memory_order_relaxed)) {
      status = Canceled();
    } else if (clock_.MonotonicMicros() >= deadline_us) {
      status =
          Error(ErrorCode::kLockNotAvailable).Message("canceling statement due to lock timeout");
    } else if (WaitsFor(holder, txn)) {
      deadlock_count_.fetch_add(1, std::memory_order_relaxed);
      status =
          Error(ErrorCode::kDeadlockDetected)
              .Message("deadlock detected")
              .Detail("Transaction {} waits for the end of transaction {}, which waits for it.",
                      txn.value(), holder.value());
    } else {
      (void)never.WaitUntil(sleep, sys::DeadlineAfter(kPollInterval));
    }
  }
  const sys::MutexLock graph(graph_mutex_);
  awaits_.erase(txn.value());
  failed_awaits_.erase(txn.value());
  return status;
}

bool LockTable::End(TxnId id) {
  std::unique_ptr<Transaction> txn;
  {
    Registry& registry = RegistryOf(id);
    const sys::MutexLock lock(registry.mutex);
    const auto found = registry.transactions.find(id.value());
    if (found == registry.transactions.end()) return false;
    txn = std::move(found->second);
    registry.transactions.erase(found);
  }
  ReleaseGrants(*txn, 0);
  return !txn->only_reads;
}

size_t LockTable::Mark(TxnId id) const {
  const Transaction* const txn = Find(id);
  return txn == nullptr ? 0 : txn->grants.size();
}

void LockTable::ReleaseTo(TxnId id, size_t mark) {
  Transaction* const txn = Find(id);
  if (txn != nullptr) ReleaseGrants(*txn, mark);
}

void LockTable::ReleaseRows(TxnId id) {
  Transaction* const txn = Find(id);
  if (txn == nullptr) return;
  std::erase_if(txn->grants, [&](const Transaction::Grant& grant) {
    if (grant.lock->kind != LockKind::kRow) return false;
    Release(*txn, grant.lock, grant.mode);
    return true;
  });
}

// Gives back the grants from position `first` on.
void LockTable::ReleaseGrants(Transaction& txn, size_t first) {
  for (; txn.grants.size() > first; txn.grants.pop_back()) {
    Release(txn, txn.grants.back().lock, txn.grants.back().mode);
  }
}

// Gives back one grant.
void LockTable::Release(Transaction& txn, Lock* lock, uint8_t mode) {
  FollowRangeLock(txn.id, *lock, /*is_held=*/false);
  Shard& shard = ShardOf(lock->hash);
  const sys::MutexLock guard(shard.mutex);
  Holder* const holder = lock->Find(&txn);
  HELIOS_CHECK(holder != nullptr);
  HELIOS_CHECK((holder->modes >> mode & 1) != 0);
  holder->modes &= ~(1 << mode);
  if (holder->modes == 0) {
    *holder = lock->holders.back();
    lock->holders.pop_back();
  }
  if (lock->first_waiter != nullptr) shard.GrantWaiters(lock);
  if (!lock->unused()) return;
  RemoveMemory(kLockOverheadBytes + lock->key.size());
  lock_count_.fetch_sub(1, std::memory_order_relaxed);
  shard.Remove(lock);
}

}  // namespace helios::txn
