#include "storage/node/segments/sorting_writer.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/numeric/scaled.h"
#include "storage/node/segments/table_segment.h"
#include "storage/node/segments/table_segments.h"

namespace helios::storage {
namespace {

// Far below what ends a column::SegmentWriter early: all rows that are held fit into one segment.
constexpr size_t kHeldBytesMax = size_t{64} << 20;
// Of larger chunks, rows are taken one by one.
constexpr size_t kChunkBytesMax = kHeldBytesMax / 16;

size_t BytesOf(const Chunk& rows, size_t first_row, size_t count) {
  size_t bytes = 0;
  for (const Vector& column : rows.columns()) {
    bytes += count * PhysicalWidth(column.physical());
    if (column.physical() != PhysicalType::kVarlen) continue;
    for (size_t row = first_row; row < first_row + count; ++row) {
      if (!column.IsNull(row)) bytes += column.View(row).size();
    }
  }
  return bytes;
}

column::SegmentOptions OptionsOf(const hidb::TableLayout& table) {
  return {.mode = table.compression, .unit_rows = column::UnitRowsOf(table.compression)};
}

}  // namespace

SortingWriter::SortingWriter(const hidb::TableLayout& table,
                             std::vector<column::ColumnSpec> columns, std::vector<ColumnId> large)
    : columns_(std::move(columns)),
      large_(std::move(large)),
      shreds_fields_(
          ShredsFields(table) &&
          std::ranges::any_of(
              columns_, [](const auto& column) { return column.type.oid == type_oid::kJsonb; })),
      options_(OptionsOf(table)),
      key_columns_(KeyColumnsOf(table)) {
  if (key_columns_.empty()) key_columns_.push_back(kRowIdColumnId);
  for (const hidb::SortKeyPart& part : table.sort_key) {
    const auto column = std::ranges::find(columns_, part.column, &column::ColumnSpec::id);
    // The segment lacks the column. What follows in the key would only sort rows that are equal in
    // it.
    if (column == columns_.end() || std::ranges::count(large_, column->id) > 0) break;
    parts_.push_back(
        {static_cast<size_t>(column - columns_.begin()), {part.descending, part.nulls_first}});
  }
  if (parts_.empty()) writer_.emplace(columns_, options_);
}

size_t SortingWriter::Append(const Chunk& rows, size_t first_row) {
  if (!shreds_fields_) return AppendShredded(rows, first_row);
  if (!shredder_.has_value()) {
    shredder_.emplace(columns_, rows);
    columns_.insert(columns_.end(), shredder_->specs().begin(), shredder_->specs().end());
    if (writer_.has_value()) writer_.emplace(columns_, options_);
  }
  Chunk shredded = rows;
  shredder_->Shred(&shredded);
  for (size_t index = 0; index < rows.column_count(); ++index) {
    if (std::ranges::count(large_, columns_[index].id) == 0) continue;
    shredded.column(index) = Vector::ConstantNull(columns_[index].type);
  }
  return AppendShredded(shredded, first_row);
}

std::vector<ShreddedField> SortingWriter::fields() const {
  return shredder_.has_value() ? shredder_->fields() : std::vector<ShreddedField>();
}

size_t SortingWriter::AppendShredded(const Chunk& rows, size_t first_row) {
  if (writer_.has_value()) return writer_->Append(rows, first_row);
  size_t row = first_row;
  const size_t piece_max = BytesOf(rows, 0, rows.row_count()) > kChunkBytesMax ? 1 : kVectorRowsMax;
  while (!writer_.has_value() && row < rows.row_count() && !is_full()) {
    const size_t room = options_.unit_rows * column::kUnitCountMax - held_count_;
    const size_t count = std::min({rows.row_count() - row, room, piece_max});
    const size_t bytes = BytesOf(rows, row, count);
    if (held_bytes_ + bytes <= kHeldBytesMax) {
      TakeRows(rows, row, count);
      held_bytes_ += bytes;
      row += count;
    } else if (held_count_ >= kSegmentRowsMin) {
      is_full_ = true;
    } else {
      WriteUnsorted();
    }
  }
  if (writer_.has_value() && row < rows.row_count()) row += writer_->Append(rows, row);
  return row - first_row;
}

uint32_t SortingWriter::row_count() const {
  return writer_.has_value() ? writer_->row_count() : held_count_;
}

bool SortingWriter::is_full() const {
  if (writer_.has_value()) return writer_->is_full();
  return is_full_ || held_count_ == options_.unit_rows * column::kUnitCountMax;
}

size_t SortingWriter::held_bytes() const {
  return writer_.has_value() ? writer_->encoded_bytes() : held_bytes_;
}

// Copies them, as whoever gives the rows may show few of many.
void SortingWriter::TakeRows(const Chunk& rows, size_t first_row, size_t count) {
  std::vector<Vector> from = rows.columns();
  for (Vector& column : from) EncodeNumbers(rows.row_count(), &column);
  for (size_t row = first_row; row < first_row + count; ++row, ++held_count_) {
    const size_t to = held_count_ % kVectorRowsMax;
    if (to == 0) {
      held_.emplace_back();
      for (const column::ColumnSpec& column : columns_) {
        held_.back().AddColumn(Vector(column.type, column.physical));
      }
    }
    for (size_t index = 0; index < from.size(); ++index) {
      held_.back().column(index).CopyFrom(to, from[index], row);
    }
    held_.back().SetRowCount(to + 1);
  }
}

// From now on rows are written as they come.
void SortingWriter::WriteUnsorted() {
  writer_.emplace(columns_, options_);
  for (const Chunk& rows : std::exchange(held_, {})) {
    const size_t taken = writer_->Append(rows);
    HELIOS_CHECK(taken == rows.row_count());
  }
}

// For each row of the segment, which of those that are held it is. Empty: they lie right, or cannot
// be compared.
std::vector<uint32_t> SortingWriter::FindOrder() const {
  struct Entry {
    uint64_t prefix;  // The first bytes of the key tell most rows apart.
    size_t begin;
    size_t end;
    uint32_t row;
  };
  std::vector<KeyColumn> keys;
  for (const Part& part : parts_) {
    const column::ColumnSpec& column = columns_[part.column];
    keys.emplace_back(column.type, column.physical, part.order);
  }
  std::string bytes;
  std::vector<Entry> entries;
  entries.reserve(held_count_);
  for (uint32_t row = 0; row < held_count_; ++row) {
    const Chunk& rows = held_[row / kVectorRowsMax];
    const size_t begin = bytes.size();
    for (size_t part = 0; part < parts_.size(); ++part) {
      const Vector& column = rows.column(parts_[part].column);
      if (!AppendKey(keys[part], column, row % kVectorRowsMax, &bytes).ok()) return {};
    }
    std::string prefix = bytes.substr(begin, sizeof(uint64_t));
    prefix.resize(sizeof(uint64_t));
    entries.push_back({LoadBigEndian<uint64_t>(prefix.data()), begin, bytes.size(), row});
  }
  const auto key_of = [&bytes](const Entry& entry) {
    return std::string_view(bytes).substr(entry.begin, entry.end - entry.begin);
  };
  const auto is_before = [&key_of](const Entry& a, const Entry& b) {
    if (a.prefix != b.prefix) return a.prefix < b.prefix;
    const int order = key_of(a).compare(key_of(b));
    return order != 0 ? order < 0 : a.row < b.row;
  };
  if (std::ranges::is_sorted(entries, is_before)) return {};
  std::ranges::sort(entries, is_before);
  std::vector<uint32_t> order;
  order.reserve(entries.size());
  for (const Entry& entry : entries) order.push_back(entry.row);
  return order;
}

void SortingWriter::WriteSorted(const std::vector<uint32_t>& order) {
  std::vector<column::ColumnSpec> specs;
  std::vector<size_t> sorted;  // Columns, by position.
  std::vector<size_t> by_key;  // Those that stay in the order of keys.
  for (size_t index = 0; index < columns_.size(); ++index) {
    if (columns_[index].id == kRowIdColumnId) continue;
    sorted.push_back(index);
    specs.push_back(columns_[index]);
  }
  for (const ColumnId id : key_columns_) {
    const auto column = std::ranges::find(columns_, id, &column::ColumnSpec::id);
    HELIOS_CHECK(column != columns_.end());
    by_key.push_back(static_cast<size_t>(column - columns_.begin()));
    specs.push_back(*column);
    specs.back().id = id | kInKeyOrder;
  }
  specs.push_back({kRowNumberColumnId, {type_oid::kInt4}, PhysicalType::kInt32});
  writer_.emplace(std::move(specs), options_);

  std::vector<int32_t> row_numbers(order.size());
  for (size_t row = 0; row < order.size(); ++row)
    row_numbers[order[row]] = static_cast<int32_t>(row);
  for (size_t first = 0; first < order.size(); first += kVectorRowsMax) {
    const Chunk& in_key_order = held_[first / kVectorRowsMax];
    const size_t count = in_key_order.row_count();
    Chunk rows;
    for (const size_t index : sorted) {
      Vector column(columns_[index].type, columns_[index].physical);
      for (size_t row = 0; row < count; ++row) {
        const uint32_t from = order[first + row];
        column.CopyFrom(row, held_[from / kVectorRowsMax].column(index), from % kVectorRowsMax);
      }
      rows.AddColumn(std::move(column));
    }
    for (const size_t index : by_key) rows.AddColumn(in_key_order.column(index));
    Vector numbers({type_oid::kInt4});
    std::copy_n(row_numbers.begin() + static_cast<ptrdiff_t>(first), count,
                numbers.Data<int32_t>());
    rows.AddColumn(std::move(numbers));
    rows.SetRowCount(count);
    const size_t taken = writer_->Append(rows);
    HELIOS_CHECK(taken == count);
  }
  held_.clear();
}

column::EncodedSegment SortingWriter::Finish(std::span<const ColumnId> left_out) {
  if (!writer_.has_value()) {
    const std::vector<uint32_t> order = FindOrder();
    order.empty() ? WriteUnsorted() : WriteSorted(order);
  }
  std::vector<ColumnId> dropped = large_;
  dropped.insert(dropped.end(), left_out.begin(), left_out.end());
  for (size_t field = 0; shredder_.has_value() && field < shredder_->fields().size(); ++field) {
    if (std::ranges::count(left_out, shredder_->fields()[field].column) == 0) continue;
    dropped.insert(dropped.end(), {TypedColumnOf(field), UntypedColumnOf(field)});
  }
  return writer_->Finish(dropped);
}

}  // namespace helios::storage
