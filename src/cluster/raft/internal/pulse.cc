#include "cluster/raft/internal/pulse.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/sys/deadline.h"

namespace helios::raft {

Pulse::Pulse(const sys::Clock& clock, int64_t interval_us, uint64_t bytes_per_second,
             SendMessage send)
    : clock_(clock),
      interval_us_(interval_us),
      bytes_per_second_(bytes_per_second),
      send_(std::move(send)),
      thread_("group pulse", [this] { Run(); }) {}

Pulse::~Pulse() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  thread_.Join();
}

void Pulse::Set(std::vector<Message> words) {
  const sys::MutexLock lock(mutex_);
  words_ = std::move(words);
  spoken_us_ = clock_.MonotonicMicros();
}

void Pulse::Expect(size_t byte_count) {
  const auto time_us = static_cast<int64_t>(byte_count * sys::kMicrosPerSecond / bytes_per_second_);
  if (time_us < interval_us_) return;
  {
    const sys::MutexLock lock(mutex_);
    until_us_ = std::max(until_us_, clock_.MonotonicMicros() + time_us);
  }
  changed_.notify_all();
}

void Pulse::Run() {
  sys::MutexLock lock(mutex_);
  while (!is_stopping_) {
    const int64_t now_us = clock_.MonotonicMicros();
    if (now_us >= until_us_) {
      changed_.Wait(lock);
      continue;
    }
    if (now_us < spoken_us_ + interval_us_) {
      const std::chrono::microseconds silence(spoken_us_ + interval_us_ - now_us);
      (void)changed_.WaitUntil(lock, sys::DeadlineAfter(silence));
      continue;
    }
    spoken_us_ = now_us;
    // Under the lock, so that a member which has lost the lead does not claim it any more.
    for (const Message& word : words_) send_(word);
  }
}

}  // namespace helios::raft
