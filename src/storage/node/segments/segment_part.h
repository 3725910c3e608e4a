#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/node/internal/outside_reader.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/segments/field_reader.h"
#include "storage/node/segments/table_segment.h"
#include "storage/node/segments/zone_filter.h"

namespace helios::storage {

// Reads the part of one segment that lies in a range, in vectors of up to kVectorRowsMax rows.
//
// Thread safety: none. Lifetime: shorter than that of all it is made of.
class SegmentPart {
 public:
  SegmentPart(const ScanEnvironment& environment, const hidb::ScanRequest& request,
              const ReadPoint& read_point, const ZoneFilter* zones,
              std::shared_ptr<TableSegment> segment);

  // False: the segment is worn by now.
  Result<bool> Open(const hidb::KeyRange& range, const std::vector<std::string>& own_keys);

  bool AtEnd() const { return row_ >= row_end_ && next_change_ == change_end_; }

  // The next rows, before any filter but the zone maps. `is_plain` says that they are the rows from
  // `first_row` on as the segment has them, and that `out` has no columns yet.
  struct Rows {
    bool is_plain = false;
    uint32_t first_row = 0;
    uint32_t row_count = 0;
    std::shared_ptr<Selection> chosen = nullptr;  // Only these of them; null: all.
  };
  Result<Rows> Next(Chunk* out);

  // Whether the zone maps leave any chance to the rows from `first_row` on, up to the next vector.
  bool MayPass(uint32_t first_row) const;

  // Column `index` of the request, of plain rows; `selection` null: of all.
  Status ReadColumn(size_t index, const Rows& rows, const Selection* selection, Vector* out);

  // The same for a field of a jsonb column. False: the segment has no columns of it.
  Result<bool> ReadField(FieldReader& field, const Rows& rows, const Selection* selection,
                         Vector* out);

  // The same for the rows' keys.
  Status ReadKeys(const Rows& rows, const Selection* selection, Vector* out);

 private:
  Status Decode(column::ColumnReader& reader, const Rows& rows, const Selection* selection,
                Vector* out);
  void Choose(Rows* rows) const;
  bool MayPassFilter(uint32_t unit) const;
  bool MayPassRowFilters(uint32_t unit) const;

  // Keys that the reader's transaction has written and not stored yet.
  Status AddOwn(const std::vector<std::string>& own_keys);

  // Rows of the segment up to `end` and changed ones between them, as many as fit a chunk.
  Status Merge(uint32_t end, Chunk* out);

  const ScanEnvironment& environment_;
  const hidb::ScanRequest& request_;
  const ReadPoint& read_point_;
  const ZoneFilter* const zones_;
  const std::shared_ptr<TableSegment> segment_;
  StoredBlocks blocks_;
  SegmentKeys keys_;
  std::vector<std::optional<size_t>> columns_;  // In the segment, by the request's.
  std::vector<std::optional<column::ColumnReader>> readers_;
  std::map<const FieldReader*, std::vector<column::ColumnReader>> field_readers_;
  // Changed rows come in chunks of their own: the segment has only fields of a wanted column.
  bool lacks_columns_ = false;
  uint32_t row_ = 0;
  uint32_t row_end_ = 0;
  std::vector<uint8_t>
      chosen_;  // Of a sorted segment: 1 for rows that are in the range, unchanged.
  std::shared_ptr<const ChangedKeyList> changed_;
  ChangedKeyList::const_iterator next_change_;
  ChangedKeyList::const_iterator change_end_;
  // For changed rows; made when first needed.
  std::unique_ptr<RowReader> rows_;
  std::optional<RowDecoder> decoder_;
  std::optional<OutsideReader> outside_;
};

}  // namespace helios::storage
