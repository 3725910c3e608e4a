#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "storage/column/bloom_filter.h"
#include "storage/column/distinct_sketch.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

// Bounds of the values of some rows, in the order of common/types/compare.h. A bound may lie
// outside of the values: long strings are cut. It may be missing (NULL): all rows are NULL, the
// type has no order, or no short bound exists.
struct ZoneMap {
  Value min;
  Value max;
  uint32_t row_count = 0;
  uint32_t null_count = 0;
};

// What a segment tells of a column without reading its values.
struct SegmentColumn {
  ColumnSpec spec;
  ZoneMap zone;
  DistinctSketch distinct;  // Of the values that are not NULL.
  // All values that occur, each once and without NULL; empty where there are too many.
  std::vector<Value> values;
  std::optional<BloomFilter> bloom;
  uint64_t plain_bytes = 0;  // As vectors hold the values.
  uint64_t encoded_bytes = 0;
  uint8_t encodings = 0;  // Of its pages: a bit for each PageEncoding.
};

// The encodings that such bits stand for, in words, by comma.
std::string EncodingNames(uint8_t encodings);

// The values of one column in one unit: what is known of them, and where they lie.
struct SegmentPage {
  ZoneMap zone;
  uint32_t block = 0;
  uint32_t offset = 0;
  uint32_t byte_count = 0;
  uint32_t checksum = 0;
};

// All that a descriptor says.
struct SegmentContents {
  SegmentOptions options;
  uint32_t row_count = 0;
  uint32_t block_count = 0;
  std::vector<SegmentColumn> columns;
  std::vector<std::vector<SegmentPage>> pages;  // By column and unit.
};

// The descriptor of a segment, decoded.
//
// Thread safety: all calls, from any thread. Lifetime: must outlive its ColumnReaders.
class Segment {
 public:
  // XX001 when the bytes are damaged, 0A000 when a newer version wrote them.
  static Result<Segment> Open(std::string_view descriptor);

  uint32_t row_count() const { return contents_.row_count; }
  CompressionMode mode() const { return contents_.options.mode; }
  // Of every unit but the last, which may have fewer.
  uint32_t unit_rows() const { return contents_.options.unit_rows; }
  uint32_t unit_count() const { return (row_count() + unit_rows() - 1) / unit_rows(); }
  uint32_t block_count() const { return contents_.block_count; }

  size_t column_count() const { return contents_.columns.size(); }
  const SegmentColumn& column(size_t index) const { return contents_.columns[index]; }
  std::optional<size_t> FindColumn(ColumnId id) const;
  const SegmentPage& page(size_t column, size_t unit) const {
    return contents_.pages[column][unit];
  }
  const ZoneMap& zone(size_t column, size_t unit) const { return page(column, unit).zone; }
  // The block that holds a column of a unit.
  uint32_t block_of(size_t column, size_t unit) const { return page(column, unit).block; }

  // The encoded column of a unit, out of the bytes of its block. XX001 when they are not what was
  // written: the first call for a page compares the checksum, later ones rely on it.
  Result<std::string_view> FindPage(size_t column, size_t unit, std::string_view block) const;

 private:
  explicit Segment(SegmentContents contents);

  SegmentContents contents_;
  // Whether a page's checksum was right, by column and unit.
  std::unique_ptr<std::atomic<bool>[]> is_checked_;
};

}  // namespace helios::column
