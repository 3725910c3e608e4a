#include "storage/node/internal/remote_txns.h"

#include <algorithm>
#include <chrono>

#include "common/base/check.h"
#include "common/sys/deadline.h"

namespace helios::storage {
namespace {

constexpr std::chrono::milliseconds kInterruptInterval(5);

Status NotHere() {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not continue the transaction: a server that held its locks was replaced")
      .Hint("The transaction might succeed if retried.");
}

}  // namespace

Status RemoteTxns::Join(TxnId txn, int64_t now_us, const std::function<bool()>& begin) {
  const sys::MutexLock lock(mutex_);
  if (txn.value() < bound_) return NotHere();
  const auto [remote_txn, is_new] =
      remote_txns_.try_emplace(txn.value(), RemoteTxn{.joined_us = now_us});
  if (remote_txn->second.is_leaving || remote_txn->second.is_gone) return NotHere();
  if (is_new && !begin()) {
    remote_txns_.erase(remote_txn);
    return NotHere();
  }
  return Status::Ok();
}

Result<RemoteTxns::Call> RemoteTxns::Enter(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto remote_txn = remote_txns_.find(txn.value());
  if (remote_txn == remote_txns_.end() || remote_txn->second.is_leaving ||
      remote_txn->second.is_gone)
    return NotHere();
  ++remote_txn->second.call_count;
  return Call(this, txn);
}

void RemoteTxns::Leave(TxnId txn) {
  {
    const sys::MutexLock lock(mutex_);
    const auto remote_txn = remote_txns_.find(txn.value());
    HELIOS_CHECK(remote_txn != remote_txns_.end());
    HELIOS_CHECK(remote_txn->second.call_count > 0);
    if (--remote_txn->second.call_count > 0) return;
    if (remote_txn->second.is_gone && !remote_txn->second.is_leaving)
      remote_txns_.erase(remote_txn);
  }
  left_.notify_all();
}

void RemoteTxns::SetGone(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  remote_txns_.at(txn.value()).is_gone = true;
}

bool RemoteTxns::Remove(TxnId txn, const std::function<void()>& interrupt) {
  sys::MutexLock lock(mutex_);
  const auto remote_txn = remote_txns_.find(txn.value());
  if (remote_txn == remote_txns_.end() || remote_txn->second.is_leaving) return false;
  remote_txn->second.is_leaving = true;  // From now on, only this call erases the entry.
  while (remote_txn->second.call_count > 0) {
    lock.Unlock();
    interrupt();
    lock.Lock();
    if (remote_txn->second.call_count == 0) break;
    (void)left_.WaitUntil(lock, sys::DeadlineAfter(kInterruptInterval));
  }
  const bool is_gone = remote_txn->second.is_gone;
  remote_txns_.erase(remote_txn);
  return !is_gone;
}

void RemoteTxns::SetBound(TxnId first) {
  const sys::MutexLock lock(mutex_);
  bound_ = std::max(bound_, first.value());
}

std::vector<TxnId> RemoteTxns::List(TxnId before, int64_t joined_us) const {
  std::vector<TxnId> listed;
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, remote_txn] : remote_txns_) {
    if (txn >= before.value()) break;
    if (remote_txn.joined_us <= joined_us) listed.emplace_back(txn);
  }
  return listed;
}

}  // namespace helios::storage
