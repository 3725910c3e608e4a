#include "common/sys/thread.h"

#include <pthread.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/internal/control_group.h"
#include "common/sys/scheduler.h"

namespace helios::sys {
namespace {

struct Start {
  std::string name;
  std::function<void()> body;
};

void* RunThread(void* argument) {
  const std::unique_ptr<Start> start(static_cast<Start*>(argument));
  pthread_setname_np(pthread_self(), start->name.substr(0, 15).c_str());
  start->body();
  return nullptr;
}

}  // namespace

size_t ProcessorCount() {
  cpu_set_t set;
  if (sched_getaffinity(0, sizeof(set), &set) != 0) return 1;
  const auto count = static_cast<size_t>(std::max(1, CPU_COUNT(&set)));
  return std::min<size_t>(count, internal::ControlGroups().Processors());
}

uint64_t MachineMemoryBytes() {
  const uint64_t machine_bytes = static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) *
                                 static_cast<uint64_t>(sysconf(_SC_PAGE_SIZE));
  return std::min(machine_bytes, internal::ControlGroups().MemoryBytes());
}

Thread::Thread(Options options, std::function<void()> body) {
  if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) {
    handle_ = scheduler->Start(std::move(options.name), std::move(body));
    joinable_ = true;
    return;
  }
  pthread_attr_t attributes;
  HELIOS_CHECK(pthread_attr_init(&attributes) == 0);
  if (options.stack_bytes != 0) {
    HELIOS_CHECK(pthread_attr_setstacksize(&attributes, options.stack_bytes) == 0);
  }
  auto start = std::make_unique<Start>(Start{std::move(options.name), std::move(body)});
  pthread_t handle;
  // Without threads nothing can be served and nothing can be said: the process ends.
  HELIOS_CHECK(pthread_create(&handle, &attributes, RunThread, start.get()) == 0);
  start.release();  // RunThread owns it now.
  pthread_attr_destroy(&attributes);
  handle_ = handle;
  joinable_ = true;
}

Thread& Thread::operator=(Thread&& other) noexcept {
  if (this != &other) {
    Join();
    handle_ = other.handle_;
    joinable_ = std::exchange(other.joinable_, false);
  }
  return *this;
}

void Thread::Join() {
  if (!joinable_) return;
  if (Scheduler* const scheduler = Scheduler::Current(); scheduler != nullptr) {
    (void)scheduler->Wait([&] { return scheduler->HasEnded(handle_); }, kNoDeadline);
    joinable_ = false;
    return;
  }
  HELIOS_CHECK(pthread_join(handle_, nullptr) == 0);
  joinable_ = false;
}

ElasticPool::ElasticPool(Options options) : options_(std::move(options)) {
  HELIOS_CHECK(options_.thread_count_max > 0);
}

ElasticPool::~ElasticPool() { Stop(); }

bool ElasticPool::Submit(std::function<void()> task, bool urgent) {
  const std::lock_guard lock(mutex_);
  if (stopping_) return false;
  if (urgent) {
    tasks_.push_front(std::move(task));
  } else {
    tasks_.push_back(std::move(task));
  }
  if (idle_count_ >= tasks_.size()) {
    work_.notify_one();
  } else if (thread_count_ < options_.thread_count_max || urgent) {
    // Without a new thread, those that run will take the task. With none at all nobody ever would.
    if (!StartThread() && thread_count_ == 0) {
      tasks_.clear();
      return false;
    }
  }
  return true;
}

bool ElasticPool::StartThread() {
  pthread_attr_t attributes;
  HELIOS_CHECK(pthread_attr_init(&attributes) == 0);
  HELIOS_CHECK(pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED) == 0);
  if (options_.stack_bytes != 0) {
    HELIOS_CHECK(pthread_attr_setstacksize(&attributes, options_.stack_bytes) == 0);
  }
  auto start = std::make_unique<Start>(Start{options_.name, [this] { Run(); }});
  pthread_t handle;
  const bool is_started = pthread_create(&handle, &attributes, RunThread, start.get()) == 0;
  pthread_attr_destroy(&attributes);
  if (!is_started) return false;
  start.release();
  ++thread_count_;
  return true;
}

void ElasticPool::Run() {
  std::unique_lock lock(mutex_);
  while (true) {
    if (tasks_.empty()) {
      if (stopping_) break;
      ++idle_count_;
      const bool woken = work_.wait_for(lock, std::chrono::microseconds(options_.idle_us),
                                        [this] { return stopping_ || !tasks_.empty(); });
      --idle_count_;
      if (!woken) break;
      continue;
    }
    std::function<void()> task = std::move(tasks_.front());
    tasks_.pop_front();
    lock.unlock();
    task();
    task = nullptr;  // What it holds dies outside the lock.
    lock.lock();
  }
  --thread_count_;
  // Under the lock: the pool may be gone as soon as the last thread is known to have ended.
  if (thread_count_ == 0) ended_.notify_all();
}

void ElasticPool::Stop() {
  std::unique_lock lock(mutex_);
  stopping_ = true;
  work_.notify_all();
  ended_.wait(lock, [this] { return thread_count_ == 0; });
}

size_t ElasticPool::thread_count() const {
  const std::lock_guard lock(mutex_);
  return thread_count_;
}

}  // namespace helios::sys
