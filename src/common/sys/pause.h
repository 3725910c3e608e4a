#pragma once

#include <cstdint>

namespace helios::sys {

// Lets the thread sleep for the whole duration, also in a simulation. Nothing wakes it earlier.
void Pause(int64_t duration_us);

}  // namespace helios::sys
