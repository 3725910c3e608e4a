#pragma once

#include <chrono>
#include <cstdint>

namespace helios::sys {

// The moment this long from now, on the clock that CondVar::WaitUntil goes by: the monotonic one of
// the machine or, in a simulation, its own.
int64_t DeadlineAfter(std::chrono::microseconds duration);

}  // namespace helios::sys
