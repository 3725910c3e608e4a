#include "dialect/databricks/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary DatabricksFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/databricks/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .kernels = {DatabricksPatternKernels(), DatabricksNumberKernels(),
                      DatabricksNestedKernels()}};
}

}  // namespace helios::expr
