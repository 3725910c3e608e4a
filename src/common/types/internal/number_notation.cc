#include "common/types/internal/number_notation.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios {

namespace {

// The conversion takes the square of the length.
constexpr size_t kDigitCountMax = 4096;

// std::string_view::npos for what is no digit in any base.
size_t ValueOfDigit(char c) { return std::string_view("0123456789abcdef").find(AsciiLower(c)); }

size_t BaseOfNumber(std::string_view text) {
  if (text.size() < 3 || text[0] != '0') return 10;
  const char letter = AsciiLower(text[1]);
  return letter == 'x' ? 16 : letter == 'o' ? 8 : letter == 'b' ? 2 : 10;
}

std::optional<std::string> ConvertFromBase(std::string_view digits, size_t base) {
  if (digits.size() > kDigitCountMax) return std::nullopt;
  std::string decimal = "0";  // The last digit first.
  for (const char digit : digits) {
    size_t carry = ValueOfDigit(digit);
    if (carry >= base) return std::nullopt;
    for (size_t place = 0; place < decimal.size() || carry > 0; ++place) {
      if (place == decimal.size()) decimal += '0';
      carry += static_cast<size_t>(decimal[place] - '0') * base;
      decimal[place] = static_cast<char>('0' + carry % 10);
      carry /= 10;
    }
  }
  std::ranges::reverse(decimal);
  return decimal;
}

}  // namespace

std::optional<std::string> ToDecimalNotation(std::string_view text) {
  text = TrimSpaces(text);
  const std::string sign(text.substr(0, text.starts_with('-') || text.starts_with('+') ? 1 : 0));
  text.remove_prefix(sign.size());
  const size_t base = BaseOfNumber(text);
  if (base == 10 && !text.contains('_')) return std::nullopt;
  if (base != 10) text.remove_prefix(2);
  std::string digits;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '_') {
      digits += text[at];
      continue;
    }
    const bool may_follow = at == 0 ? base != 10 : ValueOfDigit(text[at - 1]) < base;
    if (!may_follow || at + 1 == text.size() || ValueOfDigit(text[at + 1]) >= base)
      return std::nullopt;
  }
  const std::optional<std::string> decimal = base == 10 ? digits : ConvertFromBase(digits, base);
  if (!decimal.has_value()) return std::nullopt;
  return sign + *decimal;
}

}  // namespace helios
