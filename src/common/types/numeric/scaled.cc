#include "common/types/numeric/scaled.h"

#include <array>
#include <bit>
#include <cstring>

#include "common/types/numeric/numeric.h"

namespace helios {
namespace {

constexpr int64_t kPowersOfTen[] = {1,
                                    10,
                                    100,
                                    1'000,
                                    10'000,
                                    100'000,
                                    1'000'000,
                                    10'000'000,
                                    100'000'000,
                                    1'000'000'000,
                                    10'000'000'000,
                                    100'000'000'000,
                                    1'000'000'000'000,
                                    10'000'000'000'000,
                                    100'000'000'000'000,
                                    1'000'000'000'000'000,
                                    10'000'000'000'000'000,
                                    100'000'000'000'000'000,
                                    1'000'000'000'000'000'000};
constexpr int32_t kPrecisionMax = 1000;

// The stored positions that rows show: all of a flat vector, one of a constant.
size_t StoredRows(const Vector& vector, size_t row_count) {
  return vector.is_constant() ? std::min<size_t>(row_count, 1) : row_count;
}

// The same rows in a new flat (or constant) vector, for the caller to fill.
Vector MakeLike(const Vector& vector, SqlType type, PhysicalType physical, size_t row_count) {
  Vector result(type, physical, std::max<size_t>(row_count, 1));
  if (vector.kind() != VectorKind::kDictionary) {
    result.validity() = vector.validity();
  } else if (!vector.validity().AllValid()) {
    for (size_t row = 0; row < row_count; ++row) {
      if (vector.IsNull(row)) result.SetNull(row);
    }
  }
  if (vector.is_constant()) result.MakeConstant();
  return result;
}

// An encoded numeric as a vector has it: a StringRef whose bytes, up to ten, lie inside.
struct EncodedNumber {
  uint32_t byte_count;
  uint16_t header;  // The scale, for what is finite.
  uint64_t coefficient;
};
EncodedNumber LoadEncoded(const char* place) {
  EncodedNumber number;
  std::memcpy(&number.byte_count, place, 4);
  std::memcpy(&number.header, place + 4, 2);
  std::memcpy(&number.coefficient, place + 6, 8);
  return number;
}
constexpr uint32_t kHeaderBytes = 2;
constexpr uint32_t kEncodedBytesMax = kHeaderBytes + 8;

// EncodeSmallNumeric without a branch.
StringRef EncodeCoefficient(int64_t coefficient, int32_t scale) {
  const auto magnitude = static_cast<uint64_t>(coefficient ^ (coefficient >> 63));
  const auto byte_count = static_cast<uint64_t>(std::bit_width(magnitude | 1)) / 8 + 1;
  const uint64_t bits = static_cast<uint64_t>(coefficient) & UINT64_MAX >> (64 - 8 * byte_count);
  const uint64_t length = kHeaderBytes + byte_count - (coefficient == 0 ? 1 : 0);
  return std::bit_cast<StringRef>(
      std::array{length | static_cast<uint64_t>(scale) << 32 | bits << 48, bits >> 16});
}

// Unused bytes are zero, so that a value without bytes is read as 0.
int64_t Coefficient(const EncodedNumber& number) {
  const uint32_t shift = 8 * (kEncodedBytesMax - number.byte_count) & 63;
  return static_cast<int64_t>(number.coefficient << shift) >> shift;
}

}  // namespace

int32_t ScaleOf(const Vector& vector) { return NumericTypmodScale(vector.type().typmod); }

SqlType ScaledType(int32_t scale) {
  HELIOS_DCHECK(scale >= 0 && scale <= kScaledScaleMax);
  return {type_oid::kNumeric, ((kPrecisionMax << 16) | scale) + 4};
}

bool ScaleNumbers(size_t row_count, Vector* vector) {
  if (IsScaled(*vector)) return true;
  const size_t count = StoredRows(*vector, row_count);
  const char* const from = vector->RawData();
  size_t first = 0;
  while (first < count && vector->IsNull(first)) ++first;
  const uint16_t header =
      first == count ? uint16_t{0}
                     : LoadEncoded(from + vector->Position(first) * sizeof(StringRef)).header;
  if (header > kScaledScaleMax) return false;
  Vector result = MakeLike(*vector, ScaledType(header), PhysicalType::kInt64, count);
  int64_t* const to = result.Data<int64_t>();
  bool fits = true;
  const auto scale_row = [&](size_t row, size_t position) {
    const EncodedNumber number = LoadEncoded(from + position * sizeof(StringRef));
    fits &= (number.byte_count <= kEncodedBytesMax) & (number.header == header);
    to[row] = Coefficient(number);
  };
  if (!result.validity().AllValid()) {
    for (size_t row = 0; row < count; ++row) {
      if (result.validity().IsValid(row)) {
        scale_row(row, vector->Position(row));
      } else {
        to[row] = 0;
      }
    }
  } else if (vector->kind() == VectorKind::kDictionary) {
    const SelectionIndex* const positions = vector->selection()->data();
    for (size_t row = 0; row < count; ++row) scale_row(row, positions[row]);
  } else {
    for (size_t row = 0; row < count; ++row) scale_row(row, row);
  }
  if (fits) *vector = std::move(result);
  return fits;
}

void EncodeNumbers(size_t row_count, Vector* vector) {
  if (!IsScaled(*vector)) return;
  const int32_t scale = ScaleOf(*vector);
  const size_t count = StoredRows(*vector, row_count);
  Vector result = MakeLike(*vector, {type_oid::kNumeric}, PhysicalType::kVarlen, count);
  const int64_t* const from = vector->Data<int64_t>();
  StringRef* const to = result.Data<StringRef>();
  const SelectionIndex* const positions =
      vector->kind() == VectorKind::kDictionary ? vector->selection()->data() : nullptr;
  for (size_t row = 0; row < count; ++row) {
    to[row] = EncodeCoefficient(from[positions == nullptr ? row : positions[row]], scale);
  }
  *vector = std::move(result);
}

bool RaiseScale(int32_t scale, size_t row_count, Vector* vector) {
  const int32_t raised_by = scale - ScaleOf(*vector);
  HELIOS_DCHECK(raised_by >= 0);
  if (raised_by == 0) return true;
  if (static_cast<size_t>(raised_by) >= std::size(kPowersOfTen)) return false;
  const int64_t factor = kPowersOfTen[raised_by];
  const size_t count = StoredRows(*vector, row_count);
  Vector result = MakeLike(*vector, ScaledType(scale), PhysicalType::kInt64, count);
  const int64_t* const from = vector->Data<int64_t>();
  int64_t* const to = result.Data<int64_t>();
  bool overflows = false;
  for (size_t row = 0; row < count; ++row) {
    const bool is_valid = result.validity().IsValid(row);
    const int64_t value = is_valid ? from[vector->Position(row)] : 0;
    overflows |= __builtin_mul_overflow(value, factor, &to[row]);
  }
  if (!overflows) *vector = std::move(result);
  return !overflows;
}

}  // namespace helios
