#include "cdc/subscriber/stop_signal.h"

#include <chrono>

#include "common/sys/deadline.h"
#include "query/session/session_state.h"

namespace helios::subscriber {

void StopSignal::Stop() {
  const sys::MutexLock lock(mutex_);
  is_stopped_ = true;
  for (compute::SessionState* session : sessions_) session->cancellation().Terminate();
  stopped_.notify_all();
}

bool StopSignal::is_stopped() const {
  const sys::MutexLock lock(mutex_);
  return is_stopped_;
}

bool StopSignal::Sleep(int64_t duration_us) {
  const int64_t deadline_us = sys::DeadlineAfter(std::chrono::microseconds(duration_us));
  sys::MutexLock lock(mutex_);
  while (!is_stopped_ && stopped_.WaitUntil(lock, deadline_us)) {
  }
  return !is_stopped_;
}

void StopSignal::Attach(compute::SessionState* session) {
  const sys::MutexLock lock(mutex_);
  sessions_.insert(session);
  if (is_stopped_) session->cancellation().Terminate();
}

void StopSignal::Detach(compute::SessionState* session) {
  const sys::MutexLock lock(mutex_);
  sessions_.erase(session);
}

}  // namespace helios::subscriber
