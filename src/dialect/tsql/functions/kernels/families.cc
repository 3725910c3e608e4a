#include "dialect/tsql/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary TSqlFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/tsql/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {TSqlConversionKernels(), TSqlTextKernels()}};
}

}  // namespace helios::expr
