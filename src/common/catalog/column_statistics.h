#pragma once

#include <string>
#include <vector>

namespace helios::catalog {

// What ANALYZE has found out about a column's values. Values are keys
// (common/types/codec/key_codec.h), so that they compare as bytes, without a look at their type.
struct ColumnStatistics {
  double null_fraction = 0;
  double width_bytes = 0;  // On average, of values that are not NULL.
  // How many different values. Negative: as a fraction of the rows, for columns whose values become
  // more as the table grows.
  double distinct = 0;
  // Between the order of the values and that of the rows: 1 or -1 when they are the same.
  double correlation = 0;
  // The most common values and the fraction of all rows that each has, largest first.
  std::vector<std::string> common_values;
  std::vector<double> common_fractions;
  // Of the other values: the least, the greatest, and between them bounds with equally many rows
  // between two neighbours. Empty: there are no others.
  std::vector<std::string> bounds;

  bool operator==(const ColumnStatistics&) const = default;
};

}  // namespace helios::catalog
