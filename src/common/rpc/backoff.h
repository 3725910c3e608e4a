#pragma once

#include <algorithm>
#include <cstdint>

namespace helios::rpc {

// The pause before the next attempt to reach a server, after one that has failed in `attempt_us`.
//
// Handshakes cost both sides processor time. At a fixed pause, their number could keep a crowded
// machine too busy to end any of them in time. A closed port fails at once, and is soon tried
// again.
inline int64_t BackoffUs(int64_t attempt_us, int64_t pause_us_max) {
  constexpr int64_t kPauseUsMin = 100'000;
  constexpr int64_t kPauseFactor = 20;
  return std::clamp(kPauseFactor * attempt_us, kPauseUsMin, pause_us_max);
}

}  // namespace helios::rpc
