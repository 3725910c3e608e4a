#include "storage/node/columnar/version_segment.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/codec.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/segment_record.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {
namespace {

constexpr uint8_t kVersionsRecordFormat = 1;

Status DamagedVersionsRecord() {
  return Error(ErrorCode::kDataCorrupted).Message("the record of its rows is damaged");
}

bool HasColumnsOfVersions(const column::Segment& columns) {
  ColumnId last_id = 0;
  for (size_t index = 0; index < columns.column_count(); ++index) {
    const column::ColumnSpec& spec = columns.column(index).spec;
    if (spec.id == kRowIdColumnId && spec.physical != PhysicalType::kInt64) return false;
    if (spec.id == kIsVersionColumnId && spec.physical != PhysicalType::kBool) return false;
    if (IsTableColumn(spec.id) && std::exchange(last_id, spec.id) >= spec.id) return false;
  }
  return columns.FindColumn(kRowIdColumnId).has_value();
}

}  // namespace

std::string EncodeVersionsRecord(const VersionsRecord& record, std::string_view descriptor) {
  std::string bytes(1, kVersionsRecordFormat);
  AppendLittleEndian<uint64_t>(&bytes, record.version);
  AppendLittleEndian<uint32_t>(&bytes, record.writer);
  AppendLittleEndian<uint32_t>(&bytes, record.version_count);
  AppendLengthPrefixed(&bytes, descriptor);
  for (const uint64_t row_id : record.first_row_ids) AppendVarint(&bytes, row_id);
  AppendVarint(&bytes, record.last_row_id);
  return bytes;
}

Result<std::shared_ptr<const VersionSegment>> VersionSegment::Open(hidb::SpaceId space, uint64_t id,
                                                                   std::string_view record) {
  ByteReader from(record);
  HELIOS_TRY(const uint8_t format, from.LittleEndian<uint8_t>());
  if (format != kVersionsRecordFormat) return DamagedVersionsRecord();
  VersionsRecord versions;
  HELIOS_TRY(versions.version, from.LittleEndian<uint64_t>());
  HELIOS_TRY(versions.writer, from.LittleEndian<uint32_t>());
  HELIOS_TRY(versions.version_count, from.LittleEndian<uint32_t>());
  HELIOS_TRY(const std::string_view descriptor, from.LengthPrefixed());
  HELIOS_TRY(column::Segment columns, column::Segment::Open(descriptor));
  for (size_t row = 0; row < columns.row_count(); row += kVectorRowsMax) {
    HELIOS_TRY(versions.first_row_ids.emplace_back(), from.Varint());
  }
  HELIOS_TRY(versions.last_row_id, from.Varint());
  if (!from.empty() || columns.row_count() == 0 || !HasColumnsOfVersions(columns)) {
    return DamagedVersionsRecord();
  }
  VersionSegment segment{space, id, std::move(versions), std::move(columns)};
  segment.first_key = segment.StoredKey(segment.record.first_row_ids.front());
  segment.last_key = segment.StoredKey(segment.record.last_row_id);
  return std::make_shared<const VersionSegment>(std::move(segment));
}

std::string VersionSegment::StoredKey(uint64_t row_id) const {
  std::string key = SpacePrefix(space);
  AppendBigEndian<uint64_t>(&key, row_id);
  AppendVersion(&key, record.version);
  return key;
}

std::string VersionSegment::RecordKey() const {
  return SegmentBlockKey(space, id, kVersionsRecordNumber);
}

uint64_t VersionSegment::BytesBetween(std::string_view begin, std::string_view end) const {
  if (last_key < begin || end <= first_key || end <= begin) return 0;
  const auto vector_at = [this](std::string_view key) {
    return std::ranges::partition_point(record.first_row_ids,
                                        [&](uint64_t row_id) { return StoredKey(row_id) < key; });
  };
  uint64_t byte_count = 0;
  for (size_t index = 0; index < columns.column_count(); ++index) {
    byte_count += columns.column(index).encoded_bytes;
  }
  return byte_count * static_cast<uint64_t>(vector_at(end) - vector_at(begin)) /
         record.first_row_ids.size();
}

TableVersions::TableVersions(VersionSegmentList segments, Status damage)
    : segments_(std::move(segments)), damage_(std::move(damage)) {
  std::ranges::sort(segments_, {}, &VersionSegment::first_key);
  for (const std::shared_ptr<const VersionSegment>& segment : segments_) {
    const auto run = std::ranges::find_if(runs_, [&](const VersionSegmentList& candidate) {
      return candidate.back()->last_key < segment->first_key;
    });
    (run == runs_.end() ? runs_.emplace_back() : *run).push_back(segment);
  }
}

// A load writes no other versions between the rows of one of its segments.
bool TableVersions::Holds(std::string_view stored_key) const {
  return std::ranges::any_of(runs_, [stored_key](const VersionSegmentList& run) {
    const auto segment = std::ranges::lower_bound(run, stored_key, {}, &VersionSegment::last_key);
    return segment != run.end() && (*segment)->first_key <= stored_key &&
           (*segment)->record.version == VersionOf(stored_key);
  });
}

}  // namespace helios::storage
