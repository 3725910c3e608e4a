// Reads arbitrary bytes; what is read must copy and compare equal.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "dialect/common/test_reading.h"
#include "dialect/db2/db2.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  helios::sql::dialect::warehouse::ReadAllStatements(helios::sql::Db2(), text);
  helios::sql::dialect::db2::WithIsoTime(text);
  return 0;
}
