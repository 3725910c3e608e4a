#include "query/session/access/statement_places.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "common/sys/clock.h"

namespace helios::compute {
namespace {

// Neither a cancel request nor a new wait for a lock wakes a waiter: it looks this often.
constexpr int64_t kWaiterPauseUs = 50'000;
constexpr int64_t kLockHolderPauseUs = 5'000;

}  // namespace

Status StatementPlaces::Take(const Request& request, const std::atomic<bool>& canceled) {
  sys::MutexLock lock(mutex_);
  if (running_.size() < place_count_) {
    running_.insert(request.process_id);
    return Status::Ok();
  }
  Waiter waiter{.request = request};
  const auto is_behind = [&request](const Waiter* other) {
    return request.holds_locks && !other->request.holds_locks;
  };
  const auto position = queue_.insert(std::ranges::find_if(queue_, is_behind), &waiter);
  const int64_t pause_us = request.holds_locks ? kLockHolderPauseUs : kWaiterPauseUs;
  while (!running_.contains(request.process_id)) {
    if (canceled.load()) {
      queue_.erase(position);
      return Canceled();
    }
    const int64_t now_us = sys::SystemClock().MonotonicMicros();
    if (now_us - pause_us < looked_us_) {
      (void)waiter.admitted.WaitUntil(lock, now_us + pause_us);
      continue;
    }
    // One waiter looks for all, and outside the mutex: other servers may be asked.
    looked_us_ = INT64_MAX;
    lock.Unlock();
    const WaitGraph waits = read_waits_();
    lock.Lock();
    looked_us_ = sys::SystemClock().MonotonicMicros();
    LendPlaces(waits);
  }
  return Status::Ok();
}

void StatementPlaces::Leave(int32_t process_id) {
  const sys::MutexLock lock(mutex_);
  running_.erase(process_id);
  if (running_.size() < place_count_ && !queue_.empty()) Admit(queue_.begin());
}

StatementPlaces::Queue::iterator StatementPlaces::Admit(Queue::iterator waiter) {
  running_.insert((*waiter)->request.process_id);
  (*waiter)->admitted.notify_one();
  return queue_.erase(waiter);
}

// The blocked session may be another role's, whose own places are in the same knot.
void StatementPlaces::LendPlaces(const WaitGraph& waits) {
  size_t working_count = running_.size();
  std::set<int32_t> blockers;
  for (const auto& [process_id, holders] : waits) {
    if (!holders.empty() && running_.contains(process_id)) --working_count;
    blockers.insert(holders.begin(), holders.end());
  }
  for (auto at = queue_.begin(); at != queue_.end() && working_count < place_count_;) {
    if (blockers.contains((*at)->request.process_id)) {
      at = Admit(at);
      ++working_count;
    } else {
      ++at;
    }
  }
}

size_t StatementPlaces::running_count() const {
  const sys::MutexLock lock(mutex_);
  return running_.size();
}

size_t StatementPlaces::waiting_count() const {
  const sys::MutexLock lock(mutex_);
  return queue_.size();
}

}  // namespace helios::compute
