#include "common/sys/mutex.h"

#include "common/sys/deadline.h"

namespace helios::sys {

void Mutex::LockSimulated(Scheduler& scheduler) {
  if (is_held_) {
    (void)scheduler.Wait([this] { return !is_held_; }, kNoDeadline);
  }
  is_held_ = true;
}

int64_t CondVar::NowMicros() { return DeadlineAfter(std::chrono::microseconds(0)); }

bool CondVar::WaitUntil(std::unique_lock<Mutex>& lock, int64_t deadline_us) {
  if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) {
    const uint64_t before = notification_count_;
    lock.unlock();
    const bool is_notified =
        scheduler->Wait([this, before] { return notification_count_ != before; }, deadline_us);
    lock.lock();
    return is_notified;
  }
  // The system's lock is held already, and is held again afterwards.
  std::unique_lock<std::mutex> system(lock.mutex()->mutex_, std::adopt_lock);
  bool is_notified = true;
  if (deadline_us == kNoDeadline) {
    condition_.wait(system);
  } else {
    const int64_t left_us = deadline_us - NowMicros();
    is_notified = left_us > 0 && condition_.wait_for(system, std::chrono::microseconds(left_us)) ==
                                     std::cv_status::no_timeout;
  }
  (void)system.release();
  return is_notified;
}

}  // namespace helios::sys
