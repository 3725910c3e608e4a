// Values in the row images of a binlog. Any bytes give a value or an error.
#pragma once

#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "tools/importer/mysql/tables.h"

namespace helios::importer::mysql {

// How a TABLE_MAP event describes a column.
struct LoggedType {
  uint8_t code = 0;
  uint8_t first = 0;  // The bytes of its metadata.
  uint8_t second = 0;
};
// 0A000 for a type that no source writes any more.
Result<LoggedType> ReadLoggedType(uint8_t code, ByteReader* metadata);
// As Table::Select would give it.
Result<std::string> ReadLoggedValue(LoggedType type, const Column& column, ByteReader* from);

Status MalformedEvent();
// Of up to 8 bytes.
Result<uint64_t> ReadLittle(size_t byte_count, ByteReader* from);
Result<std::string> ReadDecimal(int precision, int scale, ByteReader* from);
// Of the bits of a DATETIME or TIME above its microseconds.
std::string DateText(uint64_t packed);
std::string ClockText(uint64_t packed);

// MySQL's binary JSON, as text (binary_json.cc).
Result<std::string> JsonText(std::string_view document);

}  // namespace helios::importer::mysql
