// Reads arbitrary bytes; what is read must copy and compare equal.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "dialect/common/test_reading.h"
#include "dialect/snowflake/snowflake.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace dialect = helios::sql::dialect;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  dialect::warehouse::ReadAllStatements(helios::sql::Snowflake(), text);
  dialect::snowflake::SplitStatements(text);
  return 0;
}
