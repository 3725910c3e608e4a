#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace helios {

// A checksum that PostgreSQL keeps for old index pages: pg_trgm's hashes and the order of queries
// follow it. It takes the table of the usual CRC-32 for one that shifts the other way.
constexpr std::array<uint32_t, 256> MakeLegacyChecksumTable() {
  constexpr uint32_t kPolynomial = 0xedb88320;
  std::array<uint32_t, 256> table{};
  for (uint32_t byte = 0; byte < table.size(); ++byte) {
    uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = (value >> 1) ^ ((value & 1) != 0 ? kPolynomial : 0);
    table[byte] = value;
  }
  return table;
}

inline uint32_t LegacyChecksum(std::string_view bytes) {
  static constexpr std::array<uint32_t, 256> kTable = MakeLegacyChecksumTable();
  uint32_t sum = ~uint32_t{0};
  for (const char c : bytes) {
    sum = kTable[(sum >> 24) ^ static_cast<unsigned char>(c)] ^ (sum << 8);
  }
  return ~sum;
}

}  // namespace helios
