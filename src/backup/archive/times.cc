#include "backup/archive/times.h"

#include <algorithm>

#include "common/sys/clock.h"
#include "common/types/datetime/io.h"
#include "common/types/datetime/zone.h"

namespace helios::archive {
namespace {

constexpr int64_t kUnixEpochUs = kUnixEpochDays * kMicrosPerDay;
constexpr int64_t kMomentUsMax = int64_t{1} << 62;

}  // namespace

Result<int64_t> ParseMoment(std::string_view text) {
  constexpr int32_t kOtherZoneS = 3600;
  const int64_t now_us = sys::SystemClock().UnixMicros() - kUnixEpochUs;
  HELIOS_TRY(const int64_t moment, ParseTimestamptz(text, {.now_us = now_us}));
  HELIOS_TRY(const int64_t elsewhere,
             ParseTimestamptz(text, {.zone = &TimeZone::Fixed(kOtherZoneS), .now_us = now_us}));
  // A guess that is an hour off restores the mistake too.
  if (moment != elsewhere) {
    return Error(ErrorCode::kInvalidDatetimeFormat)
        .Message("\"{}\" does not say its time zone", text)
        .Hint("Write it as in '2026-03-01 09:13:59Z' or '2026-03-01 10:13:59 Europe/Berlin'.");
  }
  return std::min(moment, kMomentUsMax) + kUnixEpochUs;
}

std::string FormatMoment(int64_t unix_us) {
  std::string text;
  FormatTimestamptz(std::clamp(unix_us, kTimestampMin + kUnixEpochUs, kMomentUsMax) - kUnixEpochUs,
                    DateStyle::kIso, DateOrder::kMdy, TimeZone::Utc(), &text);
  return text;
}

}  // namespace helios::archive
