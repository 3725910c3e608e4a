// Values in Oracle's forms, without the length before them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios::protocol::oracle {

enum class WireType : uint8_t {
  kVarchar = 1,
  kNumber = 2,
  kInteger = 3,
  kVarnum = 6,
  kLong = 8,
  kDate = 12,
  kRaw = 23,
  kLongRaw = 24,
  kLongVarchar = 94,
  kLongVarraw = 95,
  kChar = 96,
  kFloat = 100,
  kDouble = 101,
  kCursor = 102,
  kClob = 112,
  kBlob = 113,
  kTimestamp = 180,
  kTimestampTz = 181,
  kYearToMonth = 182,
  kDayToSecond = 183,
  kTimestampLocal = 231,
  kBoolean = 252,
};

// Of VARCHAR2 and RAW.
inline constexpr uint32_t kInlineBytesMax = 32767;

// How a client has declared a bind, or wants a column.
struct WireFormat {
  WireType type = WireType::kVarchar;
  uint32_t bytes_max = 0;
  bool has_no_value = false;     // Of a bind: the client says that it sends none.
  bool is_national = false;      // Texts are UTF-16.
  bool wants_lob_size = false;   // Before a locator,
  uint32_t lob_units_ahead = 0;  // and so much of its contents.

  bool is_lob() const { return type == WireType::kClob || type == WireType::kBlob; }
  bool is_long() const {
    return type == WireType::kLong || type == WireType::kLongRaw ||
           type == WireType::kLongVarchar || type == WireType::kLongVarraw;
  }
  bool operator==(const WireFormat&) const = default;
};

// The type of the engine that a bind gets. Invalid: the type is unknown.
SqlType BindTypeOf(WireType type);

// Empty bytes are NULL. For a LOB they are its contents.
Result<Value> DecodeValue(const WireFormat& format, std::string_view bytes);
// Appends. Any value can go as a text. Requires: the row is not NULL.
Status EncodeValue(const WireFormat& format, const Vector& values, size_t row,
                   const TextFormat& text_format, std::string* out);

// NUMBER: an exponent, then up to 20 digits in base 100. `decimal` has no exponent, and is rounded.
Status EncodeNumber(std::string_view decimal, std::string* out);
// The text has an exponent: "-125e-1".
Result<std::string> DecodeNumber(std::string_view bytes);

}  // namespace helios::protocol::oracle
