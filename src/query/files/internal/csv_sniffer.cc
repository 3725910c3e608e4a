#include "query/files/internal/csv_sniffer.h"

#include <algorithm>
#include <optional>

#include "common/base/canceled.h"
#include "common/types/text.h"
#include "query/files/internal/column_names.h"
#include "query/files/internal/csv_dialect.h"
#include "query/files/internal/csv_header.h"
#include "query/files/internal/locale_advice.h"

namespace helios::files {
namespace {

constexpr size_t kPartBytes = 1 << 20;
constexpr size_t kColumnsMax = 1600;  // Of a table.

// Collects what the values of the columns are.
class TypeFinder {
 public:
  TypeFinder(const CsvOptions& options, size_t column_count)
      : options_(options), kinds_(column_count, ValueKind::kNone), guesses_(column_count) {}

  ValueKind KindOfField(const CsvRows& rows, size_t row, size_t column) const {
    const CsvField field = rows.Field(row, column);
    if (field.is_quoted) {
      if (field.has_escapes) return ValueKind::kText;
      return field.text.empty() ? ValueKind::kNone : KindOfText(field.text);
    }
    const bool is_null = std::ranges::any_of(
        options_.null_strings, [&](const std::string& null) { return field.text == null; });
    return is_null ? ValueKind::kNone : KindOfText(field.text);
  }

  void Add(const CsvRows& rows, size_t row) {
    const size_t count = std::min(kinds_.size(), rows.ColumnCount(row));
    for (size_t column = 0; column < count; ++column) {
      const ValueKind kind = KindOfField(rows, row, column);
      kinds_[column] = Merge(kinds_[column], kind);
      if (kind != ValueKind::kNone && kinds_[column] == ValueKind::kText)
        guesses_[column].Add(TrimSpaces(rows.Field(row, column).text));
    }
    ends_in_delimiters_ = rows.HasOnlyDelimiters(row);
  }

  void Advise(CsvShape* shape) const {
    for (size_t i = 0; i < guesses_.size(); ++i) {
      if (shape->columns[i].kind != ValueKind::kText) continue;
      if (auto advice = guesses_[i].Advise(shape->columns[i].name))
        shape->advice.push_back(std::move(*advice));
    }
    if (!ends_in_delimiters_) return;
    shape->advice.push_back({"a line has only delimiters, and is read as a row of NULLs",
                             "The option locale, as in locale => 'en_US', leaves out such lines."});
  }

  const std::vector<ValueKind>& kinds() const { return kinds_; }

 private:
  // Blanks around a number mean nothing.
  ValueKind KindOfText(std::string_view text) const {
    text = TrimSpaces(text);
    if (text.empty()) return ValueKind::kNone;
    const ValueKind kind =
        options_.locale.has_value() ? options_.locale->KindOfLocal(text) : KindOf(text);
    if (!options_.date_format.has_value()) return kind;
    if (options_.date_format->Parse(text).has_value()) return ValueKind::kDate;
    return kind == ValueKind::kDate ? ValueKind::kText : kind;
  }

  const CsvOptions& options_;
  std::vector<ValueKind> kinds_;
  std::vector<LocaleGuess> guesses_;
  bool ends_in_delimiters_ = false;
};

FirstRow ReadFirstRow(const CsvRows& rows, const TypeFinder& finder) {
  FirstRow first;
  for (size_t column = 0; column < rows.ColumnCount(0); ++column) {
    const CsvField field = rows.Field(0, column);
    first.texts.push_back(field.has_escapes ? rows.Unescape(field) : std::string(field.text));
    first.kinds.push_back(finder.KindOfField(rows, 0, column));
  }
  return first;
}

Status MakeColumns(const std::vector<ValueKind>& kinds, bool has_row_names,
                   const CsvOptions& options, CsvShape* shape) {
  // The first column may have a name of its own: none.
  std::vector<std::string> written(has_row_names ? 1 : 0);
  for (const std::string& name : shape->header) written.emplace_back(TrimSpaces(name));
  written.resize(kinds.size());
  const std::vector<std::string> names = NameColumns(written, options.normalize_names);
  for (size_t i = 0; i < kinds.size(); ++i) {
    CsvColumn column{names[i], TypeOf(kinds[i]), kinds[i], std::nullopt};
    if (options.all_varchar) column = {names[i], {type_oid::kText}, std::nullopt, std::nullopt};
    if (column.type.oid == type_oid::kDate) column.date_format = options.date_format;
    shape->columns.push_back(std::move(column));
  }
  for (const auto& [name, type] : options.types) {
    const auto found = std::ranges::find(shape->columns, name, &CsvColumn::name);
    if (found == shape->columns.end()) {
      std::string known;
      for (const CsvColumn& column : shape->columns) {
        known += (known.empty() ? "" : ", ") + QuoteIdentifier(column.name);
      }
      return Error(ErrorCode::kUndefinedColumn)
          .Message("option \"types\" names the column \"{}\", which the file does not have", name)
          .Hint("Its columns are {}.", known);
    }
    *found = {name, type, std::nullopt, std::nullopt};
    if (type.oid == type_oid::kDate) found->date_format = options.date_format;
  }
  return Status::Ok();
}

// Reads the sample: `finder` gets all rows but the first.
Status ReadSample(CsvFile& file, const CsvOptions& options, const std::atomic<bool>* canceled,
                  TypeFinder* finder, std::optional<FirstRow>* first, CsvShape* shape) {
  size_t row_count = 0;
  size_t byte_count = 0;
  CsvPart part;
  while (row_count < options.sample_rows) {
    if (canceled != nullptr && canceled->load(std::memory_order_relaxed)) return Canceled();
    HELIOS_TRY(const bool more, file.NextPart(kPartBytes, &part));
    if (!more) break;
    byte_count += part.text->size();
    CsvRows rows(part, shape->dialect);
    while (const size_t count = rows.Advance(kVectorRowsMax)) {
      const bool is_first = !first->has_value();
      if (is_first) *first = ReadFirstRow(rows, *finder);
      if (row_count < options.sample_rows) {
        for (size_t row = is_first ? 1 : 0; row < count; ++row) finder->Add(rows, row);
      }
      row_count += count;  // Those behind the sample count for the length of rows.
    }
  }
  shape->bytes_per_row =
      static_cast<double>(byte_count) / static_cast<double>(std::max<size_t>(row_count, 1));
  return Status::Ok();
}

Status CheckCut(const std::string& path, const CsvHead& head, const CsvCut& cut) {
  if (cut.row_count == 0 && !head.is_whole) {
    return Error(ErrorCode::kBadCopyFileFormat)
        .Message("the first row of \"{}\" has more than {} bytes", path, head.text->size())
        .Hint("A quote that is never closed may be the reason.");
  }
  if (cut.row_count == 0) {
    return Error(ErrorCode::kBadCopyFileFormat).Message("file \"{}\" has no rows", path);
  }
  if (cut.column_count > kColumnsMax) {
    return Error(ErrorCode::kTooManyColumns)
        .Message("file \"{}\" has {} columns, and a table has at most {}", path, cut.column_count,
                 kColumnsMax);
  }
  return Status::Ok();
}

}  // namespace

Result<CsvShape> SniffCsv(const FilePath& path, const CsvOptions& options,
                          const std::atomic<bool>* canceled) {
  HELIOS_TRY(const CsvHead head, ReadCsvHead(path, options));
  const CsvCut cut = FindDialect(head, options);
  HELIOS_TRY(CheckCut(path.text, head, cut));
  const HeadRows rows(head, cut.dialect);
  HELIOS_TRY(const CsvStart start, FindStart(path.text, rows, cut, options));
  CsvShape shape;
  shape.dialect = cut.dialect;
  shape.dialect.skips_empty_rows = options.locale.has_value();
  shape.pads = start.pads;
  shape.skipped_lines = head.skipped_lines;
  if (start.row > 0) shape.skipped_lines += rows.LineOf(start.row) - 1;
  HELIOS_TRY(const std::unique_ptr<CsvFile> file,
             CsvFile::Open(path, options.encoding, shape.dialect));
  HELIOS_TRY(file->SkipLines(shape.skipped_lines));
  TypeFinder finder(options, start.column_count);
  std::optional<FirstRow> first;
  HELIOS_TRY(ReadSample(*file, options, canceled, &finder, &first, &shape));
  std::vector<ValueKind> kinds = finder.kinds();
  if (first.has_value()) {
    shape.has_header = options.header.value_or(start.has_row_names ||
                                               LooksLikeHeader(*first, kinds, rows, start.row));
    first->kinds.resize(kinds.size(), ValueKind::kNone);
    if (shape.has_header) {
      shape.header = std::move(first->texts);
    } else {
      for (size_t i = 0; i < kinds.size(); ++i) kinds[i] = Merge(kinds[i], first->kinds[i]);
    }
  }
  HELIOS_TRY(MakeColumns(kinds, start.has_row_names, options, &shape));
  finder.Advise(&shape);
  return shape;
}

Result<size_t> CountTitleLines(const FilePath& path, const CsvOptions& options,
                               const CsvShape& shape) {
  HELIOS_TRY(const CsvHead head, ReadCsvHead(path, options));
  if (options.skip.has_value()) return head.skipped_lines;
  const HeadRows rows(head, shape.dialect);
  const size_t wanted = shape.has_header ? shape.header.size() : shape.columns.size();
  for (size_t row = 0; row < std::min(rows.count(), kTitleRowsMax); ++row) {
    bool is_first = rows.ColumnCount(row) == wanted;
    for (size_t column = 0; is_first && column < shape.header.size(); ++column) {
      is_first = rows.Value(row, column) == shape.header[column];
    }
    if (is_first) return head.skipped_lines + (row == 0 ? 0 : rows.LineOf(row) - 1);
  }
  return head.skipped_lines;
}

}  // namespace helios::files
