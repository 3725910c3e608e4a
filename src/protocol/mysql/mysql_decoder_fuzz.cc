#include <cstdint>

#include "protocol/mysql/messages.h"

// The first byte picks the decoder; whatever follows must be decoded or refused.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios::protocol::mysql;  // NOLINT: a fuzzer of one function.
  if (size < 2) return 0;
  const std::string_view payload(reinterpret_cast<const char*>(data) + 2, size - 2);
  switch (data[0] % 6) {
    case 0:
      (void)DecodeLogin(payload, UINT32_MAX).ok();
      break;
    case 1:
      (void)DecodeChangeUser(payload, UINT32_MAX).ok();
      break;
    case 2: {
      const auto message = DecodeExecute(payload, data[1]);
      for (size_t i = 0; message.ok() && i < data[1]; ++i) (void)message->IsNull(i);
      break;
    }
    case 3:
      (void)DecodeLongData(payload).ok();
      break;
    case 4:
      (void)DecodeFetch(payload).ok();
      break;
    default:
      (void)DecodeStatementId(payload).ok();
      break;
  }
  return 0;
}
