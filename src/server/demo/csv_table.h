#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::server {

struct CsvColumn {
  std::string name;
  std::string type;  // As SQL writes it.
};

// What a file of comma-separated values is as a table.
struct CsvTable {
  char separator = ',';
  bool has_header = false;
  std::string null_text;  // What stands for NULL.
  std::vector<CsvColumn> columns;
};

// Reads all of the text, so that every value fits the type that its column gets. 22P04 names a line
// that does not belong to a table, 22021 a text that is no UTF-8.
Result<CsvTable> DescribeCsv(std::string_view text);

// A name that SQL takes without quotes, from whatever stands in a header or names a file.
std::string PlainName(std::string_view text);

}  // namespace helios::server
