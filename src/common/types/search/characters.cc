#include "common/types/search/characters.h"

#include <unicode/uchar.h>
#include <unicode/utf8.h>

namespace helios {

DecodedCharacter CharacterAt(std::string_view text, size_t at) {
  if (at >= text.size()) return {};
  const auto first = static_cast<unsigned char>(text[at]);
  if (first < 0x80) return {first, 1};
  const std::string_view rest = text.substr(at, U8_MAX_LENGTH);
  int32_t length = 0;
  UChar32 code = 0;
  U8_NEXT(rest.data(), length, static_cast<int32_t>(rest.size()), code);
  return {code < 0 ? 0xfffd : static_cast<uint32_t>(code), static_cast<uint32_t>(length)};
}

bool IsLetterCode(uint32_t code) {
  if (code < 0x80) return IsAsciiLetterCode(code);
  const auto character = static_cast<UChar32>(code);
  return u_hasBinaryProperty(character, UCHAR_ALPHABETIC) != 0 ||
         u_charType(character) == U_DECIMAL_DIGIT_NUMBER;
}

bool IsCombiningCode(uint32_t code) {
  if (code < 0x80) return false;
  const int8_t type = u_charType(static_cast<UChar32>(code));
  return type == U_NON_SPACING_MARK || type == U_ENCLOSING_MARK;
}

bool IsSpaceCode(uint32_t code) {
  if (code < 0x80) return code == ' ' || code - '\t' < 5;
  // Blanks at which no line may break are none here, nor is the control character that ends one.
  constexpr uint32_t kNextLine = 0x85, kNoBreak = 0xa0, kFigure = 0x2007, kNarrowNoBreak = 0x202f;
  return code != kNextLine && code != kNoBreak && code != kFigure && code != kNarrowNoBreak &&
         u_isUWhiteSpace(static_cast<UChar32>(code)) != 0;
}

}  // namespace helios
