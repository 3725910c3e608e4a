// What clients send of SQL: the text of a statement, and the values of its parameters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "dialect/db2/parser/own_statements.h"
#include "protocol/drda/dss.h"

namespace helios::protocol::drda {

// The types of FD:OCA, in which values travel. One less is the same type without NULL.
enum class WireType : uint8_t {
  kInteger = 0x03,
  kSmallint = 0x05,
  kDouble = 0x0b,
  kReal = 0x0d,
  kDecimal = 0x0f,
  kBigint = 0x17,
  kDate = 0x21,
  kTime = 0x23,
  kTimestamp = 0x25,
  kFixedBytes = 0x27,
  kBytes = 0x29,
  kLongBytes = 0x2b,
  kFixedAscii = 0x31,
  kAscii = 0x33,
  kLongAscii = 0x35,
  kUtf16 = 0x39,
  kFixedText = 0x3d,
  kText = 0x3f,
  kLongText = 0x41,
  kBoolean = 0xbf,
  kBlob = 0xc9,
  kAsciiClob = 0xcb,
  kUtf16Clob = 0xcd,
  kClob = 0xcf,
};
// The first byte of a value or a group that may be NULL.
inline constexpr char kIsNull = '\xff', kIsThere = 0;

using WireValue = sql::dialect::db2::Argument;

// SQLSTT and SQLATTR. 22021 unless it is UTF-8.
Result<std::string> DecodeStatementText(std::string_view data);
// SQLDTA, and the EXTDTA of its large objects. Without SQLDTA there are no values.
Result<std::vector<WireValue>> DecodeValues(const std::vector<Object>& objects, ByteOrder order);
// The value for a parameter of the type. An integer drops the fraction of a number.
Result<Value> ConvertValue(const WireValue& value, Oid type, const TextFormat& format);

}  // namespace helios::protocol::drda
