#include "tools/importer/internal/jobs.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>
#include <vector>

#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "tools/importer/internal/console.h"

namespace helios::importer {
namespace {

class JobRun {
 public:
  JobRun(const Site& from, const Site& to, const Jobs& jobs) : from_(from), to_(to), jobs_(jobs) {}

  Status Run() {
    constexpr std::chrono::milliseconds kShowInterval(100);
    std::vector<sys::Thread> threads(std::min(jobs_.thread_count_max, jobs_.task_count));
    for (sys::Thread& thread : threads) thread = sys::Thread("import", [this] { End(Work()); });
    sys::MutexLock lock(mutex_);
    while (ended_count_ < threads.size()) {
      if (!ended_.WaitUntil(lock, sys::DeadlineAfter(kShowInterval))) jobs_.show();
    }
    return status_;
  }

 private:
  Status Work() {
    const auto check = [this]() -> Status {
      if (has_failed_.load()) return Error(ErrorCode::kQueryCanceled).Message("another job failed");
      return CheckInterrupt();
    };
    HELIOS_TRY(Site from, from_.OpenAnother());
    HELIOS_TRY(Site to, to_.OpenAnother());
    from.connection().set_interrupt(check);
    to.connection().set_interrupt(check);
    HELIOS_TRY(jobs_.begin(from, to));
    for (size_t task = next_task_++; task < jobs_.task_count; task = next_task_++) {
      HELIOS_TRY(check());
      HELIOS_TRY(jobs_.work(from, to, task));
    }
    return Status::Ok();
  }

  void End(Status status) {
    const sys::MutexLock lock(mutex_);
    if (!status.ok() && !has_failed_.exchange(true)) status_ = std::move(status);
    ++ended_count_;
    ended_.notify_one();
  }

  const Site& from_;
  const Site& to_;
  const Jobs& jobs_;
  std::atomic<size_t> next_task_{0};
  std::atomic<bool> has_failed_{false};
  sys::Mutex mutex_;
  sys::CondVar ended_;
  size_t ended_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  Status status_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace

Status RunJobs(const Site& from, const Site& to, const Jobs& jobs) {
  return JobRun(from, to, jobs).Run();
}

}  // namespace helios::importer
