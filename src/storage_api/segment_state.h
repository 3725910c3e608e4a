#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/compression_mode.h"

namespace helios::hidb {

// What a column segment is, for people who look.
struct SegmentColumnState {
  uint16_t column = 0;  // ColumnLayout::id.
  std::string encodings;
  uint64_t null_count = 0;
  uint64_t distinct_count = 0;  // About so many.
  uint64_t plain_bytes = 0;     // Of the values in memory.
  uint64_t encoded_bytes = 0;   // At rest.
};
struct SegmentState {
  uint64_t id = 0;
  CompressionMode compression = CompressionMode::kQueryLow;
  uint64_t row_count = 0;
  // Keys that changed since it was made: they are read as rows.
  uint64_t changed_count = 0;
  bool is_read = true;  // False: too much has changed, or it is not known yet what has.
  std::vector<SegmentColumnState> columns;
};

}  // namespace helios::hidb
