#include "dialect/common/functions/kernels/families.h"

#include "common/expr/any_row.h"

namespace helios::expr {

FunctionLibrary WarehouseFunctions() {
  static constexpr ProcRow kFunctions[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "dialect/common/functions/kernels/signatures.def"
#undef HELIOS_PROC
  };
  return {.schema = "pg_warehouse",
          .functions = kFunctions,
          .aggregates = {{12990, "pg_warehouse.first", "2283", 2283, "n-"},
                         {12991, "pg_warehouse.last", "2283", 2283, "n-"}},
          .kernels = {WarehouseConversionKernels(), WarehouseFormatKernels(),
                      WarehouseJsonKernels(), WarehouseArrayKernels(), WarehouseTextKernels()},
          .table_kernels = WarehouseJsonFunctions(),
          .aggregate_kernels = {{"pg_warehouse.first", "*", FirstRowAggregate()},
                                {"pg_warehouse.last", "*", LastRowAggregate()}}};
}

}  // namespace helios::expr
