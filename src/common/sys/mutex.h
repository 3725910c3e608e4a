#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <utility>

#include "common/base/thread_annotations.h"
#include "common/sys/clock.h"
#include "common/sys/scheduler.h"

namespace helios::sys {

// A mutex that a simulation can schedule. Hold it by a MutexLock: the compiler then checks what the
// mutex guards, which it cannot do for std::lock_guard and std::unique_lock.
//
// Thread safety: all calls, from any thread.
class HELIOS_CAPABILITY("mutex") Mutex {
 public:
  Mutex() = default;
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;

  void lock() HELIOS_ACQUIRE() HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) [[unlikely]] {
      LockSimulated(*scheduler);
    } else {
      mutex_.lock();
    }
  }
  bool try_lock() HELIOS_TRY_ACQUIRE(true) HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler::Current() == nullptr) [[likely]]
      return mutex_.try_lock();
    return !std::exchange(is_held_, true);
  }
  void unlock() HELIOS_RELEASE() HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler::Current() == nullptr) [[likely]] {
      mutex_.unlock();
    } else {
      is_held_ = false;
    }
  }

 private:
  friend class CondVar;
  void LockSimulated(Scheduler& scheduler);

  std::mutex mutex_;
  bool is_held_ = false;  // In a simulation.
};

// Holds a mutex while it lives, but for the time between Unlock and Lock.
class HELIOS_SCOPED_CAPABILITY MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) HELIOS_ACQUIRE(mutex) : lock_(mutex) {}
  ~MutexLock() HELIOS_RELEASE() {}
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  void Unlock() HELIOS_RELEASE() { lock_.unlock(); }
  void Lock() HELIOS_ACQUIRE() { lock_.lock(); }

 private:
  friend class CondVar;
  std::unique_lock<Mutex> lock_;
};

// What std::condition_variable is to std::mutex. Waits may end without a notification.
//
// Thread safety: all calls, from any thread.
class CondVar {
 public:
  CondVar() = default;
  CondVar(const CondVar&) = delete;
  CondVar& operator=(const CondVar&) = delete;

  void notify_one() {
    if (!IsSimulated()) condition_.notify_one();
  }
  void notify_all() {
    if (!IsSimulated()) condition_.notify_all();
  }

  void wait(std::unique_lock<Mutex>& lock) { (void)WaitUntil(lock, kNoDeadline); }
  template <typename IsReady>
  void wait(std::unique_lock<Mutex>& lock, IsReady is_ready) {
    while (!is_ready()) wait(lock);
  }

  // The caller holds the lock's mutex before and after. A condition is best asked in a loop around
  // the wait: the compiler checks nothing in a lambda.
  void Wait(MutexLock& lock) { wait(lock.lock_); }
  // False: the deadline, on the monotonic clock, came.
  bool WaitUntil(MutexLock& lock, int64_t deadline_us) {
    return WaitUntil(lock.lock_, deadline_us);
  }

  template <typename Duration>
  std::cv_status wait_for(std::unique_lock<Mutex>& lock, Duration duration) {
    return WaitUntil(lock, After(duration)) ? std::cv_status::no_timeout : std::cv_status::timeout;
  }
  template <typename Duration, typename IsReady>
  bool wait_for(std::unique_lock<Mutex>& lock, Duration duration, IsReady is_ready) {
    const int64_t deadline_us = After(duration);
    while (!is_ready()) {
      if (!WaitUntil(lock, deadline_us)) return is_ready();
    }
    return true;
  }

 private:
  // Whether the wakening is done, because a simulation runs.
  bool IsSimulated() {
    if (Scheduler::Current() == nullptr) [[likely]]
      return false;
    ++notification_count_;
    return true;
  }
  template <typename Duration>
  static int64_t After(Duration duration) {
    return NowMicros() + std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
  }
  static int64_t NowMicros();
  // False: the deadline came.
  bool WaitUntil(std::unique_lock<Mutex>& lock, int64_t deadline_us);

  std::condition_variable condition_;
  uint64_t notification_count_ = 0;  // In a simulation.
};

}  // namespace helios::sys
