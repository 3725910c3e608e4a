#include "query/session/changes/entries.h"

#include <utility>

namespace helios::compute {

namespace {

constexpr uint8_t kSealOfNoTransaction = 1;
constexpr uint8_t kColumnIsIdentity = 1;
constexpr uint8_t kColumnIsKey = 2;
constexpr uint8_t kColumnIsGenerated = 4;
constexpr uint8_t kColumnIsNotNull = 8;
constexpr uint8_t kColumnHasValueType = 16;

void AppendChangedType(SqlType type, std::string* out) {
  AppendVarint(out, type.oid);
  AppendVarint(out, static_cast<uint32_t>(type.typmod) + 1);
}

Result<SqlType> ReadChangedType(ByteReader* reader) {
  HELIOS_TRY(const uint64_t oid, reader->Varint());
  HELIOS_TRY(const uint64_t modifier, reader->Varint());
  return SqlType{static_cast<Oid>(oid), static_cast<int32_t>(modifier - 1)};
}

Result<ChangedColumn> ReadChangedColumn(ByteReader* reader) {
  ChangedColumn column;
  HELIOS_TRY(const uint64_t number, reader->Varint());
  column.number = static_cast<int16_t>(number);
  HELIOS_TRY(column.name, reader->LengthPrefixed());
  HELIOS_TRY(const uint8_t bits, reader->BigEndian<uint8_t>());
  column.is_identity = (bits & kColumnIsIdentity) != 0;
  column.is_key = (bits & kColumnIsKey) != 0;
  column.is_generated = (bits & kColumnIsGenerated) != 0;
  column.not_null = (bits & kColumnIsNotNull) != 0;
  HELIOS_TRY(const uint8_t physical, reader->BigEndian<uint8_t>());
  if (physical > static_cast<uint8_t>(PhysicalType::kVarlen)) {
    return Error(ErrorCode::kDataCorrupted).Message("malformed column in the change log");
  }
  column.physical = static_cast<PhysicalType>(physical);
  HELIOS_TRY(column.type, ReadChangedType(reader));
  column.value_type = column.type;
  if ((bits & kColumnHasValueType) != 0) {
    HELIOS_TRY(column.value_type, ReadChangedType(reader));
  }
  return column;
}

}  // namespace

void BeginChangeEntry(ChangeEntry kind, uint8_t bits, Oid oid, std::string* out) {
  out->push_back(static_cast<char>(kind));
  out->push_back(static_cast<char>(bits));
  AppendVarint(out, oid);
}

std::string EncodeChangeSeal(const ChangeSeal& seal) {
  std::string entry;
  BeginChangeEntry(ChangeEntry::kSeal, seal.is_transaction ? 0 : kSealOfNoTransaction,
                   seal.database, &entry);
  return entry;
}

Result<ChangeSeal> DecodeChangeSeal(std::string_view entry) {
  ByteReader reader(entry);
  HELIOS_TRY(const uint8_t kind, reader.BigEndian<uint8_t>());
  HELIOS_TRY(const uint8_t bits, reader.BigEndian<uint8_t>());
  HELIOS_TRY(const uint64_t database, reader.Varint());
  if (kind != static_cast<uint8_t>(ChangeEntry::kSeal)) {
    return Error(ErrorCode::kDataCorrupted).Message("a transaction in the change log has no seal");
  }
  return ChangeSeal{static_cast<Oid>(database), (bits & kSealOfNoTransaction) == 0};
}

void AppendMessageEntry(std::string_view prefix, std::string_view content, std::string* out) {
  BeginChangeEntry(ChangeEntry::kMessage, 0, kInvalidOid, out);
  AppendLengthPrefixed(out, prefix);
  AppendLengthPrefixed(out, content);
}

std::string EncodeChangedTable(const ChangedTable& table) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, table.schema);
  AppendLengthPrefixed(&bytes, table.name);
  AppendLengthPrefixed(&bytes, table.routes);
  bytes.push_back(table.replica_identity);
  for (const ChangedColumn& column : table.columns) {
    AppendVarint(&bytes, static_cast<uint64_t>(column.number));
    AppendLengthPrefixed(&bytes, column.name);
    const bool has_value_type = column.value_type != column.type;
    bytes.push_back(static_cast<char>(
        (column.is_identity ? kColumnIsIdentity : 0) | (column.is_key ? kColumnIsKey : 0) |
        (column.is_generated ? kColumnIsGenerated : 0) | (column.not_null ? kColumnIsNotNull : 0) |
        (has_value_type ? kColumnHasValueType : 0)));
    bytes.push_back(static_cast<char>(column.physical));
    AppendChangedType(column.type, &bytes);
    if (has_value_type) AppendChangedType(column.value_type, &bytes);
  }
  return bytes;
}

Result<ChangedTable> DecodeChangedTable(Oid oid, std::string_view bytes) {
  ByteReader reader(bytes);
  ChangedTable table;
  table.oid = oid;
  HELIOS_TRY(table.schema, reader.LengthPrefixed());
  HELIOS_TRY(table.name, reader.LengthPrefixed());
  HELIOS_TRY(table.routes, reader.LengthPrefixed());
  HELIOS_TRY(const uint8_t identity, reader.BigEndian<uint8_t>());
  table.replica_identity = static_cast<char>(identity);
  while (!reader.empty()) {
    HELIOS_TRY(ChangedColumn column, ReadChangedColumn(&reader));
    table.columns.push_back(std::move(column));
  }
  return table;
}

}  // namespace helios::compute
