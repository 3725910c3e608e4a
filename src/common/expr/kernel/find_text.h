#pragma once

#include <emmintrin.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <string_view>

#include "common/base/bounded_work.h"

namespace helios::expr {

// Tries 16 places at once: where the first and the last byte of `part` fit, it compares the rest.
inline size_t FindInShortText(std::string_view text, std::string_view part) {
  constexpr size_t kPlaces = sizeof(__m128i);
  if (part.size() < 2 || text.size() < part.size() + kPlaces - 1) return text.find(part);
  const auto find_byte = [&](size_t at, char byte) {
    return _mm_cmpeq_epi8(_mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + at)),
                          _mm_set1_epi8(byte));
  };
  // The last round overlaps the one before, so that it ends with the text.
  const size_t last_round = text.size() - part.size() - (kPlaces - 1);
  for (size_t round = 0;; round = std::min(round + kPlaces, last_round)) {
    auto places = static_cast<uint32_t>(_mm_movemask_epi8(_mm_and_si128(
        find_byte(round, part.front()), find_byte(round + part.size() - 1, part.back()))));
    for (; places != 0; places &= places - 1) {
      const size_t at = round + static_cast<size_t>(std::countr_zero(places));
      if (std::memcmp(text.data() + at, part.data(), part.size()) == 0) return at;
    }
    if (round == last_round) return std::string_view::npos;
  }
}

// Where `part` begins in `text`; npos: nowhere. As std::string_view::find, but in a time that does
// not grow with the product of both lengths, and the search can be ended.
inline size_t FindText(std::string_view text, std::string_view part) {
  constexpr size_t kPieceBytes = 1 << 20;
  constexpr size_t kShortBytes = 4 << 10;  // There, the simple search is the fastest.
  if (text.size() < kShortBytes) return FindInShortText(text, part);
  // A piece costs as much as reading the part does, at least.
  const size_t piece_bytes = std::max(kPieceBytes, 4 * part.size());
  for (size_t begin = 0;; begin += piece_bytes) {
    const size_t count = std::min(text.size() - begin, piece_bytes + part.size() - 1);
    const void* found = ::memmem(text.data() + begin, count, part.data(), part.size());
    if (found != nullptr) {
      return static_cast<size_t>(static_cast<const char*>(found) - text.data());
    }
    if (begin + count == text.size()) return std::string_view::npos;
    CountSteps(count);
  }
}

}  // namespace helios::expr
