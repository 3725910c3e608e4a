#include "storage_api/internal/protocol.h"

#include <cstdlib>
#include <string>

namespace helios::hidb {

uint32_t OfferedVersionMax() {
  static const uint32_t offered = [] {
    // NOLINTNEXTLINE(concurrency-mt-unsafe)
    const char* const set = std::getenv("HELIOSDB_TEST_STORAGE_PROTOCOL");
    for (uint32_t version = kProtocolVersionMin; version < kProtocolVersionMax; ++version) {
      if (set != nullptr && set == std::to_string(version)) return version;
    }
    return kProtocolVersionMax;
  }();
  return offered;
}

}  // namespace helios::hidb
