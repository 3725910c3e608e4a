#include "dialect/oracle/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary OracleFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/oracle/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {OracleNumberKernels(), OracleDateTimeKernels(), OracleTextKernels()}};
}

}  // namespace helios::expr
