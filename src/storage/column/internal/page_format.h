#pragma once

#include <cstdint>

namespace helios::column {

// What the reader and the writer of pages agree on: docs/formats/segment.md, "Pages".

enum class PageEncoding : uint8_t {
  kNulls = 0,              // No row has a value.
  kIntegers = 1,           // Integers, booleans, dates and times; bits of floats.
  kIntegerDictionary = 2,  // Codes of distinct integers.
  kDecimals = 3,           // Floats that were decimals.
  kWide = 4,               // The halves of 16-byte values.
  kWideDictionary = 5,
  kStrings = 6,
  kStringDictionary = 7,
};

// Flags of a page.
inline constexpr uint8_t kHasNulls = 1;
inline constexpr uint8_t kIsScaled = 2;      // The integers are coefficients of numerics.
inline constexpr uint8_t kIsPadded = 4;      // Blanks were cut off, up to the length of char(n).
inline constexpr uint8_t kHasNullEntry = 8;  // NULLs of a string dictionary have a code.

// Characters of char(n), which its typmod has 4 above.
constexpr uint32_t PaddedLength(int32_t typmod) {
  return typmod > 4 ? static_cast<uint32_t>(typmod - 4) : 0;
}

}  // namespace helios::column
