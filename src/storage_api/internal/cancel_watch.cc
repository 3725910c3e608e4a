#include "storage_api/internal/cancel_watch.h"

#include <chrono>
#include <utility>

#include "common/sys/deadline.h"

namespace helios::hidb {
namespace {

constexpr std::chrono::milliseconds kPollInterval(10);

}  // namespace

CancelWatch::Wait::Wait(CancelWatch& watch, const Cancelable& work)
    : watch_(watch), id_(work.canceled == nullptr ? 0 : watch.Add(work)) {}
CancelWatch::Wait::~Wait() {
  if (id_ != 0) watch_.Remove(id_);
}

CancelWatch::CancelWatch(std::function<void(uint64_t number)> cancel)
    : cancel_(std::move(cancel)), thread_("cancel watch", [this] { Run(); }) {}

CancelWatch::~CancelWatch() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
    wake_.notify_one();
  }
  thread_.Join();
}

uint64_t CancelWatch::Add(const Cancelable& work) {
  const sys::MutexLock lock(mutex_);
  waiters_.emplace(next_id_, work);
  if (is_asleep_) wake_.notify_one();
  return next_id_++;
}

void CancelWatch::Remove(uint64_t id) {
  const sys::MutexLock lock(mutex_);
  waiters_.erase(id);
}

void CancelWatch::Sleep(sys::MutexLock& lock) {
  // Most waits are short. To wake this thread for each would cost more than they do.
  const bool is_idle = waiters_.empty() && std::exchange(seen_id_, next_id_) == next_id_;
  if (!is_idle) {
    (void)wake_.WaitUntil(lock, sys::DeadlineAfter(kPollInterval));
    return;
  }
  is_asleep_ = true;
  wake_.Wait(lock);
  is_asleep_ = false;
}

std::vector<uint64_t> CancelWatch::ListCanceled() const {
  std::vector<uint64_t> numbers;
  for (const auto& [id, work] : waiters_) {
    if (work.canceled->load(std::memory_order_relaxed)) numbers.push_back(work.number);
  }
  return numbers;
}

void CancelWatch::Run() {
  sys::MutexLock lock(mutex_);
  while (!is_stopping_) {
    Sleep(lock);
    const std::vector<uint64_t> numbers = ListCanceled();
    lock.Unlock();
    for (const uint64_t number : numbers) cancel_(number);
    lock.Lock();
  }
}

}  // namespace helios::hidb
