#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/numeric/numeric.h"
#include "common/types/vector.h"
#include "query/files/internal/parquet_type.h"

namespace helios::files {

// Turns SQL values into those of a Parquet column.
//
// Thread safety: none.
class ValueConverter {
 public:
  // `name` is the column's. Both outlive the converter, as does what `format` names.
  ValueConverter(const std::string& name, const ParquetType& type, const TypeLookup* lookup);

  // Makes value() that of a row, which is not NULL. 0A000 when Parquet has no form for it, 22003
  // for a number that does not fit the decimal.
  Status Convert(const Vector& values, size_t row);
  // Bytes as they lie in the file, without the length that stands before kBytes. Valid until the
  // next call.
  std::string_view value() const { return value_; }

 private:
  template <typename T>
  Status Keep(T value);
  Status ConvertNumber(const Vector& values, size_t row);
  Status ConvertMoment(const Vector& values, size_t row);
  Status NotSupported(const Vector& values, size_t row) const;

  const std::string& name_;
  const ParquetType& type_;
  TextFormat format_;
  alignas(16) char fixed_[16] = {};
  std::string text_;
  std::string_view value_;
};

// The least and the greatest value of a column.
//
// Thread safety: none.
class ValueBounds {
 public:
  explicit ValueBounds(const ParquetType& type) : type_(type) {}

  void Add(std::string_view value);
  void Clear();
  // Without values, or with some that have no order or are too long to be kept.
  bool is_unknown() const { return is_unknown_ || !has_values_; }
  const std::string& least() const { return least_; }
  const std::string& greatest() const { return greatest_; }

 private:
  int Compare(std::string_view a, std::string_view b) const;

  const ParquetType& type_;
  bool has_values_ = false;
  bool is_unknown_ = false;
  std::string least_;
  std::string greatest_;
};

}  // namespace helios::files
