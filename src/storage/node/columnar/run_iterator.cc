#include "storage/node/columnar/run_iterator.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/column/column_reader.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/loads/staged_row_encoder.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {
namespace {

// Rows that are encoded together stay within the processor's cache.
constexpr size_t kEncodedBytesMax = 256 << 10;

// Reads the row ids and the rows of one segment by their numbers.
class VersionSegmentReader {
 public:
  VersionSegmentReader(kv::KvStore& store, const VersionSegment& segment)
      : columns_(segment.columns),
        writer_(segment.record.writer),
        blocks_(store, segment.space, segment.id),
        id_reader_(columns_, *columns_.FindColumn(kRowIdColumnId), blocks_) {
    if (const std::optional<size_t> column = columns_.FindColumn(kIsVersionColumnId)) {
      mark_reader_.emplace(columns_, *column, blocks_);
    }
  }

  // Makes row_id and is_version answer for the vector that has the row.
  Status ReadIds(uint32_t row) {
    const auto first_row = static_cast<uint32_t>(row - row % kVectorRowsMax);
    if (first_row == ids_begin_) return Status::Ok();
    const size_t count = std::min<size_t>(kVectorRowsMax, columns_.row_count() - first_row);
    HELIOS_TRY(id_reader_.Read(first_row, count, &ids_));
    if (mark_reader_.has_value()) HELIOS_TRY(mark_reader_->Read(first_row, count, &marks_));
    ids_begin_ = first_row;
    return Status::Ok();
  }
  uint64_t row_id(uint32_t row) const { return ids_.At<uint64_t>(row - ids_begin_); }
  bool is_version(uint32_t row) const {
    return !mark_reader_.has_value() || marks_.At<uint8_t>(row - ids_begin_) != 0;
  }

  // Valid until the next call.
  Result<std::string_view> ReadValue(uint32_t row) {
    if (row < rows_begin_ || row >= rows_end_) HELIOS_TRY(EncodeAround(row));
    return encoder_->At(row - rows_begin_);
  }

 private:
  void OpenColumns() {
    std::vector<ColumnId> ids;
    uint64_t plain_bytes = 0;
    for (size_t index = 0; index < columns_.column_count(); ++index) {
      const column::SegmentColumn& column = columns_.column(index);
      if (!IsTableColumn(column.spec.id)) continue;
      ids.push_back(column.spec.id);
      readers_.emplace_back(columns_, index, blocks_);
      plain_bytes += column.plain_bytes;
    }
    row_bytes_ = plain_bytes / columns_.row_count();
    encoder_.emplace(std::move(ids), writer_);
  }

  // The batches double while rows are read one after the other, in either direction.
  Status EncodeAround(uint32_t row) {
    constexpr uint32_t kNearRows = 4;
    if (!encoder_.has_value()) OpenColumns();
    if (row + kNearRows < rows_begin_ || row >= rows_end_ + kNearRows) {
      batch_rows_ = 1;
    } else if (batch_rows_ < kVectorRowsMax && batch_rows_ * row_bytes_ < kEncodedBytesMax) {
      batch_rows_ *= 2;
    }
    rows_begin_ = rows_end_ = row - row % batch_rows_;
    Chunk rows;
    rows.SetRowCount(std::min(batch_rows_, columns_.row_count() - rows_begin_));
    for (column::ColumnReader& reader : readers_) {
      HELIOS_TRY(reader.Read(rows_begin_, rows.row_count(), &rows.columns().emplace_back()));
    }
    rows_end_ += static_cast<uint32_t>(rows.row_count());
    encoder_->Take(std::move(rows));
    return Status::Ok();
  }

  const column::Segment& columns_;
  const uint32_t writer_;
  StoredBlocks blocks_;
  column::ColumnReader id_reader_;
  std::optional<column::ColumnReader> mark_reader_;
  uint32_t ids_begin_ = ~uint32_t{0};
  Vector ids_;
  Vector marks_;
  std::vector<column::ColumnReader> readers_;
  std::optional<StagedRowEncoder> encoder_;  // Has the rows from rows_begin_ to rows_end_.
  uint32_t rows_begin_ = 0;
  uint32_t rows_end_ = 0;
  uint32_t batch_rows_ = 1;
  size_t row_bytes_ = 0;
};

class RunIterator final : public kv::Iterator {
 public:
  RunIterator(kv::KvStore& store, VersionSegmentList run, const kv::ReadOptions& options)
      : store_(store), run_(std::move(run)), lower_(options.lower), upper_(options.upper) {}

  bool Valid() const override { return is_valid_ && status_.ok(); }
  void Seek(std::string_view key) override {
    key = std::max<std::string_view>(key, lower_);
    // Ascending look-ups would walk over the same copies again and again.
    if (is_at_sought_ && key >= sought_ && (!is_valid_ || key <= key_)) return;
    is_at_sought_ = Note(Locate(key)) && Note(FindVersion(1));
  }
  void SeekForPrev(std::string_view key) override { SeekBelow(std::string(key) + '\0'); }
  void SeekToFirst() override { Seek(lower_); }
  void SeekToLast() override { SeekForPrev(run_.back()->last_key); }
  void Next() override { Step(1); }
  void Prev() override { Step(-1); }
  std::string_view key() const override { return key_; }
  std::string_view value() const override {
    const Result<std::string_view> value = reader_->ReadValue(static_cast<uint32_t>(row_));
    if (value.ok()) return *value;
    Note(value.status());
    return {};
  }
  Status status() const override { return status_; }

 private:
  const VersionSegment& segment() const { return *run_[index_]; }
  int64_t row_count() const { return segment().columns.row_count(); }

  // Keeps the first error. Returns whether there is none.
  bool Note(const Status& status) const {
    if (!status.ok() && status_.ok()) status_ = NameSegment(segment().space, segment().id, status);
    return status_.ok();
  }
  void Enter(size_t index) {
    if (reader_ != nullptr && index == index_) return;
    index_ = index;
    reader_ = std::make_unique<VersionSegmentReader>(store_, segment());
    key_ = segment().first_key;
  }
  const std::string& MakeKey(uint64_t row_id) {
    const uint64_t big_endian = __builtin_bswap64(row_id);
    std::memcpy(key_.data() + kSpacePrefixBytes, &big_endian, sizeof(big_endian));
    return key_;
  }
  void Step(int direction) {
    is_at_sought_ = false;
    row_ += direction;
    Note(FindVersion(direction));
  }
  void SeekBelow(const std::string& end) {
    if (Note(Locate(upper_.empty() ? end : std::min(end, upper_)))) Step(-1);
  }

  // Goes to the first row whose key is not below, or behind the last row.
  Status Locate(std::string_view key) {
    sought_.assign(key);  // It may be a view of key_.
    const auto found = std::ranges::lower_bound(run_, sought_, {}, &VersionSegment::last_key);
    Enter(std::min<size_t>(found - run_.begin(), run_.size() - 1));
    row_ = found == run_.end() ? row_count() : 0;
    if (found == run_.end() || sought_ <= segment().first_key) return Status::Ok();
    const auto is_below = [this](uint64_t row_id) { return MakeKey(row_id) < sought_; };
    const std::vector<uint64_t>& firsts = segment().record.first_row_ids;
    const auto above = std::partition_point(firsts.begin() + 1, firsts.end(), is_below);
    auto low = static_cast<uint32_t>((above - firsts.begin() - 1) * kVectorRowsMax);
    uint32_t high = std::min<uint32_t>(low + kVectorRowsMax, segment().columns.row_count());
    HELIOS_TRY(reader_->ReadIds(low));
    while (low < high) {
      const uint32_t middle = (low + high) / 2;
      if (is_below(reader_->row_id(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    row_ = low;
    return Status::Ok();
  }

  // Goes to the nearest version from row_ on, which may lie just outside of its segment.
  Status FindVersion(int direction) {
    is_valid_ = false;
    for (;; row_ += direction) {
      if (row_ < 0 || row_ == row_count()) {
        if (index_ == (direction < 0 ? 0 : run_.size() - 1)) return Status::Ok();
        Enter(index_ + direction);
        row_ = direction < 0 ? row_count() - 1 : 0;
      }
      const auto row = static_cast<uint32_t>(row_);
      HELIOS_TRY(reader_->ReadIds(row));
      if (!reader_->is_version(row)) continue;
      MakeKey(reader_->row_id(row));
      is_valid_ = direction < 0 ? key_ >= lower_ : upper_.empty() || key_ < upper_;
      return Status::Ok();
    }
  }

  kv::KvStore& store_;
  const VersionSegmentList run_;
  const std::string lower_;
  const std::string upper_;
  size_t index_ = 0;
  std::unique_ptr<VersionSegmentReader> reader_;  // Of the segment at index_.
  int64_t row_ = 0;
  bool is_valid_ = false;
  std::string key_;
  std::string sought_;
  bool is_at_sought_ = false;  // No version lies between sought_ and this place.
  mutable Status status_;
};

}  // namespace

std::unique_ptr<kv::Iterator> MakeRunIterator(
    kv::KvStore& store, std::span<const std::shared_ptr<const VersionSegment>> run,
    const kv::ReadOptions& options) {
  VersionSegmentList wanted;
  for (auto segment = std::ranges::lower_bound(run, options.lower, {}, &VersionSegment::last_key);
       segment != run.end() && (options.upper.empty() || (*segment)->first_key < options.upper);
       ++segment) {
    if ((*segment)->record.version > options.newer_than) wanted.push_back(*segment);
  }
  if (wanted.empty()) return nullptr;
  return std::make_unique<RunIterator>(store, std::move(wanted), options);
}

}  // namespace helios::storage
