#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage_api/locks.h"

namespace helios::txn {

class LockedRanges;

// Whether two modes, held by two transactions, exclude each other (PostgreSQL's tables 13.3
// and 13.2).
bool Conflict(hidb::RowLockMode a, hidb::RowLockMode b);
bool Conflict(hidb::TableLockMode a, hidb::TableLockMode b);

// Locks on rows and tables, held until the transaction ends, unless ReleaseRows or ReleaseTo frees
// them earlier.
//
// Requests that cannot be granted queue in order of arrival. A transaction that holds the object
// already goes to the front, since those behind wait for it anyway.
//
// Before it sleeps, a request looks for a cycle of waits through itself. If it closes one, it fails
// with 40P01. So the last participant of a deadlock finds it at once.
//
// Thread safety: all calls, from any thread; calls for one transaction one at a time.
class LockTable {
 public:
  struct Options {
    // Bound on the memory of all locks; a request for a row beyond it gets 53200. 0: none.
    size_t memory_bytes_max = 0;
    uint64_t first_txn = 1;
    // Counts the locks of all tables that share the bound; null: this one is alone.
    std::atomic<size_t>* shared_bytes = nullptr;
  };
  LockTable(const sys::Clock& clock, Options options);
  ~LockTable();
  LockTable(const LockTable&) = delete;
  LockTable& operator=(const LockTable&) = delete;

  // A transaction without locks. Ids rise, and are unique in this process. List names its owner.
  TxnId Begin(uint64_t owner = 0);
  // Takes up a transaction that another table has begun. Requires: the id is not in use.
  void Join(TxnId txn, uint64_t owner);
  bool IsActive(TxnId txn) const;
  // Lists every transaction that had begun, and had not ended, before the call.
  hidb::OpenTransactions ListOpen() const;
  // True: granted. False: kSkipLocked and another holds it. Errors: 40P01, 55P03 (kNoWait or
  // timeout), 57014, 53200; 25000 for a transaction that has ended. It takes those of
  // storage_api/range_locks.h too.
  Result<bool> LockRow(TxnId txn, hidb::SpaceId space, std::string_view key, hidb::RowLockMode mode,
                       const hidb::LockOptions& options);
  Status LockObject(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                    const hidb::LockOptions& options);
  // Waits, outside the queue, until the transactions that now hold `object` in a mode that
  // conflicts with `mode` have ended. Errors: 40P01 (one of them waits for `txn`), 55P03 (timeout),
  // 57014.
  Status AwaitHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                      const hidb::LockOptions& options);
  // Ends the transaction's wait, if there is one, with 40P01: it is part of a deadlock that this
  // table sees only a part of.
  void FailWait(TxnId txn);
  // Releases the locks on rows, for a commit that is in the log; marks are void afterwards.
  void ReleaseRows(TxnId txn);
  // Ends the transaction: releases its locks and grants them to waiters. Returns whether it was
  // ever granted a lock that plain readers do not take: on a row, or above kAccessShare on a table.
  bool End(TxnId txn);
  // For savepoints: Mark says how many locks the transaction has been granted so far, and ReleaseTo
  // releases those that came later. The transaction stays open even without locks.
  size_t Mark(TxnId txn) const;
  void ReleaseTo(TxnId txn, size_t mark);

  // --- for transactions that are prepared (prepared_locks.cc): their locks outlive the process
  // One that was granted, by its mode's number in storage_api/locks.h.
  struct HeldLock {
    bool is_row = false;
    uint8_t mode = 0;
    hidb::SpaceId space = 0;
    std::string key;  // Of a row.
  };
  std::vector<HeldLock> HeldBy(TxnId txn) const;
  uint64_t OwnerOf(TxnId txn) const { return PartyOf(txn).owner; }
  // Another one holds its locks from now on. Requires: the same scope.
  void SetOwner(TxnId txn, uint64_t owner);
  // Begins a transaction of an earlier process again, with its locks. Later ids lie above its own.
  // The bound on memory does not refuse these locks. Requires: nobody uses the table yet, the id is
  // not in use, and the modes are valid.
  void Restore(TxnId txn, uint64_t owner, std::span<const HeldLock> locks);

  // Lists waits, and with kAll also the locks held on tables. Locks held on rows are left out.
  std::vector<hidb::LockState> List(hidb::LockScope scope);

  size_t lock_count() const { return lock_count_.load(std::memory_order_relaxed); }
  size_t active_count() const;
  uint64_t deadlock_count() const { return deadlock_count_.load(std::memory_order_relaxed); }
  uint64_t wait_count() const { return wait_count_.load(std::memory_order_relaxed); }

 private:
  struct Transaction;
  struct Holder;
  struct Waiter;
  struct Lock;
  struct Shard;
  struct Registry;
  struct Target;

  Transaction* Find(TxnId txn) const;
  // Returns how much of the bound is in use then.
  size_t AddMemory(size_t bytes);
  void RemoveMemory(size_t bytes);
  Result<bool> Acquire(TxnId txn, const Target& target, uint8_t mode,
                       const hidb::LockOptions& options);
  Result<bool> LockRange(TxnId txn, std::string_view key, bool is_exclusive,
                         const hidb::LockOptions& options);
  // If it is the transaction's lock on a range, `ranges_` learns that it is restored or released.
  void FollowRangeLock(TxnId txn, const Lock& lock, bool is_held);
  Result<bool> Wait(Waiter& waiter, const hidb::LockOptions& options);
  Status CheckDeadlock(Waiter& waiter) HELIOS_REQUIRES(graph_mutex_);
  bool Overtake(Waiter& waiter);
  bool WaitsFor(TxnId from, TxnId to) HELIOS_EXCLUDES(graph_mutex_);
  Status AwaitEnd(TxnId txn, TxnId holder, int64_t deadline_us, const hidb::LockOptions& options);
  std::vector<TxnId> BlockersOf(const Waiter& waiter) HELIOS_REQUIRES(graph_mutex_);
  hidb::LockParty PartyOf(TxnId txn) const;
  void ReleaseGrants(Transaction& txn, size_t first);
  void Release(Transaction& txn, Lock* lock, uint8_t mode);
  Shard& ShardOf(uint64_t hash) const;
  Registry& RegistryOf(TxnId txn) const;

  const sys::Clock& clock_;
  const Options options_;
  std::unique_ptr<Shard[]> shards_;
  std::unique_ptr<Registry[]> registries_;
  std::unique_ptr<LockedRanges> ranges_;
  std::atomic<uint64_t> next_txn_;
  std::atomic<size_t> lock_count_{0};
  std::atomic<size_t> memory_bytes_{0};
  std::atomic<uint64_t> deadlock_count_{0};
  std::atomic<uint64_t> wait_count_{0};

  // Lock order: graph_mutex_, then one shard's mutex, then one waiter's.
  sys::Mutex graph_mutex_;
  // By transaction: what requests wait for, and whose end AwaitHolders does.
  std::unordered_map<uint64_t, Waiter*> waits_ HELIOS_GUARDED_BY(graph_mutex_);
  std::unordered_map<uint64_t, TxnId> awaits_ HELIOS_GUARDED_BY(graph_mutex_);
  std::unordered_set<uint64_t> failed_awaits_ HELIOS_GUARDED_BY(graph_mutex_);  // By FailWait.
};

}  // namespace helios::txn
