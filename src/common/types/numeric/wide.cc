#include "common/types/numeric/wide.h"

#include <algorithm>

namespace helios {

namespace {

// The first digit in base 10,000, and its place.
struct LeadingDigit {
  int32_t weight = 0;
  uint64_t digit = 0;
};

inline LeadingDigit FindLeadingDigit(uint64_t magnitude, int32_t scale) {
  if (magnitude == 0) return {};
  const auto power = [](int32_t exponent) {
    return static_cast<uint64_t>(kWidePowersOfTen[exponent]);
  };
  // 1233 / 4096 is a little below log10(2).
  int32_t exponent = static_cast<int32_t>(std::bit_width(magnitude)) * 1233 >> 12;
  exponent -= magnitude < power(exponent) ? 1 : 0;
  const int32_t weight = (exponent - scale) >> 2;
  const int32_t shift = 4 * weight + scale;
  return {weight, shift > 0 ? magnitude / power(shift) : magnitude * power(-shift)};
}

inline uint64_t MagnitudeOf(__int128 number) {
  return static_cast<uint64_t>(number < 0 ? -number : number);
}

constexpr int32_t kRoughDigitCount = 15;

// `digits`: the first kRoughDigitCount. `place`: how many of all stand before the point.
uint64_t MakeRoughCode(bool is_negative, int64_t place, uint64_t digits) {
  constexpr int64_t kPlaceMax = 2000;
  const uint64_t size = static_cast<uint64_t>(std::clamp(place, -kPlaceMax, kPlaceMax) + kPlaceMax)
                            << 50 |
                        (std::abs(place) < kPlaceMax ? digits : 0);
  return (uint64_t{1} << 63) + (is_negative ? -size : size);
}

}  // namespace

bool DecodeLongNumeric(const StringRef& encoded, WideNumeric* out) {
  if (encoded.size() > 2 + sizeof(__int128)) return false;
  const Numeric value = Numeric::Decode(encoded.view());
  *out = {value.small_coefficient(), value.scale()};
  return value.is_finite();
}

bool DivideWideNumerics(const WideNumeric& left, const WideNumeric& right, WideNumeric* out) {
  constexpr int32_t kDigitsMin = 16;
  if (!FitsInt64(left.coefficient) || !FitsInt64(right.coefficient) || right.coefficient == 0)
    return false;
  const uint64_t magnitude = MagnitudeOf(left.coefficient),
                 divisor = MagnitudeOf(right.coefficient);
  const LeadingDigit a = FindLeadingDigit(magnitude, left.scale);
  const LeadingDigit b = FindLeadingDigit(divisor, right.scale);
  const int32_t weight = a.weight - b.weight - (a.digit <= b.digit ? 1 : 0);
  const int32_t scale = std::max(kDigitsMin - 4 * weight, std::max(left.scale, right.scale));
  const int32_t shift = scale + right.scale - left.scale;
  if (scale > kScaledScaleMax || shift >= std::ssize(kWidePowersOfTen) ||
      magnitude >= kWidePowersOfTen[kWidePowersOfTen.size() - 1 - shift]) {
    return false;
  }
  const auto dividend = static_cast<unsigned __int128>(kWidePowersOfTen[shift]) * magnitude;
  const auto quotient = static_cast<__int128>((dividend + divisor / 2) / divisor);
  *out = {(left.coefficient < 0) == (right.coefficient < 0) ? quotient : -quotient, scale};
  return true;
}

uint64_t RoughOrderCodeOf(const WideNumeric& value) {
  if (value.coefficient == 0) return uint64_t{1} << 63;
  const auto bits = static_cast<unsigned __int128>(value.coefficient);
  const unsigned __int128 magnitude = value.coefficient < 0 ? -bits : bits;
  const auto high = static_cast<uint64_t>(magnitude >> 64);
  int32_t count =
      static_cast<int32_t>(high != 0 ? 64 + std::bit_width(high)
                                     : std::bit_width(static_cast<uint64_t>(magnitude))) *
          1233 >>
      12;
  count += magnitude >= static_cast<unsigned __int128>(kWidePowersOfTen[count]) ? 1 : 0;
  const auto unit =
      static_cast<unsigned __int128>(kWidePowersOfTen[std::abs(count - kRoughDigitCount)]);
  return MakeRoughCode(
      value.coefficient < 0, count - value.scale,
      static_cast<uint64_t>(count > kRoughDigitCount ? magnitude / unit : magnitude * unit));
}

uint64_t RoughOrderCodeOf(const StringRef& encoded) {
  if (WideNumeric wide; DecodeWideNumeric(encoded, &wide)) return RoughOrderCodeOf(wide);
  const Numeric value = Numeric::Decode(encoded.view());
  if (!value.is_finite()) return value.Sign() < 0 ? 0 : UINT64_MAX;
  const std::string digits = value.CoefficientDigits();
  return MakeRoughCode(value.Sign() < 0, std::ssize(digits) - value.scale(),
                       std::stoull(digits.substr(0, kRoughDigitCount)));
}

}  // namespace helios
