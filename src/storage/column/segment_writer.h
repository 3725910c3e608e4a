#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/base/compression_mode.h"
#include "common/types/codec/row_codec.h"
#include "common/types/type.h"
#include "common/types/vector.h"

namespace helios::column {

// Units of a segment at most, and the rows of one: a multiple of kVectorRowsMax in these bounds.
inline constexpr uint32_t kUnitCountMax = 16;
inline constexpr uint32_t kUnitRowsMin = 4096;
inline constexpr uint32_t kUnitRowsDefault = 8192;
inline constexpr uint32_t kUnitRowsMax = 32768;
constexpr bool IsUnitRows(uint32_t row_count) {
  return row_count >= kUnitRowsMin && row_count <= kUnitRowsMax && row_count % kVectorRowsMax == 0;
}

// What suits the mode, unless the table's owner wants something else: nobody looks for single rows
// in an archive, and ZSTD finds more in larger units.
constexpr uint32_t UnitRowsOf(CompressionMode mode) {
  return mode == CompressionMode::kArchiveHigh ? kUnitRowsMax : kUnitRowsDefault;
}

struct ColumnSpec {
  ColumnId id = 0;
  SqlType type;
  PhysicalType physical = PhysicalType::kInt32;  // Of a numeric: kVarlen.
  // Whether values are looked up by equality often enough to keep a bloom filter of 10 bits for
  // each distinct value. Others get one only where it costs next to nothing.
  bool has_lookups = false;
};

struct SegmentOptions {
  CompressionMode mode = CompressionMode::kQueryLow;
  uint32_t unit_rows = kUnitRowsDefault;
};

// A finished segment. The descriptor is small, for Segment::Open; the blocks hold the values.
struct EncodedSegment {
  std::string descriptor;
  std::vector<std::string> blocks;  // By number, about 64 KiB each.
};

// Encodes rows, in the order in which they come, into one segment. A unit is encoded as soon as it
// is full, so that memory holds one unit of plain values and the encoded bytes before it.
//
// Thread safety: none.
class SegmentWriter {
 public:
  // Requires: column ids that differ, and unit_rows as the constants above allow.
  SegmentWriter(std::vector<ColumnSpec> columns, SegmentOptions options);
  ~SegmentWriter();
  SegmentWriter(const SegmentWriter&) = delete;
  SegmentWriter& operator=(const SegmentWriter&) = delete;

  // Takes the rows of `chunk` from `first_row` on until the segment is full, and returns how many
  // it took. Columns may have any kind, and numerics any form.
  // Requires: the chunk's columns are those of the constructor, in its order.
  size_t Append(const Chunk& chunk, size_t first_row = 0);

  uint32_t row_count() const;
  // After kUnitCountMax units, or some 256 MB of strings in one unit.
  bool is_full() const;
  // Of the units that are encoded so far.
  size_t encoded_bytes() const;

  // Ends the segment; the writer can take no more. It gets none of the columns in `left_out`.
  // Requires: row_count() > 0.
  EncodedSegment Finish(std::span<const ColumnId> left_out = {});

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace helios::column
