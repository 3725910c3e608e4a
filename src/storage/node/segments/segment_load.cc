#include "storage/node/segments/segment_load.h"

#include <algorithm>
#include <utility>

#include "common/base/codec.h"
#include "storage/column/adopt_columns.h"
#include "storage/node/segments/table_segments.h"

namespace helios::storage {
namespace {

constexpr uint64_t kFileBytesMax = uint64_t{64} << 20;
// The tracker is asked in steps.
constexpr size_t kReservationStepBytes = size_t{1} << 20;
// So much a segment of versions may take when the tracker has no room.
constexpr size_t kUncountedSegmentBytes = size_t{4} << 20;

}  // namespace

Status SegmentFiles::Add(LoadedSegment segment, const std::vector<std::string>& blocks) {
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(status_);
  segment.id = environment_.next_id();
  segment.blocks = environment_.hold_blocks(segment.id);
  status_ = Write(segment.id, blocks);
  segments_.push_back(std::move(segment));
  return status_;
}

Status SegmentFiles::Write(uint64_t segment, const std::vector<std::string>& blocks) {
  if (files_ == nullptr) files_ = environment_.loader.BeginLoad();
  if (file_bytes_ == 0 || file_bytes_ >= kFileBytesMax) {
    HELIOS_TRY(files_->BeginFile(kv::Family::kSegment));
    file_bytes_ = 0;
  }
  for (uint32_t number = 0; number < blocks.size(); ++number) {
    HELIOS_TRY(files_->Put(SegmentBlockKey(table_, segment, number), blocks[number]));
    file_bytes_ += blocks[number].size();
  }
  return Status::Ok();
}

Result<std::vector<LoadedSegment>> SegmentFiles::Finish() {
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(status_);
  HELIOS_TRY(const bool is_stored, files_ == nullptr ? Result<bool>(true) : files_->Finish());
  if (is_stored) return std::move(segments_);
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not load column segments between those that others write")
      .Hint("The transaction might succeed if retried.");
}

Status SegmentLoad::Add(LoadRows rows) {
  HELIOS_TRY(CountMemory(rows));
  if (AddsRowIds()) rows.values.AddColumn(RowIdsOf(rows.keys, rows.count()));
  for (size_t row = 0; row < rows.count();) {
    // Ranges meet, so that a scan finds nothing between them that it would have to ask the rows
    // for.
    if (writer_.has_value() && writer_->is_full()) HELIOS_TRY(End(std::string(rows.key(row))));
    if (!writer_.has_value()) Begin();
    const size_t end = row + writer_->Append(rows.values, row);
    if (end > row) NoteTaken(rows, row, end);
    row = end;
  }
  return Status::Ok();
}

void SegmentLoad::NoteTaken(const LoadRows& rows, size_t begin, size_t end) {
  const size_t first_row = writer_->row_count() - (end - begin);
  std::vector<std::string>& first_keys = segment_.record.first_keys;
  if (const size_t next = first_keys.size() * kVectorRowsMax; next < writer_->row_count()) {
    first_keys.emplace_back(rows.key(begin + next - first_row));
  }
  // A unit is encoded once it is full.
  const uint32_t unit_rows = column::UnitRowsOf(table_->compression);
  if (first_row / unit_rows != writer_->row_count() / unit_rows) unit_bytes_ = 0;
  if (versions_ == Versions::kNone) return;

  VersionsRecord& versions = segment_.versions;
  if (versions.first_row_ids.size() < first_keys.size()) {
    versions.first_row_ids.push_back(LoadBigEndian<uint64_t>(first_keys.back().data()));
  }
  versions.last_row_id = LoadBigEndian<uint64_t>(rows.key(end - 1).data());
  if (versions_ == Versions::kAll) {
    versions.version_count = writer_->row_count();
    return;
  }
  const Vector& marks = rows.values.column(table_->columns.size());
  for (size_t row = begin; row < end; ++row) versions.version_count += marks.At<uint8_t>(row);
}

Status SegmentLoad::CountMemory(const LoadRows& rows) {
  unit_bytes_ += rows.byte_count;
  const size_t bytes = unit_bytes_ + (writer_.has_value() ? writer_->held_bytes() : 0);
  if (bytes <= memory_.bytes()) return Status::Ok();
  // The next rows need room too, on their way here.
  Status reserved = memory_.Resize(bytes + kReservationStepBytes + 2 * rows.byte_count);
  if (reserved.ok()) reserved = memory_.Resize(bytes + kReservationStepBytes);
  if (reserved.ok() || versions_ == Versions::kNone) return reserved;
  // Versions cannot be given up. They get smaller segments.
  const bool ends = writer_.has_value() && !unchanged_.has_value() &&
                    bytes > memory_.bytes() + kUncountedSegmentBytes;
  return ends ? End(std::string(rows.key(0))) : Status::Ok();
}

void SegmentLoad::Begin() {
  std::vector<column::ColumnSpec> specs;
  for (const hidb::ColumnLayout& column : table_->columns) {
    specs.push_back({.id = column.id, .type = column.type, .physical = column.physical});
  }
  if (versions_ == Versions::kMarked) {
    specs.push_back({kIsVersionColumnId, {type_oid::kBool}, PhysicalType::kBool});
  }
  if (AddsRowIds()) {
    specs.push_back({kRowIdColumnId, {type_oid::kInt8}, PhysicalType::kInt64});
  }
  writer_.emplace(*table_, std::move(specs));
  segment_ = {.record = {.range = {range_begin_, {}}, .sort_key = table_->sort_key}};
}

Status SegmentLoad::AddUnchanged(const Unchanged& unchanged, column::EncodedSegment* encoded) {
  const TableSegment& old = *unchanged.segment;
  std::vector<column::AdoptedColumn> adopted;
  const auto adopt = [&](ColumnId old_id, ColumnId id) {
    if (const auto column = old.columns.FindColumn(old_id)) adopted.push_back({*column, id});
  };
  adopt(kRowIdColumnId, kRowIdColumnId);
  for (const ColumnId id : unchanged.columns) adopt(id, id);
  std::vector<ShreddedField>& fields = segment_.record.fields;
  for (size_t field = 0; field < old.fields.size(); ++field) {
    if (std::ranges::count(unchanged.columns, old.fields[field].column) == 0) continue;
    adopt(TypedColumnOf(field), TypedColumnOf(fields.size()));
    adopt(UntypedColumnOf(field), UntypedColumnOf(fields.size()));
    fields.push_back(old.fields[field]);
  }
  StoredBlocks blocks(unchanged.store, table_->space, old.id);
  return NameSegment(table_->space, old.id,
                     column::AdoptColumns(old.columns, blocks, adopted, encoded));
}

Status SegmentLoad::End(std::string range_end) {
  if (!writer_.has_value()) return Status::Ok();
  const bool is_kept =
      segment_.versions.version_count > 0 || writer_->row_count() >= kCopiedRowsMin;
  column::EncodedSegment encoded;
  if (is_kept) encoded = writer_->Finish();
  segment_.record.fields = writer_->fields();
  writer_.reset();
  unit_bytes_ = 0;
  range_begin_ = range_end;
  if (!is_kept) return Status::Ok();
  if (unchanged_.has_value()) HELIOS_TRY(AddUnchanged(*unchanged_, &encoded));
  segment_.record.range.end = std::move(range_end);
  segment_.record.descriptor = std::move(encoded.descriptor);
  return files_.Add(std::move(segment_), encoded.blocks);
}

}  // namespace helios::storage
