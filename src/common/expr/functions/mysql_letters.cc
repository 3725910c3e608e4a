#include "common/expr/kernel/mysql_letters.h"

#include <unicode/uchar.h>
#include <unicode/unorm2.h>
#include <unicode/ustring.h>
#include <unicode/utf16.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <array>
#include <iterator>

#include "common/base/bounded_work.h"

namespace helios::expr::internal {
namespace {

constexpr std::string_view kPrefix = "mysql-";

// The order of ASCII in Unicode's collation table (DUCET), where signs come before digits and
// digits before letters. A letter has one rank in both cases. Ranks lie between kNoAccent and the
// first byte of what is not ASCII.
constexpr char kAccents = 1, kNoAccent = 2;
constexpr std::array<uint8_t, 128> kRanks = [] {
  constexpr uint8_t kControl = 3;
  constexpr std::string_view kOrder =
      "\t\n\v\f\r _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz";
  std::array<uint8_t, 128> ranks = {};
  ranks.fill(kControl);
  for (size_t i = 0; i < kOrder.size(); ++i) {
    const auto rank = static_cast<uint8_t>(kControl + 1 + i);
    const auto c = static_cast<uint8_t>(kOrder[i]);
    ranks[c] = rank;
    if (c >= 'a' && c <= 'z') ranks[c - 32] = rank;
  }
  return ranks;
}();

const UNormalizer2* Decomposer(bool is_compatible) {
  UErrorCode error = U_ZERO_ERROR;
  static const UNormalizer2* const canonical = unorm2_getNFDInstance(&error);
  static const UNormalizer2* const compatible = unorm2_getNFKDInstance(&error);
  return is_compatible ? compatible : canonical;
}

bool IsMark(UChar32 character) { return u_charType(character) == U_NON_SPACING_MARK; }

// Katakana are hiragana that look otherwise.
UChar32 ToHiragana(UChar32 character) {
  constexpr UChar32 kFirst = 0x30a1, kLast = 0x30f6, kDistance = 0x60;
  return character >= kFirst && character <= kLast ? character - kDistance : character;
}

// Letters with a stroke, which Unicode does not take apart.
UChar32 WithoutStroke(UChar32 character) {
  switch (character) {
    case 0xf8:
      return 'o';
    case 0x111:
      return 'd';
    case 0x127:
      return 'h';
    case 0x142:
      return 'l';
    default:
      return character;
  }
}

// Calls `add` for each letter and mark that the character consists of, in lower case.
template <typename Add>
void TakeApart(UChar32 character, const Add& add) {
  constexpr int32_t kPartsMax = 32;
  UChar parts[kPartsMax], folded[2 * kPartsMax];
  UErrorCode error = U_ZERO_ERROR;
  const UNormalizer2* const normalizer = Decomposer(/*is_compatible=*/true);
  int32_t count = normalizer == nullptr
                      ? -1
                      : unorm2_getDecomposition(normalizer, character, parts, kPartsMax, &error);
  if (count <= 0 || U_FAILURE(error) != 0) {
    count = 0;
    U16_APPEND_UNSAFE(parts, count, character);
  }
  error = U_ZERO_ERROR;
  const int32_t length =
      u_strFoldCase(folded, 2 * kPartsMax, parts, count, U_FOLD_CASE_DEFAULT, &error);
  if (U_FAILURE(error) != 0) return add(character);
  for (int32_t at = 0; at < length;) {
    UChar32 part = 0;
    U16_NEXT(folded, at, length, part);
    add(ToHiragana(WithoutStroke(part)));
  }
}

void AppendCharacter(UChar32 character, std::string* out) {
  char bytes[U8_MAX_LENGTH];
  int32_t length = 0;
  U8_APPEND_UNSAFE(bytes, length, character);
  out->append(bytes, static_cast<size_t>(length));
}

// What counts of one character by itself: its first part, if the others are accents.
UChar32 FoldCharacter(UChar32 character, bool has_accents) {
  if (has_accents) return u_foldCase(character, U_FOLD_CASE_DEFAULT);
  UErrorCode error = U_ZERO_ERROR;
  UChar parts[16];
  const UNormalizer2* const normalizer = Decomposer(/*is_compatible=*/false);
  const int32_t count =
      normalizer == nullptr
          ? -1
          : unorm2_getDecomposition(normalizer, character, parts, std::size(parts), &error);
  if (count > 0 && U_SUCCESS(error) != 0) {
    int32_t at = 0;
    UChar32 first = 0;
    U16_NEXT(parts, at, count, first);
    while (at < count) {
      UChar32 part = 0;
      U16_NEXT(parts, at, count, part);
      if (!IsMark(part)) return character;  // As a syllable of Hangul.
    }
    character = first;
  }
  return WithoutStroke(u_foldCase(character, U_FOLD_CASE_DEFAULT));
}

}  // namespace

bool IsMySqlLocale(std::string_view locale) { return locale.starts_with(kPrefix); }

MySqlCollation ReadMySqlLocale(std::string_view locale) {
  return {.has_accents = locale.find("-as") != std::string_view::npos,
          .pads = locale.ends_with("-pad"),
          .weights = WeightTable::Find(locale)};
}

std::string FoldLetters(std::string_view text, bool has_accents) {
  std::string out;
  out.reserve(text.size());
  StepCounter steps;
  const auto size = static_cast<int32_t>(text.size());
  for (int32_t at = 0; at < size;) {
    steps.Add(4);
    const char c = text[static_cast<size_t>(at)];
    if (static_cast<uint8_t>(c) < 0x80) {
      out.push_back(c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c);
      ++at;
      continue;
    }
    UChar32 character = 0;
    U8_NEXT(text.data(), at, size, character);
    AppendCharacter(FoldCharacter(std::max(character, 0), has_accents), &out);
  }
  return out;
}

std::string MySqlKeyOf(std::string_view text, const MySqlCollation& collation) {
  if (collation.pads) {
    while (text.ends_with(' ')) text.remove_suffix(1);
  }
  if (collation.weights != nullptr) return collation.weights->KeyOf(text) + '\0';
  std::string key, accents;
  key.reserve(text.size() + 1);
  const auto add_letter = [&](UChar32 letter) {
    if (letter < 0x80) {
      key.push_back(static_cast<char>(kRanks[static_cast<size_t>(letter)]));
    } else {
      AppendCharacter(letter, &key);
    }
    if (collation.has_accents) accents.push_back(kNoAccent);
  };
  StepCounter steps;
  const auto size = static_cast<int32_t>(text.size());
  for (int32_t at = 0; at < size;) {
    steps.Add(4);
    const auto c = static_cast<uint8_t>(text[static_cast<size_t>(at)]);
    if (c < 0x80) {
      add_letter(c);
      ++at;
      continue;
    }
    UChar32 character = 0;
    U8_NEXT(text.data(), at, size, character);
    TakeApart(std::max(character, 0), [&](UChar32 part) {
      if (!IsMark(part)) return add_letter(part);
      if (collation.has_accents) AppendCharacter(part, &accents);
    });
  }
  // Accents decide only where all letters are the same.
  if (collation.has_accents) {
    key.push_back(kAccents);
    key += accents;
  }
  key.push_back('\0');
  return key;
}

std::string MySqlKeyPrefix(std::string_view folded) {
  // A subscript iota is an accent to FoldLetters, and a letter in keys.
  for (const std::string_view vowel : {"α", "η", "ω"}) {
    const size_t at = folded.find(vowel);
    if (at != std::string_view::npos) folded = folded.substr(0, at + vowel.size());
  }
  std::string key = MySqlKeyOf(folded, {.pads = true});
  key.pop_back();
  return key;
}

}  // namespace helios::expr::internal
