// Packed integers lie in lanes, as in FastLanes (Afroozeh, Boncz 2023), but without its reordering.
// There are 64 lanes of 32-bit words for widths up to 32, and 32 lanes of 64-bit words above.
//
//   value i   lies in lane i % lanes, at the bits from (i / lanes) * width on
//   word k    of lane l is the word k * lanes + l
//
// So neighbouring values need the same shift and the same mask, and lie in neighbouring words: the
// compiler turns the inner loops into vector instructions, and the values come out in order.

#include "storage/column/internal/bit_packing.h"

#include <cstring>

#include "common/base/check.h"
#include "common/base/wide_loops.h"
#include "common/types/vector.h"

namespace helios::column {
namespace {

template <typename Word>
constexpr uint32_t kWordBits = 8 * sizeof(Word);
template <typename Word>
constexpr size_t kLanes = kVectorRowsMax / kWordBits<Word>;

static_assert(kLanes<uint32_t> == 64, "at rest: docs/formats/segment.md");
static_assert(kLanes<uint64_t> == 32, "at rest: docs/formats/segment.md");

template <typename Word>
constexpr Word MaskOf(uint32_t width) {
  return width == kWordBits<Word> ? ~Word{0} : (Word{1} << width) - 1;
}

template <typename Word>
Word Load(const char* words, size_t index) {
  Word word;
  std::memcpy(&word, words + index * sizeof(Word), sizeof(Word));
  return word;
}

template <typename Word>
size_t BytesOf(uint32_t width, size_t count) {
  const size_t rows = (count + kLanes<Word> - 1) / kLanes<Word>;
  const size_t words = (rows * width + kWordBits<Word> - 1) / kWordBits<Word>;
  return words * kLanes<Word> * sizeof(Word);
}

template <typename Word>
void PackLanes(const uint64_t* values, size_t count, uint32_t width, std::string* out) {
  const size_t lanes = kLanes<Word>;
  Word words[lanes] = {};
  uint32_t used_bits = 0;
  for (size_t first = 0; first < count; first += lanes) {
    Word row[lanes] = {};
    const size_t in_row = count - first < lanes ? count - first : lanes;
    for (size_t lane = 0; lane < in_row; ++lane)
      row[lane] = static_cast<Word>(values[first + lane]);
    for (size_t lane = 0; lane < lanes; ++lane) words[lane] |= row[lane] << used_bits;
    used_bits += width;
    if (used_bits < kWordBits<Word>) continue;
    out->append(reinterpret_cast<const char*>(words), sizeof(words));
    used_bits -= kWordBits<Word>;
    // What did not fit begins the next word.
    const uint32_t stored_bits = width - used_bits;
    for (size_t lane = 0; lane < lanes; ++lane) {
      words[lane] = used_bits == 0 ? Word{0} : static_cast<Word>(row[lane] >> stored_bits);
    }
  }
  if (used_bits > 0) out->append(reinterpret_cast<const char*>(words), sizeof(words));
}

template <typename Word, typename T>
HELIOS_WIDE_LOOPS void UnpackLanes(const char* __restrict packed, uint32_t width, size_t count,
                                   uint64_t base, T* __restrict out) {
  const size_t lanes = kLanes<Word>;
  const Word mask = MaskOf<Word>(width);
  const T added = static_cast<T>(base);
  uint32_t bit = 0;
  for (size_t first = 0; first < count; first += lanes) {
    const char* const words = packed + bit / kWordBits<Word> * lanes * sizeof(Word);
    const uint32_t shift = bit % kWordBits<Word>;
    if (shift + width <= kWordBits<Word>) {
      for (size_t lane = 0; lane < lanes; ++lane) {
        const Word value = (Load<Word>(words, lane) >> shift) & mask;
        out[first + lane] = static_cast<T>(static_cast<T>(value) + added);
      }
    } else {
      const uint32_t rest = kWordBits<Word> - shift;
      for (size_t lane = 0; lane < lanes; ++lane) {
        const Word low = Load<Word>(words, lane) >> shift;
        const Word high = Load<Word>(words, lanes + lane) << rest;
        out[first + lane] = static_cast<T>(static_cast<T>((low | high) & mask) + added);
      }
    }
    bit += width;
  }
}

template <typename Word>
[[gnu::always_inline]] inline uint64_t UnpackLane(const char* packed, uint32_t width,
                                                  size_t index) {
  const size_t lanes = kLanes<Word>;
  const size_t bit = index / lanes * width;
  const size_t word = bit / kWordBits<Word> * lanes + index % lanes;
  const uint32_t shift = bit % kWordBits<Word>;
  // Without a branch: a value that lies in one word reads it twice, and the mask drops the surplus.
  const size_t next_word = word + lanes * ((shift + width - 1) / kWordBits<Word>);
  const Word high = Load<Word>(packed, next_word) << 1 << (kWordBits<Word> - 1 - shift);
  return (Load<Word>(packed, word) >> shift | high) & MaskOf<Word>(width);
}

template <typename Word, typename T>
void UnpackPlaces(const char* __restrict packed, uint32_t width, size_t first,
                  std::span<const uint16_t> places, uint64_t base, T* __restrict out) {
  for (const uint16_t place : places) {
    *out++ = static_cast<T>(base + UnpackLane<Word>(packed, width, first + place));
  }
}

}  // namespace

size_t PackedBytes(uint32_t width, size_t count) {
  return width <= 32 ? BytesOf<uint32_t>(width, count) : BytesOf<uint64_t>(width, count);
}

void Pack(const uint64_t* values, size_t count, uint32_t width, std::string* out) {
  HELIOS_DCHECK(count <= kVectorRowsMax);
  HELIOS_DCHECK(width <= 64);
  if (width == 0) return;
  width <= 32 ? PackLanes<uint32_t>(values, count, width, out)
              : PackLanes<uint64_t>(values, count, width, out);
}

template <typename T>
void Unpack(const char* packed, uint32_t width, size_t count, uint64_t base, T* out) {
  if (width == 0) {
    for (size_t index = 0; index < count; ++index) out[index] = static_cast<T>(base);
  } else if (width <= 32) {
    UnpackLanes<uint32_t>(packed, width, count, base, out);
  } else {
    UnpackLanes<uint64_t>(packed, width, count, base, out);
  }
}
template void Unpack(const char*, uint32_t, size_t, uint64_t, uint8_t*);
template void Unpack(const char*, uint32_t, size_t, uint64_t, uint16_t*);
template void Unpack(const char*, uint32_t, size_t, uint64_t, uint32_t*);
template void Unpack(const char*, uint32_t, size_t, uint64_t, uint64_t*);

template <typename T>
void UnpackChosen(const char* packed, uint32_t width, size_t first,
                  std::span<const uint16_t> places, uint64_t base, T* out) {
  if (width == 0) {
    Unpack(packed, width, places.size(), base, out);
  } else if (width <= 32) {
    UnpackPlaces<uint32_t>(packed, width, first, places, base, out);
  } else {
    UnpackPlaces<uint64_t>(packed, width, first, places, base, out);
  }
}
using Places = std::span<const uint16_t>;
template void UnpackChosen(const char*, uint32_t, size_t, Places, uint64_t, uint8_t*);
template void UnpackChosen(const char*, uint32_t, size_t, Places, uint64_t, uint16_t*);
template void UnpackChosen(const char*, uint32_t, size_t, Places, uint64_t, uint32_t*);
template void UnpackChosen(const char*, uint32_t, size_t, Places, uint64_t, uint64_t*);

uint64_t UnpackOne(const char* packed, uint32_t width, size_t index) {
  if (width == 0) return 0;
  return width <= 32 ? UnpackLane<uint32_t>(packed, width, index)
                     : UnpackLane<uint64_t>(packed, width, index);
}

}  // namespace helios::column
