// Classifies arbitrary bytes. The verdict must not depend on how they arrive.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "protocol/any/classify.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace any = helios::protocol::any;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  any::Verdict verdict = any::Classify({});
  while (verdict.protocol == any::Protocol::kUndecided && verdict.bytes_needed <= size) {
    const size_t count = verdict.bytes_needed;
    verdict = any::Classify(bytes.substr(0, count));
    HELIOS_CHECK(verdict.protocol != any::Protocol::kUndecided || verdict.bytes_needed > count);
    HELIOS_CHECK(verdict.bytes_needed <= any::kFirstBytesMax);
  }
  HELIOS_CHECK(verdict == any::Classify(bytes));
  return 0;
}
