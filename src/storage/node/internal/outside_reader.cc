#include "storage/node/internal/outside_reader.h"

#include "common/base/check.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

// Values that a cursor passes over before it searches for the next wanted one.
constexpr int kStepsBeforeSeek = 3;

}  // namespace

OutsideReader::OutsideReader(kv::KvStore& store, std::atomic<uint64_t>& read_count,
                             const hidb::TableLayout& table, std::vector<uint32_t> columns,
                             const ReadPoint& read_point, const hidb::ReadView& view, Order order)
    : store_(store),
      read_count_(read_count),
      table_(table),
      space_(hidb::OutsideSpace(table.space)),
      columns_(std::move(columns)),
      read_point_(read_point),
      view_(view),
      order_(order) {}

void OutsideReader::Note(std::string_view row_key, size_t row,
                         const std::vector<RowDecoder::Outside>& values) {
  if (noted_.empty()) noted_.resize(columns_.size());
  for (const RowDecoder::Outside& value : values) {
    HELIOS_CHECK(value.index < noted_.size());
    noted_[value.index].noted.push_back(
        {std::string(row_key), static_cast<SelectionIndex>(row), value.byte_count});
    noted_bytes_ += value.byte_count;
  }
}

Status OutsideReader::Read(const std::vector<bool>& which, const Selection* rows, Chunk* out) {
  if (noted_bytes_ == 0) return Status::Ok();
  std::vector<bool> chosen;
  if (rows != nullptr) {
    chosen.assign(kVectorRowsMax, false);
    for (const SelectionIndex row : *rows) chosen[row] = true;
  }
  for (size_t index = 0; index < noted_.size(); ++index) {
    if (noted_[index].noted.empty() || (!which.empty() && !which[index])) continue;
    HELIOS_TRY(ReadColumn(index, chosen, &out->column(index)));
    noted_[index].noted.clear();
  }
  if (which.empty()) noted_bytes_ = 0;
  return Status::Ok();
}

Status OutsideReader::ReadColumn(size_t index, const std::vector<bool>& chosen, Vector* out) {
  Column& column = noted_[index];
  const uint16_t id = table_.columns[columns_[index]].id;
  uint64_t read_count = 0;
  for (const Noted& noted : column.noted) {
    if (!chosen.empty() && !chosen[noted.row]) continue;
    HELIOS_TRY(const std::optional<std::string_view> value,
               Find(&column, id, hidb::OutsideKey(id, noted.row_key)));
    if (!value.has_value() || value->size() != noted.byte_count) {
      return Error(ErrorCode::kDataCorrupted)
          .Message("a value of {} bytes in column {} of table {} is missing", noted.byte_count, id,
                   table_.space)
          .Hint("Restore the data directory from a backup.");
    }
    out->SetString(noted.row, *value);
    ++read_count;
  }
  read_count_.fetch_add(read_count, std::memory_order_relaxed);
  return Status::Ok();
}

Result<std::optional<std::string_view>> OutsideReader::Find(Column* column, uint16_t id,
                                                            const std::string& key) {
  // The transaction's own values are few, and found by key.
  if (order_ == Order::kScan && read_point_.buffered(space_) == nullptr) {
    return FindAlong(column, id, key);
  }
  if (reader_ == nullptr) {
    reader_ = std::make_unique<RowReader>(RowReader::Sources{store_, nullptr, nullptr, nullptr},
                                          space_, read_point_, view_);
  }
  std::string_view value;
  HELIOS_TRY(const bool found, reader_->Find(key, &value));
  if (!found) return std::optional<std::string_view>();
  return std::optional(value);
}

Result<std::optional<std::string_view>> OutsideReader::FindAlong(Column* column, uint16_t id,
                                                                 const std::string& key) {
  std::unique_ptr<VersionCursor>& cursor = column->cursor;
  const std::string end = hidb::OutsidePrefix(static_cast<uint16_t>(id + 1));
  if (cursor == nullptr) {
    const hidb::KeyRange all{hidb::OutsidePrefix(id), end};
    cursor = std::make_unique<VersionCursor>(store_, space_, read_point_, all, /*reverse=*/false);
  }
  const auto is_there = [&] { return cursor->Valid() && cursor->key() == key; };
  for (int step = 0; step < kStepsBeforeSeek && cursor->Valid() && cursor->key() < key; ++step) {
    cursor->Next();
  }
  if (!is_there()) cursor->Seek({key, end});
  HELIOS_TRY(cursor->status());
  if (!is_there()) return std::optional<std::string_view>();
  return std::optional(cursor->value());
}

}  // namespace helios::storage
