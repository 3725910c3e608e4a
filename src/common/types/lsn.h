#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// The type pg_lsn: a position in the log. A value is its 8 bytes, big-endian, in memory, at rest
// and on the wire.
inline constexpr size_t kLsnBytes = 8;

std::string EncodeLsn(uint64_t position);
// 0 for bytes that are no position: columns of the system catalog begin empty.
uint64_t DecodeLsn(std::string_view bytes);
// "16/B374D848". 22P02.
Result<uint64_t> ParseLsn(std::string_view text);
void FormatLsn(std::string_view bytes, std::string* out);

}  // namespace helios
