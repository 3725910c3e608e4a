// Any bytes as a message between compute nodes: they are refused, or are read again as they were.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "cluster/sessions/codec.h"
#include "cluster/sessions/frames.h"
#include "common/base/check.h"
#include "query/session/compute_nodes/calls.h"
#include "query/session/compute_nodes/questions.h"

namespace {

using namespace helios;  // NOLINT: a fuzzer of these messages.

template <typename Message>
void Check(std::string_view bytes) {
  const Result<Message> read = sessions::Decode<Message>(bytes);
  if (!read.ok()) return;
  const std::string written = sessions::Encode(*read);
  const Result<Message> again = sessions::Decode<Message>(written);
  HELIOS_CHECK(again.ok() && sessions::Encode(*again) == written);
}

template <typename... Requests>
void CheckWithReplies(std::string_view bytes, const std::variant<Requests...>& /*kinds*/) {
  Check<std::variant<Requests...>>(bytes);
  (Check<typename Requests::Reply>(bytes), ...);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  Check<sessions::Greeting>(bytes);
  Check<sessions::Heartbeat>(bytes);
  Check<sessions::Call>(bytes);
  Check<sessions::Answer>(bytes);
  CheckWithReplies(bytes, compute::coordinator_call::Any());
  CheckWithReplies(bytes, compute::question::Any());
  return 0;
}
