// Reads arbitrary bytes; what is read must copy and compare equal.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sql/dialect/oracle/oracle.h"
#include "sql/dialect/warehouse/test_reading.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  helios::sql::dialect::warehouse::ReadAllStatements(helios::sql::Oracle(), text);
  return 0;
}
