#include "cluster/router/internal/long_waits.h"

#include <chrono>

#include "common/base/check.h"
#include "common/sys/deadline.h"

namespace helios::router {

LongWaits::~LongWaits() {
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(begun_us_.empty());
    is_stopping_ = true;
  }
  stopping_.notify_one();
  thread_.Join();
}

int64_t LongWaits::Begin() {
  const int64_t now_us = clock_.MonotonicMicros();
  const sys::MutexLock lock(mutex_);
  begun_us_.insert(now_us);
  if (!has_thread_) thread_ = sys::Thread("deadlocks", [this] { Loop(); });
  has_thread_ = true;
  return now_us;
}

void LongWaits::End(int64_t begun_us) {
  const sys::MutexLock lock(mutex_);
  const auto found = begun_us_.find(begun_us);
  HELIOS_CHECK(found != begun_us_.end());
  begun_us_.erase(found);
}

// It looks now and then: a signal from each request would cost more than the few wake-ups.
void LongWaits::Loop() {
  sys::MutexLock lock(mutex_);
  while (!is_stopping_) {
    (void)stopping_.WaitUntil(lock,
                              sys::DeadlineAfter(std::chrono::microseconds(patience_us_ / 2)));
    const int64_t long_ago_us = clock_.MonotonicMicros() - patience_us_;
    if (is_stopping_ || begun_us_.empty() || *begun_us_.begin() > long_ago_us) continue;
    lock.Unlock();
    search_();
    lock.Lock();
  }
}

}  // namespace helios::router
