// NUMBER. Its bytes sort as its values do:
//
//   zero       80
//   positive   c1 + exponent, then each digit + 1
//   negative   3e - exponent, then 101 - each digit, then 102 unless there are 20 digits
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/values.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {
namespace {

constexpr int64_t kDigitCountMax = 20, kExponentMin = -65, kExponentMax = 62;
constexpr uint8_t kZero = 0x80, kPositiveBias = 0xc1, kNegativeBias = 0x3e, kNegativeEnd = 102;

struct Centesimal {
  int64_t exponent = 0;  // Of 100, for the first digit.
  std::array<int, kDigitCountMax + 1> digits{};
};

// Requires: digits, one of which is not 0, and at most one point.
Centesimal ToCentesimal(std::string_view decimal) {
  const auto size = static_cast<int64_t>(decimal.size());
  const auto point = static_cast<int64_t>(std::min(decimal.find('.'), decimal.size()));
  const auto digit_of = [&](int64_t power) {
    const int64_t at = power >= 0 ? point - 1 - power : point - power;
    return at >= 0 && at < size ? decimal[at] - '0' : 0;
  };
  const auto first = static_cast<int64_t>(decimal.find_first_not_of("0."));
  Centesimal number{.exponent = (first < point ? point - 1 - first : point - first) >> 1};
  for (int64_t i = 0; i <= kDigitCountMax && 2 * i <= size; ++i) {
    const int64_t power = 2 * (number.exponent - i);
    number.digits[i] = 10 * digit_of(power + 1) + digit_of(power);
  }
  if (number.digits.back() < 50) return number;
  int64_t at = kDigitCountMax - 1;
  for (; at >= 0 && ++number.digits[at] == 100; --at) number.digits[at] = 0;
  if (at < 0) {
    number.digits[0] = 1;
    ++number.exponent;
  }
  return number;
}

}  // namespace

Status EncodeNumber(std::string_view decimal, std::string* out) {
  using sql::dialect::oracle::Numbered;
  const bool is_negative = decimal.starts_with('-');
  if (is_negative) decimal.remove_prefix(1);
  if (decimal.find_first_not_of("0123456789.") != std::string_view::npos) {
    return Numbered(1722, fmt::format("invalid number: NUMBER cannot hold {}", decimal));
  }
  const bool is_zero = decimal.find_first_not_of("0.") == std::string_view::npos;
  const Centesimal number = is_zero ? Centesimal() : ToCentesimal(decimal);
  if (number.exponent > kExponentMax) return Numbered(1426, "numeric overflow");
  if (is_zero || number.exponent < kExponentMin) {
    AppendByte(kZero, out);
    return Status::Ok();
  }
  int64_t count = kDigitCountMax;
  while (number.digits[count - 1] == 0) --count;
  AppendByte(is_negative ? kNegativeBias - number.exponent : kPositiveBias + number.exponent, out);
  for (int64_t i = 0; i < count; ++i) {
    AppendByte(is_negative ? 101 - number.digits[i] : number.digits[i] + 1, out);
  }
  if (is_negative && count < kDigitCountMax) AppendByte(kNegativeEnd, out);
  return Status::Ok();
}

Result<std::string> DecodeNumber(std::string_view bytes) {
  const auto invalid = [] { return sql::dialect::oracle::Numbered(1722, "invalid number"); };
  if (bytes.empty() || bytes.size() > kDigitCountMax + 2) return invalid();
  const auto first = static_cast<uint8_t>(bytes.front());
  bytes.remove_prefix(1);
  if (first == kZero && bytes.empty()) return std::string("0");
  const bool is_negative = first < kZero;
  if (is_negative && bytes.ends_with(static_cast<char>(kNegativeEnd))) bytes.remove_suffix(1);
  if (bytes.empty()) return invalid();
  std::string text = is_negative ? "-" : "";
  for (const char byte : bytes) {
    const int digit =
        is_negative ? 101 - static_cast<uint8_t>(byte) : static_cast<uint8_t>(byte) - 1;
    if (digit < 0 || digit > 99) return invalid();
    text += {static_cast<char>('0' + digit / 10), static_cast<char>('0' + digit % 10)};
  }
  const int exponent = is_negative ? kNegativeBias - first : first - kPositiveBias;
  int power = 2 * (exponent + 1 - static_cast<int>(bytes.size()));
  // 1.5 must not become 1.50.
  if (text.ends_with('0')) {
    text.pop_back();
    ++power;
  }
  return fmt::format("{}e{}", text, power);
}

}  // namespace helios::protocol::oracle
