#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/growing_reservation.h"
#include "common/types/codec/row_codec.h"
#include "storage/column/column_reader.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {

// Gives whole rows of a segment, encoded as the row store has them. Rows that lie close together
// are decoded together.
//
// Thread safety: none. Lifetime: shorter than the store's.
class SegmentRows {
 public:
  // `columns`: rows get only those of these that they have, and their writer; null: all columns.
  // Requires: segment->row_layout.
  SegmentRows(kv::KvStore& store, hidb::SpaceId table, std::shared_ptr<const TableSegment> segment,
              const std::vector<ColumnId>* columns = nullptr);

  const TableSegment& segment() const { return *segment_; }
  bool has_all_columns() const { return has_all_columns_; }
  // Where the last row's key was found.
  uint32_t unit() const { return sought_.position / segment_->columns.unit_rows(); }
  // None: the segment has no row with this key. Valid until the next call.
  Result<std::optional<std::string_view>> Find(std::string_view key);
  // The bytes that Find would give for a row with the values of this one. What the row lacks has
  // been added to `table` later. Requires: has_all_columns().
  Result<std::string> Recode(const hidb::TableLayout& table, std::string_view row);
  // In a sorted segment, rows with neighbouring keys lie far apart. So everything that is decoded
  // stays in memory, until ForgetSorted, and `memory` counts it. If there is no room for more, rows
  // are decoded one by one, which takes longer. Null: nobody counts.
  void CountSorted(MemoryTracker* memory);
  // Frees it.
  void ForgetSorted();

 private:
  // A vector of the segment.
  struct Part {
    std::vector<Vector> columns;  // Empty: not decoded.
    int single_count = 0;         // Rows that were read one by one.
  };

  Status ReadPart(uint32_t first_row, Part* part);
  Part* FindPart(uint32_t first_row);
  Status ReadOne(uint32_t position);
  void Encode(const std::vector<Vector>& columns, size_t row, std::string* out);

  const std::shared_ptr<const TableSegment> segment_;
  const hidb::SpaceId table_;
  const bool has_all_columns_;
  StoredBlocks blocks_;
  SegmentKeys keys_;
  // Of the row's columns, and of its writer behind them.
  std::vector<column::ColumnReader> readers_;
  std::vector<column::ColumnSpec> specs_;
  std::vector<uint32_t> stored_;  // Columns in stored form (common/types/codec/row_codec.h).
  RowEncoder encoder_;
  std::optional<RowDecoder> decoder_;  // For Recode.
  ChangedKey sought_;
  std::string row_;
  // By first row. Of a segment that is not sorted: the one that was decoded last, and the one from
  // which single rows were read since.
  std::map<uint32_t, Part> parts_;
  std::optional<GrowingReservation> held_;  // Of the parts of a sorted segment.
  bool has_room_ = true;
  std::vector<Vector> one_;
};

}  // namespace helios::storage
