#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/files/internal/date_format.h"
#include "query/files/internal/local_format.h"
#include "query/files/table.h"
#include "query/files/text_source.h"

namespace helios::files {

// The options of read_csv. What is not given is found out.
struct CsvOptions {
  std::optional<char> delimiter;
  std::optional<char> quote;  // 0: none.
  std::optional<char> escape;
  std::optional<bool> header;
  std::optional<size_t> skip;        // Lines before the header or the first row.
  std::optional<char> comment;       // What lines that are no rows begin with; 0: there are none.
  std::optional<bool> null_padding;  // Rows may lack their last values.
  Encoding encoding;
  std::vector<std::string> null_strings = {""};
  // By column name.
  std::vector<std::pair<std::string, SqlType>> types;
  bool all_varchar = false;
  bool normalize_names = false;  // Names that need no quotes in SQL.
  std::optional<DateFormat> date_format;
  std::optional<LocalFormat> locale;
  bool hive_partitioning = true;  // The names of directories may hold columns.
  // Rows that types are found out from.
  size_t sample_rows = 20480;
};

// 22023 for an unknown option or value, with a position in the statement.
Result<CsvOptions> ReadCsvOptions(const std::vector<Request::Option>& given);

// read_json has some of the same.
Result<CsvOptions> ReadJsonOptions(const std::vector<Request::Option>& given);

struct ParquetReadOptions {
  bool hive_partitioning = true;
};
Result<ParquetReadOptions> ReadParquetOptions(const std::vector<Request::Option>& given);

// A type by its SQL name, with its modifiers: "numeric(10,2)".
Result<SqlType> ParseTypeName(std::string_view text);

}  // namespace helios::files
