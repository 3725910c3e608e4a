// Finds the commas and brackets outside of strings 64 bytes at a time (Langdale and Lemire,
// "Parsing Gigabytes of JSON per Second", 2019).
#include "common/types/json/jsonb_field.h"

#include <emmintrin.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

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

// The bytes behind a backslash. `*carry`: whether that is the first one, then the next block's.
uint64_t FindEscaped(uint64_t backslashes, uint64_t* carry) {
  uint64_t escaped = std::exchange(*carry, 0);
  for (uint64_t left = backslashes & ~escaped; left != 0; left &= (left - 1) & ~escaped) {
    const uint64_t lowest = left & -left;
    escaped |= lowest << 1;
    *carry = lowest >> 63;
  }
  return escaped;
}

// Calls `visit` with the text of each member, key and value, until it returns false.
// Requires: an object of 16 bytes or more.
template <typename Visit>
void ForEachMemberText(std::string_view jsonb, Visit visit) {
  uint64_t in_string = 0;
  uint64_t escape_carry = 0;
  size_t depth = 0;
  size_t begin = 1;
  for (size_t first = 0; first < jsonb.size(); first += kBlockBytes) {
    const BlockMarks marks = MarkBlock(jsonb, first);
    const uint64_t quotes = marks.quotes & ~FindEscaped(marks.backslashes, &escape_carry);
    in_string = BetweenQuotes(quotes ^ in_string >> 63);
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
      if (at <= begin || !visit(jsonb.substr(begin, at - begin))) return;
      begin = at + std::strlen(", ");
    }
  }
}

}  // namespace

std::optional<std::string_view> JsonbField(std::string_view jsonb, std::string_view key) {
  const auto is_escaped = [](unsigned char byte) {
    return byte < ' ' || byte == '"' || byte == '\\';
  };
  if (jsonb.size() < sizeof(__m128i) || jsonb[0] != '{' || std::ranges::any_of(key, is_escaped)) {
    return JsonField(jsonb, key);
  }
  const size_t value_begin = key.size() + std::strlen(R"("": )");
  std::optional<std::string_view> value;
  ForEachMemberText(jsonb, [&](std::string_view member) {
    if (member.size() > value_begin && member[key.size() + 1] == '"' &&
        member.substr(1).starts_with(key)) {
      value = member.substr(value_begin);
    }
    return !value.has_value();
  });
  return value;
}

void ListJsonbMembers(std::string_view jsonb, std::vector<JsonMember>* out) {
  out->clear();
  if (!jsonb.starts_with('{')) return;
  if (jsonb.size() < sizeof(__m128i)) {
    *out = JsonMembers(jsonb);
    return;
  }
  ForEachMemberText(jsonb, [out](std::string_view member) {
    size_t quote = 1;
    while (quote < member.size() && member[quote] != '"') quote += member[quote] == '\\' ? 2 : 1;
    const size_t value_begin = quote + std::strlen("\": ");
    if (value_begin < member.size())
      out->push_back({member.substr(0, quote + 1), member.substr(value_begin)});
    return true;
  });
}

}  // namespace helios
