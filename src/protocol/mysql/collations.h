#pragma once

#include <cstdint>
#include <string_view>

namespace helios::protocol::mysql {

// MySQL's numbers for collations, which stand for character sets on the wire.
inline constexpr uint16_t kUtf8mb4Collation = 255;  // utf8mb4_0900_ai_ci
inline constexpr uint16_t kBinaryCollation = 63;

struct WireCharset {
  uint16_t collation = kUtf8mb4Collation;  // Its default one.
  uint8_t bytes_per_character = 4;         // At most.
  std::string_view encoding = "UTF8";      // Under PostgreSQL's name, as Charset::Find takes it.
};
// What is unknown here is taken for UTF-8.
WireCharset CharsetOfCollation(uint16_t collation);
WireCharset CharsetOfEncoding(std::string_view encoding);

}  // namespace helios::protocol::mysql
