#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "common/types/compare.h"
#include "common/types/vector.h"
#include "storage/column/segment_writer.h"
#include "storage/node/segments/field_shredder.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Whether the table's segments get columns for fields of jsonb. Not where its owner wants them
// small.
inline bool ShredsFields(const hidb::TableLayout& table) {
  return table.keeps_rows && table.compression <= CompressionMode::kQueryHigh;
}

// Writes the rows of one column segment in the order of the table's sort key. Without a sort key
// they are written as they come.
//
// Rows that are to be sorted wait in memory, up to a bound. If too few fit below it, or they
// already come in the right order, the segment is not sorted (see table_segment.h).
//
// Thread safety: none.
class SortingWriter {
 public:
  // `columns`: as the rows have them, row ids included. `large`: jsonb columns of which the
  // segment gets only the fields.
  SortingWriter(const hidb::TableLayout& table, std::vector<column::ColumnSpec> columns,
                std::vector<ColumnId> large = {});

  // Takes rows from `first_row` on until the segment is full, and returns how many it took.
  // Requires: rows in the order of their keys, also from call to call.
  size_t Append(const Chunk& rows, size_t first_row = 0);
  uint32_t row_count() const;
  bool is_full() const;
  // What it holds in memory besides the last unit.
  size_t held_bytes() const;

  std::vector<ShreddedField> fields() const;

  // As of column::SegmentWriter. The fields of columns that are left out have no columns either.
  column::EncodedSegment Finish(std::span<const ColumnId> left_out = {});

 private:
  struct Part {
    size_t column;  // In columns_.
    SortOrder order;
  };
  size_t AppendShredded(const Chunk& rows, size_t first_row);
  void TakeRows(const Chunk& rows, size_t first_row, size_t count);
  void WriteUnsorted();
  void WriteSorted(const std::vector<uint32_t>& order);
  std::vector<uint32_t> FindOrder() const;

  std::vector<column::ColumnSpec> columns_;
  const std::vector<ColumnId> large_;
  const bool shreds_fields_;
  std::optional<FieldShredder> shredder_;  // Made for the first rows.
  const column::SegmentOptions options_;
  std::vector<ColumnId> key_columns_;  // By which rows are found.
  std::vector<Part> parts_;            // Of the sort key.
  std::vector<Chunk> held_;            // Rows to be sorted; all chunks but the last are full.
  size_t held_bytes_ = 0;
  uint32_t held_count_ = 0;
  bool is_full_ = false;
  // None: rows are held.
  std::optional<column::SegmentWriter> writer_;
};

}  // namespace helios::storage
