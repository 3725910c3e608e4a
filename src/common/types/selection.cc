#include "common/types/selection.h"

#include <emmintrin.h>

#include <array>
#include <bit>

namespace helios {
namespace {

constexpr size_t kLanes = 8;
using Lanes = std::array<SelectionIndex, kLanes>;

// For each byte, the numbers of its set bits.
constexpr std::array<Lanes, 256> kSetBits = [] {
  std::array<Lanes, 256> table{};
  for (size_t byte = 0; byte < table.size(); ++byte) {
    size_t count = 0;
    for (size_t bit = 0; bit < kLanes; ++bit) {
      if ((byte >> bit & 1) != 0) table[byte][count++] = static_cast<SelectionIndex>(bit);
    }
  }
  return table;
}();

}  // namespace

// Eight rows at a time, without a branch. The next store overwrites the lanes that do not count.
size_t SelectMarked(const uint8_t* marks, size_t row_count, SelectionIndex* out) {
  size_t count = 0;
  size_t row = 0;
  __m128i first_row = _mm_setzero_si128();
  const auto add = [&](uint32_t byte) {
    const __m128i bits = _mm_loadu_si128(reinterpret_cast<const __m128i*>(kSetBits[byte].data()));
    _mm_storeu_si128(reinterpret_cast<__m128i*>(out + count), _mm_add_epi16(bits, first_row));
    count += static_cast<size_t>(std::popcount(byte));
    first_row = _mm_add_epi16(first_row, _mm_set1_epi16(kLanes));
  };
  for (; row + 2 * kLanes <= row_count; row += 2 * kLanes) {
    const __m128i some = _mm_loadu_si128(reinterpret_cast<const __m128i*>(marks + row));
    const auto marked =
        ~static_cast<uint32_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(some, _mm_setzero_si128())));
    add(marked & 0xff);
    add(marked >> kLanes & 0xff);
  }
  for (; row < row_count; ++row) {
    out[count] = static_cast<SelectionIndex>(row);
    count += marks[row] != 0 ? 1 : 0;
  }
  return count;
}

size_t DropNulls(const Vector& vector, SelectionIndex* __restrict rows, size_t count) {
  const Validity& validity = vector.validity();
  if (validity.AllValid()) return count;
  if (vector.is_constant()) return validity.IsValid(0) ? count : 0;
  const SelectionIndex* const positions =
      vector.kind() == VectorKind::kDictionary ? vector.selection()->data() : nullptr;
  size_t kept_count = 0;
  for (size_t i = 0; i < count; ++i) {
    const SelectionIndex row = rows[i];
    rows[kept_count] = row;
    kept_count += validity.IsValid(positions == nullptr ? row : positions[row]) ? 1 : 0;
  }
  return kept_count;
}

Selection Compose(const Selection& outer, const Selection& inner) {
  Selection composed(inner.size());
  const SelectionIndex* const from = outer.data();
  SelectionIndex* to = composed.data();
  for (const SelectionIndex index : inner) *to++ = from[index];
  return composed;
}

Selection Without(const Selection& rows, const Selection& taken) {
  std::vector<uint8_t> is_left(rows.size(), 1);
  uint8_t* const marks = is_left.data();
  for (const SelectionIndex place : taken) marks[place] = 0;
  Selection places(rows.size());
  places.resize(SelectMarked(marks, rows.size(), places.data()));
  return Compose(rows, places);
}

}  // namespace helios
