#include "dialect/mysql/functions/kernels/families.h"

#include "common/expr/any_row.h"

namespace helios::expr {

FunctionLibrary MySqlFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/mysql/functions/kernels/expression_signatures.def"
#include "dialect/mysql/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  static constexpr OperatorRow kOperators[] = {
#define HELIOS_EXTENSION_OPERATOR(extension, ...) {__VA_ARGS__, extension},
#include "dialect/mysql/functions/kernels/operators.def"
#undef HELIOS_EXTENSION_OPERATOR
  };
  return {.schema = "mysql",
          .functions = kFunctions,
          .operators = kOperators,
          .aggregates = {{12790, "mysql.any_value", "2283", 2283, "n-"}},
          .kernels = {MySqlNumberKernels(), MySqlTextKernels(), MySqlTextSearchKernels(),
                      MySqlDateKernels(), MySqlDateFormatKernels(), MySqlConversionKernels(),
                      MySqlListKernels(), MySqlJsonKernels()},
          .aggregate_kernels = {{"mysql.any_value", "*", *AnyRowAggregate()}}};
}

}  // namespace helios::expr
