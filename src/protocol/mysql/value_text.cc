#include "protocol/mysql/value_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include "base/codec.h"
#include "protocol/mysql/columns.h"

namespace helios::protocol::mysql {
namespace {

// Numbers whose point would lie farther away get an exponent.
constexpr int kPointMax = 15;
constexpr int kPointMin = -14;
constexpr int kFloatDigits = 6;

void AppendPadded(int64_t value, int width, std::string* out) {
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof(digits), value).ptr;
  const auto length = end - digits;
  if (length < width) out->append(static_cast<size_t>(width - length), '0');
  out->append(digits, end);
}

// `scientific`: "d.ddde+XX", as to_chars writes it, of a positive number.
void AppendNumber(std::string_view scientific, std::string* out) {
  const size_t exponent_at = scientific.find('e');
  std::string digits(scientific.substr(0, exponent_at));
  if (digits.size() > 1) digits.erase(1, 1);
  while (digits.size() > 1 && digits.back() == '0') digits.pop_back();
  std::string_view written = scientific.substr(exponent_at + 1);
  if (written.starts_with('+')) written.remove_prefix(1);
  int exponent = 0;
  std::from_chars(written.data(), written.data() + written.size(), exponent);
  const int point = digits == "0" ? 1 : exponent + 1;  // Digits before it.
  const auto count = static_cast<int>(digits.size());
  if (point > kPointMax || point < kPointMin) {
    out->push_back(digits[0]);
    if (count > 1) out->append(".").append(digits, 1);
    out->append(fmt::format("e{}", point - 1));
  } else if (point <= 0) {
    out->append("0.").append(static_cast<size_t>(-point), '0').append(digits);
  } else if (count <= point) {
    out->append(digits).append(static_cast<size_t>(point - count), '0');
  } else {
    out->append(digits, 0, static_cast<size_t>(point)).append(".");
    out->append(digits, static_cast<size_t>(point));
  }
}

// MySQL has no such numbers; tables made elsewhere may.
bool AppendSpecial(double value, std::string* out) {
  if (std::isfinite(value)) return false;
  out->append(std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity");
  return true;
}

void AppendFraction(int32_t microsecond, uint8_t digits, std::string* out) {
  if (digits == ColumnFormat::kAsNeeded) digits = microsecond == 0 ? 0 : 6;
  if (digits == 0) return;
  out->push_back('.');
  AppendPadded(microsecond, 6, out);
  out->resize(out->size() - (6u - digits));
}

constexpr Moment kZero{.is_zero = true, .civil = {.year = 0, .month = 0, .day = 0}};
constexpr Moment kLast{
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

void AppendDouble(double value, std::string* out) {
  if (AppendSpecial(value, out)) return;
  if (std::signbit(value)) out->push_back('-');
  char text[64];
  const auto end =
      std::to_chars(text, text + sizeof(text), std::fabs(value), std::chars_format::scientific).ptr;
  AppendNumber({text, end}, out);
}

void AppendFloat(float value, std::string* out) {
  if (AppendSpecial(value, out)) return;
  if (std::signbit(value)) out->push_back('-');
  char text[64];
  const auto end = std::to_chars(text, text + sizeof(text), std::fabs(value),
                                 std::chars_format::scientific, kFloatDigits - 1)
                       .ptr;
  AppendNumber({text, end}, out);
}

Moment MomentOfDate(int32_t date) {
  if (IsFiniteDate(date)) return {.civil = CivilFromDays(date)};
  return date == kDateInfinity ? kLast : kZero;
}

Moment MomentOfTimestamp(int64_t timestamp) {
  if (IsFiniteTimestamp(timestamp)) return {.civil = CivilFromTimestamp(timestamp)};
  return timestamp == kTimestampInfinity ? kLast : kZero;
}

Moment MomentOfTimestamptz(int64_t utc, const TimeZone& zone) {
  if (!IsFiniteTimestamp(utc)) return MomentOfTimestamp(utc);
  // Close to both ends no local time exists.
  const auto local = TimestampFromTimestamptz(utc, zone);
  return MomentOfTimestamp(local.ok() ? *local : utc);
}

void AppendDate(const Moment& moment, std::string* out) {
  AppendPadded(moment.civil.year, 4, out);
  out->push_back('-');
  AppendPadded(moment.civil.month, 2, out);
  out->push_back('-');
  AppendPadded(moment.civil.day, 2, out);
}

void AppendDatetime(const Moment& moment, uint8_t digits, std::string* out) {
  AppendDate(moment, out);
  out->push_back(' ');
  AppendPadded(moment.civil.hour, 2, out);
  out->push_back(':');
  AppendPadded(moment.civil.minute, 2, out);
  out->push_back(':');
  AppendPadded(moment.civil.second, 2, out);
  AppendFraction(moment.civil.microsecond, digits, out);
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

void AppendBinaryDate(const Moment& moment, std::string* out) {
  out->push_back(moment.is_zero ? '\0' : '\x04');
  if (moment.is_zero) return;
  AppendLittleEndian(out, static_cast<uint16_t>(moment.civil.year));
  out->push_back(static_cast<char>(moment.civil.month));
  out->push_back(static_cast<char>(moment.civil.day));
}

void AppendBinaryDatetime(const Moment& moment, std::string* out) {
  const CivilTime& civil = moment.civil;
  const bool has_time =
      civil.hour != 0 || civil.minute != 0 || civil.second != 0 || civil.microsecond != 0;
  const size_t begin = out->size();
  AppendBinaryDate(moment, out);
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
