#include "storage/node/segments/segment_record.h"

#include "common/base/codec.h"

namespace helios::storage {
namespace {

constexpr uint8_t kRecordVersion = 1;
// Of what a segment is, when its table has a sort key.
constexpr uint8_t kSortedRecordVersion = 2;
// The same with fields of jsonb columns.
constexpr uint8_t kShreddedRecordVersion = 3;

// Flags of a part of the sort key.
constexpr uint8_t kIsDescending = 1;
constexpr uint8_t kHasNullsFirst = 2;

Status UnknownVersion(uint8_t version) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("record of a column segment has format {}, which this server does not know",
               version);
}

Status CheckVersion(ByteReader* from) {
  HELIOS_TRY(const uint8_t version, from->LittleEndian<uint8_t>());
  return version == kRecordVersion ? Status::Ok() : UnknownVersion(version);
}

void AppendKeys(const std::vector<std::string>& keys, std::string* out) {
  AppendVarint(out, keys.size());
  for (const std::string& key : keys) AppendLengthPrefixed(out, key);
}

Result<std::vector<std::string>> ReadKeys(ByteReader* from) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  std::vector<std::string> keys;
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(const std::string_view key, from->LengthPrefixed());
    keys.emplace_back(key);
  }
  return keys;
}

void AppendColumns(const std::vector<ColumnId>& columns, std::string* out) {
  AppendVarint(out, columns.size());
  for (const ColumnId column : columns) AppendVarint(out, column);
}

Result<std::vector<ColumnId>> ReadColumns(ByteReader* from) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  std::vector<ColumnId> columns;
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(const uint64_t column, from->Varint());
    columns.push_back(static_cast<ColumnId>(column));
  }
  return columns;
}

void AppendSortKey(const std::vector<hidb::SortKeyPart>& sort_key, std::string* out) {
  AppendVarint(out, sort_key.size());
  for (const hidb::SortKeyPart& part : sort_key) {
    AppendVarint(out, part.column);
    out->push_back(static_cast<char>((part.descending ? kIsDescending : 0) |
                                     (part.nulls_first ? kHasNullsFirst : 0)));
  }
}

Result<std::vector<hidb::SortKeyPart>> ReadSortKey(ByteReader* from) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  std::vector<hidb::SortKeyPart> sort_key;
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(const uint64_t column, from->Varint());
    HELIOS_TRY(const uint8_t flags, from->LittleEndian<uint8_t>());
    sort_key.push_back({static_cast<uint16_t>(column), (flags & kIsDescending) != 0,
                        (flags & kHasNullsFirst) != 0});
  }
  return sort_key;
}

}  // namespace

std::string EncodeSegmentRecord(const SegmentRecord& record) {
  uint8_t version = record.sort_key.empty() ? kRecordVersion : kSortedRecordVersion;
  if (!record.fields.empty()) version = kShreddedRecordVersion;
  std::string out(1, static_cast<char>(version));
  AppendLittleEndian<uint64_t>(&out, record.made_at);
  AppendLengthPrefixed(&out, record.range.begin);
  AppendLengthPrefixed(&out, record.range.end);
  AppendKeys(record.first_keys, &out);
  AppendColumns(record.left_out, &out);
  AppendLengthPrefixed(&out, record.descriptor);
  if (version >= kSortedRecordVersion) AppendSortKey(record.sort_key, &out);
  for (const ShreddedField& field : record.fields) {
    AppendVarint(&out, field.column);
    AppendKeys(field.path, &out);
  }
  return out;
}

Result<SegmentRecord> DecodeSegmentRecord(std::string_view bytes) {
  ByteReader from(bytes);
  HELIOS_TRY(const uint8_t version, from.LittleEndian<uint8_t>());
  if (version < kRecordVersion || version > kShreddedRecordVersion) return UnknownVersion(version);
  SegmentRecord record;
  HELIOS_TRY(record.made_at, from.LittleEndian<uint64_t>());
  HELIOS_TRY(record.range.begin, from.LengthPrefixed());
  HELIOS_TRY(record.range.end, from.LengthPrefixed());
  HELIOS_TRY(record.first_keys, ReadKeys(&from));
  HELIOS_TRY(record.left_out, ReadColumns(&from));
  HELIOS_TRY(record.descriptor, from.LengthPrefixed());
  if (version >= kSortedRecordVersion) {
    HELIOS_TRY(record.sort_key, ReadSortKey(&from));
  }
  while (version == kShreddedRecordVersion && !from.empty()) {
    HELIOS_TRY(const uint64_t column, from.Varint());
    HELIOS_TRY(std::vector<std::string> path, ReadKeys(&from));
    record.fields.push_back({static_cast<ColumnId>(column), std::move(path)});
  }
  return record;
}

std::string EncodeChangesRecord(const ChangesRecord& record) {
  std::string out(1, static_cast<char>(kRecordVersion));
  AppendLittleEndian<uint64_t>(&out, record.up_to);
  AppendKeys(record.keys, &out);
  return out;
}

Result<ChangesRecord> DecodeChangesRecord(std::string_view bytes) {
  ByteReader from(bytes);
  HELIOS_TRY(CheckVersion(&from));
  ChangesRecord record;
  HELIOS_TRY(record.up_to, from.LittleEndian<uint64_t>());
  HELIOS_TRY(record.keys, ReadKeys(&from));
  return record;
}

std::string EncodeStubsRecord(const StubsRecord& record) {
  std::string out(1, static_cast<char>(kRecordVersion));
  out.push_back(static_cast<char>(record.is_emptied ? 1 : 0));
  AppendColumns(record.key_columns, &out);
  return out;
}

Result<StubsRecord> DecodeStubsRecord(std::string_view bytes) {
  ByteReader from(bytes);
  HELIOS_TRY(CheckVersion(&from));
  StubsRecord record;
  HELIOS_TRY(const uint8_t is_emptied, from.LittleEndian<uint8_t>());
  record.is_emptied = is_emptied != 0;
  HELIOS_TRY(record.key_columns, ReadColumns(&from));
  return record;
}

std::string SegmentPrefix(hidb::SpaceId space, uint64_t segment) {
  std::string key;
  AppendBigEndian<uint32_t>(&key, space);
  AppendBigEndian<uint64_t>(&key, segment);
  return key;
}

std::string SegmentBlockKey(hidb::SpaceId space, uint64_t segment, uint32_t block) {
  std::string key = SegmentPrefix(space, segment);
  AppendBigEndian<uint32_t>(&key, block);
  return key;
}

}  // namespace helios::storage
