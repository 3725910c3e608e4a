#include "common/types/case_folding.h"

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/hash.h"

namespace helios {
namespace {

bool IsAscii(char c) { return static_cast<unsigned char>(c) < 0x80; }

template <typename Map>
std::string MapCharacters(std::string_view text, Map map) {
  std::string out;
  out.reserve(text.size());
  const auto size = static_cast<int32_t>(text.size());
  for (int32_t at = 0; at < size;) {
    if (IsAscii(text[static_cast<size_t>(at)])) {
      out.push_back(AsciiLower(text[static_cast<size_t>(at++)]));
      continue;
    }
    UChar32 code = 0;
    U8_NEXT(text.data(), at, size, code);
    char bytes[U8_MAX_LENGTH];
    int32_t length = 0;
    UBool failed = false;
    U8_APPEND(bytes, length, U8_MAX_LENGTH, map(code < 0 ? 0xfffd : code), failed);
    if (!failed) out.append(bytes, static_cast<size_t>(length));
  }
  return out;
}

int Sign(int order) { return order < 0 ? -1 : (order > 0 ? 1 : 0); }

}  // namespace

std::string LowerText(std::string_view text) { return MapCharacters(text, u_tolower); }

std::string FoldText(std::string_view text) {
  return MapCharacters(text, [](UChar32 code) { return u_tolower(u_toupper(code)); });
}

int CompareLowerTexts(std::string_view left, std::string_view right) {
  const size_t common = std::min(left.size(), right.size());
  for (size_t at = 0; at < common; ++at) {
    if (!IsAscii(left[at]) || !IsAscii(right[at])) {
      return Sign(LowerText(left.substr(at)).compare(LowerText(right.substr(at))));
    }
    const int order = AsciiLower(left[at]) - AsciiLower(right[at]);
    if (order != 0) return Sign(order);
  }
  return left.size() < right.size() ? -1 : (left.size() > right.size() ? 1 : 0);
}

uint64_t HashLowerText(std::string_view text) { return HashBytes(LowerText(text)); }

}  // namespace helios
