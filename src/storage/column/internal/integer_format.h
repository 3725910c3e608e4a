#pragma once

#include <cstddef>
#include <cstdint>

namespace helios::column {

// What the reader and the writer of integers agree on: docs/formats/segment.md, "Integers".

// In the byte of a packed vector that has its width.
inline constexpr uint8_t kDeltaBit = 0x80;

// Small numbers of both signs as small unsigned ones.
constexpr uint64_t ToZigzag(uint64_t value) {
  return value << 1 ^ static_cast<uint64_t>(static_cast<int64_t>(value) >> 63);
}
constexpr uint64_t FromZigzag(uint64_t value) { return value >> 1 ^ (0 - (value & 1)); }

// Values below a radix are digits, and a byte holds as many as fit.
inline constexpr uint32_t kRadixMin = 2;
inline constexpr uint32_t kRadixMax = 16;
inline constexpr size_t kDigitsInByteMax = 8;
constexpr size_t DigitsInByte(uint32_t radix) {
  size_t digits = 0;
  for (uint32_t range = radix; range <= 256; range *= radix) ++digits;
  return digits;
}
static_assert(DigitsInByte(kRadixMin) == kDigitsInByteMax);

}  // namespace helios::column
