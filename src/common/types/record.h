#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"
#include "common/types/vector.h"

namespace helios {

struct TextFormat;

// The most fields that a record can have.
inline constexpr size_t kRecordFieldsMax = 1664;

// How deep records may lie in one another: what prints, compares and hashes values recurses over
// them.
inline constexpr int kRecordDepthMax = 1000;

// Tells an encoded record from an array, which has no such number of dimensions.
inline bool IsRecord(std::string_view bytes) {
  return !bytes.empty() && static_cast<uint8_t>(bytes[0]) == 0xff;
}

// A record (row value) inside kVarlen bytes: u8 0xff, u16 field count, then per field its OID
// (u32), a byte for the physical type (0xff: NULL), and the fixed bytes or a u32 length and bytes.
// A record without a type of its own may end with the names of its fields, each a u8 length and
// bytes; such records are never at rest.
class RecordBuilder {
 public:
  explicit RecordBuilder(uint16_t field_count);
  // Adds the next field.
  void AddFrom(const Vector& vector, size_t row);
  void AddNull(Oid type);
  // `names`: of EncodeFieldNames, for as many fields as announced. After the last field.
  void AddNames(std::string_view names) { bytes_.append(names); }
  // Requires: as many fields added as announced.
  std::string Finish() &&;

 private:
  std::string bytes_;
  uint16_t missing_count_;
};

// The end of a record whose fields have these names; empty when they are called f1, f2, ... as
// those of ROW(...), which needs no words.
std::string EncodeFieldNames(std::span<const std::string> names);

// Reads fields from front to back.
class RecordReader {
 public:
  struct Field {
    Oid type = kInvalidOid;
    PhysicalType physical = PhysicalType::kInt32;
    bool is_null = true;
    std::string_view bytes;  // The raw fixed bytes, or the varlen value.
  };
  // Requires: bytes of a RecordBuilder. Malformed bytes read as a record without fields.
  explicit RecordReader(std::string_view bytes);
  uint16_t field_count() const { return static_cast<uint16_t>(fields_.size()); }
  const Field& field(size_t index) const { return fields_[index]; }
  // Of each field; empty: the record does not tell.
  std::vector<std::string_view> FieldNames() const;
  // Writes field `index` into a vector. XX000 when the vector's values lie otherwise than the
  // field.
  Status Load(size_t index, Vector* out, size_t row) const;

 private:
  std::vector<Field> fields_;
  std::string_view names_;
};

// Whether values of the type are records or arrays, which may hold records.
bool MayHoldRecords(Oid type);
// 54001 when records lie deeper in this one than kRecordDepthMax. Whoever makes records of records
// asks.
Status CheckRecordDepth(std::string_view record);

// `(1,"a b",)`; wire form: count, then OID, length and bytes a field.
Status FormatRecordText(std::string_view record, const TextFormat& format, std::string* out);
// `declared`: the fields of the composite type, whose domains the record does not tell; may be
// empty.
Status FormatRecordBinary(std::string_view record, const std::vector<SqlType>& declared,
                          const TextFormat& format, std::string* out);
// A value of a composite type with all its fields: one that was stored before attributes were added
// gets NULLs for them. The result is `record` or lies in `scratch`.
std::string_view CompleteRecord(std::string_view record, const std::vector<SqlType>& fields,
                                std::string* scratch);
// Input of a composite type needs its fields' types.
Result<std::string> ParseRecordText(const std::vector<SqlType>& fields, std::string_view text,
                                    const TextFormat& format);
Result<std::string> ParseRecordBinary(const std::vector<SqlType>& fields, std::string_view bytes,
                                      const TextFormat& format);
// Field by field; NULL sorts last. Fields of different types sort by type, then a shorter record is
// less.
int CompareRecords(std::string_view left, std::string_view right);
// How many fields are equal before the first that differs.
size_t EqualFieldCount(std::string_view left, std::string_view right);
uint64_t HashRecord(std::string_view record);

}  // namespace helios
