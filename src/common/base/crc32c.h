#pragma once

#include <cstdint>
#include <string_view>

namespace helios {

// CRC-32C (Castagnoli), as RFC 3720 has it. `before`: that of the bytes in front of these.
uint32_t Crc32c(std::string_view bytes, uint32_t before = 0);

}  // namespace helios
