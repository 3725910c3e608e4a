#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace helios {

constexpr bool IsUtf8Continuation(char c) { return (c & 0xc0) == 0x80; }
bool IsPlainAscii(std::string_view text);
// The first byte that is not part of valid UTF-8 (no NUL, no surrogates, no overlong forms), or
// npos.
size_t FindInvalidUtf8(std::string_view text);
// The text with U+FFFD in the place of each such byte.
std::string MendUtf8(std::string_view text);

}  // namespace helios
