#pragma once

#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/priority.h"
#include "common/sys/thread.h"

namespace helios::storage {

// Runs tasks in their order, on a thread of its own, while its owner makes the next ones.
//
// Thread safety: none; the work runs on one thread. The destructor drops what waits.
class Lane {
 public:
  using Task = std::function<Status()>;

  // `bytes_max`: of what the waiting tasks hold, but for one.
  Lane(const std::string& name, size_t bytes_max)
      : bytes_max_(bytes_max), thread_(name, [this] { Run(); }) {}
  ~Lane() {
    {
      const sys::MutexLock lock(mutex_);
      is_ended_ = true;
      waiting_.clear();
    }
    changed_.notify_all();
    thread_.Join();
  }
  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  // Waits for room. After an error of the work, returns that and works on nothing more.
  Status Add(size_t byte_count, Task task) {
    {
      sys::MutexLock lock(mutex_);
      while (status_.ok() && byte_count_ > 0 && byte_count_ + byte_count > bytes_max_) {
        changed_.Wait(lock);
      }
      if (!status_.ok()) return status_;
      byte_count_ += byte_count;
      waiting_.emplace_back(std::move(task), byte_count);
    }
    changed_.notify_all();
    return Status::Ok();
  }
  // Returns when all work is done, or one has failed.
  Status Await() {
    sys::MutexLock lock(mutex_);
    while (status_.ok() && (is_working_ || !waiting_.empty())) changed_.Wait(lock);
    return status_;
  }

 private:
  void Run() {
    sys::GiveWay();
    sys::MutexLock lock(mutex_);
    while (true) {
      while (waiting_.empty() && !is_ended_) changed_.Wait(lock);
      if (waiting_.empty()) return;
      auto [task, byte_count] = std::move(waiting_.front());
      waiting_.pop_front();
      is_working_ = true;
      lock.Unlock();
      Status status = task();
      task = nullptr;  // Frees its memory before it is counted as free.
      lock.Lock();
      is_working_ = false;
      byte_count_ -= byte_count;
      if (!status.ok()) {
        status_ = std::move(status);
        waiting_.clear();
        is_ended_ = true;
      }
      changed_.notify_all();
    }
  }

  const size_t bytes_max_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::deque<std::pair<Task, size_t>> waiting_ HELIOS_GUARDED_BY(mutex_);
  size_t byte_count_ HELIOS_GUARDED_BY(mutex_) = 0;  // With the task that runs.
  bool is_working_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_ended_ HELIOS_GUARDED_BY(mutex_) = false;
  Status status_ HELIOS_GUARDED_BY(mutex_);
  sys::Thread thread_;  // Last: it uses the others.
};

}  // namespace helios::storage
