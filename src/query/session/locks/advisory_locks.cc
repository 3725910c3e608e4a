#include "query/session/locks/advisory_locks.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "common/base/canceled.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"

namespace helios::compute {
namespace {

// How often a waiter looks whether its statement was canceled.
constexpr int64_t kCancelCheckUs = 20'000;
// How often it looks for a deadlock: whoever waits for a lock in storage does not look here.
constexpr int64_t kSearchIntervalUs = 1'000'000;

}  // namespace

std::vector<int32_t> AdvisoryLocks::BlockersOf(int32_t process_id, const Key& key,
                                               bool shared) const {
  std::vector<int32_t> blockers;
  const auto found = locks_.find(key);
  if (found == locks_.end()) return blockers;
  for (const auto& [holder, holds] : found->second) {
    if (holder != process_id && (shared ? holds.exclusive() : holds.any())) {
      blockers.push_back(holder);
    }
  }
  return blockers;
}

WaitGraph AdvisoryLocks::Waits() {
  WaitGraph waits;
  const std::lock_guard lock(mutex_);
  for (const auto& [process_id, wait] : waits_) {
    std::vector<int32_t> blockers = BlockersOf(process_id, wait.key, wait.shared);
    for (int32_t& blocker : blockers) blocker = std::max(blocker, 0);
    waits.emplace(process_id, std::move(blockers));
  }
  return waits;
}

std::vector<AdvisoryLocks::State> AdvisoryLocks::List() {
  std::vector<State> states;
  const std::lock_guard lock(mutex_);
  for (const auto& [key, holders] : locks_) {
    for (const auto& [process_id, holds] : holders) {
      if (holds.exclusive()) states.push_back({process_id, key, false, true});
      if (holds.session_shared > 0 || holds.txn_shared) {
        states.push_back({process_id, key, true, true});
      }
    }
  }
  for (const auto& [process_id, wait] : waits_) {
    states.push_back({process_id, wait.key, wait.shared, false});
  }
  return states;
}

std::vector<std::pair<int32_t, AdvisoryLocks::Request>> AdvisoryLocks::ListAsRequests() {
  std::vector<std::pair<int32_t, Request>> requests;
  const std::lock_guard lock(mutex_);
  for (const auto& [key, holders] : locks_) {
    for (const auto& [process_id, holds] : holders) {
      requests.insert(requests.end(), holds.session_shared,
                      {process_id, {.key = key, .shared = true}});
      requests.insert(requests.end(), holds.session_exclusive, {process_id, {.key = key}});
    }
  }
  for (const auto& [process_id, grants] : grants_) {
    for (const Grant& grant : grants)
      requests.emplace_back(
          process_id, Request{.key = grant.key, .shared = grant.shared, .of_transaction = true});
  }
  return requests;
}

Status AdvisoryLocks::AwaitFree(int32_t process_id, const Request& request,
                                std::unique_lock<sys::Mutex>& lock) {
  const sys::Clock& clock = sys::SystemClock();
  int64_t now_us = clock.MonotonicMicros();
  const int64_t deadline_us =
      request.timeout_us == 0 ? sys::kNoDeadline : now_us + request.timeout_us;
  int64_t next_search_us = now_us;
  bool was_in_circle = false;
  for (; !IsFree(process_id, request.key, request.shared); now_us = clock.MonotonicMicros()) {
    if (request.canceled != nullptr && request.canceled->load()) {
      return Canceled();
    }
    if (now_us >= deadline_us) {
      return Error(ErrorCode::kLockNotAvailable).Message("canceling statement due to lock timeout");
    }
    if (now_us < next_search_us) {
      released_.wait_for(lock, std::chrono::microseconds(kCancelCheckUs));
      continue;
    }
    lock.unlock();
    const std::lock_guard search(search_mutex_);
    const bool is_in_circle = request.is_in_circle();
    lock.lock();
    if (is_in_circle && was_in_circle) {
      waits_.erase(process_id);
      return Error(ErrorCode::kDeadlockDetected).Message("deadlock detected");
    }
    was_in_circle = is_in_circle;
    next_search_us = now_us + (is_in_circle ? kCancelCheckUs : kSearchIntervalUs);
  }
  return Status::Ok();
}

Result<bool> AdvisoryLocks::Lock(int32_t process_id, const Request& request) {
  std::unique_lock lock(mutex_);
  if (!IsFree(process_id, request.key, request.shared)) {
    if (!request.wait) return false;
    waits_[process_id] = {request.key, request.shared};
    const Status status = AwaitFree(process_id, request, lock);
    waits_.erase(process_id);
    HELIOS_TRY(status);
  }
  is_used_ = true;
  Holds& holds = locks_[request.key][process_id];
  if (request.of_transaction) {
    bool& held = request.shared ? holds.txn_shared : holds.txn_exclusive;
    if (!held) grants_[process_id].push_back({request.key, request.shared});
    held = true;
  } else {
    ++(request.shared ? holds.session_shared : holds.session_exclusive);
  }
  return true;
}

bool AdvisoryLocks::Unlock(int32_t process_id, const Key& key, bool shared) {
  const std::lock_guard lock(mutex_);
  const auto found = locks_.find(key);
  if (found == locks_.end()) return false;
  const auto holder = found->second.find(process_id);
  if (holder == found->second.end()) return false;
  uint32_t& count = shared ? holder->second.session_shared : holder->second.session_exclusive;
  if (count == 0) return false;
  --count;
  DropIfUnused(found, process_id);
  released_.notify_all();
  return true;
}

void AdvisoryLocks::DropIfUnused(std::map<Key, Holders>::iterator lock, int32_t process_id) {
  const auto holder = lock->second.find(process_id);
  if (holder != lock->second.end() && !holder->second.any()) lock->second.erase(holder);
  if (lock->second.empty()) locks_.erase(lock);
}

bool AdvisoryLocks::UnlockSession(int32_t process_id) {
  if (!is_used_.load(std::memory_order_relaxed)) return false;
  bool had_any = false;
  const std::lock_guard lock(mutex_);
  for (auto entry = locks_.begin(); entry != locks_.end();) {
    const auto next = std::next(entry);
    const auto holder = entry->second.find(process_id);
    if (holder != entry->second.end()) {
      had_any |= holder->second.session_shared > 0 || holder->second.session_exclusive > 0;
      holder->second.session_shared = holder->second.session_exclusive = 0;
      DropIfUnused(entry, process_id);
    }
    entry = next;
  }
  released_.notify_all();
  return had_any;
}

void AdvisoryLocks::ReleaseIf(const std::function<bool(int32_t process_id)>& is_gone) {
  const auto is_of_gone = [&is_gone](const auto& entry) { return is_gone(entry.first); };
  const std::lock_guard lock(mutex_);
  std::erase_if(grants_, is_of_gone);
  for (auto& [key, holders] : locks_) std::erase_if(holders, is_of_gone);
  std::erase_if(locks_, [](const auto& entry) { return entry.second.empty(); });
  released_.notify_all();
}

size_t AdvisoryLocks::Mark(int32_t process_id) {
  if (!is_used_.load(std::memory_order_relaxed)) return 0;
  const std::lock_guard lock(mutex_);
  const auto grants = grants_.find(process_id);
  return grants == grants_.end() ? 0 : grants->second.size();
}

void AdvisoryLocks::ReleaseTransactionTo(int32_t process_id, size_t mark) {
  if (!is_used_.load(std::memory_order_relaxed)) return;
  const std::lock_guard lock(mutex_);
  const auto grants = grants_.find(process_id);
  if (grants == grants_.end()) return;
  for (; grants->second.size() > mark; grants->second.pop_back()) {
    const Grant& last = grants->second.back();
    const auto entry = locks_.find(last.key);
    Holds& holds = entry->second[process_id];
    (last.shared ? holds.txn_shared : holds.txn_exclusive) = false;
    DropIfUnused(entry, process_id);
  }
  if (grants->second.empty()) grants_.erase(grants);
  released_.notify_all();
}

}  // namespace helios::compute
