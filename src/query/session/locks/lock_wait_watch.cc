#include "query/session/locks/lock_wait_watch.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>

#include "query/session/engine_core.h"
#include "query/session/locks/advisory_waits.h"

namespace helios::compute {

namespace {

constexpr std::chrono::milliseconds kPause(100);

}  // namespace

LockWaitWatch::~LockWaitWatch() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
}

LockWaitWatch::Statement::Statement(LockWaitWatch& watch, int32_t process_id, int64_t wait_us_min,
                                    Tell tell)
    : watch_(watch), process_id_(process_id) {
  const std::lock_guard lock(watch.mutex_);
  if (watch.thread_ == nullptr) {
    watch.thread_ = std::make_unique<sys::Thread>("lock waits", [&watch] { watch.Run(); });
  }
  watch.statements_[process_id] = {.wait_us_min = wait_us_min, .tell = std::move(tell)};
  // Otherwise busy sessions would keep the watch from ever looking.
  if (watch.statements_.size() == 1) watch.changed_.notify_all();
}

LockWaitWatch::Statement::~Statement() {
  const std::lock_guard lock(watch_.mutex_);
  const auto found = watch_.statements_.find(process_id_);
  const Wait& wait = found->second;
  if (wait.is_told) wait.tell("", watch_.core_.clock.MonotonicMicros() - wait.since_us);
  watch_.statements_.erase(found);
}

void LockWaitWatch::Run() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    if (statements_.empty()) {
      changed_.wait(lock);
    } else if (changed_.wait_for(lock, kPause) == std::cv_status::timeout) {
      Look();
    }
  }
}

void LockWaitWatch::Look() {
  const WaitGraph waits = ReadWaits(core_);
  const int64_t now_us = core_.clock.MonotonicMicros();
  for (auto& [process_id, wait] : statements_) {
    const auto found = waits.find(process_id);
    if (found == waits.end() || found->second.empty()) {
      if (wait.is_told) wait.tell("", now_us - wait.since_us);
      wait.since_us = 0;
      wait.is_told = false;
      continue;
    }
    if (wait.since_us == 0) wait.since_us = now_us;
    if (wait.is_told || now_us - wait.since_us < wait.wait_us_min) continue;
    wait.is_told = true;
    wait.tell(fmt::format("{}", fmt::join(found->second, ",")), now_us - wait.since_us);
  }
}

}  // namespace helios::compute
