#include "common/sys/pause.h"

#include "common/sys/deadline.h"
#include "common/sys/mutex.h"

namespace helios::sys {

void Pause(int64_t duration_us) {
  const int64_t deadline_us = DeadlineAfter(std::chrono::microseconds(duration_us));
  Mutex mutex;
  CondVar never;
  MutexLock lock(mutex);
  while (never.WaitUntil(lock, deadline_us)) {
  }
}

}  // namespace helios::sys
