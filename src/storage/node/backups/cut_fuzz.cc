// Any bytes as the cut of a part: they are refused, or are read again as they were.

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "storage/node/backups/part_files.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one header.
  std::string bytes = "HCT1" + std::string(reinterpret_cast<const char*>(data), size);
  AppendLittleEndian<uint32_t>(&bytes, Crc32c(bytes));
  const Result<storage::Cut> cut = storage::DecodeCut(bytes);
  if (!cut.ok()) return 0;
  const std::string encoded = storage::EncodeCut(*cut);
  const Result<storage::Cut> again = storage::DecodeCut(encoded);
  HELIOS_CHECK(again.ok() && storage::EncodeCut(*again) == encoded);
  return 0;
}
