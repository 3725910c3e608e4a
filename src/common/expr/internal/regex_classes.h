#pragma once

#include <string>
#include <string_view>

namespace helios::expr {

// Whether [:name:] is a class of characters that PostgreSQL knows.
bool IsRegexClass(std::string_view name);

// Writes \p{name} and its opposite \P{name} inside of brackets as ranges. Which characters belong
// to a class says the C library for C.UTF-8, which PostgreSQL asks as well: neither RE2's classes
// nor the properties of Unicode that RE2 has are the same.
// `for_ascii`: only characters of ASCII will be asked for.
std::string WithClassRanges(std::string_view pattern, bool for_ascii);

}  // namespace helios::expr
