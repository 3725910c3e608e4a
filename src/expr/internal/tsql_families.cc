#include "expr/internal/tsql_families.h"

namespace helios::expr {

FunctionLibrary TSqlFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "expr/tables/tsql_functions.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {TSqlConversionKernels(), TSqlTextKernels()}};
}

}  // namespace helios::expr
