#pragma once

#include <emmintrin.h>

#include <algorithm>
#include <string_view>

namespace helios::expr {

// Copies the text to `to`, with the letters from `first` to `first + 25` in their other case.
// False: it is not all ASCII.
inline bool FlipAsciiCase(std::string_view text, char first, char* to) {
  constexpr size_t kLanes = sizeof(__m128i);
  int high_bits = 0;
  if (text.size() < kLanes) {
    for (const char c : text) {
      *to++ = static_cast<char>(static_cast<unsigned char>(c - first) < 26 ? c ^ 0x20 : c);
      high_bits |= c & 0x80;
    }
    return high_bits == 0;
  }
  // The last round overlaps the one before, so that it ends with the text.
  for (size_t next = 0; next < text.size(); next += kLanes) {
    const size_t at = std::min(next, text.size() - kLanes);
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + at));
    const __m128i is_letter =
        _mm_and_si128(_mm_cmpgt_epi8(bytes, _mm_set1_epi8(static_cast<char>(first - 1))),
                      _mm_cmplt_epi8(bytes, _mm_set1_epi8(static_cast<char>(first + 26))));
    _mm_storeu_si128(reinterpret_cast<__m128i*>(to + at),
                     _mm_xor_si128(bytes, _mm_and_si128(is_letter, _mm_set1_epi8(0x20))));
    high_bits |= _mm_movemask_epi8(bytes);
  }
  return high_bits == 0;
}

}  // namespace helios::expr
