#include "storage/node/segments/segment_load.h"

#include <utility>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/segments/table_segments.h"

namespace helios::storage {
namespace {

constexpr uint64_t kFileBytesMax = uint64_t{64} << 20;
// The tracker is asked in steps.
constexpr size_t kReservationStepBytes = size_t{1} << 20;

Vector RowIdsOf(std::span<const std::string> keys) {
  Vector ids({type_oid::kInt8});
  for (size_t row = 0; row < keys.size(); ++row) {
    ids.Data<int64_t>()[row] = static_cast<int64_t>(LoadBigEndian<uint64_t>(keys[row].data()));
  }
  return ids;
}

}  // namespace

void SegmentLoad::Add(const Chunk& rows, std::span<const std::string> keys) {
  if (is_given_up_) return;
  if (Append(rows, keys).ok()) return;
  is_given_up_ = true;
  writer_.reset();
  files_.reset();
  segments_.clear();
  memory_.ReleaseAll();
}

Status SegmentLoad::Append(Chunk rows, std::span<const std::string> keys) {
  HELIOS_TRY(CountMemory(rows));
  if (table_->key_columns.empty()) rows.AddColumn(RowIdsOf(keys));
  for (size_t row = 0; row < keys.size();) {
    // Ranges meet, so that a scan finds nothing between them that it would have to ask the rows
    // for.
    if (writer_.has_value() && writer_->is_full()) HELIOS_TRY(End(keys[row]));
    if (!writer_.has_value()) Begin(keys[row]);
    const uint32_t first_row = writer_->row_count();
    const size_t taken = writer_->Append(rows, row);
    for (size_t index = 0; index < taken; ++index) {
      if ((first_row + index) % kVectorRowsMax == 0)
        record_.first_keys.push_back(keys[row + index]);
    }
    row += taken;
    // A unit is encoded once it is full.
    const uint32_t unit_rows = column::UnitRowsOf(table_->compression);
    if (first_row / unit_rows != writer_->row_count() / unit_rows) unit_bytes_ = 0;
  }
  last_key_ = keys.back();
  return Status::Ok();
}

Status SegmentLoad::CountMemory(const Chunk& rows) {
  unit_bytes_ += rows.ApproximateBytes();
  const size_t bytes = unit_bytes_ + (writer_.has_value() ? writer_->held_bytes() : 0);
  if (bytes <= memory_.bytes()) return Status::Ok();
  return memory_.Resize(bytes + kReservationStepBytes);
}

void SegmentLoad::Begin(const std::string& first_key) {
  std::vector<column::ColumnSpec> specs;
  for (const hidb::ColumnLayout& column : table_->columns) {
    specs.push_back({.id = column.id, .type = column.type, .physical = column.physical});
  }
  if (table_->key_columns.empty()) {
    specs.push_back({kRowIdColumnId, {type_oid::kInt8}, PhysicalType::kInt64});
  }
  writer_.emplace(*table_, std::move(specs));
  record_ = {.range = {first_key, {}}, .sort_key = table_->sort_key};
}

Status SegmentLoad::End(std::string end) {
  const bool is_large =
      writer_->row_count() >= (table_->keeps_rows ? kCopiedRowsMin : kSegmentRowsMin);
  column::EncodedSegment encoded;
  if (is_large) encoded = writer_->Finish();
  writer_.reset();
  unit_bytes_ = 0;
  if (!is_large) return Status::Ok();
  record_.range.end = std::move(end);
  record_.descriptor = std::move(encoded.descriptor);
  const uint64_t id = environment_.next_id();
  HELIOS_TRY(WriteBlocks(id, encoded.blocks));
  segments_.push_back({id, std::move(record_), environment_.hold_blocks(id)});
  return Status::Ok();
}

Status SegmentLoad::WriteBlocks(uint64_t segment, const std::vector<std::string>& blocks) {
  if (files_ == nullptr) files_ = environment_.loader.BeginLoad();
  if (file_bytes_ == 0 || file_bytes_ >= kFileBytesMax) {
    HELIOS_TRY(files_->BeginFile(kv::Family::kSegment));
    file_bytes_ = 0;
  }
  for (uint32_t number = 0; number < blocks.size(); ++number) {
    HELIOS_TRY(files_->Put(SegmentBlockKey(table_->space, segment, number), blocks[number]));
    file_bytes_ += blocks[number].size();
  }
  return Status::Ok();
}

std::vector<LoadedSegment> SegmentLoad::Finish() {
  if (is_given_up_) return {};
  if (writer_.has_value() && !End(KeyPrefixEnd(last_key_)).ok()) return {};
  if (files_ == nullptr) return {};
  const Result<bool> is_stored = files_->Finish();
  if (!is_stored.ok() || !*is_stored) return {};
  return std::move(segments_);
}

}  // namespace helios::storage
