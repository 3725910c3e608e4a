#include "dialect/mysql/rules/datetime_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios {

namespace {

constexpr int kFractionDigits = 6;

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

// Takes digits off the text, `most` of them at the most. -1: there is none.
int64_t TakeNumber(std::string_view* text, size_t most, size_t* taken = nullptr) {
  int64_t number = 0;
  size_t count = 0;
  while (count < most && count < text->size() && IsDigit((*text)[count])) {
    number = number * 10 + ((*text)[count++] - '0');
  }
  text->remove_prefix(count);
  if (taken != nullptr) *taken = count;
  return count == 0 ? -1 : number;
}

// Behind the point: microseconds. Further digits are cut.
int64_t TakeFraction(std::string_view* text) {
  if (!text->starts_with('.')) return 0;
  text->remove_prefix(1);
  size_t digits = 0;
  int64_t fraction = std::max<int64_t>(TakeNumber(text, kFractionDigits, &digits), 0);
  for (; digits < kFractionDigits; ++digits) fraction *= 10;
  while (!text->empty() && IsDigit((*text)[0])) text->remove_prefix(1);
  return fraction;
}

bool SkipSign(std::string_view* text, bool may_be_blank) {
  if (text->empty() || IsDigit((*text)[0])) return false;
  if (IsAsciiLetter((*text)[0]) && (*text)[0] != 'T') return false;
  const bool is_blank = IsSpace((*text)[0]) || (*text)[0] == 'T';
  if (is_blank && !may_be_blank) return false;
  text->remove_prefix(1);
  while (may_be_blank && !text->empty() && IsSpace((*text)[0])) text->remove_prefix(1);
  return true;
}

void CompleteYear(size_t digits, std::array<int64_t, 6>* parts) {
  int64_t& year = (*parts)[0];
  const bool is_zero = year == 0 && (*parts)[1] == 0 && (*parts)[2] == 0;
  if (digits <= 2 && !is_zero) year = YearOfTwoDigits(year);
}

bool MayEndBefore(std::string_view rest, MySqlReading reading) {
  return rest.empty() || reading == MySqlReading::kBeginning;
}

std::string FractionText(int64_t microsecond, int digits) {
  if (digits < 0) digits = microsecond == 0 ? 0 : kFractionDigits;
  if (digits == 0) return "";
  return fmt::format(".{:06}", microsecond).substr(0, static_cast<size_t>(digits) + 1);
}

std::optional<int64_t> Join(const std::array<int64_t, 6>& parts, int64_t fraction) {
  const auto [year, month, day, hour, minute, second] = parts;
  const bool is_zero = std::ranges::all_of(parts, [](int64_t part) { return part == 0; });
  if (is_zero && fraction == 0) return kTimestampNegativeInfinity;
  if (year < 1 || year > 9999 || month < 1 || month > 12 || day < 1 || hour > 23 || minute > 59 ||
      second > 59 || day > DaysInMonth(static_cast<int32_t>(year), static_cast<int32_t>(month))) {
    return std::nullopt;
  }
  const Result<int32_t> date =
      MakeDate(static_cast<int32_t>(year), static_cast<int32_t>(month), static_cast<int32_t>(day));
  if (!date.ok()) return std::nullopt;
  return *date * kMicrosPerDay + hour * kMicrosPerHour + minute * kMicrosPerMinute +
         second * kMicrosPerSecond + fraction;
}

size_t CountDigits(std::string_view text) {
  const auto* const end = std::ranges::find_if_not(text, IsDigit);
  return static_cast<size_t>(end - text.begin());
}

// 20240131, 240131, and both with a time.
std::optional<MySqlDateTime> ReadPacked(std::string_view text, size_t digits,
                                        MySqlReading reading) {
  constexpr size_t kDate = 8, kShortDate = 6, kShortTime = 12, kTime = 14;
  if (digits != kDate && digits != kShortDate && digits != kShortTime && digits != kTime) {
    return std::nullopt;
  }
  const size_t year_digits = digits == kDate || digits == kTime ? 4 : 2;
  std::array<int64_t, 6> parts = {};
  parts[0] = TakeNumber(&text, year_digits);
  for (size_t i = 1; i < parts.size(); ++i) parts[i] = std::max<int64_t>(TakeNumber(&text, 2), 0);
  CompleteYear(year_digits, &parts);
  const int64_t fraction = TakeFraction(&text);
  const std::optional<int64_t> timestamp = Join(parts, digits > kDate ? fraction : 0);
  if (!timestamp.has_value() || !MayEndBefore(text, reading)) return std::nullopt;
  return MySqlDateTime{*timestamp, digits > kDate};
}

}  // namespace

std::optional<MySqlDateTime> ReadMySqlDateTime(std::string_view text, MySqlReading reading) {
  text = TrimSpaces(text);
  const size_t digits = CountDigits(text);
  if (digits >= 6) return ReadPacked(text, digits, reading);
  std::array<int64_t, 6> parts = {};
  size_t year_digits = 0;
  parts[0] = TakeNumber(&text, 4, &year_digits);
  if (parts[0] < 0) return std::nullopt;
  size_t count = 1;
  for (std::string_view rest = text; count < parts.size() && SkipSign(&rest, count == 3); ++count) {
    const int64_t part = TakeNumber(&rest, 2);
    if (part < 0) break;
    parts[count] = part;
    text = rest;
  }
  if (CountDigits(text) > 0) return std::nullopt;
  CompleteYear(year_digits, &parts);
  const int64_t fraction = count == parts.size() ? TakeFraction(&text) : 0;
  const std::optional<int64_t> timestamp = Join(parts, fraction);
  if (count < 3 || !timestamp.has_value() || !MayEndBefore(text, reading)) return std::nullopt;
  return MySqlDateTime{*timestamp, count > 3};
}

std::optional<int64_t> ReadMySqlTime(std::string_view text, MySqlReading reading) {
  text = TrimSpaces(text);
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  const size_t digits = CountDigits(text);
  const std::string_view behind = text.substr(digits);
  const bool has_days = behind.size() > 1 && IsSpace(behind[0]) && IsDigit(behind[1]);
  const bool is_packed = !behind.starts_with(':') && !has_days;
  if (!is_negative && is_packed) {
    const std::optional<MySqlDateTime> date = ReadMySqlDateTime(text, reading);
    if (date.has_value() && date->has_time) {
      return IsFiniteTimestamp(date->timestamp) ? TimeOfTimestamp(date->timestamp) : 0;
    }
  }
  int64_t days = 0, hours = 0, minutes = 0, seconds = 0;
  const int64_t first = TakeNumber(&text, 12);
  if (first < 0) return std::nullopt;
  if (is_packed) {
    hours = first / 10000;
    minutes = first / 100 % 100;
    seconds = first % 100;
  } else {
    hours = first;
    if (has_days) {
      days = first;
      text = TrimSpaces(text);
      hours = TakeNumber(&text, 3);
    }
    if (text.starts_with(':')) {
      text.remove_prefix(1);
      minutes = TakeNumber(&text, 2);
    }
    if (text.starts_with(':')) {
      text.remove_prefix(1);
      seconds = TakeNumber(&text, 2);
    }
  }
  const int64_t fraction = TakeFraction(&text);
  if (minutes < 0 || minutes > 59 || seconds < 0 || seconds > 59 || !MayEndBefore(text, reading)) {
    return std::nullopt;
  }
  constexpr int64_t kTooManyHours = 839;
  int64_t time = std::min(days * 24 + hours, kTooManyHours) * kMicrosPerHour +
                 minutes * kMicrosPerMinute + seconds * kMicrosPerSecond + fraction;
  if (time > kMySqlTimeMicrosMax && reading == MySqlReading::kWhole) return std::nullopt;
  time = std::min(time, kMySqlTimeMicrosMax);
  return is_negative ? -time : time;
}

std::string MySqlDateText(int32_t date) {
  if (!IsFiniteDate(date)) return date == kDateInfinity ? "9999-12-31" : "0000-00-00";
  const CivilTime civil = CivilFromDays(date);
  return fmt::format("{:04}-{:02}-{:02}", civil.year, civil.month, civil.day);
}

std::string MySqlDateTimeText(int64_t timestamp, int digits) {
  const int64_t time = IsFiniteTimestamp(timestamp) ? TimeOfTimestamp(timestamp)
                       : timestamp > 0              ? kMicrosPerDay - kMicrosPerSecond
                                                    : 0;
  return MySqlDateText(DateFromTimestamp(timestamp)) + " " + MySqlTimeText(time, digits);
}

std::string MySqlTimeText(int64_t time_us, int digits) {
  const int64_t seconds = std::abs(time_us / kMicrosPerSecond);
  return fmt::format("{}{:02}:{:02}:{:02}{}", time_us < 0 ? "-" : "", seconds / 3600,
                     seconds / 60 % 60, seconds % 60,
                     FractionText(std::abs(time_us % kMicrosPerSecond), digits));
}

}  // namespace helios
