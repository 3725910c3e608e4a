#include "common/base/compression_mode.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/check.h"

namespace helios {
namespace {

constexpr std::array<std::pair<CompressionMode, std::string_view>, 5> kNames = {{
    {CompressionMode::kQueryLow, "QUERY_LOW"},
    {CompressionMode::kQueryHigh, "QUERY_HIGH"},
    {CompressionMode::kWarehouseOptimized, "WAREHOUSE_OPTIMIZED"},
    {CompressionMode::kArchiveLow, "ARCHIVE_LOW"},
    {CompressionMode::kArchiveHigh, "ARCHIVE_HIGH"},
}};

}  // namespace

std::string_view CompressionModeName(CompressionMode mode) {
  const auto found =
      std::ranges::find(kNames, mode, &std::pair<CompressionMode, std::string_view>::first);
  HELIOS_CHECK(found != kNames.end());
  return found->second;
}

std::optional<CompressionMode> FindCompressionMode(std::string_view name) {
  for (const auto& [mode, known] : kNames) {
    if (known == name) return mode;
  }
  return std::nullopt;
}

}  // namespace helios
