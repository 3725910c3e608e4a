#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "common/types/type.h"

namespace helios::column {

// Floating-point numbers that were decimals, as integers: ALP (Afroozeh, Kuffo, Boncz 2023).
//
// A number is integer * 10^factor * 10^-exponent, computed in that order. Whatever does not come
// back bit by bit is an exception and kept as it is: NaN, infinity, -0.0 and real fractions.
inline constexpr uint8_t kDecimalExponentMax = 18;

class DecimalForm {
 public:
  // Requires: factor <= exponent <= kDecimalExponentMax.
  DecimalForm(uint8_t exponent, uint8_t factor);

  uint8_t exponent() const { return exponent_; }
  uint8_t factor() const { return factor_; }

  // Requires: less than 2^51, with either sign, as are all integers that FindDecimals gives.
  double ToNumber(int64_t integer) const { return ToDouble(integer) * power_ * inverse_; }

 private:
  // The integer becomes the lower bits of a double that is 1.5 * 2^52 more. Unlike the processor's
  // own conversion, that has vector instructions on every machine.
  static double ToDouble(int64_t integer) {
    constexpr uint64_t kShiftBits = 0x4338000000000000;
    constexpr double kShift = 6755399441055744.0;
    return std::bit_cast<double>(static_cast<uint64_t>(integer) + kShiftBits) - kShift;
  }

  uint8_t exponent_;
  uint8_t factor_;
  double power_;
  double inverse_;
};

struct DecimalFloats {
  DecimalForm form{0, 0};
  std::vector<int64_t> integers;  // At exceptions, that of a neighbour.
  std::vector<int64_t> exception_rows;
  std::vector<int64_t> exception_bits;
};

// `bits` are those of kFloat64, or of kFloat32 in the lower half. False: the numbers were no
// decimals.
bool FindDecimals(std::span<const int64_t> bits, PhysicalType physical, DecimalFloats* out);

}  // namespace helios::column
