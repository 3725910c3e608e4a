#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace helios::column {

// Unsigned integers of one width, packed for loops without branches (bit_packing.cc has the
// layout). At rest: docs/formats/segment.md.

// The bits that the value needs.
constexpr uint32_t BitWidth(uint64_t value) {
  return value == 0 ? 0 : 64 - static_cast<uint32_t>(__builtin_clzll(value));
}

// Bytes of `count` packed values; nothing for width 0.
size_t PackedBytes(uint32_t width, size_t count);

// Requires: count <= kVectorRowsMax, and values below 2^width.
void Pack(const uint64_t* values, size_t count, uint32_t width, std::string* out);

// Writes base + each value, modulo 2^bits of T, which is an unsigned type. The buffer needs room
// for kVectorRowsMax values: whole lanes are written.
// Requires: PackedBytes(width, count) bytes to read.
template <typename T>
void Unpack(const char* packed, uint32_t width, size_t count, uint64_t base, T* out);

// The same for the values at `first` + each of `places`.
template <typename T>
void UnpackChosen(const char* packed, uint32_t width, size_t first,
                  std::span<const uint16_t> places, uint64_t base, T* out);

uint64_t UnpackOne(const char* packed, uint32_t width, size_t index);

}  // namespace helios::column
