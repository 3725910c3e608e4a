#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "common/base/hash.h"
#include "common/sys/mutex.h"
#include "storage/txn/lock_table.h"

namespace helios::txn {

enum class LockKind : uint8_t { kRow, kTable };
inline constexpr size_t kLockModeCount = 8;
inline constexpr size_t kRowLockModeCount = 4;
// What a lock takes beside its key.
inline constexpr size_t kLockOverheadBytes = 192;

// The modes that each mode excludes, as a bit set, by kind.
uint8_t ConflictMask(LockKind kind, uint8_t mode);
// As errors name them: "row lock FOR UPDATE", "AccessExclusiveLock".
std::string_view LockModeName(LockKind kind, uint8_t mode);

// What a lock protects. The key of a table's lock is its transaction's TableKey().
struct LockTable::Target {
  LockKind kind;
  hidb::SpaceId space;
  std::string_view key;

  uint64_t Hash() const {
    return HashCombine(key.empty() ? 0 : HashBytes(key),
                       uint64_t{space} << 1 | static_cast<uint64_t>(kind));
  }
};

struct LockTable::Holder {
  Transaction* txn;
  uint8_t modes;  // Bit set.
};

struct LockTable::Lock {
  uint64_t hash = 0;
  LockKind kind = LockKind::kRow;
  hidb::SpaceId space = 0;
  std::string key;
  std::vector<Holder> holders;
  Waiter* first_waiter = nullptr;
  Waiter* last_waiter = nullptr;
  Lock* next = nullptr;  // In its bucket, or in the free list.

  bool Is(uint64_t other_hash, const Target& target) const {
    return hash == other_hash && space == target.space && kind == target.kind && key == target.key;
  }
  Holder* Find(const Transaction* txn) {
    for (Holder& holder : holders) {
      if (holder.txn == txn) return &holder;
    }
    return nullptr;
  }
  // Transactions of one session do not stand in each other's way on tables: one of them has what
  // LOCK TABLES keeps.
  bool IsOwn(const Holder& holder, const Transaction* txn) const;
  // Modes that others hold.
  uint8_t OthersModes(const Transaction* txn) const {
    uint8_t modes = 0;
    for (const Holder& holder : holders) {
      if (!IsOwn(holder, txn)) modes |= holder.modes;
    }
    return modes;
  }
  bool unused() const { return holders.empty() && first_waiter == nullptr; }
};

struct LockTable::Transaction {
  // A mode of a lock, granted once; in the order in which they came.
  struct Grant {
    Lock* lock;
    uint8_t mode;
  };
  TxnId id;
  std::atomic<uint64_t> owner{0};  // Changed while others list locks.
  uint32_t table_scope = 0;        // The upper half of the owner.
  std::vector<Grant> grants;
  bool only_reads = true;  // It was only granted what plain readers take.

  // The key of its locks on tables: two scopes may give one number to different tables.
  std::string_view TableKey() const {
    if (table_scope == 0) return {};
    return {reinterpret_cast<const char*>(&table_scope), sizeof(table_scope)};
  }
  void Granted(Lock* lock, uint8_t mode) {
    grants.push_back({lock, mode});
    only_reads &= lock->kind == LockKind::kTable &&
                  mode == static_cast<uint8_t>(hidb::TableLockMode::kAccessShare);
  }
};

inline bool LockTable::Lock::IsOwn(const Holder& holder, const Transaction* txn) const {
  // Without a strong mode, the other one's memory need not be read.
  constexpr uint8_t kKept = 1 << static_cast<int>(hidb::TableLockMode::kShare) |
                            1 << static_cast<int>(hidb::TableLockMode::kAccessExclusive);
  return holder.txn == txn ||
         (kind == LockKind::kTable && (holder.modes & kKept) != 0 &&
          static_cast<uint32_t>(txn->owner) != 0 && holder.txn->owner == txn->owner);
}

// A request that sleeps; lives on its thread's stack.
struct LockTable::Waiter {
  Transaction* txn;
  Lock* lock;
  uint8_t mode;
  const std::string* relation;
  Waiter* previous = nullptr;
  Waiter* next = nullptr;
  sys::Mutex mutex;
  sys::CondVar wake;
  // Written under the mutexes of the shard and of the waiter, read under either.
  bool granted = false;
  bool is_failed HELIOS_GUARDED_BY(mutex) = false;  // By FailWait.
};

// A part of the hash table. Its mutex guards its locks and their queues too.
struct alignas(64) LockTable::Shard {
  sys::Mutex mutex;
  std::vector<Lock*> buckets HELIOS_GUARDED_BY(mutex) = std::vector<Lock*>(64, nullptr);
  size_t lock_count HELIOS_GUARDED_BY(mutex) = 0;
  Lock* free HELIOS_GUARDED_BY(mutex) = nullptr;
  size_t free_count HELIOS_GUARDED_BY(mutex) = 0;

  ~Shard();
  Lock* Find(uint64_t hash, const Target& target) const HELIOS_REQUIRES(mutex);
  Lock* FindOrAdd(uint64_t hash, const Target& target, bool* added) HELIOS_REQUIRES(mutex);
  void Remove(Lock* lock) HELIOS_REQUIRES(mutex);
  void Grow() HELIOS_REQUIRES(mutex);
  // Appends the locks that are held on tables.
  void ListTables(std::vector<hidb::LockState>* states) HELIOS_EXCLUDES(mutex);
  // Grants what the queue of `lock` allows, in order.
  void GrantWaiters(Lock* lock) HELIOS_REQUIRES(mutex);
  void Enqueue(Lock* lock, Waiter* waiter, bool at_front) HELIOS_REQUIRES(mutex);
  void Dequeue(Lock* lock, Waiter* waiter) HELIOS_REQUIRES(mutex);
};

struct alignas(64) LockTable::Registry {
  mutable sys::Mutex mutex;
  std::unordered_map<uint64_t, std::unique_ptr<Transaction>> transactions HELIOS_GUARDED_BY(mutex);
};

}  // namespace helios::txn
