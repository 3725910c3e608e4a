// What ANALYZE knows of a column, as shares of the table's rows.
#pragma once

#include <optional>
#include <string>

#include "common/catalog/column_statistics.h"
#include "common/catalog/objects.h"
#include "common/types/text_format.h"
#include "common/types/value.h"

namespace helios::sql::optimizer {

// Thread safety: none. Lifetime: the statistics and the format outlive it.
class ColumnFacts {
 public:
  // Requires: the column has statistics.
  ColumnFacts(const catalog::Column& column, const TextFormat& format)
      : ColumnFacts(*column.statistics, column.type, format) {}
  // Of the values of an expression.
  ColumnFacts(const catalog::ColumnStatistics& facts, SqlType type, const TextFormat& format);

  double null_share() const { return facts_.null_fraction; }
  double DistinctCount(double table_rows) const;
  // Of the rows whose value is `constant`; none: it cannot be compared with the column's values.
  std::optional<double> EqualTo(const Value& constant) const;
  // Of the rows whose value is below `constant`, or equal when `inclusive`.
  std::optional<double> Below(const Value& constant, bool inclusive) const;
  // Of the rows whose value begins with this text.
  std::optional<double> BeginningWith(const std::string& prefix) const;
  // The constant as the statistics keep values; none: it is NULL, or cannot be compared with them.
  std::optional<std::string> KeyOf(const Value& constant) const;

 private:
  double BelowKey(const std::string& key, bool inclusive) const;

  const catalog::ColumnStatistics& facts_;
  const TextFormat& format_;
  SqlType type_;  // Below every domain.
  double common_share_ = 0;
};

}  // namespace helios::sql::optimizer
