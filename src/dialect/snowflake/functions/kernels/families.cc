#include "dialect/snowflake/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary SnowflakeFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/snowflake/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {SnowflakeTextKernels(), SnowflakeVariantKernels()}};
}

}  // namespace helios::expr
