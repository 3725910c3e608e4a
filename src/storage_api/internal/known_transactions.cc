#include "storage_api/internal/known_transactions.h"

#include <algorithm>

namespace helios::hidb {

void KnownTransactions::Begin(TxnId txn, uint64_t term) {
  const sys::MutexLock lock(mutex_);
  transactions_[txn.value()] = {.term = term};
}

void KnownTransactions::Join(TxnId txn, uint64_t owner) {
  const sys::MutexLock lock(mutex_);
  transactions_.try_emplace(txn.value(), Transaction{.owner = owner});
}

void KnownTransactions::Describe(TxnId txn, messages::Request* request) const {
  request->set_transaction(txn.value());
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known == transactions_.end()) return;
  if (known->second.term.has_value()) {
    request->set_term(*known->second.term);
  } else {
    request->set_joins_for(known->second.owner);
  }
}

void KnownTransactions::Update(TxnId txn, const messages::TransactionState& state) {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known == transactions_.end()) return;
  known->second.term = state.term();
  known->second.lock_mark = state.lock_mark();
  if (state.lock_mark() > 0) known->second.has_locked = true;
}

void KnownTransactions::NoteLost(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known == transactions_.end()) return;
  known->second.is_lost = true;
  known->second.lock_mark.reset();
}

void KnownTransactions::NoteStaged(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known != transactions_.end()) known->second.has_staged = true;
}

void KnownTransactions::NoteStatement(TxnId txn, TableLockMode mode, bool is_new) {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known == transactions_.end()) return;
  std::optional<TableLockMode>& strongest = known->second.strongest;
  if (is_new || strongest.has_value()) strongest = std::max(strongest.value_or(mode), mode);
}

void KnownTransactions::NoteOtherCall(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  if (known != transactions_.end()) known->second.strongest.reset();
}

bool KnownTransactions::HasOnlyLocked(TxnId txn, TableLockMode mode) const {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  return known != transactions_.end() && !known->second.is_lost &&
         known->second.strongest.has_value() && known->second.strongest <= mode;
}

std::optional<uint64_t> KnownTransactions::LockMark(TxnId txn) const {
  const sys::MutexLock lock(mutex_);
  const auto known = transactions_.find(txn.value());
  return known == transactions_.end() ? std::nullopt : known->second.lock_mark;
}

KnownTransactions::Rest KnownTransactions::End(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto node = transactions_.extract(txn.value());
  if (node.empty()) return Rest::kNothing;
  const Transaction& ended = node.mapped();
  if (!ended.term.has_value()) return ended.is_lost ? Rest::kUnknown : Rest::kNothing;
  const bool is_trifle = !ended.is_lost && !ended.has_locked && !ended.has_staged;
  return is_trifle ? Rest::kTrifles : Rest::kMuch;
}

}  // namespace helios::hidb
