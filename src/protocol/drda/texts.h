// The encodings of DRDA beside UTF-8.
#pragma once

#include <string>
#include <string_view>

namespace helios::protocol::drda {

// From code page 500 to UTF-8.
std::string FromEbcdic(std::string_view bytes);
std::string ToEbcdic(std::string_view ascii);

// Takes one character of big-endian UTF-16 off the front, and appends it as UTF-8. False: there is
// no whole one.
bool TakeUtf16Character(std::string_view* bytes, std::string* text);

}  // namespace helios::protocol::drda
