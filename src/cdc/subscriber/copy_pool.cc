#include "cdc/subscriber/copy_pool.h"

#include <algorithm>

namespace helios::subscriber {

CopyPool::~CopyPool() {
  stop_.Stop();
  std::vector<sys::Thread> threads;  // Joined behind the lock, which they take.
  const sys::MutexLock lock(mutex_);
  threads.swap(threads_);
}

void CopyPool::Add(const std::vector<catalog::SubscribedTable>& tables) {
  const auto thread_count_max =
      static_cast<size_t>(ServerSetting(*job_.core, "max_sync_workers_per_subscription"));
  const sys::MutexLock lock(mutex_);
  if (thread_count_ == 0) threads_.clear();
  for (const catalog::SubscribedTable& table : tables) {
    const bool is_new = tasks_.try_emplace(table.number, Task{.table = table}).second;
    if (!is_new || thread_count_ >= thread_count_max) continue;
    ++thread_count_;
    threads_.emplace_back(sys::Thread::Options{"table-copy", kWorkerStackBytes},
                          [this] { Work(); });
  }
}

void CopyPool::ForgetFinished() {
  const sys::MutexLock lock(mutex_);
  std::erase_if(tasks_,
                [](const auto& task) { return task.second.state == Task::State::kFinished; });
}

bool CopyPool::HoldsSlot() const {
  const sys::MutexLock lock(mutex_);
  return std::ranges::any_of(
      tasks_, [](const auto& task) { return task.second.state != Task::State::kWaiting; });
}

bool CopyPool::WantsNewStream() const {
  const sys::MutexLock lock(mutex_);
  bool has_finished = false;
  for (const auto& [number, task] : tasks_) {
    // A table that fails again and again must not keep the others behind.
    if (task.state != Task::State::kFinished && task.failure_count == 0) return false;
    has_finished |= task.state == Task::State::kFinished;
  }
  return has_finished;
}

std::optional<CopyPool::Task> CopyPool::Take() {
  constexpr int64_t kLookIntervalUs = 50 * sys::kMicrosPerMilli;
  while (!stop_.is_stopped()) {
    sys::MutexLock lock(mutex_);
    Task* first = nullptr;
    for (auto& [number, task] : tasks_) {
      if (task.state != Task::State::kWaiting) continue;
      if (first == nullptr || task.due_us < first->due_us) first = &task;
    }
    if (first == nullptr) {
      --thread_count_;
      break;
    }
    if (first->due_us <= job_.core->clock.MonotonicMicros()) {
      first->state = Task::State::kRunning;
      return *first;
    }
    lock.Unlock();
    stop_.Sleep(kLookIntervalUs);
  }
  return std::nullopt;
}

void CopyPool::Finish(const Task& task, CopyOutcome outcome) {
  const int64_t delay_us = RetryDelayUs(*job_.core, task.failure_count);
  // The next stream finds out, and asks for the copy again at once.
  if (outcome == CopyOutcome::kUnknown) stop_.Sleep(RetryDelayUs(*job_.core, INT32_MAX));
  const sys::MutexLock lock(mutex_);
  Task& own = tasks_.at(task.table.number);
  own.state = outcome == CopyOutcome::kFailed ? Task::State::kWaiting : Task::State::kFinished;
  own.failure_count = task.failure_count + 1;
  own.due_us = job_.core->clock.MonotonicMicros() + delay_us;
}

void CopyPool::Work() {
  while (const std::optional<Task> task = Take()) {
    Finish(*task, CopyTable(job_, task->table, stop_));
  }
}

}  // namespace helios::subscriber
