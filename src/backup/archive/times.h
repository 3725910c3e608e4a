// Moments as people write them. All numbers are microseconds since 1970.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::archive {

// What SQL takes for a timestamptz. 22007 for anything else, and for a time without a zone.
Result<int64_t> ParseMoment(std::string_view text);
// "2026-03-01 09:13:59.5+00".
std::string FormatMoment(int64_t unix_us);

}  // namespace helios::archive
