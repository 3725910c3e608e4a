// Any bytes as the body of each frame that runs a bulk channel: an error, or what encodes to the
// same again.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "common/rpc/internal/bulk_frames.h"

namespace {

template <typename Decode>
void CheckRoundTrip(std::string_view bytes, Decode decode) {
  const auto first = decode(bytes);
  if (!first.ok()) return;
  const auto second = decode(Encode(*first));
  HELIOS_CHECK(second.ok());
  HELIOS_CHECK(Encode(*second) == Encode(*first));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  CheckRoundTrip(bytes, helios::rpc::internal::DecodeHello);
  CheckRoundTrip(bytes, helios::rpc::internal::DecodeBulkChannelOffer);
  CheckRoundTrip(bytes, helios::rpc::internal::DecodePartNotice);
  return 0;
}
