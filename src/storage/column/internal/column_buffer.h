#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "common/base/arena.h"
#include "common/types/string_ref.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

// 16 bytes of a uuid, an interval or a timetz.
struct WideValue {
  uint64_t low = 0;
  uint64_t high = 0;
  bool operator==(const WideValue&) const = default;
};

// The plain values of one column of the unit that is being filled.
//
// Thread safety: none.
class ColumnBuffer {
 public:
  enum class Form : uint8_t {
    kIntegers,  // Also bits of floats, and coefficients of numerics that share a scale.
    kWide,
    kStrings,
  };

  explicit ColumnBuffer(const ColumnSpec& spec);

  // Appends rows of a vector of any kind; of numerics, in any form.
  void Append(const Vector& vector, size_t first_row, size_t row_count);
  void Clear();

  const ColumnSpec& spec() const { return spec_; }
  size_t row_count() const { return is_null_.size(); }
  size_t null_count() const { return null_count_; }
  bool IsNull(size_t row) const { return is_null_[row] != 0; }
  // A byte for each row.
  std::span<const uint8_t> nulls() const { return is_null_; }
  // Bytes of the long strings.
  size_t heap_bytes() const { return heap_bytes_; }
  // What vectors take for the values.
  size_t plain_bytes() const { return row_count() * PhysicalWidth(spec_.physical) + heap_bytes_; }

  Form form() const { return form_; }
  // By form, one for each row. What stands for a NULL repeats a value beside it, so that it neither
  // widens the range nor ends a run; of strings it is the empty one.
  std::span<const int64_t> integers() const { return integers_; }
  std::span<const WideValue> wides() const { return wides_; }
  std::span<const StringRef> strings() const { return strings_; }

  // Whether the integers are numerics over 10^scale().
  bool is_scaled() const { return is_numeric_ && form_ == Form::kIntegers; }
  int32_t scale() const { return scale_; }

  // An integer of this buffer as a value of the column.
  Value ValueOf(int64_t integer) const;

 private:
  void AppendNulls(const Vector& vector, size_t first_row, size_t row_count);
  void AppendIntegers(const Vector& vector, size_t first_row, size_t row_count);
  template <typename T>
  void Widen(const Vector& vector, size_t first_row, size_t row_count);
  void AppendWides(const Vector& vector, size_t first_row, size_t row_count);
  void AppendStrings(const Vector& vector, size_t first_row, size_t row_count);
  void AppendNumerics(const Vector& vector, size_t first_row, size_t row_count);
  void TurnIntoStrings();
  // Replaces what stands for the NULLs from `first_row` on.
  template <typename T>
  void FillNulls(size_t first_row, size_t nulls_before, std::vector<T>* values);

  const ColumnSpec spec_;
  const bool is_numeric_;
  bool is_unsigned_ = false;
  Form form_;
  int32_t scale_ = 0;
  std::vector<uint8_t> is_null_;
  size_t null_count_ = 0;
  std::vector<int64_t> integers_;
  std::vector<WideValue> wides_;
  std::vector<StringRef> strings_;
  Arena heap_;
  size_t heap_bytes_ = 0;
};

}  // namespace helios::column
