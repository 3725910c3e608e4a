#include "types/datetime/mysql_text.h"

#include <algorithm>
#include <array>

#include "types/text.h"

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
  const bool is_blank = IsSpace((*text)[0]) || (*text)[0] == 'T';
  if (is_blank && !may_be_blank) return false;
  text->remove_prefix(1);
  while (may_be_blank && !text->empty() && IsSpace((*text)[0])) text->remove_prefix(1);
  return true;
}

// Of two digits: from 1970 to 2069.
int64_t WholeYear(int64_t year, size_t digits) {
  if (digits > 2) return year;
  return year < 70 ? year + 2000 : year + 1900;
}

std::optional<int64_t> Join(const std::array<int64_t, 6>& parts, int64_t fraction) {
  const auto [year, month, day, hour, minute, second] = parts;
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
std::optional<MySqlDateTime> ReadPacked(std::string_view text, size_t digits) {
  constexpr size_t kDate = 8, kShortDate = 6, kShortTime = 12, kTime = 14;
  if (digits != kDate && digits != kShortDate && digits != kShortTime && digits != kTime) {
    return std::nullopt;
  }
  const size_t year_digits = digits == kDate || digits == kTime ? 4 : 2;
  std::array<int64_t, 6> parts = {};
  parts[0] = WholeYear(TakeNumber(&text, year_digits), year_digits);
  for (size_t i = 1; i < parts.size(); ++i) parts[i] = std::max<int64_t>(TakeNumber(&text, 2), 0);
  const int64_t fraction = TakeFraction(&text);
  const std::optional<int64_t> timestamp = Join(parts, fraction);
  if (!timestamp.has_value() || !text.empty()) return std::nullopt;
  return MySqlDateTime{*timestamp, digits > kDate};
}

}  // namespace

std::optional<MySqlDateTime> ReadMySqlDateTime(std::string_view text) {
  text = TrimSpaces(text);
  const size_t digits = CountDigits(text);
  if (digits >= 6) return ReadPacked(text, digits);
  std::array<int64_t, 6> parts = {};
  size_t year_digits = 0;
  parts[0] = TakeNumber(&text, 4, &year_digits);
  if (parts[0] < 0) return std::nullopt;
  parts[0] = WholeYear(parts[0], year_digits);
  size_t count = 1;
  while (count < parts.size() && SkipSign(&text, /*may_be_blank=*/count == 3)) {
    parts[count] = TakeNumber(&text, 2);
    if (parts[count] < 0) return std::nullopt;
    ++count;
  }
  const int64_t fraction = count == parts.size() ? TakeFraction(&text) : 0;
  const std::optional<int64_t> timestamp = Join(parts, fraction);
  if (count < 3 || !timestamp.has_value() || !text.empty()) return std::nullopt;
  return MySqlDateTime{*timestamp, count > 3};
}

std::optional<int64_t> ReadMySqlTime(std::string_view text) {
  constexpr int64_t kHoursMax = 838;
  text = TrimSpaces(text);
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  const size_t digits = CountDigits(text);
  const bool is_packed = digits == text.size() || text[digits] == '.';
  if (!is_negative &&
      (digits > 6 || (digits >= 4 && digits < text.size() && !is_packed && text[digits] != ':'))) {
    const std::optional<MySqlDateTime> date = ReadMySqlDateTime(text);
    if (date.has_value()) return TimeOfTimestamp(date->timestamp);
  }
  int64_t days = 0, hours = 0, minutes = 0, seconds = 0;
  const int64_t first = TakeNumber(&text, 7);
  if (first < 0) return std::nullopt;
  if (is_packed) {
    hours = first / 10000;
    minutes = first / 100 % 100;
    seconds = first % 100;
  } else {
    hours = first;
    if (IsSpace(text[0])) {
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
  if (hours < 0 || minutes < 0 || minutes > 59 || seconds < 0 || seconds > 59 || !text.empty() ||
      days * 24 + hours > kHoursMax) {
    return std::nullopt;
  }
  const int64_t time = (days * 24 + hours) * kMicrosPerHour + minutes * kMicrosPerMinute +
                       seconds * kMicrosPerSecond + fraction;
  return is_negative ? -time : time;
}

}  // namespace helios
