#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/node/columnar/version_segment.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto segment = helios::storage::VersionSegment::Open(
      1, 1, std::string_view(reinterpret_cast<const char*>(data), size));
  if (segment.ok()) (*segment)->BytesBetween((*segment)->first_key, (*segment)->last_key);
  return 0;
}
