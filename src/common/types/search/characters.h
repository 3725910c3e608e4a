#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace helios {

// Classes of characters as text search sees them, after PostgreSQL in the locale C.UTF-8.

struct DecodedCharacter {
  uint32_t code = 0;
  uint32_t bytes = 0;  // 0: the text has ended.
};
// Requires: valid UTF-8, and that a character begins at `at`, unless the text ends there.
DecodedCharacter CharacterAt(std::string_view text, size_t at);

inline bool IsAsciiDigitCode(uint32_t code) { return code - '0' < 10; }
inline bool IsAsciiLetterCode(uint32_t code) { return (code | 0x20) - 'a' < 26; }
// Digits of other scripts count as letters.
bool IsLetterCode(uint32_t code);
inline bool IsLetterOrDigitCode(uint32_t code) {
  return IsAsciiDigitCode(code) || IsLetterCode(code);
}
// A mark that belongs to the letter before it, and does not end a word.
bool IsCombiningCode(uint32_t code);
bool IsSpaceCode(uint32_t code);

}  // namespace helios
