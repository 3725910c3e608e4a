#include "query/session/compute_nodes/prepared_sweeper.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/sys/clock.h"
#include "query/session/engine_core.h"
#include "query/session/transactions/prepared_transactions.h"

namespace helios::compute {
namespace {

// Before each look.
constexpr int64_t kPauseUs = sys::kMicrosPerSecond;

}  // namespace

void PreparedSweeper::SuspectAll() {
  const std::vector<TxnId> prepared = core_.advisory_locks.ListPrepared();
  const sys::MutexLock lock(mutex_);
  if (is_stopping_ || prepared.empty()) return;
  suspects_.insert(prepared.begin(), prepared.end());
  if (thread_ == nullptr) thread_ = std::make_unique<sys::Thread>("lock sweep", [this] { Run(); });
  changed_.notify_all();
}

void PreparedSweeper::Stop() {
  std::unique_ptr<sys::Thread> thread;  // Is joined outside of the lock.
  const sys::MutexLock lock(mutex_);
  is_stopping_ = true;
  thread = std::move(thread_);
  changed_.notify_all();
}

void PreparedSweeper::Run() {
  sys::MutexLock lock(mutex_);
  while (true) {
    while (!is_stopping_ && suspects_.empty()) changed_.Wait(lock);
    std::set<TxnId> suspects = std::exchange(suspects_, {});
    const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + kPauseUs;
    while (!is_stopping_ && changed_.WaitUntil(lock, deadline_us)) {
    }
    if (is_stopping_) return;
    lock.Unlock();
    suspects = ReleaseEnded(std::move(suspects));
    lock.Lock();
    suspects_.merge(suspects);
  }
}

std::set<TxnId> PreparedSweeper::ReleaseEnded(std::set<TxnId> suspects) {
  // In the order of a transaction's life, so that it is not missed between the two.
  const std::vector<TxnId> open = core_.storage.ListOpenTransactions().open;
  const Result<std::vector<PreparedState>> prepared = ListPrepared(core_.storage);
  if (!prepared.ok()) return suspects;
  std::erase_if(suspects, [&](TxnId txn) {
    const bool lives = std::ranges::count(open, txn) > 0 ||
                       std::ranges::count(*prepared, txn, &PreparedState::txn) > 0;
    if (!lives) core_.advisory_locks.ReleasePrepared(txn);
    return !lives;
  });
  return suspects;
}

}  // namespace helios::compute
