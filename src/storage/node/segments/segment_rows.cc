#include "storage/node/segments/segment_rows.h"

#include <algorithm>
#include <utility>

#include "common/base/codec.h"
#include "common/types/numeric/scaled.h"

namespace helios::storage {
namespace {

// So many single rows of a vector are read before all of it is decoded.
constexpr int kSinglesMax = 4;

bool IsWanted(const std::vector<ColumnId>* wanted, ColumnId id) {
  return wanted == nullptr || std::ranges::find(*wanted, id) != wanted->end();
}

std::vector<ColumnId> IdsOf(const hidb::TableLayout& layout, const std::vector<ColumnId>* wanted) {
  std::vector<ColumnId> ids;
  for (const hidb::ColumnLayout& column : layout.columns) {
    if (IsWanted(wanted, column.id)) ids.push_back(column.id);
  }
  return ids;
}

// What a decoded column takes. The entries of a dictionary are few, and many vectors share them.
size_t BytesOf(const Vector& column, size_t row_count) {
  if (column.is_constant()) return 0;
  if (column.kind() == VectorKind::kDictionary) return row_count * sizeof(SelectionIndex);
  size_t bytes = row_count * PhysicalWidth(column.physical());
  if (column.physical() != PhysicalType::kVarlen) return bytes;
  for (size_t row = 0; row < row_count; ++row) {
    const size_t value_bytes = column.IsNull(row) ? 0 : column.View(row).size();
    if (value_bytes > StringRef::kInlineBytesMax) bytes += value_bytes;
  }
  return bytes;
}

}  // namespace

SegmentRows::SegmentRows(kv::KvStore& store, hidb::SpaceId table,
                         std::shared_ptr<const TableSegment> segment,
                         const std::vector<ColumnId>* columns)
    : segment_(std::move(segment)),
      table_(table),
      has_all_columns_(columns == nullptr),
      blocks_(store, table, segment_->id),
      keys_(*segment_, *segment_->row_layout, blocks_),
      encoder_(IdsOf(*segment_->row_layout, columns)) {
  const auto add = [this](ColumnId id) {
    const std::optional<size_t> column = segment_->columns.FindColumn(id);
    HELIOS_CHECK(column.has_value());
    readers_.emplace_back(segment_->columns, *column, blocks_);
    specs_.push_back(segment_->columns.column(*column).spec);
  };
  for (const hidb::ColumnLayout& column : segment_->row_layout->columns) {
    if (!IsWanted(columns, column.id)) continue;
    if (std::ranges::find(segment_->left_out, column.id) != segment_->left_out.end()) {
      stored_.push_back(static_cast<uint32_t>(readers_.size()));
    }
    add(column.id);
  }
  add(kWriterColumnId);
  encoder_.SetStored(stored_);
}

Result<std::optional<std::string_view>> SegmentRows::Find(std::string_view key) {
  sought_.key.assign(key);
  const auto read = [this]() -> Status {
    HELIOS_TRY(keys_.Find(&sought_));
    if (!sought_.is_row) return Status::Ok();
    HELIOS_TRY(const uint32_t row, keys_.RowAt(sought_.position));
    const auto first_row = static_cast<uint32_t>(row / kVectorRowsMax * kVectorRowsMax);
    Part* const part = FindPart(first_row);
    if (part->columns.empty() && has_room_ && ++part->single_count > kSinglesMax) {
      HELIOS_TRY(ReadPart(first_row, part));
    }
    row_.clear();
    if (!part->columns.empty()) {
      Encode(part->columns, row - first_row, &row_);
      return Status::Ok();
    }
    HELIOS_TRY(ReadOne(row));
    Encode(one_, 0, &row_);
    return Status::Ok();
  };
  if (Status status = read(); !status.ok()) {
    return NameSegment(table_, segment_->id, std::move(status));
  }
  if (!sought_.is_row) return std::optional<std::string_view>();
  return std::optional<std::string_view>(row_);
}

SegmentRows::Part* SegmentRows::FindPart(uint32_t first_row) {
  if (!segment_->is_sorted) {
    // Another one without columns is where single rows were read before.
    std::erase_if(parts_, [=](const auto& part) {
      return part.first != first_row && part.second.columns.empty();
    });
  }
  return &parts_[first_row];
}

Status SegmentRows::ReadPart(uint32_t first_row, Part* part) {
  const uint32_t row_count =
      std::min<uint32_t>(kVectorRowsMax, segment_->columns.row_count() - first_row);
  std::vector<Vector> columns(readers_.size());
  size_t byte_count = 0;
  for (size_t i = 0; i < readers_.size(); ++i) {
    HELIOS_TRY(readers_[i].Read(first_row, row_count, &columns[i]));
    EncodeNumbers(row_count, &columns[i]);
    if (held_.has_value()) byte_count += BytesOf(columns[i], row_count);
  }
  if (held_.has_value() && !held_->Add(byte_count).ok()) {
    has_room_ = false;
    return Status::Ok();
  }
  if (!segment_->is_sorted) {
    std::erase_if(parts_, [=](const auto& other) { return other.first != first_row; });
  }
  part->columns = std::move(columns);
  return Status::Ok();
}

void SegmentRows::CountSorted(MemoryTracker* memory) {
  if (segment_->is_sorted && memory != nullptr) held_.emplace(memory);
}

void SegmentRows::ForgetSorted() {
  if (segment_->is_sorted) parts_.clear();
  held_.reset();
  has_room_ = true;
}

Status SegmentRows::ReadOne(uint32_t position) {
  one_.clear();
  for (size_t i = 0; i < readers_.size(); ++i) {
    Vector& value = one_.emplace_back(specs_[i].type, specs_[i].physical, 1);
    HELIOS_TRY(readers_[i].ReadRow(position, 0, &value));
  }
  return Status::Ok();
}

void SegmentRows::Encode(const std::vector<Vector>& columns, size_t row, std::string* out) {
  std::vector<const Vector*> values;
  values.reserve(columns.size());
  for (const Vector& column : columns) values.push_back(&column);
  const auto writer = static_cast<uint32_t>(values.back()->At<int32_t>(row));
  values.pop_back();
  encoder_.set_writer(writer == kFrozenWriter ? 0 : writer);
  for (const uint32_t index : stored_) {
    if (values[index]->IsNull(row)) continue;
    const std::string_view value = values[index]->View(row);
    if (value.empty() || value[0] != kOutside) continue;
    encoder_.PlaceOutside(index, LoadLittleEndian<uint32_t>(value.data() + 1));
  }
  encoder_.Encode(values, row, out);
}

Result<std::string> SegmentRows::Recode(const hidb::TableLayout& table, std::string_view row) {
  if (!decoder_.has_value()) {
    std::vector<RowColumn> wanted;
    for (const hidb::ColumnLayout& column : segment_->row_layout->columns) {
      const auto known = std::ranges::find(table.columns, column.id, &hidb::ColumnLayout::id);
      const bool has_missing = known != table.columns.end() && known->missing.has_value();
      wanted.push_back({column.id, column.type, column.physical,
                        has_missing ? *known->missing : Value::Null(column.type)});
    }
    for (const uint32_t index : stored_) wanted[index].as_stored = true;
    wanted.push_back({kWriterColumnId, {type_oid::kXid}, PhysicalType::kInt32, Value()});
    decoder_.emplace(std::move(wanted));
  }
  std::vector<Vector> columns;
  std::vector<Vector*> targets;
  for (const RowColumn& column : decoder_->columns()) {
    columns.emplace_back(column.type, column.physical, 1);
  }
  for (Vector& column : columns) targets.push_back(&column);
  HELIOS_TRY(decoder_->Decode(row, targets, 0));
  std::string recoded;
  // A value outside the row that the segment has in it makes the two differ.
  if (decoder_->outside().empty()) Encode(columns, 0, &recoded);
  return recoded;
}

}  // namespace helios::storage
