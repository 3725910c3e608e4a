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

// The scale of a quotient, as PostgreSQL chooses it.
int32_t ScaleOfQuotient(int32_t weight, int32_t left_scale, int32_t right_scale) {
  constexpr int32_t kDigitsMin = 16;
  return std::max(kDigitsMin - 4 * weight, std::max(left_scale, right_scale));
}

// The same for many dividends of one scale: it changes only where their leading digit passes that
// of the divisor. Those places lie a factor of 10,000 apart.
class QuotientScales {
 public:
  QuotientScales() = default;
  QuotientScales(uint64_t divisor, int32_t left_scale, int32_t right_scale) : divisor_(divisor) {
    const LeadingDigit leading = FindLeadingDigit(divisor, right_scale);
    const int32_t lowest_weight = -left_scale >> 2;
    const auto unit = static_cast<uint64_t>(kWidePowersOfTen[-(4 * lowest_weight + left_scale)]);
    first_weight_ = lowest_weight - leading.weight - 1;
    zero_weight_ = -leading.weight - 1;
    unsigned __int128 place = leading.digit + 1;
    for (uint64_t& step : steps_) {
      step =
          static_cast<uint64_t>(std::min<unsigned __int128>((place + unit - 1) / unit, UINT64_MAX));
      place *= 10'000;
    }
  }
  uint64_t divisor() const { return divisor_; }
  int32_t WeightOf(uint64_t dividend) const {
    int32_t weight = first_weight_;
    for (const uint64_t step : steps_) weight += dividend >= step ? 1 : 0;
    return dividend == 0 ? zero_weight_ : weight;
  }

 private:
  uint64_t divisor_ = 0;
  int32_t first_weight_ = 0;
  int32_t zero_weight_ = 0;
  std::array<uint64_t, 6> steps_{};
};

inline bool DivideToScale(const WideNumeric& left, const WideNumeric& right, int32_t scale,
                          WideNumeric* out) {
  const uint64_t magnitude = MagnitudeOf(left.coefficient);
  const uint64_t divisor = MagnitudeOf(right.coefficient);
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
  if (!FitsInt64(left.coefficient) || !FitsInt64(right.coefficient) || right.coefficient == 0)
    return false;
  const uint64_t magnitude = MagnitudeOf(left.coefficient),
                 divisor = MagnitudeOf(right.coefficient);
  const LeadingDigit a = FindLeadingDigit(magnitude, left.scale);
  const LeadingDigit b = FindLeadingDigit(divisor, right.scale);
  const int32_t weight = a.weight - b.weight - (a.digit <= b.digit ? 1 : 0);
  return DivideToScale(left, right, ScaleOfQuotient(weight, left.scale, right.scale), out);
}

[[gnu::flatten]] bool DivideScaledNumerics(const Vector& left, const Vector& right,
                                           size_t row_count, Vector* out) {
  const int32_t left_scale = ScaleOf(left);
  const int32_t right_scale = ScaleOf(right);
  const bool all_valid = left.validity().AllValid() && right.validity().AllValid();
  // Divisors are mostly constants or small counts. The first one to come keeps its place.
  std::array<QuotientScales, 16> known;
  for (size_t row = 0; row < row_count; ++row) {
    if (!all_valid && (left.IsNull(row) || right.IsNull(row))) {
      out->SetNull(row);
      continue;
    }
    const WideNumeric dividend{left.At<int64_t>(row), left_scale};
    const WideNumeric divisor{right.At<int64_t>(row), right_scale};
    const uint64_t magnitude = MagnitudeOf(divisor.coefficient);
    if (magnitude == 0) return false;
    QuotientScales& scales = known[magnitude % known.size()];
    if (scales.divisor() == 0) scales = QuotientScales(magnitude, left_scale, right_scale);
    WideNumeric quotient;
    const bool fits =
        scales.divisor() != magnitude
            ? DivideWideNumerics(dividend, divisor, &quotient)
            : DivideToScale(dividend, divisor,
                            ScaleOfQuotient(scales.WeightOf(MagnitudeOf(dividend.coefficient)),
                                            left_scale, right_scale),
                            &quotient);
    if (!fits) return false;
    StoreWideNumeric(quotient, out, row);
  }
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
