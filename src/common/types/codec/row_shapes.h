#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/codec/row_codec.h"

namespace helios {

// Collects which columns rows have. That may differ from what their table has: columns that were
// added later are not there, and dropped ones still are.
//
// Thread safety: none.
class RowShapes {
 public:
  // Notes the columns of one more row. kDataCorrupted on malformed bytes.
  Status Add(std::string_view encoded);
  // Of all these rows together.
  const std::set<ColumnId>& columns() const { return columns_; }

 private:
  std::string last_;  // What the last row says of its columns.
  std::set<ColumnId> columns_;
};

}  // namespace helios
