#include "protocol/mysql/value_text.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "common/base/codec.h"
#include "dialect/mysql/rules/float_text.h"
#include "protocol/mysql/columns.h"

namespace helios::protocol::mysql {
namespace {

void AppendPadded(int64_t value, int width, std::string* out) {
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof(digits), value).ptr;
  const auto length = end - digits;
  if (length < width) out->append(static_cast<size_t>(width - length), '0');
  out->append(digits, end);
}

void AppendFraction(int32_t microsecond, uint8_t digits, std::string* out) {
  if (digits == ColumnFormat::kAsNeeded) digits = microsecond == 0 ? 0 : 6;
  if (digits == 0) return;
  out->push_back('.');
  AppendPadded(microsecond, 6, out);
  out->resize(out->size() - (6u - digits));
}

constexpr DateTime kZero{.is_zero = true, .civil = {.year = 0, .month = 0, .day = 0}};
constexpr DateTime kLast{
    .civil = {.year = 9999, .month = 12, .day = 31, .hour = 23, .minute = 59, .second = 59}};

// A time in its parts.
struct Duration {
  bool is_negative;
  uint64_t hours;
  uint8_t minute, second;
  int32_t microsecond;
};
Duration PartsOf(int64_t microseconds) {
  const bool is_negative = microseconds < 0;
  const uint64_t whole = is_negative ? uint64_t{0} - static_cast<uint64_t>(microseconds)
                                     : static_cast<uint64_t>(microseconds);
  const uint64_t seconds = whole / kMicrosPerSecond;
  return {is_negative, seconds / 3600, static_cast<uint8_t>(seconds / 60 % 60),
          static_cast<uint8_t>(seconds % 60), static_cast<int32_t>(whole % kMicrosPerSecond)};
}

}  // namespace

void AppendDouble(double value, std::string* out) { AppendMySqlDouble(value, out); }
void AppendFloat(float value, std::string* out) { AppendMySqlFloat(value, out); }

DateTime DateTimeOfDate(int32_t date) {
  if (IsFiniteDate(date)) return {.civil = CivilFromDays(date)};
  return date == kDateInfinity ? kLast : kZero;
}

DateTime DateTimeOfTimestamp(int64_t timestamp) {
  if (IsFiniteTimestamp(timestamp)) return {.civil = CivilFromTimestamp(timestamp)};
  return timestamp == kTimestampInfinity ? kLast : kZero;
}

DateTime DateTimeOfTimestamptz(int64_t utc, const TimeZone& zone) {
  if (!IsFiniteTimestamp(utc)) return DateTimeOfTimestamp(utc);
  // Close to both ends no local time exists.
  const auto local = TimestampFromTimestamptz(utc, zone);
  return DateTimeOfTimestamp(local.ok() ? *local : utc);
}

void AppendDate(const DateTime& datetime, std::string* out) {
  AppendPadded(datetime.civil.year, 4, out);
  out->push_back('-');
  AppendPadded(datetime.civil.month, 2, out);
  out->push_back('-');
  AppendPadded(datetime.civil.day, 2, out);
}

void AppendDatetime(const DateTime& datetime, uint8_t digits, std::string* out) {
  AppendDate(datetime, out);
  out->push_back(' ');
  AppendPadded(datetime.civil.hour, 2, out);
  out->push_back(':');
  AppendPadded(datetime.civil.minute, 2, out);
  out->push_back(':');
  AppendPadded(datetime.civil.second, 2, out);
  AppendFraction(datetime.civil.microsecond, digits, out);
}

void AppendTime(int64_t microseconds, uint8_t digits, std::string* out) {
  const Duration parts = PartsOf(microseconds);
  if (parts.is_negative) out->push_back('-');
  AppendPadded(static_cast<int64_t>(parts.hours), 2, out);
  out->push_back(':');
  AppendPadded(parts.minute, 2, out);
  out->push_back(':');
  AppendPadded(parts.second, 2, out);
  AppendFraction(parts.microsecond, digits, out);
}

int64_t MicrosecondsOf(const Interval& interval) {
  const __int128 span = IntervalSpan(interval);
  constexpr __int128 kMost = std::numeric_limits<int64_t>::max();
  return static_cast<int64_t>(std::clamp(span, -kMost, kMost));
}

void AppendBinaryDate(const DateTime& datetime, std::string* out) {
  out->push_back(datetime.is_zero ? '\0' : '\x04');
  if (datetime.is_zero) return;
  AppendLittleEndian(out, static_cast<uint16_t>(datetime.civil.year));
  out->push_back(static_cast<char>(datetime.civil.month));
  out->push_back(static_cast<char>(datetime.civil.day));
}

void AppendBinaryDatetime(const DateTime& datetime, std::string* out) {
  const CivilTime& civil = datetime.civil;
  const bool has_time =
      civil.hour != 0 || civil.minute != 0 || civil.second != 0 || civil.microsecond != 0;
  const size_t begin = out->size();
  AppendBinaryDate(datetime, out);
  if (!has_time) return;
  out->push_back(static_cast<char>(civil.hour));
  out->push_back(static_cast<char>(civil.minute));
  out->push_back(static_cast<char>(civil.second));
  if (civil.microsecond != 0) AppendLittleEndian(out, static_cast<uint32_t>(civil.microsecond));
  (*out)[begin] = civil.microsecond != 0 ? '\x0b' : '\x07';
}

void AppendBinaryTime(int64_t microseconds, std::string* out) {
  const Duration parts = PartsOf(microseconds);
  out->push_back(microseconds == 0 ? '\0' : parts.microsecond == 0 ? '\x08' : '\x0c');
  if (microseconds == 0) return;
  out->push_back(parts.is_negative ? '\x01' : '\0');
  AppendLittleEndian(out, static_cast<uint32_t>(parts.hours / 24));
  out->push_back(static_cast<char>(parts.hours % 24));
  out->push_back(static_cast<char>(parts.minute));
  out->push_back(static_cast<char>(parts.second));
  if (parts.microsecond != 0) AppendLittleEndian(out, static_cast<uint32_t>(parts.microsecond));
}

std::string PackBitString(std::string_view digits) {
  std::string bytes((digits.size() + 7) / 8, '\0');
  for (size_t i = 0; i < digits.size(); ++i) {
    const size_t bit = digits.size() - 1 - i;
    if (digits[i] == '1') bytes[bytes.size() - 1 - bit / 8] |= static_cast<char>(1 << bit % 8);
  }
  return bytes;
}

}  // namespace helios::protocol::mysql
