#include "common/sys/deadline.h"

#include "common/sys/clock.h"
#include "common/sys/scheduler.h"

namespace helios::sys {

int64_t DeadlineAfter(std::chrono::microseconds duration) {
  const Scheduler* const scheduler = Scheduler::Current();
  const int64_t now_us =
      scheduler != nullptr ? scheduler->MonotonicMicros() : SystemClock().MonotonicMicros();
  return now_us + duration.count();
}

}  // namespace helios::sys
