// The rules come from Unicode: a letter of the Latin or Greek alphabet loses its marks, and ICU's
// Latin-ASCII, which unaccent.rules is made from as well, replaces the rest.
#include "common/textsearch/unaccenter.h"

#include <unicode/uchar.h>
#include <unicode/unorm2.h>
#include <unicode/ustring.h>
#include <unicode/utf8.h>
#include <unicode/utrans.h>

#include "common/base/ascii.h"
#include "common/base/status.h"

namespace helios::textsearch {

namespace {

constexpr int32_t kUnitsMax = 64;  // Of what one character becomes.

bool IsPlainLetter(UChar32 code) {
  constexpr UChar32 kGreekFirst = 0x386, kGreekLast = 0x3c9;
  if (code < 0x80) return IsAsciiLetter(static_cast<char>(code));
  return code >= kGreekFirst && code <= kGreekLast && u_isalpha(code) != 0;
}

std::string ToUtf8(const UChar* units, int32_t count) {
  char bytes[kUnitsMax * 4];
  int32_t length = 0;
  UErrorCode error = U_ZERO_ERROR;
  u_strToUTF8(bytes, sizeof(bytes), &length, units, count, &error);
  return U_FAILURE(error) ? std::string() : std::string(bytes, static_cast<size_t>(length));
}

std::string ToUtf8(UChar32 code) {
  UChar units[2];
  int32_t count = 0;
  U16_APPEND_UNSAFE(units, count, code);
  return ToUtf8(units, count);
}

}  // namespace

Unaccenter::Unaccenter() {
  UErrorCode error = U_ZERO_ERROR;
  latin_ = utrans_openU(u"Latin-ASCII", -1, UTRANS_FORWARD, nullptr, 0, nullptr, &error);
  HELIOS_CHECK(U_SUCCESS(error));  // It is part of ICU.
  decomposition_ = unorm2_getNFDInstance(&error);
  HELIOS_CHECK(U_SUCCESS(error));
}

Unaccenter::~Unaccenter() { utrans_close(latin_); }

std::string Unaccenter::Run(std::string_view text) {
  std::string out;
  const auto size = static_cast<int32_t>(text.size());
  for (int32_t at = 0; at < size;) {
    UChar32 code = 0;
    // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): in ICU's macro.
    U8_NEXT(text.data(), at, size, code);
    if (code < 0x80) {
      out.push_back(static_cast<char>(code));
      continue;
    }
    const auto [found, is_new] = known_.try_emplace(code);
    if (is_new) found->second = Replace(code);
    out += found->second;
  }
  return out;
}

std::string Unaccenter::Replace(UChar32 code) {
  constexpr UChar32 kFirstMark = 0x300, kLastMark = 0x362;
  if (code >= kFirstMark && code <= kLastMark) return "";
  // The one letter of another alphabet that the rules have.
  if (code == 0x401 || code == 0x451) return code == 0x401 ? "\u0415" : "\u0435";
  UChar32 letter = code;
  UChar units[kUnitsMax];
  while (true) {
    UErrorCode error = U_ZERO_ERROR;
    const int32_t count = unorm2_getDecomposition(decomposition_, letter, units, kUnitsMax, &error);
    if (count <= 0 || U_FAILURE(error)) break;
    int32_t at = 0;
    U16_NEXT(units, at, count, letter);
  }
  if (letter != code) return ToUtf8(IsPlainLetter(letter) ? letter : code);
  int32_t count = 0;
  U16_APPEND_UNSAFE(units, count, code);
  int32_t limit = count;
  UErrorCode error = U_ZERO_ERROR;
  utrans_transUChars(latin_, units, &count, kUnitsMax, 0, &limit, &error);
  if (U_FAILURE(error)) return ToUtf8(code);
  // A fraction brings a blank, which the rules leave out.
  const int32_t first = count > 1 && units[0] == ' ' ? 1 : 0;
  return ToUtf8(units + first, count - first);
}

}  // namespace helios::textsearch
