// The locks of transactions that are prepared: how they are read, and how a later process takes
// them again.
#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "storage/txn/internal/lock_types.h"
#include "storage/txn/lock_table.h"

namespace helios::txn {

std::vector<LockTable::HeldLock> LockTable::HeldBy(TxnId id) const {
  std::vector<HeldLock> held;
  const Transaction* const txn = Find(id);
  if (txn == nullptr) return held;
  held.reserve(txn->grants.size());
  // What a lock protects stays as it is while somebody holds it.
  for (const Transaction::Grant& grant : txn->grants) {
    const bool is_row = grant.lock->kind == LockKind::kRow;
    held.push_back({.is_row = is_row,
                    .mode = grant.mode,
                    .space = grant.lock->space,
                    .key = is_row ? grant.lock->key : std::string()});
  }
  return held;
}

void LockTable::SetOwner(TxnId id, uint64_t owner) {
  Transaction* const txn = Find(id);
  if (txn == nullptr) return;
  HELIOS_CHECK(static_cast<uint32_t>(owner >> 32) == txn->table_scope);
  txn->owner.store(owner);
}

void LockTable::Restore(TxnId id, uint64_t owner, std::span<const HeldLock> locks) {
  auto made = std::make_unique<Transaction>();
  Transaction* const txn = made.get();
  txn->id = id;
  txn->owner = owner;
  txn->table_scope = static_cast<uint32_t>(owner >> 32);
  {
    Registry& registry = RegistryOf(id);
    const sys::MutexLock lock(registry.mutex);
    HELIOS_CHECK(registry.transactions.emplace(id.value(), std::move(made)).second);
  }
  next_txn_.store(std::max(next_txn_.load(), id.value() + 1));
  for (const HeldLock& held : locks) {
    HELIOS_CHECK(held.mode < (held.is_row ? kRowLockModeCount : kLockModeCount));
    const Target target{held.is_row ? LockKind::kRow : LockKind::kTable, held.space,
                        held.is_row ? std::string_view(held.key) : txn->TableKey()};
    const uint64_t hash = target.Hash();
    Shard& shard = ShardOf(hash);
    const sys::MutexLock guard(shard.mutex);
    bool added = false;
    Lock* const lock = shard.FindOrAdd(hash, target, &added);
    if (added) {
      AddMemory(kLockOverheadBytes + target.key.size());
      lock_count_.fetch_add(1, std::memory_order_relaxed);
    }
    Holder* const holder = lock->Find(txn);
    const auto bit = static_cast<uint8_t>(1 << held.mode);
    if (holder != nullptr && (holder->modes & bit) != 0) continue;
    if (holder != nullptr) {
      holder->modes |= bit;
    } else {
      lock->holders.push_back({txn, bit});
    }
    txn->Granted(lock, held.mode);
    FollowRangeLock(id, *lock, /*is_held=*/true);
  }
}

}  // namespace helios::txn
