#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "query/files/internal/csv_file.h"

namespace helios::files {

// One value of a CSV file.
struct CsvField {
  std::string_view text;  // Without the quotes around it.
  bool is_quoted = false;
  bool has_escapes = false;  // Then Unescape gives the value.
};

// The rows of a part by number. Comments are no rows, and neither are lines of blanks, unless the
// file has one column.
//
// Lifetime: the part outlives it.
class CsvRows {
 public:
  CsvRows(const CsvPart& part, const Dialect& dialect) : part_(part), dialect_(dialect) {}

  // Goes on by at most `row_count_max` rows, and returns how many there are: 0 at the end.
  size_t Advance(size_t row_count_max);

  // Of the rows that Advance has found.
  size_t ColumnCount(size_t row) const { return rows_[row].end_count; }
  // A value that the row lacks is empty.
  CsvField Field(size_t row, size_t column) const {
    const Row& place = rows_[row];
    if (column >= place.end_count) [[unlikely]]
      return {};
    const uint32_t* const ends = part_.fields.ends.data() + place.first_end;
    const size_t begin = column == 0 ? place.begin : ends[column - 1] + 1;
    size_t end = ends[column];
    const char* const text = part_.text->data();
    if (column + 1 == place.end_count && end > begin && text[end - 1] == '\r') --end;
    CsvField field{{text + begin, end - begin}};
    if (end > begin && (text[begin] == dialect_.quote || text[begin] == ' ')) Unquote(&field);
    return field;
  }
  // Whether the row has several values, and all are empty.
  bool HasOnlyDelimiters(size_t row) const;
  std::string Unescape(const CsvField& field) const;
  // The line in the file that the row begins in.
  size_t LineOf(size_t row) const { return part_.LineAt(rows_[row].begin); }

 private:
  struct Row {
    uint32_t begin;      // In the text.
    uint32_t first_end;  // In the part's ends.
    uint32_t end_count;
  };

  void Unquote(CsvField* field) const;

  const CsvPart& part_;
  const Dialect dialect_;
  std::vector<Row> rows_;
  size_t next_line_ = 0;  // In the part's lines.
};

}  // namespace helios::files
