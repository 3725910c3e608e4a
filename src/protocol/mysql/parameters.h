#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/charset.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "protocol/mysql/messages.h"

namespace helios::protocol::mysql {

// A value as its client has sent it for a parameter.
struct WireValue {
  enum class Kind : uint8_t {
    kNull,
    kNumber,    // `text` has its digits, perhaps with a point or an exponent.
    kText,      // Bytes, which may be letters in the client's character set.
    kDatetime,  // `text`: "2024-01-31 10:00:00"
    kTime,      // `text`: "-30:00:00"
  };
  Kind kind = Kind::kNull;
  std::string text;
  Oid type = kInvalidOid;  // What it is where nothing asks for another type.
};

// Takes the value of this type off the front of `*values`. 08P01: there is no such type, or it ends
// too early.
Result<WireValue> ReadValue(ParameterType type, std::string_view* values);
// One that came in pieces before.
WireValue LongValue(std::string bytes);

// The value in a type that the statement would like. None: it would become another value there, as
// 5.5 among integers, or 'abc' where a number is compared. MySQL's own conversions decide then.
std::optional<Value> ConvertTo(SqlType type, const WireValue& value, const TextFormat& format,
                               const Charset* charset);
// The value in its own type. 22021: letters that are none.
Result<Value> AsItIs(const WireValue& value, const TextFormat& format, const Charset* charset);

}  // namespace helios::protocol::mysql
