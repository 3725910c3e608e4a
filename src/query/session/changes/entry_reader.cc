#include "query/session/changes/entry_reader.h"

#include <utility>

#include "query/session/changes/entries.h"

namespace helios::compute {

namespace {

// Each transaction defines its tables, so those of earlier ones only save work.
constexpr size_t kKnownChangedTablesMax = 100'000;

Value NullOfColumn(const ChangedColumn& column) {
  Value value = Value::Null(column.value_type);
  value.SetPhysical(column.physical);
  return value;
}

}  // namespace

Result<bool> EntryReader::Read(ByteReader* part, Change* change) {
  HELIOS_TRY(const uint8_t kind, part->BigEndian<uint8_t>());
  HELIOS_TRY(const uint8_t bits, part->BigEndian<uint8_t>());
  HELIOS_TRY(const uint64_t number, part->Varint());
  const auto oid = static_cast<Oid>(number);
  switch (static_cast<ChangeEntry>(kind)) {
    case ChangeEntry::kSeal:
      return false;
    case ChangeEntry::kTable:
      HELIOS_TRY(Define(oid, part));
      return false;
    case ChangeEntry::kInsert:
      HELIOS_TRY(ReadRows(Change::Kind::kInsert, bits, oid, part, change));
      return true;
    case ChangeEntry::kUpdate:
      HELIOS_TRY(ReadRows(Change::Kind::kUpdate, bits, oid, part, change));
      return true;
    case ChangeEntry::kDelete:
      HELIOS_TRY(ReadRows(Change::Kind::kDelete, bits, oid, part, change));
      return true;
    case ChangeEntry::kTruncate:
      HELIOS_TRY(ReadTruncate(bits, part, change));
      return true;
    case ChangeEntry::kMessage: {
      change->kind = Change::Kind::kMessage;
      HELIOS_TRY(change->prefix, part->LengthPrefixed());
      HELIOS_TRY(change->content, part->LengthPrefixed());
      return true;
    }
  }
  return Error(ErrorCode::kDataCorrupted).Message("unknown entry {} in the change log", kind);
}

Status EntryReader::Define(Oid oid, ByteReader* part) {
  HELIOS_TRY(const std::string_view definition, part->LengthPrefixed());
  const auto known = tables_.find(oid);
  if (known != tables_.end() && known->second.definition == definition) return Status::Ok();
  HELIOS_TRY(ChangedTable table, DecodeChangedTable(oid, definition));
  std::vector<RowColumn> columns;
  for (const ChangedColumn& column : table.columns) {
    columns.push_back({.id = static_cast<ColumnId>(columns.size() + 1),
                       .type = column.value_type,
                       .physical = column.physical,
                       .missing_value = NullOfColumn(column)});
  }
  tables_[oid] = {std::string(definition), std::make_shared<const ChangedTable>(std::move(table)),
                  std::make_unique<RowDecoder>(std::move(columns))};
  return Status::Ok();
}

void EntryReader::EndTransaction() {
  if (tables_.size() > kKnownChangedTablesMax) tables_.clear();
}

Result<EntryReader::Defined*> EntryReader::Find(uint64_t oid) {
  const auto found = tables_.find(static_cast<Oid>(oid));
  if (found != tables_.end()) return &found->second;
  return Error(ErrorCode::kDataCorrupted).Message("the change log does not define table {}", oid);
}

// No bytes: no row.
Status EntryReader::ReadRow(const Defined& defined, ByteReader* part, std::vector<Value>* row) {
  HELIOS_TRY(const std::string_view encoded, part->LengthPrefixed());
  if (encoded.empty()) return Status::Ok();
  Chunk values;
  values.columns().reserve(defined.table->columns.size());
  for (const ChangedColumn& column : defined.table->columns) {
    values.AddColumn(Vector(column.value_type, column.physical, 1));
  }
  HELIOS_TRY(defined.decoder->Decode(encoded, &values, 0));
  for (const Vector& column : values.columns()) row->push_back(Value::FromVector(column, 0));
  return Status::Ok();
}

Status EntryReader::ReadRows(Change::Kind kind, uint8_t bits, Oid oid, ByteReader* part,
                             Change* change) {
  HELIOS_TRY(const Defined* const defined, Find(oid));
  const std::vector<ChangedColumn>& columns = defined->table->columns;
  change->kind = kind;
  change->table = defined->table;
  change->changes_identity = (bits & kUpdateChangesIdentity) != 0;
  change->old_row.clear();
  change->new_row.clear();
  change->unchanged.clear();
  if (kind == Change::Kind::kDelete || change->changes_identity) {
    HELIOS_TRY(ReadRow(*defined, part, &change->old_row));
  }
  if (kind == Change::Kind::kDelete) return Status::Ok();
  HELIOS_TRY(ReadRow(*defined, part, &change->new_row));
  if (change->new_row.size() != columns.size()) {
    return Error(ErrorCode::kDataCorrupted).Message("a change in the log has no row");
  }
  for (const RowDecoder::Outside& outside : defined->decoder->outside()) {
    change->unchanged.push_back(outside.index);
    change->new_row[outside.index] = NullOfColumn(columns[outside.index]);
  }
  if (kind == Change::Kind::kInsert || change->changes_identity) return Status::Ok();
  bool has_identity = false;
  for (size_t i = 0; i < columns.size(); ++i) {
    has_identity |= columns[i].is_identity;
    change->old_row.push_back(columns[i].is_identity ? change->new_row[i]
                                                     : NullOfColumn(columns[i]));
  }
  if (!has_identity) change->old_row.clear();
  return Status::Ok();
}

Status EntryReader::ReadTruncate(uint8_t bits, ByteReader* part, Change* change) {
  change->kind = Change::Kind::kTruncate;
  change->cascades = (bits & kTruncateCascades) != 0;
  change->restarts_sequences = (bits & kTruncateRestarts) != 0;
  change->tables.clear();
  HELIOS_TRY(const uint64_t count, part->Varint());
  for (uint64_t i = 0; i < count; ++i) {
    HELIOS_TRY(const uint64_t oid, part->Varint());
    HELIOS_TRY(const Defined* const defined, Find(oid));
    change->tables.push_back(defined->table);
  }
  return Status::Ok();
}

}  // namespace helios::compute
