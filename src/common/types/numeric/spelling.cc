#include "common/types/numeric/spelling.h"

#include <algorithm>

#include "common/types/text.h"

namespace helios {

namespace {

int DigitValue(char c) {
  constexpr int kNoDigit = 16;
  if (c >= '0' && c <= '9') return c - '0';
  const char lower = static_cast<char>(c | 0x20);
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : kNoDigit;
}

std::optional<std::string> ToDecimal(std::string_view digits, int base) {
  constexpr size_t kDigitsMax = 4096;  // The work grows with the square.
  if (digits.empty() || digits.size() > kDigitsMax) return std::nullopt;
  std::string decimal = "0";  // The lowest digit first.
  for (const char digit : digits) {
    int carry = DigitValue(digit);
    if (carry >= base) return std::nullopt;
    for (size_t i = 0; i < decimal.size() || carry > 0; ++i, carry /= 10) {
      if (i == decimal.size()) decimal += '0';
      carry += (decimal[i] - '0') * base;
      decimal[i] = static_cast<char>('0' + carry % 10);
    }
  }
  std::ranges::reverse(decimal);
  return decimal;
}

}  // namespace

std::optional<std::string> PlainNumber(std::string_view text) {
  text = TrimSpaces(text);
  const std::string sign = text.starts_with('-') ? "-" : "";
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  const int letter = text.size() > 2 && text[0] == '0' ? text[1] | 0x20 : 0;
  const int base = letter == 'x' ? 16 : letter == 'o' ? 8 : letter == 'b' ? 2 : 10;
  if (base != 10) text.remove_prefix(2);
  if (text.starts_with('-') || text.starts_with('+')) return std::nullopt;
  std::string digits;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '_') {
      digits += text[i];
      continue;
    }
    const bool follows_digit = i == 0 ? base != 10 : DigitValue(text[i - 1]) < base;
    if (!follows_digit || i + 1 == text.size() || DigitValue(text[i + 1]) >= base)
      return std::nullopt;
  }
  if (base == 10) return digits.size() < text.size() ? std::optional(sign + digits) : std::nullopt;
  return ToDecimal(digits, base).transform([&sign](const std::string& decimal) {
    return sign + decimal;
  });
}

}  // namespace helios
