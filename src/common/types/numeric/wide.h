// Finite numerics whose coefficient fits 128 bits, for loops over many rows. A function that
// returns false leaves the value to Numeric, which has the same answers and all errors.
#pragma once

#include <array>
#include <bit>

#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/vector.h"

namespace helios {

struct WideNumeric {
  __int128 coefficient = 0;
  int32_t scale = 0;
};

inline constexpr std::array<__int128, 39> kWidePowersOfTen = [] {
  std::array<__int128, 39> powers = {1};
  for (size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

inline bool FitsInt64(__int128 number) { return number == static_cast<int64_t>(number); }

// False: the value is special or larger.
bool DecodeLongNumeric(const StringRef& encoded, WideNumeric* out);
inline bool DecodeWideNumeric(const StringRef& encoded, WideNumeric* out) {
  if (!encoded.is_inline()) return DecodeLongNumeric(encoded, out);
  // Four bytes of length, two of header, the coefficient, and zeros.
  const auto bits = std::bit_cast<unsigned __int128>(encoded);
  const uint32_t unused_bits = (StringRef::kInlineBytesMax - encoded.size()) * 8;
  out->scale = static_cast<uint16_t>(bits >> 32);
  out->coefficient = static_cast<__int128>(bits >> 48 << 48 << unused_bits) >> unused_bits >> 48;
  return out->scale <= Numeric::kScaleMax;
}

// Requires: a flat vector of encoded numerics.
inline void StoreWideNumeric(const WideNumeric& value, Vector* out, size_t row) {
  const auto magnitude =
      static_cast<unsigned __int128>(value.coefficient ^ (value.coefficient >> 127));
  if (magnitude >> 79 != 0)
    return out->SetString(row, Numeric::FromParts(value.coefficient, value.scale).Encode());
  const auto high = static_cast<uint64_t>(magnitude >> 64);
  const auto bit_count = static_cast<uint32_t>(
      high != 0 ? 64 + std::bit_width(high) : std::bit_width(static_cast<uint64_t>(magnitude)));
  const uint32_t byte_count = value.coefficient == 0 ? 2 : bit_count / 8 + 3;
  const uint32_t unused_bits = (StringRef::kInlineBytesMax - byte_count) * 8;
  const auto bits =
      static_cast<unsigned __int128>(value.coefficient) << 48 << unused_bits >> unused_bits;
  out->Data<StringRef>()[row] =
      std::bit_cast<StringRef>(bits | static_cast<uint64_t>(value.scale) << 32 | byte_count);
}

// Of a vector of numerics in either form. Requires: the row is not NULL.
inline bool LoadWideNumeric(const Vector& numbers, size_t row, WideNumeric* out) {
  if (numbers.physical() == PhysicalType::kVarlen)
    return DecodeWideNumeric(numbers.At<StringRef>(row), out);
  *out = {numbers.At<int64_t>(row), NumericTypmodScale(numbers.type().typmod)};
  return true;
}

// Requires: the scale is no smaller than the value's.
inline bool RaiseWideScale(int32_t scale, WideNumeric* value) {
  const auto shift = static_cast<size_t>(scale - value->scale);
  value->scale = scale;
  return shift == 0 || (shift < kWidePowersOfTen.size() &&
                        !__builtin_mul_overflow(value->coefficient, kWidePowersOfTen[shift],
                                                &value->coefficient));
}

// As Numeric::Divide. False also for a divisor of 0.
bool DivideWideNumerics(const WideNumeric& left, const WideNumeric& right, WideNumeric* out);

// The same for the rows of two scaled vectors, into a flat one of encoded numerics.
bool DivideScaledNumerics(const Vector& left, const Vector& right, size_t row_count, Vector* out);

// A code that never falls as the value rises, whatever its scale. It tells 15 digits apart.
uint64_t RoughOrderCodeOf(const WideNumeric& value);
uint64_t RoughOrderCodeOf(const StringRef& encoded);

}  // namespace helios
