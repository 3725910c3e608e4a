#pragma once

#include <cstddef>

#include "query/files/internal/csv_head.h"

namespace helios::files {

// How well a dialect cuts the first rows of a file.
struct CsvCut {
  Dialect dialect;
  size_t column_count = 1;
  size_t first_row = 0;   // From here on the rows have so many columns,
  size_t even_count = 0;  // as many of them as this,
  size_t row_count = 0;   // and so many rows are there in all.
  bool is_misquoted = false;
  bool has_quotes = false;
  bool has_breaks = false;  // Line ends within values.

  // All rows below the titles are even, and each quote has its pair.
  bool is_clean() const { return !is_misquoted && even_count == row_count - first_row; }
};

// The dialect of a file, as far as the options leave it open.
//
// 1. The delimiter is the one of , ; | and tab that cuts the first rows into the same number of
//    values, and into most.
// 2. Lines above those rows are titles. They may be most lines, if a header follows.
// 3. Another quote, or another escape, counts only if it cuts cleanly and " does not.
CsvCut FindDialect(const CsvHead& head, const CsvOptions& options);

}  // namespace helios::files
