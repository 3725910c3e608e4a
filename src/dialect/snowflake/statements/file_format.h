#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/options.h"
#include "query/files/text_source.h"

namespace helios::protocol::snowflake {

// How staged files are written. The defaults are Snowflake's.
struct FileFormat {
  enum class Type : uint8_t { kCsv, kJson, kParquet };
  Type type = Type::kCsv;

  // --- CSV. An empty text or a zero character: there is none.
  std::string field_delimiter = ",";
  std::string record_delimiter = "\n";  // This one also takes "\r\n".
  char enclosure = '\0';
  char escape = '\0';  // Inside of enclosures.
  char escape_unenclosed = '\\';
  size_t skip_header = 0;
  bool parses_header = false;
  bool skips_blank_lines = false;
  bool trims_space = false;
  bool empty_is_null = true;
  bool checks_column_count = true;
  std::vector<std::string> null_if = {"\\N"};
  files::Encoding encoding;

  // --- JSON
  bool strips_outer_array = false;
};

// 22023 for a wrong value, 0A000 for what is not supported.
Result<FileFormat> MakeFileFormat(Options options);
std::string_view NameOf(FileFormat::Type type);

}  // namespace helios::protocol::snowflake
