// Any bytes as a frame between groups: they are refused, or are read again as they were.

#include <cstddef>
#include <cstdint>

#include "cluster/membership/storage_frames.h"
#include "common/base/check.h"

namespace {

using namespace helios::cluster;  // NOLINT: a fuzzer of one header.

template <typename Message>
void Check(const helios::Result<Message>& read,
           helios::Result<Message> (*decode)(std::string_view bytes)) {
  if (!read.ok()) return;
  const std::string bytes = Encode(*read);
  const auto again = decode(bytes);
  HELIOS_CHECK(again.ok() && Encode(*again) == bytes);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  Check(DecodeStorageGreeting(bytes), DecodeStorageGreeting);
  Check(DecodeClusterQuestion(bytes), DecodeClusterQuestion);
  Check(DecodeClusterAnswer(bytes), DecodeClusterAnswer);
  return 0;
}
