// Any bytes as a descriptor, behind a right checksum: an error, or a segment that can be asked.

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "storage/column/segment.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  std::string descriptor(reinterpret_cast<const char*>(data), size);
  AppendLittleEndian(&descriptor, HashBytes(descriptor));
  const Result<column::Segment> segment = column::Segment::Open(descriptor);
  if (!segment.ok()) return 0;
  for (size_t index = 0; index < segment->column_count(); ++index) {
    segment->column(index).distinct.Estimate();
  }
  return 0;
}
