// Arithmetic of money, which is a number of cents, and its amount in words.

#include "common/expr/internal/money.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>

#include "common/base/ascii.h"
#include "common/types/io.h"

namespace helios::expr {
namespace {

Status OutOfRange() { return Error(ErrorCode::kNumericOutOfRange).Message("money out of range"); }
Status DivisionByZero() { return Error(ErrorCode::kDivisionByZero).Message("division by zero"); }

Result<int64_t> Add(int64_t a, int64_t b) {
  int64_t sum = 0;
  if (__builtin_add_overflow(a, b, &sum)) return OutOfRange();
  return sum;
}
Result<int64_t> Subtract(int64_t a, int64_t b) {
  int64_t difference = 0;
  if (__builtin_sub_overflow(a, b, &difference)) return OutOfRange();
  return difference;
}

// To the nearest cent, halves to the even one.
Result<int64_t> FromReal(double cents) {
  constexpr double kEnd = 9223372036854775808.0;  // 2^63
  const double rounded = std::rint(cents);
  if (!(rounded >= -kEnd && rounded < kEnd)) return OutOfRange();
  return static_cast<int64_t>(rounded);
}

template <typename T>
Result<int64_t> Multiply(int64_t cents, T factor) {
  if constexpr (std::is_floating_point_v<T>) {
    return FromReal(static_cast<double>(cents) * static_cast<double>(factor));
  } else {
    int64_t product = 0;
    if (__builtin_mul_overflow(cents, int64_t{factor}, &product)) return OutOfRange();
    return product;
  }
}
template <typename T>
Result<int64_t> MultiplyBy(T factor, int64_t cents) {
  return Multiply<T>(cents, factor);
}
template <typename T>
Result<int64_t> Divide(int64_t cents, T divisor) {
  if (divisor == T{0}) return DivisionByZero();
  if constexpr (std::is_floating_point_v<T>) {
    return FromReal(static_cast<double>(cents) / static_cast<double>(divisor));
  } else {
    // The one quotient that does not fit.
    if (divisor == T{-1}) return Subtract(0, cents);
    return cents / int64_t{divisor};
  }
}
Result<double> Ratio(int64_t a, int64_t b) {
  if (b == 0) return DivisionByZero();
  return static_cast<double>(a) / static_cast<double>(b);
}

// Below a thousand: "two hundred and five", "two hundred thirty one".
std::string WordsBelowThousand(uint64_t number) {
  static constexpr std::array<std::string_view, 20> kSmall = {
      "zero",     "one",     "two",     "three",     "four",     "five",    "six",
      "seven",    "eight",   "nine",    "ten",       "eleven",   "twelve",  "thirteen",
      "fourteen", "fifteen", "sixteen", "seventeen", "eighteen", "nineteen"};
  static constexpr std::array<std::string_view, 10> kTens = {
      "", "", "twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"};
  const uint64_t rest = number % 100;
  std::string words;
  if (number >= 100) {
    words.append(kSmall[number / 100]).append(" hundred");
    if (rest == 0) return words;
    words.append(rest < 20 ? " and " : " ");
  }
  if (rest < 20) return words.append(kSmall[rest]);
  words.append(kTens[rest / 10]);
  if (rest % 10 != 0) words.append(" ").append(kSmall[rest % 10]);
  return words;
}

std::string Words(int64_t amount) {
  static constexpr std::array<std::string_view, 6> kPowers = {
      "", " thousand", " million", " billion", " trillion", " quadrillion"};
  const uint64_t cents =
      amount < 0 ? -static_cast<uint64_t>(amount) : static_cast<uint64_t>(amount);
  const uint64_t dollars = cents / 100;
  std::string words = amount < 0 ? "minus " : "";
  uint64_t divisor = 1'000'000'000'000'000;
  for (size_t power = kPowers.size(); power-- > 0; divisor /= 1000) {
    const uint64_t part = dollars / divisor % 1000;
    if (part == 0) continue;
    words.append(WordsBelowThousand(part)).append(kPowers[power]);
    if (power > 0) words.push_back(' ');
  }
  if (dollars == 0) words.append("zero");
  words.append(dollars == 1 ? " dollar and " : " dollars and ");
  words.append(WordsBelowThousand(cents % 100)).append(cents % 100 == 1 ? " cent" : " cents");
  words[0] = AsciiUpper(words[0]);
  return words;
}

int64_t Larger(int64_t a, int64_t b) { return std::max(a, b); }
int64_t Smaller(int64_t a, int64_t b) { return std::min(a, b); }

constexpr KernelEntry kKernels[] = {
    {"cash_pl", Map<Add>},
    {"cash_mi", Map<Subtract>},
    {"cash_mul_int2", Map<Multiply<int16_t>>},
    {"cash_mul_int4", Map<Multiply<int32_t>>},
    {"cash_mul_int8", Map<Multiply<int64_t>>},
    {"cash_mul_flt4", Map<Multiply<float>>},
    {"cash_mul_flt8", Map<Multiply<double>>},
    {"int2_mul_cash", Map<MultiplyBy<int16_t>>},
    {"int4_mul_cash", Map<MultiplyBy<int32_t>>},
    {"int8_mul_cash", Map<MultiplyBy<int64_t>>},
    {"flt4_mul_cash", Map<MultiplyBy<float>>},
    {"flt8_mul_cash", Map<MultiplyBy<double>>},
    {"cash_div_int2", Map<Divide<int16_t>>},
    {"cash_div_int4", Map<Divide<int32_t>>},
    {"cash_div_int8", Map<Divide<int64_t>>},
    {"cash_div_flt4", Map<Divide<float>>},
    {"cash_div_flt8", Map<Divide<double>>},
    {"cash_div_cash", Map<Ratio>},
    {"cash_words", Map<Words>},
    {"cashlarger", Map<Larger>},
    {"cashsmaller", Map<Smaller>},
};

}  // namespace

std::span<const KernelEntry> MoneyKernels() { return kKernels; }

}  // namespace helios::expr
