#pragma once

#include <string>
#include <string_view>

namespace helios {

// Letters by Unicode's simple mappings, one character for one, as PostgreSQL has them in the locale
// C.UTF-8. The texts are valid UTF-8.

// lower()
std::string LowerText(std::string_view text);
// Equal for texts that differ in case alone, also where lower() tells them apart: both sigmas of a
// word's end and middle become one.
std::string FoldText(std::string_view text);

// The order and the hash of citext: those of the lower-cased texts.
int CompareLowerTexts(std::string_view left, std::string_view right);
uint64_t HashLowerText(std::string_view text);

}  // namespace helios
