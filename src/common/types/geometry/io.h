#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios::geometry {

// All spellings that PostgreSQL takes. Requires of all functions here: IsShape(type).
// 22P02 `invalid input syntax for type point: "1"`; 22003 for a number that float8 cannot hold.
Result<std::string> ParseShape(Oid type, std::string_view text);
void FormatShape(Oid type, std::string_view bytes, int32_t extra_float_digits, std::string* out);

// The value of a message in the binary protocol. A message that ends too early is kDataCorrupted,
// others that hold no value are 22P03.
Result<std::string> ParseShapeBinary(Oid type, std::string_view bytes);

}  // namespace helios::geometry
