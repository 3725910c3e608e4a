#pragma once

#include <string>
#include <vector>

#include "query/files/internal/csv_column.h"
#include "query/files/internal/csv_splitter.h"
#include "query/files/internal/options.h"

namespace helios::files {

// What is known of a CSV file without reading it all.
struct CsvShape {
  Dialect dialect;
  size_t skipped_lines = 0;  // Titles above the header or the first row.
  bool has_header = false;
  std::vector<std::string> header;  // As written; empty without one.
  std::vector<CsvColumn> columns;
  bool pads = false;  // A row may lack its last values.
  double bytes_per_row = 0;
  std::vector<Advice> advice;
};

// Finds out how a file is written and what its columns hold, as far as the options leave it open:
// the dialect (csv_dialect.h), the titles and the header (csv_header.h), and the types, which are
// those of the values in the sample.
//
// `canceled` may be null.
Result<CsvShape> SniffCsv(const FilePath& path, const CsvOptions& options,
                          const std::atomic<bool>* canceled);

// How many lines of another file with the same columns stand above its header or first row.
Result<size_t> CountTitleLines(const FilePath& path, const CsvOptions& options,
                               const CsvShape& shape);

}  // namespace helios::files
