#pragma once

#include <emmintrin.h>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace helios::compute {

// Calls `visit` with the place of each `wanted` in the text, from the first to the last. Comparing
// 16 characters at a time, it is made for those that come often.
template <typename Visit>
void ForEachCharacter(std::string_view text, char wanted, Visit visit) {
  const __m128i pattern = _mm_set1_epi8(wanted);
  size_t from = 0;
  for (; from + sizeof(__m128i) <= text.size(); from += sizeof(__m128i)) {
    const __m128i block = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + from));
    auto mask = static_cast<uint32_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(block, pattern)));
    for (; mask != 0; mask &= mask - 1) visit(from + static_cast<size_t>(std::countr_zero(mask)));
  }
  for (; from < text.size(); ++from) {
    if (text[from] == wanted) visit(from);
  }
}

// Finds the next of four characters in a text, comparing 16 at a time.
//
// Thread safety: any thread.
class CharacterFinder {
 public:
  // Who wants fewer repeats one.
  explicit CharacterFinder(const std::array<char, 4>& wanted) : wanted_(wanted) {
    for (size_t i = 0; i < wanted.size(); ++i) patterns_[i] = _mm_set1_epi8(wanted[i]);
  }

  // The first one at or behind `from`; the text's size: there is none.
  size_t Find(std::string_view text, size_t from) const {
    for (; from + sizeof(__m128i) <= text.size(); from += sizeof(__m128i)) {
      const __m128i block = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + from));
      const __m128i found = _mm_or_si128(
          _mm_or_si128(_mm_cmpeq_epi8(block, patterns_[0]), _mm_cmpeq_epi8(block, patterns_[1])),
          _mm_or_si128(_mm_cmpeq_epi8(block, patterns_[2]), _mm_cmpeq_epi8(block, patterns_[3])));
      const auto mask = static_cast<uint32_t>(_mm_movemask_epi8(found));
      if (mask != 0) return from + static_cast<size_t>(std::countr_zero(mask));
    }
    const auto is_wanted = [this](char c) {
      return c == wanted_[0] || c == wanted_[1] || c == wanted_[2] || c == wanted_[3];
    };
    while (from < text.size() && !is_wanted(text[from])) ++from;
    return from;
  }

 private:
  std::array<char, 4> wanted_;
  __m128i patterns_[4];
};

}  // namespace helios::compute
