#include "storage/node/segments/stub_reader.h"

#include <utility>
#include <vector>

#include "storage/node/segments/segment_rows.h"
#include "storage/node/segments/segment_store.h"

namespace helios::storage {

StubReader::StubReader(kv::KvStore& store, const SegmentStore* segments, hidb::SpaceId table,
                       Needs needs)
    : store_(store), segments_(segments), table_(table), needs_(needs) {}
StubReader::~StubReader() { Close(); }

void StubReader::Close() {
  // Others may want other columns.
  if (rows_ != nullptr && rows_->has_all_columns()) segments_->open_rows().Give(std::move(rows_));
  rows_.reset();
}

Result<std::string_view> StubReader::Read(std::string_view key, Timestamp version) {
  const bool is_open =
      rows_ != nullptr && holders_->replaced->empty() && rows_->segment().MayHold(key, version);
  if (!is_open) HELIOS_TRY(Open(key, version));
  HELIOS_TRY(const std::optional<std::string_view> row, rows_->Find(key));
  if (row.has_value()) return *row;
  return Error(ErrorCode::kDataCorrupted)
      .Message("column segment {} of table {} lacks a row", rows_->segment().id, table_)
      .Hint("Restore the data directory from a backup.");
}

// Segments that were made since the last look may be missing. What is found without them is right
// all the same.
Status StubReader::Open(std::string_view key, Timestamp version) {
  std::shared_ptr<const TableSegment> segment;
  if (holders_ != nullptr) segment = holders_->Find(key, version);
  if (segment == nullptr && segments_ != nullptr) {
    holders_ = std::make_unique<RowHolders>(segments_->HoldersOf(table_));
    segment = holders_->Find(key, version);
  }
  if (segment == nullptr) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("the column segment of a row of table {} is missing or damaged", table_)
        .Hint("Restore the data directory from a backup.");
  }
  if (rows_ != nullptr && &rows_->segment() == segment.get()) return Status::Ok();
  Close();
  // Of a sorted segment much stays decoded. Of others it is a vector of rows, and open ones serve.
  const bool is_part = segment->is_sorted && needs_.columns != nullptr;
  std::vector<ColumnId> columns;
  if (is_part) {
    for (const RowColumn& column : *needs_.columns) columns.push_back(column.id);
  } else {
    rows_ = segments_->open_rows().Take(*segment, key);
  }
  if (rows_ == nullptr) {
    rows_ = std::make_unique<SegmentRows>(store_, table_, std::move(segment),
                                          is_part ? &columns : nullptr);
  }
  rows_->CountSorted(needs_.memory);
  return Status::Ok();
}

}  // namespace helios::storage
