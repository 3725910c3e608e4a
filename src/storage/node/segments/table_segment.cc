#include "storage/node/segments/table_segment.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/numeric/scaled.h"
#include "storage/node/segments/field_shredder.h"

namespace helios::storage {
namespace {

Status WrongRowNumber() {
  return Error(ErrorCode::kDataCorrupted).Message("a column segment lacks a row that it names");
}

}  // namespace

// Row ids as a column, of rows that have no other key.
Vector RowIdsOf(const Vector& keys, size_t row_count) {
  Vector ids({type_oid::kInt8});
  for (size_t row = 0; row < row_count; ++row) {
    ids.Data<int64_t>()[row] = static_cast<int64_t>(LoadBigEndian<uint64_t>(keys.View(row).data()));
  }
  return ids;
}

Status NameSegment(hidb::SpaceId table, uint64_t segment, Status status) {
  if (!status.Is(ErrorCode::kDataCorrupted)) return status;
  status.mutable_info().message =
      fmt::format("column segment {} of table {}: {}", segment, table, status.info().message);
  return status;
}

std::vector<ColumnId> KeyColumnsOf(const hidb::TableLayout& table) {
  std::vector<ColumnId> ids;
  for (const uint32_t position : table.key_columns) ids.push_back(table.columns[position].id);
  return ids;
}

std::shared_ptr<const hidb::TableLayout> RowLayoutOf(const column::Segment& columns,
                                                     const std::vector<ColumnId>& key_columns) {
  auto layout = std::make_shared<hidb::TableLayout>();
  for (size_t index = 0; index < columns.column_count(); ++index) {
    const column::ColumnSpec& spec = columns.column(index).spec;
    if (!IsTableColumn(spec.id)) continue;
    hidb::ColumnLayout& column = layout->columns.emplace_back();
    column.id = static_cast<uint16_t>(spec.id);
    column.type = spec.type;
    column.physical = spec.physical;
  }
  for (const ColumnId id : key_columns) {
    const auto column = std::ranges::find(layout->columns, id, &hidb::ColumnLayout::id);
    if (column == layout->columns.end()) return nullptr;
    layout->key_columns.push_back(static_cast<uint32_t>(column - layout->columns.begin()));
  }
  return layout;
}

std::optional<size_t> TableSegment::FindField(ColumnId column,
                                              const std::vector<std::string>& path) const {
  for (size_t field = 0; field < fields.size(); ++field) {
    if (fields[field].column == column && fields[field].path == path &&
        columns.FindColumn(TypedColumnOf(field)).has_value() &&
        columns.FindColumn(UntypedColumnOf(field)).has_value()) {
      return field;
    }
  }
  return std::nullopt;
}

uint32_t TableSegment::UnitOf(std::string_view key) const {
  const auto above = std::ranges::upper_bound(first_keys, key);
  const auto part = static_cast<size_t>(std::max<ptrdiff_t>(above - first_keys.begin(), 1)) - 1;
  return static_cast<uint32_t>(part * kVectorRowsMax / columns.unit_rows());
}

Result<column::BlockBytes> StoredBlocks::Read(uint32_t block) {
  const std::string key = SegmentBlockKey(space_, segment_, block);
  auto value = std::make_shared<kv::PinnedValue>();
  HELIOS_TRY(const bool is_stored, store_.Get(kv::Family::kSegment, key, value.get()));
  if (!is_stored) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("block {} of a column segment is missing", block);
  }
  const std::string_view bytes = value->view();
  return column::BlockBytes{bytes, std::move(value)};
}

SegmentKeys::SegmentKeys(const TableSegment& segment, const hidb::TableLayout& table,
                         column::BlockSource& blocks)
    : segment_(segment), table_(table) {
  const auto add = [&](ColumnId id) {
    const std::optional<size_t> column =
        segment.columns.FindColumn(segment.is_sorted ? id | kInKeyOrder : id);
    HELIOS_CHECK(column.has_value());
    readers_.emplace_back(segment.columns, *column, blocks);
  };
  if (segment.is_sorted) {
    row_numbers_.emplace(segment.columns, *segment.columns.FindColumn(kRowNumberColumnId), blocks);
  }
  if (table.key_columns.empty()) add(kRowIdColumnId);
  for (const uint32_t position : table.key_columns) add(table.columns[position].id);
  values_.resize(readers_.size());
}

// Those of a whole vector of rows, or of what the last one has.
Status SegmentKeys::ReadKeys(uint32_t first_row) {
  if (first_row == first_row_) return Status::Ok();
  const uint32_t row_count = RowsFrom(first_row);
  first_row_ = ~uint32_t{0};
  for (size_t i = 0; i < readers_.size(); ++i) {
    HELIOS_TRY(readers_[i].Read(first_row, row_count, &values_[i]));
    EncodeNumbers(row_count, &values_[i]);
  }
  first_row_ = first_row;
  return Status::Ok();
}

// Mostly keys are sought in their order.
Result<bool> SegmentKeys::IsNext(const std::string& key) {
  if (first_row_ == ~uint32_t{0} || next_ >= RowsFrom(first_row_)) return false;
  HELIOS_TRY(KeyOf(next_, &next_key_));
  return next_key_ == key;
}

uint32_t SegmentKeys::RowsFrom(uint32_t first_row) const {
  return std::min<uint32_t>(kVectorRowsMax, segment_.columns.row_count() - first_row);
}

Status SegmentKeys::KeyOf(size_t row, std::string* key) const {
  key->clear();
  if (table_.key_columns.empty()) {
    AppendBigEndian<uint64_t>(key, static_cast<uint64_t>(values_[0].At<int64_t>(row)));
    return Status::Ok();
  }
  for (size_t i = 0; i < values_.size(); ++i) {
    const hidb::ColumnLayout& column = table_.columns[table_.key_columns[i]];
    HELIOS_TRY(AppendKey(KeyColumn(column.type, column.physical, {}), values_[i], row, key));
  }
  return Status::Ok();
}

Status SegmentKeys::Find(ChangedKey* key) {
  HELIOS_TRY(const bool is_next, IsNext(key->key));
  if (is_next) {
    key->position = first_row_ + next_++;
    key->is_row = true;
    return Status::Ok();
  }
  const std::vector<std::string>& first_keys = segment_.first_keys;
  const auto above = std::upper_bound(first_keys.begin(), first_keys.end(), key->key);
  key->position = 0;
  key->is_row = false;
  if (above == first_keys.begin()) return Status::Ok();
  const auto part = static_cast<uint32_t>(above - first_keys.begin() - 1);
  const auto first_row = part * static_cast<uint32_t>(kVectorRowsMax);
  HELIOS_TRY(ReadKeys(first_row));
  uint32_t low = 0;
  uint32_t high = RowsFrom(first_row);
  std::string other;
  while (low < high) {
    const uint32_t middle = (low + high) / 2;
    HELIOS_TRY(KeyOf(middle, &other));
    if (other < key->key) {
      low = middle + 1;
    } else {
      key->is_row |= other == key->key;
      high = middle;
    }
  }
  key->position = first_row + low;
  next_ = key->is_row ? low + 1 : low;
  return Status::Ok();
}

template <typename Use>
Status SegmentKeys::ForEachPlace(uint32_t begin, uint32_t end, Use use) {
  const uint32_t row_count = segment_.columns.row_count();
  while (begin < end) {
    const auto vector_end = static_cast<uint32_t>((begin / kVectorRowsMax + 1) * kVectorRowsMax);
    const uint32_t count = std::min(end, vector_end) - begin;
    Vector rows;
    HELIOS_TRY(row_numbers_->Read(begin, count, &rows));
    for (uint32_t index = 0; index < count; ++index) {
      const auto row = static_cast<uint32_t>(rows.At<int32_t>(index));
      if (row >= row_count) return WrongRowNumber();
      use(begin + index, row);
    }
    begin += count;
  }
  return Status::Ok();
}

Result<uint32_t> SegmentKeys::RowAt(uint32_t place) {
  if (!segment_.is_sorted) return place;
  Vector number({type_oid::kInt4}, PhysicalType::kInt32, 1);
  HELIOS_TRY(row_numbers_->ReadRow(place, 0, &number));
  const auto row = static_cast<uint32_t>(number.At<int32_t>(0));
  if (row >= segment_.columns.row_count()) return WrongRowNumber();
  return row;
}

Result<std::vector<uint8_t>> SegmentKeys::RowsAt(uint32_t begin, uint32_t end,
                                                 std::span<const ChangedKey> changed) {
  const uint32_t row_count = segment_.columns.row_count();
  const bool has_all = begin == 0 && end == row_count;
  std::vector<uint8_t> rows(row_count, has_all ? 1 : 0);
  if (!has_all) {
    HELIOS_TRY(ForEachPlace(begin, end, [&](uint32_t, uint32_t row) { rows[row] = 1; }));
  }
  for (const ChangedKey& key : changed) {
    if (!key.is_row) continue;
    HELIOS_TRY(const uint32_t row, RowAt(key.position));
    rows[row] = 0;
  }
  return rows;
}

// Keys that lie close together are decoded together.
Status SegmentKeys::ReadSorted(uint32_t first_row, size_t row_count, const Selection* selection,
                               Vector* out) {
  if (places_.empty()) {
    std::vector<uint32_t> places(segment_.columns.row_count());
    HELIOS_TRY(ForEachPlace(0, segment_.columns.row_count(),
                            [&](uint32_t place, uint32_t row) { places[row] = place; }));
    places_ = std::move(places);
  }
  struct Wanted {
    uint32_t place;
    uint32_t row;  // Of `out`.
  };
  std::vector<Wanted> wanted(selection != nullptr ? selection->size() : row_count);
  for (uint32_t row = 0; row < wanted.size(); ++row) {
    wanted[row] = {places_[first_row + (selection != nullptr ? (*selection)[row] : row)], row};
  }
  std::ranges::sort(wanted, {}, &Wanted::place);
  std::string key;
  for (const Wanted& one : wanted) {
    const uint32_t vector_begin = one.place - one.place % static_cast<uint32_t>(kVectorRowsMax);
    HELIOS_TRY(ReadKeys(vector_begin));
    HELIOS_TRY(KeyOf(one.place - vector_begin, &key));
    out->SetString(one.row, key);
  }
  return Status::Ok();
}

Status SegmentKeys::Read(uint32_t first_row, size_t row_count, const Selection* selection,
                         Vector* out) {
  *out = Vector({type_oid::kBytea});
  if (segment_.is_sorted) return ReadSorted(first_row, row_count, selection, out);
  const uint32_t vector_begin = first_row - first_row % static_cast<uint32_t>(kVectorRowsMax);
  HELIOS_TRY(ReadKeys(vector_begin));
  const size_t count = selection != nullptr ? selection->size() : row_count;
  const bool has_row_ids = table_.key_columns.empty();
  std::string key;
  for (size_t row = 0; row < count; ++row) {
    const size_t place =
        first_row - vector_begin + (selection != nullptr ? (*selection)[row] : row);
    if (has_row_ids) {
      const uint64_t big_endian = __builtin_bswap64(values_[0].At<uint64_t>(place));
      out->SetString(row, {reinterpret_cast<const char*>(&big_endian), sizeof(big_endian)});
      continue;
    }
    HELIOS_TRY(KeyOf(place, &key));
    out->SetString(row, key);
  }
  return Status::Ok();
}

Result<uint32_t> SegmentKeys::PositionOf(std::string_view key, bool is_end) {
  if (is_end && key == segment_.range.end) return segment_.columns.row_count();
  if (!is_end && key == segment_.range.begin) return 0;
  // Where a unit begins, no keys have to be decoded.
  const std::vector<std::string>& first_keys = segment_.first_keys;
  const auto first = std::lower_bound(first_keys.begin(), first_keys.end(), key);
  if (first != first_keys.end() && *first == key) {
    return static_cast<uint32_t>(static_cast<size_t>(first - first_keys.begin()) * kVectorRowsMax);
  }
  ChangedKey found{.key = std::string(key)};
  HELIOS_TRY(Find(&found));
  return found.position;
}

}  // namespace helios::storage
