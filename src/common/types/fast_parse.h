// The usual spellings of values, read without detours. What these functions refuse may still be a
// value: the caller asks the type's own parser.
#pragma once

#include <cstdint>
#include <string_view>

namespace helios {

// [-]digits without leading zeros, at most 18 of them.
bool ParsePlainInteger(std::string_view text, int64_t* value);
// [-]digits[.digits], at most 18 digits in all: the number is coefficient / 10^scale.
bool ParsePlainDecimal(std::string_view text, int64_t* coefficient, int32_t* scale);
// YYYY-MM-DD, as days since 2000-01-01.
bool ParsePlainDate(std::string_view text, int32_t* date);
// YYYY-MM-DD HH:MM:SS[.ffffff], as microseconds since 2000-01-01. A T may stand for the blank.
bool ParsePlainTimestamp(std::string_view text, int64_t* timestamp);

}  // namespace helios
