#pragma once

#include <cstdint>

namespace helios::cluster {

// Times are those of the monotonic clock, in microseconds.
int64_t MonotonicUs();
int64_t DeadlineAfter(int64_t us);

}  // namespace helios::cluster
