// Infinite intervals. As in PostgreSQL, all their parts have the greatest value, or all the least.
// So they sort behind and before all others.
#pragma once

#include <cstdint>

#include "common/types/datetime/datetime.h"

namespace helios {

inline constexpr Interval kIntervalInfinity = {INT64_MAX, INT32_MAX, INT32_MAX};
inline constexpr Interval kIntervalNegativeInfinity = {INT64_MIN, INT32_MIN, INT32_MIN};

// 1 for infinity, -1 for -infinity, and 0 for a finite interval.
inline int InfinitySign(const Interval& interval) {
  if (interval == kIntervalInfinity) return 1;
  return interval == kIntervalNegativeInfinity ? -1 : 0;
}

inline bool IsFiniteInterval(const Interval& interval) { return InfinitySign(interval) == 0; }

// The difference of two timestamps. 22008: both are the same infinity.
// Requires: one of them is infinite.
Result<Interval> SubtractInfiniteTimestamps(int64_t left, int64_t right);

}  // namespace helios
