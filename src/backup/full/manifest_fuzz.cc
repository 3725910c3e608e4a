// Any bytes as a manifest: they are refused, or are written again as they were.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "backup/full/manifest.h"
#include "common/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto manifest = helios::backup::DecodeManifest(text);
  if (manifest.ok()) HELIOS_CHECK(helios::backup::EncodeManifest(*manifest) == text);
  return 0;
}
