#include "expr/internal/oracle_families.h"

namespace helios::expr {

FunctionLibrary OracleFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "expr/tables/oracle_functions.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {OracleNumberKernels(), OracleDateTimeKernels(), OracleTextKernels()}};
}

}  // namespace helios::expr
