#pragma once

#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "storage_api/layout.h"

namespace helios::hidb {

// Values that lie outside their rows (docs/adr/0027-large-values.md). Compute writes and deletes
// them as it does rows, in the same command as the row, so that every version of a row has the
// newest value that is visible beside it.

// A value of more bytes is written outside unless ALTER COLUMN SET STORAGE says otherwise. No line
// is below this: a smaller value always lies in its row.
inline constexpr uint32_t kOutsideBytesMin = 2 << 10;
// The same for STORAGE MAIN: a value as large as a block of the store's files.
inline constexpr uint32_t kMainOutsideBytesMin = 16 << 10;

inline constexpr SpaceId kOutsideBit = SpaceId{1} << 31;
// The space of a table's values outside its rows, beside the table's own.
inline constexpr SpaceId OutsideSpace(SpaceId table) { return table | kOutsideBit; }
inline constexpr bool IsOutsideSpace(SpaceId space) { return (space & kOutsideBit) != 0; }

// The keys of a column's values begin with this: a column is a range, in the order of its rows.
inline std::string OutsidePrefix(uint16_t column) {
  std::string prefix;
  AppendBigEndian<uint16_t>(&prefix, column);
  return prefix;
}
inline std::string OutsideKey(uint16_t column, std::string_view row_key) {
  std::string key = OutsidePrefix(column);
  key.append(row_key);
  return key;
}

}  // namespace helios::hidb
