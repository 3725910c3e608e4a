#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/telemetry/span.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto context =
      helios::telemetry::ParseTraceParent({reinterpret_cast<const char*>(data), size});
  HELIOS_CHECK(!context.has_value() || context->span_id != 0);
  return 0;
}
