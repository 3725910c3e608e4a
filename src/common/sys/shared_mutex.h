#pragma once

#include <shared_mutex>
#include <utility>

#include "common/base/thread_annotations.h"
#include "common/sys/clock.h"
#include "common/sys/scheduler.h"

namespace helios::sys {

// A mutex that one writer or many readers hold, and that a simulation can schedule. Hold it by a
// WriterLock or a ReaderLock.
//
// Thread safety: all calls, from any thread.
class HELIOS_CAPABILITY("mutex") SharedMutex {
 public:
  SharedMutex() = default;
  SharedMutex(const SharedMutex&) = delete;
  SharedMutex& operator=(const SharedMutex&) = delete;

  void lock() HELIOS_ACQUIRE() HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) [[unlikely]] {
      if (holder_count_ != 0) {
        (void)scheduler->Wait([this] { return holder_count_ == 0; }, kNoDeadline);
      }
      holder_count_ = kWriter;
    } else {
      mutex_.lock();
    }
  }
  void unlock() HELIOS_RELEASE() HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler::Current() == nullptr) [[likely]] {
      mutex_.unlock();
    } else {
      holder_count_ = 0;
    }
  }
  void lock_shared()
      HELIOS_THREAD_ANNOTATION(acquire_shared_capability()) HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) [[unlikely]] {
      if (holder_count_ == kWriter) {
        (void)scheduler->Wait([this] { return holder_count_ != kWriter; }, kNoDeadline);
      }
      ++holder_count_;
    } else {
      mutex_.lock_shared();
    }
  }
  void unlock_shared()
      HELIOS_THREAD_ANNOTATION(release_shared_capability()) HELIOS_NO_THREAD_ANALYSIS {
    if (Scheduler::Current() == nullptr) [[likely]] {
      mutex_.unlock_shared();
    } else {
      --holder_count_;
    }
  }

 private:
  static constexpr int kWriter = -1;

  std::shared_mutex mutex_;
  int holder_count_ = 0;  // Readers, or kWriter. In a simulation.
};

// Holds a mutex alone while it lives.
class HELIOS_SCOPED_CAPABILITY WriterLock {
 public:
  explicit WriterLock(SharedMutex& mutex) HELIOS_ACQUIRE(mutex) : mutex_(mutex) { mutex_.lock(); }
  ~WriterLock() HELIOS_RELEASE() { mutex_.unlock(); }
  WriterLock(const WriterLock&) = delete;
  WriterLock& operator=(const WriterLock&) = delete;

 private:
  SharedMutex& mutex_;
};

// Holds a mutex together with other readers while it lives, or until Unlock.
class HELIOS_SCOPED_CAPABILITY ReaderLock {
 public:
  explicit ReaderLock(SharedMutex& mutex) HELIOS_THREAD_ANNOTATION(acquire_shared_capability(mutex))
      : mutex_(&mutex) {
    mutex_->lock_shared();
  }
  ~ReaderLock() HELIOS_RELEASE() {
    if (mutex_ != nullptr) mutex_->unlock_shared();
  }
  ReaderLock(const ReaderLock&) = delete;
  ReaderLock& operator=(const ReaderLock&) = delete;

  void Unlock() HELIOS_RELEASE() { std::exchange(mutex_, nullptr)->unlock_shared(); }

 private:
  SharedMutex* mutex_;  // Null: unlocked.
};

}  // namespace helios::sys
