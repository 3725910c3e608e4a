#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace helios {

// How small column segments are made. The numbers are at rest: docs/formats/segment.md.
enum class CompressionMode : uint8_t {
  kQueryLow = 1,            // Light encodings, which scans read as fast as plain values.
  kQueryHigh = 2,           // LZ4 above them where it pays.
  kWarehouseOptimized = 3,  // ZSTD where it pays, at a level that is cheap to write.
  kArchiveLow = 4,          // The same at a level that is cheap to read only.
  kArchiveHigh = 5,         // As small as possible.
};

// In capitals, as in WITH (compression_mode = 'QUERY_LOW').
std::string_view CompressionModeName(CompressionMode mode);
std::optional<CompressionMode> FindCompressionMode(std::string_view name);

}  // namespace helios
