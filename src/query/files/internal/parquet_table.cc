#include "query/files/internal/parquet_table.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "common/sys/mutex.h"
#include "common/types/compare.h"
#include "query/files/internal/arrow_column.h"
#include "query/files/internal/column_names.h"
#include "query/files/internal/number_cast.h"
#include "query/files/internal/parquet_file.h"
#include "query/files/internal/paths.h"

namespace helios::files {
namespace {

// Of a column in a file, and the type that the table has for it.
struct Place {
  uint32_t index;
  SqlType type;
};

class ParquetTable : public Table {
 public:
  ParquetTable(FileList files, const ParquetFile& first) : files_(std::move(files)) {
    name_ = files_.Name();
    for (const ArrowType& column : first.columns()) written_names_.push_back(column.name);
    const std::vector<std::string> names = NameColumns(written_names_, /*normalizes=*/false);
    for (size_t i = 0; i < names.size(); ++i) {
      columns_.push_back({names[i], first.columns()[i].sql_type});
    }
    const auto& counts = first.row_counts();
    row_count_ = static_cast<double>(std::accumulate(counts.begin(), counts.end(), uint64_t{0})) *
                 static_cast<double>(paths().size());
  }

  Result<std::unique_ptr<Scan>> Open(const ScanOptions& options) const override;
  bool IsCurrent() const override { return files_.IsCurrent(); }

  const FileList& files() const { return files_; }
  const std::vector<std::string>& paths() const { return files_.paths(); }

  // Where a column lies in a file. 42703 when the file lacks it, 42804 for another type.
  Result<Place> Locate(const ParquetFile& file, uint32_t index) const {
    const Column& column = columns_[index];
    const std::string& name = written_names_[index];
    const std::vector<ArrowType>& there = file.columns();
    // Names may come twice in a file: then only their order tells them apart.
    auto left = std::count(written_names_.begin(), written_names_.begin() + index, name);
    const auto found = std::ranges::find_if(
        there, [&](const ArrowType& type) { return type.name == name && left-- == 0; });
    if (found == there.end()) {
      return Error(ErrorCode::kUndefinedColumn)
          .Message("\"{}\" lacks the column \"{}\" of \"{}\"", file.path(), column.name,
                   paths()[0]);
    }
    const bool fits = found->sql_type == column.type || found->kind == ArrowType::Kind::kNull ||
                      CanBecome(found->sql_type, column.type);
    if (!fits) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("the column \"{}\" of \"{}\" has another type than that of \"{}\"", column.name,
                   file.path(), paths()[0]);
    }
    return Place{static_cast<uint32_t>(found - there.begin()), column.type};
  }

 private:
  const FileList files_;
  std::vector<std::string> written_names_;  // As the files have them.
};

// A file that is being read.
struct OpenFile {
  size_t number = 0;
  std::shared_ptr<const ParquetFile> parquet;
  std::vector<Place> places;  // Of the wanted columns.
};

// The rows of one row group.
class GroupRows : public Rows {
 public:
  static Result<std::unique_ptr<Rows>> Open(OpenFile file, uint32_t group,
                                            std::shared_ptr<const ScanOptions> options) {
    std::unique_ptr<GroupRows> rows(new GroupRows(std::move(file), std::move(options)));
    const ParquetFile& parquet = *rows->file_.parquet;
    rows->rows_left_ = parquet.row_counts()[group];
    if (rows->file_.places.empty()) return rows;
    std::vector<uint32_t> ascending;
    for (const Place& place : rows->file_.places) ascending.push_back(place.index);
    std::ranges::sort(ascending);
    const auto repeated = std::ranges::unique(ascending);
    ascending.erase(repeated.begin(), repeated.end());
    for (const Place& place : rows->file_.places) {
      const auto found = std::ranges::lower_bound(ascending, place.index);
      rows->in_batch_.push_back(found - ascending.begin());
    }
    HELIOS_TRY(rows->reader_, parquet.Read(group, ascending, kVectorRowsMax));
    return rows;
  }

  size_t file() const override { return file_.number; }

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (reader_ == nullptr) {
      const size_t count = std::min<uint64_t>(rows_left_, kVectorRowsMax);
      rows_left_ -= count;
      out->SetRowCount(count);
      return Status::Ok();
    }
    HELIOS_TRY(const ArrowBatch batch, reader_->Next());
    if (batch == nullptr) return rows_left_ == 0 ? Status::Ok() : WrongCount();
    const auto row_count = static_cast<size_t>(batch->length);
    if (row_count > rows_left_) return WrongCount();
    rows_left_ -= row_count;
    for (size_t i = 0; i < in_batch_.size(); ++i) {
      HELIOS_TRY(Vector column, ReadColumn(batch, i, row_count));
      out->AddColumn(std::move(column));
    }
    out->SetRowCount(row_count);
    return Status::Ok();
  }

 private:
  GroupRows(OpenFile file, std::shared_ptr<const ScanOptions> options)
      : file_(std::move(file)), options_(std::move(options)) {}

  Status WrongCount() const {
    return Error(ErrorCode::kDataCorrupted)
        .Message("\"{}\" is damaged: a row group has not as many rows as it says",
                 file_.parquet->path());
  }

  Result<Vector> ReadColumn(const ArrowBatch& batch, size_t column, size_t row_count) const {
    const Place& place = file_.places[column];
    const ArrowType& type = file_.parquet->columns()[place.index];
    const bool is_cast = type.sql_type != place.type;
    if (is_cast && type.kind == ArrowType::Kind::kNull) return Vector::ConstantNull(place.type);
    const ArrowReader reader(batch, options_->format, options_->takes_scaled && !is_cast);
    HELIOS_TRY(Vector values, reader.Read(type, *batch->children[in_batch_[column]],
                                          static_cast<size_t>(batch->offset), row_count));
    if (!is_cast) return values;
    Result<Vector> cast = CastExactly(values, row_count, place.type, options_->format);
    if (cast.ok()) return cast;
    Status status = std::move(cast).status();
    ErrorInfo& info = status.mutable_info();
    info.message =
        fmt::format("the column \"{}\" of \"{}\" has another type than in the first file: {}",
                    type.name, file_.parquet->path(), info.message);
    info.hint = "Name this file first: the types are those of the first one.";
    return status;
  }

  const OpenFile file_;
  const std::shared_ptr<const ScanOptions> options_;  // With the scan and its other parts.
  std::vector<ptrdiff_t> in_batch_;                   // Where each column lies in a batch.
  std::unique_ptr<ParquetFile::Reader> reader_;       // Null: no column is wanted, only rows.
  uint64_t rows_left_ = 0;
};

// Types whose bounds are known to be those that SQL's order has. Texts may be cut in them, and NaN
// is left out.
bool HasExactBounds(const ArrowType& type) {
  using Kind = ArrowType::Kind;
  return type.kind == Kind::kSigned || type.kind == Kind::kUnsigned || type.kind == Kind::kDate ||
         type.kind == Kind::kTimestamp || type.kind == Kind::kDecimal;
}

class ParquetScan : public Scan {
 public:
  ParquetScan(const ParquetTable& table, const ScanOptions& options)
      : table_(table), options_(std::make_shared<const ScanOptions>(options)) {}

  Result<std::unique_ptr<Rows>> NextPart() override {
    OpenFile file;
    uint32_t group;
    {
      sys::MutexLock lock(mutex_);
      while (next_group_ == groups_.size()) {
        while (options_->Skips(next_file_)) ++next_file_;
        if (next_file_ >= table_.paths().size()) return std::unique_ptr<Rows>();
        HELIOS_TRY(Open(next_file_++));
      }
      group = groups_[next_group_++];
      file = file_;
    }
    return GroupRows::Open(std::move(file), group, options_);
  }

 private:
  Status Open(size_t number) HELIOS_REQUIRES(mutex_) {
    file_ = OpenFile{number, nullptr, {}};
    next_group_ = 0;
    groups_.clear();
    HELIOS_TRY(file_.parquet, ParquetFile::Open(table_.files().file(number)));
    for (const uint32_t column : options_->columns) {
      HELIOS_TRY(const Place place, table_.Locate(*file_.parquet, column));
      file_.places.push_back(place);
    }
    std::vector<bool> is_wanted;
    for (const uint64_t row_count : file_.parquet->row_counts()) is_wanted.push_back(row_count > 0);
    for (const Range& range : options_->ranges) HELIOS_TRY(LeaveOut(range, &is_wanted));
    for (uint32_t group = 0; group < is_wanted.size(); ++group) {
      if (is_wanted[group]) groups_.push_back(group);
    }
    return Status::Ok();
  }

  // Row groups without a value in the range.
  Status LeaveOut(const Range& range, std::vector<bool>* is_wanted) HELIOS_REQUIRES(mutex_) {
    const ParquetFile& file = *file_.parquet;
    HELIOS_TRY(const Place place, table_.Locate(file, range.column));
    const ArrowType& type = file.columns()[place.index];
    if (type.sql_type != place.type || !HasExactBounds(type)) return Status::Ok();
    const ArrowBatch bounds = file.BoundsOf(place.index);
    if (bounds == nullptr || bounds->length != std::ssize(*is_wanted)) return Status::Ok();
    const ArrowReader reader(bounds, options_->format, /*takes_scaled=*/false);
    const Result<Vector> least = reader.Read(type, *bounds->children[0], 0, is_wanted->size());
    const Result<Vector> greatest = reader.Read(type, *bounds->children[1], 0, is_wanted->size());
    if (!least.ok() || !greatest.ok()) return Status::Ok();
    const auto is_above = [](const Vector& a, size_t row, const Value& value) {
      return !value.is_null() && !a.IsNull(row) && CompareRows(a, row, value.ToConstant(), 0) > 0;
    };
    const auto is_below = [](const Vector& a, size_t row, const Value& value) {
      return !value.is_null() && !a.IsNull(row) && CompareRows(a, row, value.ToConstant(), 0) < 0;
    };
    for (size_t group = 0; group < is_wanted->size(); ++group) {
      if (is_above(*least, group, range.upper) || is_below(*greatest, group, range.lower)) {
        (*is_wanted)[group] = false;
      }
    }
    return Status::Ok();
  }

  const ParquetTable& table_;
  const std::shared_ptr<const ScanOptions> options_;  // With the parts.
  sys::Mutex mutex_;
  size_t next_file_ HELIOS_GUARDED_BY(mutex_) = 0;
  OpenFile file_ HELIOS_GUARDED_BY(mutex_);
  std::vector<uint32_t> groups_ HELIOS_GUARDED_BY(mutex_);  // Of the open file, those wanted.
  size_t next_group_ HELIOS_GUARDED_BY(mutex_) = 0;
};

Result<std::unique_ptr<Scan>> ParquetTable::Open(const ScanOptions& options) const {
  return std::make_unique<ParquetScan>(*this, options);
}

}  // namespace

Result<std::shared_ptr<const Table>> OpenParquet(FileList files) {
  HELIOS_TRY(const std::shared_ptr<const ParquetFile> first, ParquetFile::Open(files.file(0)));
  if (first->columns().empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("Parquet file \"{}\" has no columns", first->path());
  }
  return std::make_shared<const ParquetTable>(std::move(files), *first);
}

}  // namespace helios::files
