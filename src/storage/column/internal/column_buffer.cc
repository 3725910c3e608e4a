#include "storage/column/internal/column_buffer.h"

#include <cstring>

#include "common/base/check.h"
#include "common/types/compare.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"

namespace helios::column {
namespace {

ColumnBuffer::Form FormOf(const ColumnSpec& spec) {
  if (spec.type.oid == type_oid::kNumeric) return ColumnBuffer::Form::kIntegers;
  if (spec.physical == PhysicalType::kVarlen) return ColumnBuffer::Form::kStrings;
  if (spec.physical == PhysicalType::kFixed16) return ColumnBuffer::Form::kWide;
  return ColumnBuffer::Form::kIntegers;
}

// oid and its like. Their order is what compare.h says.
bool IsUnsigned(const ColumnSpec& spec) {
  if (spec.physical != PhysicalType::kInt32) return false;
  const int32_t minus_one = -1;
  const int32_t zero = 0;
  return CompareFunctionOf(spec.type.oid, spec.physical)(&minus_one, &zero) > 0;
}

bool AreNull(const Vector& vector, size_t first_row, size_t row_count) {
  if (vector.validity().AllValid()) return false;
  for (size_t row = first_row; row < first_row + row_count; ++row) {
    if (!vector.IsNull(row)) return false;
  }
  return true;
}

}  // namespace

ColumnBuffer::ColumnBuffer(const ColumnSpec& spec)
    : spec_(spec),
      is_numeric_(spec.type.oid == type_oid::kNumeric),
      is_unsigned_(IsUnsigned(spec)),
      form_(FormOf(spec)) {
  HELIOS_CHECK(!is_numeric_ || spec.physical == PhysicalType::kVarlen);
}

void ColumnBuffer::Clear() {
  is_null_.clear();
  null_count_ = 0;
  integers_.clear();
  wides_.clear();
  strings_.clear();
  heap_.Reset();
  heap_bytes_ = 0;
  form_ = FormOf(spec_);
  scale_ = 0;
}

void ColumnBuffer::Append(const Vector& vector, size_t first_row, size_t row_count) {
  if (is_numeric_) return AppendNumerics(vector, first_row, row_count);
  HELIOS_CHECK(vector.physical() == spec_.physical);
  switch (form_) {
    case Form::kIntegers:
      return AppendIntegers(vector, first_row, row_count);
    case Form::kWide:
      return AppendWides(vector, first_row, row_count);
    case Form::kStrings:
      return AppendStrings(vector, first_row, row_count);
  }
}

void ColumnBuffer::AppendNulls(const Vector& vector, size_t first_row, size_t row_count) {
  const size_t begin = is_null_.size();
  is_null_.resize(begin + row_count);
  if (vector.validity().AllValid()) return;
  for (size_t index = 0; index < row_count; ++index) {
    const bool is_null = vector.IsNull(first_row + index);
    is_null_[begin + index] = is_null ? 1 : 0;
    null_count_ += is_null ? 1 : 0;
  }
}

template <typename T>
void ColumnBuffer::FillNulls(size_t first_row, size_t nulls_before, std::vector<T>* values) {
  if (null_count_ == 0) return;
  size_t row = first_row;
  if (nulls_before == first_row) {
    // No value yet: the first one stands for the NULLs before it.
    while (row < values->size() && IsNull(row)) ++row;
    const T first = row < values->size() ? (*values)[row] : T{};
    std::fill(values->begin(), values->begin() + static_cast<int64_t>(row), first);
  }
  for (; row < values->size(); ++row) {
    if (IsNull(row)) (*values)[row] = (*values)[row - 1];
  }
}

template <typename T>
void ColumnBuffer::Widen(const Vector& vector, size_t first_row, size_t row_count) {
  const size_t begin = integers_.size();
  integers_.resize(begin + row_count);
  int64_t* const to = integers_.data() + begin;
  const T* const from = reinterpret_cast<const T*>(vector.RawData());
  if (vector.kind() == VectorKind::kFlat) {
    for (size_t index = 0; index < row_count; ++index) {
      to[index] = static_cast<int64_t>(from[first_row + index]);
    }
    return;
  }
  for (size_t index = 0; index < row_count; ++index) {
    to[index] = static_cast<int64_t>(from[vector.Position(first_row + index)]);
  }
}

void ColumnBuffer::AppendIntegers(const Vector& vector, size_t first_row, size_t row_count) {
  const size_t begin = integers_.size();
  switch (vector.physical()) {
    case PhysicalType::kBool:
      Widen<uint8_t>(vector, first_row, row_count);
      break;
    case PhysicalType::kInt16:
      Widen<int16_t>(vector, first_row, row_count);
      break;
    case PhysicalType::kInt32:
      is_unsigned_ ? Widen<uint32_t>(vector, first_row, row_count)
                   : Widen<int32_t>(vector, first_row, row_count);
      break;
    case PhysicalType::kFloat32:
      Widen<uint32_t>(vector, first_row, row_count);
      break;
    default:
      Widen<int64_t>(vector, first_row, row_count);
      break;
  }
  const size_t nulls_before = null_count_;
  AppendNulls(vector, first_row, row_count);
  FillNulls(begin, nulls_before, &integers_);
}

void ColumnBuffer::AppendWides(const Vector& vector, size_t first_row, size_t row_count) {
  const size_t begin = wides_.size();
  wides_.resize(begin + row_count);
  for (size_t index = 0; index < row_count; ++index) {
    const size_t position = vector.Position(first_row + index);
    std::memcpy(&wides_[begin + index], vector.RawData() + position * sizeof(WideValue),
                sizeof(WideValue));
  }
  const size_t nulls_before = null_count_;
  AppendNulls(vector, first_row, row_count);
  FillNulls(begin, nulls_before, &wides_);
}

void ColumnBuffer::AppendStrings(const Vector& vector, size_t first_row, size_t row_count) {
  AppendNulls(vector, first_row, row_count);
  const size_t begin = strings_.size();
  strings_.resize(begin + row_count);
  const auto* const from = vector.Data<StringRef>();
  for (size_t index = 0; index < row_count; ++index) {
    if (IsNull(begin + index)) continue;
    const StringRef& string = from[vector.Position(first_row + index)];
    strings_[begin + index] = string.is_inline() ? string : StringRef(heap_.Copy(string.view()));
    heap_bytes_ += string.size();
  }
}

void ColumnBuffer::AppendNumerics(const Vector& vector, size_t first_row, size_t row_count) {
  // Shares the data until its form changes.
  Vector numbers = vector;
  if (form_ == Form::kIntegers && ScaleNumbers(first_row + row_count, &numbers)) {
    // NULLs go with every scale.
    const bool has_scale = null_count_ < is_null_.size();
    const bool is_null = AreNull(numbers, first_row, row_count);
    const int32_t scale = ScaleOf(numbers);
    if (!has_scale && !is_null) scale_ = scale;
    if (is_null || scale == scale_) return AppendIntegers(numbers, first_row, row_count);
  }
  if (form_ == Form::kIntegers) TurnIntoStrings();
  EncodeNumbers(first_row + row_count, &numbers);
  AppendStrings(numbers, first_row, row_count);
}

void ColumnBuffer::TurnIntoStrings() {
  form_ = Form::kStrings;
  strings_.resize(integers_.size());
  for (size_t row = 0; row < integers_.size(); ++row) {
    if (!IsNull(row)) strings_[row] = EncodeSmallNumeric(integers_[row], scale_);
  }
  integers_.clear();
}

Value ColumnBuffer::ValueOf(int64_t integer) const {
  if (is_numeric_) {
    return Value::Bytes(spec_.type, std::string(EncodeSmallNumeric(integer, scale_).view()));
  }
  // The lowest bytes are the value, whatever its width, and the others are zero in every Value.
  const uint32_t unused_bits = 64 - 8 * PhysicalWidth(spec_.physical);
  Value value =
      Value::Fixed(spec_.type, static_cast<uint64_t>(integer) << unused_bits >> unused_bits);
  value.SetPhysical(spec_.physical);
  return value;
}

}  // namespace helios::column
