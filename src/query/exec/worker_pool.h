#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::exec {

// Threads that help queries. A query never depends on them: the thread that asks for help works
// too, and takes back what no helper has begun. So a busy pool costs speed, not progress.
//
// Thread safety: all calls, from any thread. Lifetime: outlives every execution that uses it.
class WorkerPool {
 public:
  // 0 helpers: everything runs on its caller.
  explicit WorkerPool(size_t helper_count);
  // Has no threads: each Run borrows at most so many helpers of `whole`, which outlives it.
  WorkerPool(WorkerPool& whole, size_t helper_count_max);
  ~WorkerPool();

  size_t helper_count() const { return helper_count_; }
  // Workers that a query may use: the helpers and the caller.
  size_t worker_count() const { return helper_count_ + 1; }

  // Runs work(0), ..., work(count - 1), each once, on the caller and on idle helpers, and returns
  // when all have ended. The first error stops work that has not begun and is the result.
  Status Run(size_t count, const std::function<Status(size_t)>& work);

 private:
  struct Job;
  static void Work(Job& job);
  void Serve();

  WorkerPool& whole_;  // The pool that has the threads; mostly this one.
  const size_t helper_count_;
  sys::Mutex mutex_;
  sys::CondVar work_;
  std::deque<std::shared_ptr<Job>> jobs_;  // Guarded by mutex_.
  bool stopping_ = false;                  // Guarded by mutex_.
  std::vector<sys::Thread> threads_;
};

}  // namespace helios::exec
