#include "cluster/membership/timing.h"

#include "common/sys/clock.h"

namespace helios::cluster {

int64_t MonotonicUs() { return sys::SystemClock().MonotonicMicros(); }

int64_t DeadlineAfter(int64_t us) { return MonotonicUs() + us; }

}  // namespace helios::cluster
