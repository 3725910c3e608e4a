// Texts in little-endian UTF-16.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// 22021 for half of a surrogate pair and for U+0000, 08P01 for half of a unit.
Result<std::string> DecodeUtf16(std::string_view bytes);
// Bytes that are not UTF-8 become U+FFFD.
void AppendUtf16(std::string_view text, std::string* out);
// The units of 16 bits that a valid text takes.
size_t Utf16Length(std::string_view text);
// From little-endian to big-endian, or back.
void SwapUtf16(std::string* bytes);
// Whether the unit is the second of a pair.
inline bool IsLowSurrogate(uint32_t unit) { return (unit & 0xfc00) == 0xdc00; }

}  // namespace helios
