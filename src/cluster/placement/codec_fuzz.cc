#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/placement/codec.h"
#include "cluster/placement/messages.h"
#include "common/base/check.h"

namespace helios::placement {
namespace {

// What was read is written so that it is read alike.
template <typename Record>
void ReadAndWrite(std::string_view bytes) {
  const Result<Record> record = Decode<Record>(bytes);
  if (!record.ok()) return;
  const std::string written = Encode(*record);
  const Result<Record> again = Decode<Record>(written);
  HELIOS_CHECK(again.ok());
  HELIOS_CHECK(Encode(*again) == written);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  ReadAndWrite<Map>(bytes);
  ReadAndWrite<MachineReport>(bytes);
  ReadAndWrite<Orders>(bytes);
  ReadAndWrite<Command>(bytes);
  ReadAndWrite<Overview>(bytes);
  return 0;
}

}  // namespace helios::placement
