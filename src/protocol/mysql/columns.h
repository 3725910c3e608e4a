#pragma once

#include <cstdint>
#include <optional>

#include "protocol/mysql/collations.h"
#include "protocol/mysql/messages.h"
#include "query/session/result.h"

namespace helios::protocol::mysql {

// MySQL's types as they stand on the wire (enum_field_types).
enum class WireType : uint8_t {
  kDecimal = 0,
  kTiny = 1,
  kShort = 2,
  kLong = 3,
  kFloat = 4,
  kDouble = 5,
  kNull = 6,
  kTimestamp = 7,
  kLongLong = 8,
  kInt24 = 9,
  kDate = 10,
  kTime = 11,
  kDatetime = 12,
  kYear = 13,
  kVarchar = 15,
  kBit = 16,
  kJson = 245,
  kNewDecimal = 246,
  kEnum = 247,
  kSet = 248,
  kTinyBlob = 249,
  kMediumBlob = 250,
  kLongBlob = 251,
  kBlob = 252,
  kVarString = 253,
  kString = 254,
  kGeometry = 255,
};

// How the values of a column are written, in rows of both kinds.
enum class Way : uint8_t {
  kBool,
  kInt16,
  kYear,  // As kInt16, with four digits.
  kInt32,
  kInt64,
  kUnsigned32,
  kUnsigned64,  // A numeric in memory.
  kFloat,
  kDouble,
  kDecimal,
  kBytes,    // The value's own bytes: bytea.
  kLetters,  // The same, in the client's character set: text.
  kDate,
  kTimestamp,
  kTimestamptz,  // In the session's time zone.
  kTime,
  kInterval,
  kBits,
  kPadded,  // The same without the spaces at its end: char(n).
  kText,    // What the type says as text.
};

struct ColumnFormat {
  Way way = Way::kText;
  // Digits of floats or of seconds; kAsNeeded: none where they are zero, otherwise six.
  static constexpr uint8_t kAsNeeded = 31;
  uint8_t decimals = 0;
  // Of an integer in binary rows: MySQL has smaller ones than we.
  uint8_t byte_count = 0;
  uint8_t zero_fill = 0;  // As text, an integer has at least so many digits.
};

ColumnFormat FormatOf(const compute::FieldDescription& field);

// `charset`: what the client gets its texts in.
ColumnDefinition DefineColumn(const compute::FieldDescription& field,
                              const std::optional<compute::FieldOrigin>& origin,
                              const WireCharset& charset);
// What is told of a parameter, whose type comes with its value.
ColumnDefinition DefineParameter();

}  // namespace helios::protocol::mysql
