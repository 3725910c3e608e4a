#include "query/files/internal/csv_table.h"

#include <algorithm>
#include <utility>

#include "common/sys/mutex.h"
#include "common/types/text.h"
#include "query/files/internal/paths.h"

namespace helios::files {
namespace {

// About as much text as a core keeps in its cache beside the values that it becomes.
constexpr size_t kPartBytes = 512 << 10;

class CsvTable : public Table {
 public:
  CsvTable(FileList files, const CsvOptions& options, CsvShape shape)
      : files_(std::move(files)),
        options_(options),
        shape_(std::move(shape)),
        context_{options.null_strings, options.sample_rows, options.locale} {
    advice_ = shape_.advice;
    name_ = files_.Name();
    for (const CsvColumn& column : shape_.columns) columns_.push_back({column.name, column.type});
    row_count_ = files_.CountBytes() / std::max(shape_.bytes_per_row, 1.0);
  }

  Result<std::unique_ptr<Scan>> Open(const ScanOptions& options) const override;
  bool IsCurrent() const override { return files_.IsCurrent(); }

  const std::vector<std::string>& paths() const { return files_.paths(); }
  const FileList& files() const { return files_; }
  const CsvOptions& options() const { return options_; }
  const CsvShape& shape() const { return shape_; }
  const CsvContext& context() const { return context_; }

 private:
  const FileList files_;
  const CsvOptions options_;
  const CsvShape shape_;
  const CsvContext context_;
};

// The rows of one part.
class PartRows : public Rows {
 public:
  PartRows(const CsvTable& table, std::shared_ptr<const ScanOptions> options, CsvPart part,
           size_t file, bool is_first)
      : table_(table),
        file_(file),
        options_(std::move(options)),
        shape_(table.shape()),
        part_(std::move(part)),
        rows_(part_, shape_.dialect),
        has_header_(is_first && shape_.has_header),
        memory_(options_->memory) {
    for (const uint32_t column : options_->columns) {
      readers_.emplace_back(shape_.columns[column], column, table.context(), options_->format,
                            options_->takes_scaled);
    }
  }

  size_t file() const override { return file_; }

  // Before the first rows.
  Status Check() {
    if (options_->memory != nullptr) {
      HELIOS_TRY(memory_.Resize(part_.text->capacity() +
                                part_.fields.ends.capacity() * sizeof(part_.fields.ends[0])));
    }
    HELIOS_TRY(CheckText());
    return has_header_ ? CheckHeader() : Status::Ok();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    const size_t row_count = rows_.Advance(kVectorRowsMax);
    HELIOS_TRY(CheckCounts(row_count));
    for (const CsvColumnReader& reader : readers_) {
      Vector column;
      HELIOS_TRY(reader.Read(part_, rows_, row_count, &column));
      out->AddColumn(std::move(column));
    }
    out->SetRowCount(row_count);
    return Status::Ok();
  }

 private:
  Status CheckText() const {
    const std::string& text = *part_.text;
    Status status = ValidateUtf8(text);
    if (status.ok()) return status;
    size_t line = part_.first_line;
    std::string_view bad;
    for (size_t begin = 0; begin < text.size(); ++line) {
      const size_t end = text.find('\n', begin);
      bad = std::string_view(text).substr(begin, end - begin);
      if (!ValidateUtf8(bad).ok()) break;
      begin = end + 1;
    }
    ErrorInfo& info = status.mutable_info();
    if (bad.find('\0') != bad.npos) {
      info.message =
          fmt::format("line {} of \"{}\" has a zero byte, which no text has", line, *part_.path);
      info.hint = "The file may be damaged, or not a text. Remove the byte to read the rest.";
      return status;
    }
    info.message =
        fmt::format("line {} of \"{}\" is not UTF-8: {}", line, *part_.path, info.message);
    info.hint =
        "Name the encoding of the file, as in encoding => 'windows-1252' or encoding => 'utf-16'.";
    return status;
  }

  // Files that are read together have the same columns, and the file that was looked at before may
  // be another one now.
  Status CheckHeader() {
    if (rows_.Advance(1) == 0) return Status::Ok();
    bool is_same = rows_.ColumnCount(0) == shape_.header.size();
    for (size_t i = 0; is_same && i < shape_.header.size(); ++i) {
      const CsvField field = rows_.Field(0, i);
      is_same = (field.has_escapes ? rows_.Unescape(field) : field.text) == shape_.header[i];
    }
    if (is_same) return Status::Ok();
    return Error(ErrorCode::kBadCopyFileFormat)
        .Message("the header of \"{}\" is not that of \"{}\"", *part_.path, table_.paths()[0]);
  }

  Status CheckCounts(size_t row_count) const {
    const size_t expected = shape_.columns.size();
    for (size_t row = 0; row < row_count; ++row) {
      if (rows_.ColumnCount(row) == expected || IsOddRow(row)) [[likely]]
        continue;
      return Error(ErrorCode::kBadCopyFileFormat)
          .Message("line {} of \"{}\" has {} values, and the file has {} columns",
                   rows_.LineOf(row), *part_.path, rows_.ColumnCount(row), expected)
          .Hint("{}", HintFor(row));
    }
    return Status::Ok();
  }

  // Whether the row may have another number of values than the file has columns.
  bool IsOddRow(size_t row) const {
    const size_t count = rows_.ColumnCount(row);
    const size_t expected = shape_.columns.size();
    // With a delimiter behind the last value. In a list, it is a part of the text.
    if (count == expected + 1) return expected > 1 && rows_.Field(row, expected).text.empty();
    if (count > expected || !shape_.pads) return false;
    if (table_.options().null_padding.has_value()) return true;
    // It might be the end of a value that lacks its quotes.
    const std::optional<ValueKind>& kind = shape_.columns[0].kind;
    const std::string_view first = TrimSpaces(rows_.Field(row, 0).text);
    return !first.empty() && (!kind.has_value() || Takes(*kind, KindOf(first)));
  }

  std::string HintFor(size_t row) const {
    const size_t count = rows_.ColumnCount(row);
    const std::string_view first = rows_.Field(row, 0).text;
    if (first.starts_with('#')) return "If it is a comment, say comment => '#'.";
    if (rows_.Field(row, count - 1).text.find('\r') != first.npos ||
        first.find('\r') != first.npos) {
      return "The file has several kinds of line ends. Write it again with one of them.";
    }
    const std::string quotes =
        "A value with a delimiter in it needs quotes. The options delim, quote and escape say how "
        "the file is written.";
    if (count > shape_.columns.size()) return quotes;
    return "If rows may lack their last values, say null_padding => true. A value with a line "
           "break in it needs quotes.";
  }

  const CsvTable& table_;
  const size_t file_;
  const std::shared_ptr<const ScanOptions> options_;  // With the scan and its other parts.
  const CsvShape& shape_;
  const CsvPart part_;
  CsvRows rows_;
  const bool has_header_;
  MemoryReservation memory_;
  std::vector<CsvColumnReader> readers_;
};

class CsvScan : public Scan {
 public:
  CsvScan(const CsvTable& table, const ScanOptions& options)
      : table_(table), options_(std::make_shared<const ScanOptions>(options)) {}

  Result<std::unique_ptr<Rows>> NextPart() override {
    CsvPart part;
    size_t file = 0;
    HELIOS_TRY(const Found found, FindPart(&part, &file));
    if (found == Found::kEnd) return std::unique_ptr<Rows>();
    auto rows =
        std::make_unique<PartRows>(table_, options_, std::move(part), file, found == Found::kFirst);
    HELIOS_TRY(rows->Check());
    return rows;
  }

 private:
  enum class Found : uint8_t { kFirst, kLater, kEnd };  // Of a file; of all.

  // Cutting the text into values is done one part after the other, what follows side by side.
  Result<Found> FindPart(CsvPart* part, size_t* number) {
    sys::MutexLock lock(mutex_);
    while (true) {
      if (file_ == nullptr) {
        while (options_->Skips(next_file_)) ++next_file_;
        if (next_file_ >= table_.paths().size()) return Found::kEnd;
        HELIOS_TRY(Open(next_file_++));
      }
      *number = next_file_ - 1;
      HELIOS_TRY(const bool more, file_->NextPart(kPartBytes, part));
      if (!more) {
        file_.reset();
      } else if (has_begun_) {
        return Found::kLater;
      } else if (CsvRows(*part, table_.shape().dialect).Advance(1) > 0) {
        // The header is in the first part that has rows.
        has_begun_ = true;
        return Found::kFirst;
      }
    }
  }

  Status Open(size_t number) HELIOS_REQUIRES(mutex_) {
    const FilePath& path = table_.files().file(number);
    const CsvShape& shape = table_.shape();
    size_t skipped_lines = shape.skipped_lines;
    if (number > 0) {
      HELIOS_TRY(skipped_lines, CountTitleLines(path, table_.options(), shape));
    }
    HELIOS_TRY(file_, CsvFile::Open(path, table_.options().encoding, shape.dialect));
    has_begun_ = false;
    return file_->SkipLines(skipped_lines);
  }

  const CsvTable& table_;
  const std::shared_ptr<const ScanOptions> options_;  // With the parts.
  sys::Mutex mutex_;
  std::unique_ptr<CsvFile> file_ HELIOS_GUARDED_BY(mutex_);
  size_t next_file_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool has_begun_ HELIOS_GUARDED_BY(mutex_) = false;  // The open file has given rows.
};

Result<std::unique_ptr<Scan>> CsvTable::Open(const ScanOptions& options) const {
  return std::make_unique<CsvScan>(*this, options);
}

}  // namespace

Result<std::shared_ptr<const Table>> OpenCsv(FileList files, const CsvOptions& options,
                                             const std::atomic<bool>* canceled) {
  HELIOS_TRY(CsvShape shape, SniffCsv(files.file(0), options, canceled));
  return std::make_shared<const CsvTable>(std::move(files), options, std::move(shape));
}

}  // namespace helios::files
