#include "common/types/fast_parse.h"

#include "common/types/datetime/datetime.h"

namespace helios {
namespace {

constexpr size_t kDigitsMax = 18;

uint32_t DigitOf(char c) { return static_cast<uint32_t>(static_cast<uint8_t>(c)) - '0'; }

// Two digits, or more than 99 when there are none.
uint32_t TwoDigits(const char* at) {
  const uint32_t tens = DigitOf(at[0]);
  const uint32_t ones = DigitOf(at[1]);
  return tens > 9 || ones > 9 ? 100 : tens * 10 + ones;
}

// A leading zero is a part of other texts than numbers, but for 0 and 0.5.
bool HasLeadingZero(std::string_view digits) {
  return digits.size() > 1 && digits[0] == '0' && digits[1] != '.';
}

}  // namespace

bool ParsePlainInteger(std::string_view text, int64_t* value) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative);
  if (text.empty() || text.size() > kDigitsMax || HasLeadingZero(text)) return false;
  int64_t number = 0;
  for (const char c : text) {
    const uint32_t digit = DigitOf(c);
    if (digit > 9) return false;
    number = number * 10 + digit;
  }
  *value = is_negative ? -number : number;
  return true;
}

bool ParsePlainDecimal(std::string_view text, int64_t* coefficient, int32_t* scale) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative);
  if (text.empty() || text.size() > kDigitsMax + 1 || HasLeadingZero(text)) return false;
  int64_t number = 0;
  size_t point = text.size();
  for (size_t at = 0; at < text.size(); ++at) {
    const uint32_t digit = DigitOf(text[at]);
    if (digit <= 9) {
      number = number * 10 + digit;
    } else if (text[at] == '.' && point == text.size() && at > 0) {
      point = at;
    } else {
      return false;
    }
  }
  const bool has_point = point < text.size();
  if (text.size() - has_point > kDigitsMax) return false;
  *coefficient = is_negative ? -number : number;
  *scale = has_point ? static_cast<int32_t>(text.size() - point) - 1 : 0;
  return true;
}

bool ParsePlainDate(std::string_view text, int32_t* date) {
  if (text.size() != 10 || text[4] != '-' || text[7] != '-') return false;
  const uint32_t century = TwoDigits(text.data());
  const uint32_t year_of_century = TwoDigits(text.data() + 2);
  const uint32_t month = TwoDigits(text.data() + 5);
  const uint32_t day = TwoDigits(text.data() + 8);
  if (century > 99 || year_of_century > 99 || month - 1 > 11 || day - 1 > 30) return false;
  const auto year = static_cast<int32_t>(century * 100 + year_of_century);
  if (year == 0) return false;
  if (day > 28 && static_cast<int32_t>(day) > DaysInMonth(year, static_cast<int32_t>(month))) {
    return false;
  }
  *date = static_cast<int32_t>(
      DaysFromCivil(year, static_cast<int32_t>(month), static_cast<int32_t>(day)));
  return true;
}

bool ParsePlainTimestamp(std::string_view text, int64_t* timestamp) {
  constexpr size_t kSecondsEnd = 19;
  constexpr size_t kFractionDigitsMax = 6;
  int32_t date;
  if (text.size() < kSecondsEnd || (text[10] != ' ' && text[10] != 'T') || text[13] != ':' ||
      text[16] != ':' || !ParsePlainDate(text.substr(0, 10), &date)) {
    return false;
  }
  const uint32_t hour = TwoDigits(text.data() + 11);
  const uint32_t minute = TwoDigits(text.data() + 14);
  const uint32_t second = TwoDigits(text.data() + 17);
  if (hour > 23 || minute > 59 || second > 59) return false;
  int64_t fraction = 0;
  if (text.size() > kSecondsEnd) {
    const std::string_view digits = text.substr(kSecondsEnd + 1);
    if (text[kSecondsEnd] != '.' || digits.empty() || digits.size() > kFractionDigitsMax) {
      return false;
    }
    for (size_t i = 0; i < kFractionDigitsMax; ++i) {
      const uint32_t digit = i < digits.size() ? DigitOf(digits[i]) : 0;
      if (digit > 9) return false;
      fraction = fraction * 10 + digit;
    }
  }
  *timestamp = date * kMicrosPerDay + hour * kMicrosPerHour + minute * kMicrosPerMinute +
               second * kMicrosPerSecond + fraction;
  return true;
}

}  // namespace helios
