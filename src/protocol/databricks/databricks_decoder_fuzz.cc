#include <cstdint>

#include "protocol/databricks/internal/spark_type.h"
#include "protocol/databricks/internal/thrift.h"

// As a Thrift call, and as the name of a type.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace databricks = helios::protocol::databricks;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)databricks::ReadThriftCall(bytes).ok();
  (void)databricks::FormatSparkType(databricks::ReadSparkType(bytes));
  return 0;
}
