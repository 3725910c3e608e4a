// UUIDs of RFC 9562.
#include "common/types/uuid.h"

#include <algorithm>
#include <atomic>
#include <optional>

#include "common/base/codec.h"
#include "common/expr/evaluator.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/expr/kernel/families.h"
#include "common/sys/clock.h"
#include "common/sys/randomness.h"
#include "common/types/datetime/datetime.h"

namespace helios::expr {

namespace {

constexpr int64_t kMicrosFrom1970To2000 = 946'684'800'000'000;

Uuid RandomUuid() {
  Uuid uuid;
  sys::FillSecureRandom(uuid.bytes, sizeof(uuid.bytes));
  uuid.bytes[6] = static_cast<uint8_t>((uuid.bytes[6] & 0x0f) | 0x40);
  uuid.bytes[8] = static_cast<uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
  return uuid;
}

// Version 7 has milliseconds, and 12 bits of their fraction.
constexpr int kFractionBits = 12;

int64_t TicksOf(int64_t unix_us) {
  return (unix_us / 1000 << kFractionBits) + (unix_us % 1000 << kFractionBits) / 1000;
}

// Rises with each call, so that the values of one server sort as they were made.
int64_t NextTicks(int64_t unix_us) {
  static constinit std::atomic<int64_t> last{0};
  int64_t seen = last.load();
  const int64_t now = TicksOf(unix_us);
  while (!last.compare_exchange_weak(seen, std::max(now, seen + 1))) {
  }
  return std::max(now, seen + 1);
}

Result<Uuid> ShiftedTimeUuid(FunctionCall& call, const Interval& shift) {
  const int64_t now = ClockNow(call);
  HELIOS_TRY(const int64_t shifted, AddIntervalZoned(now, shift, ZoneOf(call)));
  constexpr int64_t kEndUs = (int64_t{1} << 48) * 1000 - kMicrosFrom1970To2000;
  if (shifted < -kMicrosFrom1970To2000 || shifted >= kEndUs) {
    return Error(ErrorCode::kDatetimeFieldOverflow)
        .Message("timestamp out of range for UUID version 7");
  }
  const int64_t ticks = NextTicks(now + kMicrosFrom1970To2000) + TicksOf(shifted - now);
  const uint64_t head =
      static_cast<uint64_t>(ticks >> kFractionBits) << 16 | 0x7000 | (ticks & 0xfff);
  Uuid uuid = RandomUuid();
  for (int i = 0; i < 8; ++i) uuid.bytes[i] = static_cast<uint8_t>(head >> (56 - 8 * i));
  return uuid;
}

Result<Uuid> TimeUuid(FunctionCall& call) { return ShiftedTimeUuid(call, {}); }

std::optional<int16_t> VersionOfUuid(const Uuid& uuid) {
  if ((uuid.bytes[8] & 0xc0) != 0x80) return std::nullopt;
  return static_cast<int16_t>(uuid.bytes[6] >> 4);
}

std::optional<int64_t> TimeOfUuid(const Uuid& uuid) {
  const auto head = LoadBigEndian<uint64_t>(reinterpret_cast<const char*>(uuid.bytes));
  if (VersionOfUuid(uuid) == 7)
    return static_cast<int64_t>(head >> 16) * 1000 - kMicrosFrom1970To2000;
  if (VersionOfUuid(uuid) != 1) return std::nullopt;
  constexpr int64_t kMicrosFrom1582To1970 = 12'219'292'800'000'000;
  const uint64_t tenths_us = head >> 32 | (head >> 16 & 0xffff) << 32 | (head & 0xfff) << 48;
  return static_cast<int64_t>(tenths_us / 10) - kMicrosFrom1582To1970 - kMicrosFrom1970To2000;
}

constexpr KernelEntry kKernels[] = {
    {"gen_random_uuid", Map<RandomUuid>},        {"uuidv7", Map<TimeUuid>},
    {"uuidv7_interval", Map<ShiftedTimeUuid>},   {"uuid_extract_version", Map<VersionOfUuid>},
    {"uuid_extract_timestamp", Map<TimeOfUuid>},
};

}  // namespace

std::span<const KernelEntry> UuidKernels() { return kKernels; }

}  // namespace helios::expr
