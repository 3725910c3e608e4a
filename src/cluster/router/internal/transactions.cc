#include "cluster/router/internal/transactions.h"

#include <algorithm>

#include "common/base/check.h"

namespace helios::router {

bool Transaction::HasJoined(hidb::GroupId group) const {
  return std::ranges::find(joined, group) != joined.end();
}

void Transactions::Begin(TxnId txn, uint64_t owner) {
  auto begun = std::make_unique<Transaction>();
  begun->id = txn;
  begun->owner = owner;
  Shard& shard = shards_[txn.value() % kShardCount];
  const sys::MutexLock lock(shard.mutex);
  HELIOS_CHECK(shard.transactions.emplace(txn.value(), std::move(begun)).second);
}

Transaction* Transactions::Find(TxnId txn) const {
  const Shard& shard = shards_[txn.value() % kShardCount];
  const sys::MutexLock lock(shard.mutex);
  const auto found = shard.transactions.find(txn.value());
  return found == shard.transactions.end() ? nullptr : found->second.get();
}

void Transactions::End(TxnId txn) {
  Shard& shard = shards_[txn.value() % kShardCount];
  const sys::MutexLock lock(shard.mutex);
  shard.transactions.erase(txn.value());
}

}  // namespace helios::router
