#include "dialect/snowflake/statements/file_format.h"

#include "common/base/ascii.h"

namespace helios::protocol::snowflake {
namespace {

std::string DelimiterOf(OptionReader& reader, std::string_view name, std::string_view otherwise) {
  constexpr size_t kBytesMax = 20;
  std::string text = reader.Text(name, otherwise);
  if (text.size() > kBytesMax) reader.FailValue(name, text);
  return EqualsIgnoringCase(text, "none") ? "" : text;
}

char CharacterOf(OptionReader& reader, std::string_view name, std::string_view otherwise) {
  const std::string text = DelimiterOf(reader, name, otherwise);
  if (text.size() > 1) reader.FailValue(name, text);
  return text.empty() ? '\0' : text[0];
}

void ReadCsvFormat(OptionReader& reader, FileFormat* format) {
  format->field_delimiter = DelimiterOf(reader, "FIELD_DELIMITER", ",");
  format->record_delimiter = DelimiterOf(reader, "RECORD_DELIMITER", "\n");
  format->enclosure = CharacterOf(reader, "FIELD_OPTIONALLY_ENCLOSED_BY", "");
  format->escape = CharacterOf(reader, "ESCAPE", "");
  format->escape_unenclosed = CharacterOf(reader, "ESCAPE_UNENCLOSED_FIELD", "\\");
  format->skip_header = reader.Count("SKIP_HEADER", 0);
  format->parses_header = reader.Bool("PARSE_HEADER", false);
  format->skips_blank_lines = reader.Bool("SKIP_BLANK_LINES", false);
  format->trims_space = reader.Bool("TRIM_SPACE", false);
  format->empty_is_null = reader.Bool("EMPTY_FIELD_AS_NULL", true);
  format->checks_column_count = reader.Bool("ERROR_ON_COLUMN_COUNT_MISMATCH", true);
  format->null_if = reader.List("NULL_IF").value_or(format->null_if);
  std::string encoding = AsciiUpper(reader.Text("ENCODING", "UTF8"));
  std::erase(encoding, '-');
  format->encoding.is_utf16 = encoding.starts_with("UTF16");
  if (encoding == "UTF8" || format->encoding.is_utf16) return;
  format->encoding.charset = Charset::Find(encoding);
  if (format->encoding.charset == nullptr) reader.FailValue("ENCODING", encoding);
}

}  // namespace

Result<FileFormat> MakeFileFormat(Options options) {
  OptionReader reader(std::move(options), "a file format");
  FileFormat format;
  const std::string type = reader.Choice("TYPE", {"CSV", "JSON", "PARQUET"});
  // A file tells by itself how it is packed.
  reader.Choice("COMPRESSION", {"AUTO", "NONE", "GZIP", "ZSTD", "SNAPPY"});
  reader.Choice("REPLACE_INVALID_CHARACTERS", {"FALSE"});
  if (type == "PARQUET") {
    format.type = FileFormat::Type::kParquet;
    reader.Choice("BINARY_AS_TEXT", {"FALSE"});
    // Both choose between Snowflake's two readers. HeliosDB's one knows all logical types.
    reader.Bool("USE_VECTORIZED_SCANNER", false);
    reader.Bool("USE_LOGICAL_TYPE", true);
  } else {
    for (const char* name : {"DATE_FORMAT", "TIME_FORMAT", "TIMESTAMP_FORMAT"}) {
      reader.Choice(name, {"AUTO"});
    }
    reader.Choice("BINARY_FORMAT", {"HEX"});
    reader.Choice("SKIP_BYTE_ORDER_MARK", {"TRUE"});
    reader.Choice("MULTI_LINE", {"TRUE"});
  }
  if (type == "CSV") ReadCsvFormat(reader, &format);
  if (type == "JSON") {
    format.type = FileFormat::Type::kJson;
    format.strips_outer_array = reader.Bool("STRIP_OUTER_ARRAY", false);
    reader.Choice("STRIP_NULL_VALUES", {"FALSE"});
  }
  HELIOS_TRY(reader.Finish());
  return format;
}

std::string_view NameOf(FileFormat::Type type) {
  return type == FileFormat::Type::kCsv    ? "CSV"
         : type == FileFormat::Type::kJson ? "JSON"
                                           : "PARQUET";
}

}  // namespace helios::protocol::snowflake
