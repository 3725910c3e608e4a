// Finds the commas and brackets outside of strings 64 bytes at a time (Langdale and Lemire,
// "Parsing Gigabytes of JSON per Second", 2019). Texts with escapes are left to JsonField.
#include "common/types/json/jsonb_field.h"

#include <emmintrin.h>

#include <algorithm>
#include <bit>
#include <cstring>

#include "common/types/json/json.h"

namespace helios {

namespace {

constexpr size_t kBlockBytes = 64;

// A bit for each byte of a block.
struct BlockMarks {
  uint64_t quotes = 0;
  uint64_t backslashes = 0;
  uint64_t structure = 0;  // Commas, braces and brackets.
};

// Requires: the text has 16 bytes or more.
BlockMarks MarkBlock(std::string_view text, size_t first) {
  constexpr size_t kLanes = sizeof(__m128i);
  BlockMarks marks;
  for (size_t next = first; next < std::min(first + kBlockBytes, text.size()); next += kLanes) {
    const size_t at = std::min(next, text.size() - kLanes);
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + at));
    const __m128i folded = _mm_or_si128(bytes, _mm_set1_epi8(0x20));  // Brackets become braces.
    const auto find = [](__m128i all, char c) { return _mm_cmpeq_epi8(all, _mm_set1_epi8(c)); };
    const auto bits_of = [&](__m128i found) {
      return static_cast<uint64_t>(_mm_movemask_epi8(found)) >> (next - at) << (next - first);
    };
    marks.quotes |= bits_of(find(bytes, '"'));
    marks.backslashes |= bits_of(find(bytes, '\\'));
    marks.structure |=
        bits_of(_mm_or_si128(find(bytes, ','), _mm_or_si128(find(folded, '{'), find(folded, '}'))));
  }
  return marks;
}

// Sets the bits from each opening quote up to its closing one.
uint64_t BetweenQuotes(uint64_t quotes) {
  for (int shift = 1; shift < 64; shift *= 2) quotes ^= quotes << shift;
  return quotes;
}

}  // namespace

std::optional<std::string_view> JsonbField(std::string_view jsonb, std::string_view key) {
  if (jsonb.size() < sizeof(__m128i) || jsonb[0] != '{') return JsonField(jsonb, key);
  uint64_t in_string = 0;
  size_t depth = 0;
  size_t name = 2;  // Where the name of the member at hand begins, behind its quote.
  for (size_t first = 0; first < jsonb.size(); first += kBlockBytes) {
    const BlockMarks marks = MarkBlock(jsonb, first);
    if (marks.backslashes != 0) return JsonField(jsonb, key);
    in_string = BetweenQuotes(marks.quotes ^ in_string >> 63);
    for (uint64_t bits = marks.structure & ~in_string; bits != 0; bits &= bits - 1) {
      const size_t at = first + std::countr_zero(bits);
      const char symbol = static_cast<char>(jsonb[at] | 0x20);
      if (symbol == '{') {
        ++depth;
        continue;
      }
      const bool ends_member = depth == 1;
      if (symbol == '}') --depth;
      if (!ends_member) continue;
      const size_t value = name + key.size() + std::strlen("\": ");
      if (value < at && jsonb[name + key.size()] == '"' &&
          std::equal(key.begin(), key.end(), jsonb.begin() + name,
                     [](char a, char b) { return a == b && a != '"'; })) {
        return jsonb.substr(value, at - value);
      }
      name = at + std::strlen(", \"");
    }
  }
  return std::nullopt;
}

}  // namespace helios
