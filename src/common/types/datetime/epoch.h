#pragma once

#include <cstdint>

namespace helios {

// Microseconds from 1970-01-01, where clocks begin, to 2000-01-01, where SQL's timestamps do.
inline constexpr int64_t kSqlEpochUnixMicros = int64_t{946'684'800} * 1'000'000;

}  // namespace helios
