#include "query/files/internal/parquet_values.h"

#include <bit>
#include <cstring>

#include "common/base/codec.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "common/types/io.h"

namespace helios::files {
namespace {

using Physical = ParquetType::Physical;
using Meaning = ParquetType::Meaning;

__int128 PowerOfTen(int32_t exponent) {
  __int128 power = 1;
  for (; exponent > 0; --exponent) power *= 10;
  return power;
}

// Decimals lie with their highest byte first.
void StoreDecimal(__int128 value, char* to) {
  StoreBigEndian(to, static_cast<int64_t>(value >> 64));
  StoreBigEndian(to + 8, static_cast<uint64_t>(value));
}

template <typename T>
T Load(std::string_view value) {
  T loaded;
  std::memcpy(&loaded, value.data(), sizeof(T));
  return loaded;
}

template <typename T>
int CompareAs(std::string_view a, std::string_view b) {
  const T left = Load<T>(a);
  const T right = Load<T>(b);
  return left < right ? -1 : (left > right ? 1 : 0);
}

}  // namespace

ValueConverter::ValueConverter(const std::string& name, const ParquetType& type,
                               const TypeLookup* lookup)
    : name_(name), type_(type) {
  // The same text whatever the session's settings.
  format_.lookup = lookup;
}

template <typename T>
Status ValueConverter::Keep(T value) {
  std::memcpy(fixed_, &value, sizeof(value));
  value_ = {fixed_, sizeof(value)};
  return Status::Ok();
}

Status ValueConverter::Convert(const Vector& values, size_t row) {
  if (type_.is_formatted) {
    text_.clear();
    HELIOS_TRY(FormatText(values, row, format_, &text_));
    value_ = text_;
    return Status::Ok();
  }
  switch (type_.meaning) {
    case Meaning::kDecimal:
      return ConvertNumber(values, row);
    case Meaning::kDate:
    case Meaning::kTime:
    case Meaning::kTimestamp:
    case Meaning::kTimestamptz:
      return ConvertMoment(values, row);
    default:
      break;
  }
  switch (values.physical()) {
    case PhysicalType::kBool:
      return Keep(values.At<uint8_t>(row));
    case PhysicalType::kInt16:
      return Keep<int32_t>(values.At<int16_t>(row));
    case PhysicalType::kInt32:
      // Those that are written in 64 bits have no sign.
      if (type_.physical == Physical::kInt64) return Keep<int64_t>(values.At<uint32_t>(row));
      return Keep(values.At<int32_t>(row));
    case PhysicalType::kInt64:
      return Keep(values.At<int64_t>(row));
    case PhysicalType::kFloat32:
      return Keep(values.At<float>(row));
    case PhysicalType::kFloat64:
      return Keep(values.At<double>(row));
    case PhysicalType::kFixed16:
      value_ = {values.RawData() + values.Position(row) * sizeof(fixed_), sizeof(fixed_)};
      return Status::Ok();
    case PhysicalType::kVarlen:
      value_ = values.View(row);
      return Status::Ok();
  }
  return Status::Ok();
}

Status ValueConverter::ConvertNumber(const Vector& values, size_t row) {
  const auto does_not_fit = [&]() -> Status {
    std::string shown;
    HELIOS_TRY(FormatText(values, row, format_, &shown));
    return Error(ErrorCode::kNumericOutOfRange)
        .Message(
            "column \"{}\" cannot be written to a Parquet file: {} does not fit decimal({}, {})",
            name_, shown, type_.precision, type_.scale)
        .Hint("Cast the column to numeric(p, s) with as many digits as its values need.");
  };
  __int128 coefficient;
  int32_t scale;
  SmallNumeric small;
  if (DecodeSmallNumeric(values.At<StringRef>(row), &small)) {
    coefficient = small.coefficient;
    scale = small.scale;
  } else {
    const Numeric number = Numeric::Decode(values.View(row));
    if (!number.is_finite()) return NotSupported(values, row);
    if (!number.is_small()) return does_not_fit();
    coefficient = number.small_coefficient();
    scale = number.scale();
  }
  for (; scale > type_.scale && coefficient % 10 == 0; --scale) coefficient /= 10;
  if (scale > type_.scale) return does_not_fit();
  for (; scale < type_.scale; ++scale) {
    if (__builtin_mul_overflow(coefficient, __int128{10}, &coefficient)) return does_not_fit();
  }
  const __int128 end = PowerOfTen(type_.precision);
  if (coefficient >= end || coefficient <= -end) return does_not_fit();
  if (type_.physical == Physical::kInt32) return Keep(static_cast<int32_t>(coefficient));
  if (type_.physical == Physical::kInt64) return Keep(static_cast<int64_t>(coefficient));
  StoreDecimal(coefficient, fixed_);
  value_ = {fixed_, sizeof(fixed_)};
  return Status::Ok();
}

// Both count from other days.
Status ValueConverter::ConvertMoment(const Vector& values, size_t row) {
  if (type_.meaning == Meaning::kDate) {
    const int32_t date = values.At<int32_t>(row);
    return IsFiniteDate(date) ? Keep(date + kUnixEpochDays) : NotSupported(values, row);
  }
  int64_t micros = values.At<int64_t>(row);
  if (type_.meaning == Meaning::kTime) return Keep(micros);
  const bool fits =
      IsFiniteTimestamp(micros) && !__builtin_add_overflow(micros, kSqlEpochUnixMicros, &micros);
  return fits ? Keep(micros) : NotSupported(values, row);
}

Status ValueConverter::NotSupported(const Vector& values, size_t row) const {
  std::string shown;
  HELIOS_TRY(FormatText(values, row, format_, &shown));
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("column \"{}\" cannot be written to a Parquet file: there, its type has no {}",
               name_, shown)
      .Hint("Cast the column to text.");
}

void ValueBounds::Clear() {
  has_values_ = false;
  is_unknown_ = false;
}

void ValueBounds::Add(std::string_view value) {
  constexpr size_t kBytesMax = 64;
  if (is_unknown_) return;
  is_unknown_ = value.size() > kBytesMax;
  // NaN has no place in Parquet's order.
  if (type_.physical == Physical::kFloat) is_unknown_ = Load<float>(value) != Load<float>(value);
  if (type_.physical == Physical::kDouble) is_unknown_ = Load<double>(value) != Load<double>(value);
  if (is_unknown_) return;
  if (!has_values_) {
    has_values_ = true;
    least_ = greatest_ = value;
  } else if (Compare(value, least_) < 0) {
    least_ = value;
  } else if (Compare(value, greatest_) > 0) {
    greatest_ = value;
  }
}

int ValueBounds::Compare(std::string_view a, std::string_view b) const {
  switch (type_.physical) {
    case Physical::kInt32:
      return CompareAs<int32_t>(a, b);
    case Physical::kInt64:
      return CompareAs<int64_t>(a, b);
    case Physical::kFloat:
      return CompareAs<float>(a, b);
    case Physical::kDouble:
      return CompareAs<double>(a, b);
    case Physical::kFixedBytes: {
      // The highest byte of a decimal has its sign.
      const bool is_signed = type_.meaning == Meaning::kDecimal && (a[0] ^ b[0]) < 0;
      return is_signed ? (a[0] < 0 ? -1 : 1) : a.compare(b);
    }
    case Physical::kBool:
    case Physical::kBytes:
      return a.compare(b);
  }
  return 0;
}

}  // namespace helios::files
