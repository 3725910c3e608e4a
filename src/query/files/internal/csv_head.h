#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "query/files/internal/csv_fields.h"
#include "query/files/internal/csv_splitter.h"
#include "query/files/internal/options.h"

namespace helios::files {

// The beginning of a file, which shows how it is written.
struct CsvHead {
  // Without the lines that the statement skips. The last one ends, if it is the file's last.
  std::shared_ptr<const std::string> text;
  bool is_whole = false;
  size_t skipped_lines = 0;
  std::optional<char> delimiter;  // Excel's first line says it: "sep=;".
};

Result<CsvHead> ReadCsvHead(const FilePath& path, const CsvOptions& options);

// The first rows of a text, cut in one way.
class HeadRows {
 public:
  static constexpr size_t kRowsMax = 1000;

  HeadRows(const CsvHead& head, const Dialect& dialect);
  HeadRows(const HeadRows&) = delete;
  HeadRows& operator=(const HeadRows&) = delete;

  size_t count() const { return count_; }
  size_t ColumnCount(size_t row) const { return rows_.ColumnCount(row); }
  // As it stands there, without the quotes around it.
  std::string_view Text(size_t row, size_t column) const { return rows_.Field(row, column).text; }
  std::string Value(size_t row, size_t column) const;
  bool IsQuoted(size_t row, size_t column) const { return rows_.Field(row, column).is_quoted; }
  size_t LineOf(size_t row) const { return rows_.LineOf(row); }
  // A value goes on behind its closing quote, or has none.
  bool is_misquoted() const { return is_misquoted_; }
  // Of lines in the text that have ended: more than rows where values have line breaks.
  size_t line_count() const { return line_count_; }

 private:
  const Dialect dialect_;
  CsvPart part_;
  CsvRows rows_;
  size_t count_ = 0;
  bool is_misquoted_ = false;
  size_t line_count_ = 0;
};

}  // namespace helios::files
