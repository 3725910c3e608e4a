#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "query/files/internal/csv_dialect.h"
#include "query/files/internal/csv_head.h"
#include "query/files/internal/value_kind.h"

namespace helios::files {

// More lines than this are no title.
inline constexpr size_t kTitleRowsMax = 20;

// Whether the row has words above columns that begin as numbers and dates do. `end`: of the rows.
bool IsHeaderOver(const HeadRows& rows, size_t header, size_t column_count, size_t end);
inline bool IsHeaderOver(const HeadRows& rows, size_t header, size_t column_count) {
  return IsHeaderOver(rows, header, column_count, rows.count());
}

// Whether there is another table among the rows before this one.
bool HasTableAbove(const HeadRows& rows, size_t row);

// Where a table begins below its titles, and how its header and its rows differ.
struct CsvStart {
  size_t row = 0;  // The header or the first row.
  size_t column_count = 0;
  // As R and pandas write them: the header has no name for the first column.
  bool has_row_names = false;
  bool pads = false;  // Some rows lack their last values.
};

// 22P04 when a line above the first even row may be a header that lacks a name.
Result<CsvStart> FindStart(const std::string& path, const HeadRows& rows, const CsvCut& cut,
                           const CsvOptions& options);

// The values of a row, and what they are.
struct FirstRow {
  std::vector<std::string> texts;
  std::vector<ValueKind> kinds;
};

// Whether the row at `start` is a header. `kinds`: of the columns below it.
//
// It is one if its values do not fit the types, or if there are only texts.
bool LooksLikeHeader(const FirstRow& first, const std::vector<ValueKind>& kinds,
                     const HeadRows& rows, size_t start);

}  // namespace helios::files
