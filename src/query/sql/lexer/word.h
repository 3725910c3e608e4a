// The words and signs that the grammar of some dialect knows. A text becomes a sequence of them, so
// that the parser compares numbers and not letters.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace helios::sql::dialect {

enum class Word : uint16_t {
  kNoWord,  // A name, a literal, or the end of the text.
#define HELIOS_WORD(name, text) k##name,
#include "query/sql/lexer/words.def"
#undef HELIOS_WORD
};

inline constexpr size_t kWordCount = 1
#define HELIOS_WORD(name, text) +1
#include "query/sql/lexer/words.def"
#undef HELIOS_WORD
    ;

// In lower case. Lives for ever.
std::string_view TextOf(Word word);

// For FindWord: begins with 0, and takes one byte of the word after the other.
constexpr uint32_t AddToWordHash(uint32_t hash, char c) {
  return hash * 31 + (static_cast<uint8_t>(c) | 0x20u);
}
// The word in any case; kNoWord when no grammar knows it.
Word FindWord(std::string_view text, uint32_t hash);
Word FindWord(std::string_view text);

}  // namespace helios::sql::dialect
