#include "query/session/changes/logged_table.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/catalog/primary_key.h"
#include "common/catalog/publication.h"
#include "common/catalog/table_routes.h"
#include "common/types/io.h"
#include "query/session/changes/entries.h"

namespace helios::compute {

namespace {

constexpr SqlType kLoggedTextType{type_oid::kText, -1};

Result<Vector> TextsOfColumn(const Vector& values, size_t row_count, const TextFormat& format) {
  Vector texts(kLoggedTextType, PhysicalType::kVarlen, row_count);
  std::string text;
  for (size_t row = 0; row < row_count; ++row) {
    if (values.IsNull(row)) {
      texts.SetNull(row);
      continue;
    }
    text.clear();
    HELIOS_TRY(FormatText(values, row, format, &text));
    texts.SetString(row, text);
  }
  return texts;
}

RowEncoder EncoderOfPositions(const std::vector<uint32_t>& positions) {
  std::vector<ColumnId> ids;
  ids.reserve(positions.size());
  for (const uint32_t position : positions) ids.push_back(position + 1);
  return RowEncoder(std::move(ids));
}

}  // namespace

LoggedTable::LoggedTable(const catalog::Snapshot& snapshot, const catalog::Table& table,
                         const hidb::TableLayout* layout) {
  table_.oid = table.oid;
  table_.schema = snapshot.FindSchema(table.schema)->name;
  table_.name = table.name;
  table_.routes = catalog::EncodeTableRoutes(snapshot, table);
  table_.replica_identity = static_cast<char>(table.replica_identity);
  wants_whole_rows_ = has_full_identity();
  const std::vector<int16_t> identity = catalog::IdentityColumns(snapshot, table);
  for (const catalog::Column& from : table.columns) {
    if (from.dropped) continue;
    const auto position = static_cast<uint32_t>(table_.columns.size());
    ChangedColumn column{.number = from.number,
                         .name = from.name,
                         .type = from.type,
                         .value_type = from.type,
                         .is_identity = std::ranges::count(identity, from.number) > 0,
                         .is_key = catalog::IsInPrimaryKey(table, from.number),
                         .is_generated = from.generated,
                         .not_null = from.not_null};
    if (layout != nullptr) {
      HELIOS_CHECK(layout->columns.at(position).id == from.number);
      const hidb::ColumnLayout& stored = layout->columns[position];
      const bool as_text = stored.type.oid >= kFirstUserOid;
      column.value_type = as_text ? kLoggedTextType : stored.type;
      column.physical = as_text ? PhysicalType::kVarlen : stored.physical;
      as_text_.push_back(as_text);
      wants_whole_rows_ |= as_text && stored.physical == PhysicalType::kVarlen;
    }
    all_.positions.push_back(position);
    if (column.is_identity) identity_.positions.push_back(position);
    table_.columns.push_back(std::move(column));
  }
  definition_ = EncodeChangedTable(table_);
  all_.encoder = EncoderOfPositions(all_.positions);
  identity_.encoder = EncoderOfPositions(identity_.positions);
}

Result<LoggedTable::Columns> LoggedTable::Choose(Selection* selection,
                                                 const exec::ChangeListener::Rows& rows,
                                                 const TextFormat& format) const {
  Columns columns;
  columns.encoder_ = &selection->encoder;
  columns.values_.reserve(selection->positions.size());
  for (const uint32_t position : selection->positions) {
    const Vector* values = &rows.values.column(position);
    if (as_text_[position]) {
      columns.texts_.reserve(selection->positions.size());  // None of them moves.
      HELIOS_TRY(Vector texts, TextsOfColumn(*values, rows.values.row_count(), format));
      values = &columns.texts_.emplace_back(std::move(texts));
    } else if (std::ranges::count(rows.stored, position) > 0) {
      columns.stored_.push_back(static_cast<uint32_t>(columns.values_.size()));
    }
    columns.values_.push_back(values);
  }
  return columns;
}

void LoggedTable::Columns::Encode(size_t row, std::string* out) {
  encoder_->SetStored(stored_);
  for (const uint32_t index : stored_) {
    if (values_[index]->IsNull(row)) continue;
    const std::string_view value = values_[index]->View(row);
    if (value[0] == kOutside) {
      encoder_->PlaceOutside(index, LoadLittleEndian<uint32_t>(value.data() + 1));
    }
  }
  out->clear();
  encoder_->Encode(values_, row, out);
}

}  // namespace helios::compute
