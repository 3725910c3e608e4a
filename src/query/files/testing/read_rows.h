// A file as text, for tests.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/types/io.h"
#include "query/files/table.h"

namespace helios::files {

struct TextTable {
  std::vector<std::string> columns;  // "id bigint"
  std::vector<std::string> rows;     // "1|x|"; a NULL is empty, an empty text "".
};

// Reads all rows in their order.
inline Result<TextTable> ReadRows(const Request& request, std::vector<Range> ranges = {}) {
  HELIOS_TRY(const std::shared_ptr<const Table> table, OpenTable(request));
  TextTable text;
  ScanOptions options;
  options.ranges = std::move(ranges);
  for (const Column& column : table->columns()) {
    options.columns.push_back(static_cast<uint32_t>(options.columns.size()));
    text.columns.push_back(column.name + " " + FormatType(column.type, nullptr));
  }
  HELIOS_TRY(const std::unique_ptr<Scan> scan, table->Open(options));
  while (true) {
    HELIOS_TRY(const std::unique_ptr<Rows> rows, scan->NextPart());
    if (rows == nullptr) return text;
    while (true) {
      Chunk chunk;
      HELIOS_TRY(rows->Next(&chunk));
      if (chunk.row_count() == 0) break;
      HELIOS_CHECK(chunk.column_count() == options.columns.size());
      for (size_t row = 0; row < chunk.row_count(); ++row) {
        std::string line;
        for (size_t i = 0; i < chunk.column_count(); ++i) {
          if (i > 0) line.push_back('|');
          if (chunk.column(i).IsNull(row)) continue;
          const size_t begin = line.size();
          HELIOS_TRY(FormatText(chunk.column(i), row, options.format, &line));
          if (line.size() == begin) line += "\"\"";
        }
        text.rows.push_back(std::move(line));
      }
    }
  }
}

}  // namespace helios::files
