#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/codec/row_codec.h"
#include "storage_api/scan.h"

namespace helios::storage {

// A field of a jsonb column that a segment also has as columns (field_shredder.h).
struct ShreddedField {
  ColumnId column = 0;
  std::vector<std::string> path;
};

// What a segment is, besides its blocks. docs/formats/kv.md has the bytes.
struct SegmentRecord {
  hidb::KeyRange range;
  Timestamp made_at = 0;                // The snapshot whose rows it has.
  std::vector<std::string> first_keys;  // Of every kVectorRowsMax rows.
  // Columns that its rows have, and the segment does not: their values lie outside the rows, or
  // it was made without knowing them.
  std::vector<ColumnId> left_out;
  std::string descriptor;  // For column::Segment.
  // What it was made for. Its rows may yet lie in the order of their keys: table_segment.h.
  std::vector<hidb::SortKeyPart> sort_key;
  std::vector<ShreddedField> fields = {};
};
std::string EncodeSegmentRecord(const SegmentRecord& record);
Result<SegmentRecord> DecodeSegmentRecord(std::string_view bytes);

// The keys of a segment that had a version above its snapshot, up to a moment.
struct ChangesRecord {
  Timestamp up_to = 0;
  std::vector<std::string> keys;
};
std::string EncodeChangesRecord(const ChangesRecord& record);
Result<ChangesRecord> DecodeChangesRecord(std::string_view bytes);

// That the row store may have stubs of the segment's rows, and how their keys are made.
struct StubsRecord {
  bool is_emptied = false;            // All rows that it can hold have been replaced.
  std::vector<ColumnId> key_columns;  // Of the primary key; empty: rows have an id as key.
};
std::string EncodeStubsRecord(const StubsRecord& record);
Result<StubsRecord> DecodeStubsRecord(std::string_view bytes);

// Where blocks and records of a segment lie. No block has a number as high as the records'.
std::string SegmentPrefix(hidb::SpaceId space, uint64_t segment);
std::string SegmentBlockKey(hidb::SpaceId space, uint64_t segment, uint32_t block);
inline constexpr uint32_t kSegmentRecordNumber = 0xffffffff;
inline constexpr uint32_t kChangesRecordNumber = 0xfffffffe;
inline constexpr uint32_t kStubsRecordNumber = 0xfffffffd;
inline constexpr uint32_t kVersionsRecordNumber = 0xfffffffc;

}  // namespace helios::storage
