// Kernels behind Snowflake's and Databricks' functions (tables/warehouse_functions.def), and what
// they share.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "common/expr/function_library.h"
#include "common/expr/kernel/families.h"

namespace helios::expr {

FunctionLibrary WarehouseFunctions();

std::span<const KernelEntry> WarehouseConversionKernels();
std::span<const KernelEntry> WarehouseFormatKernels();
std::span<const KernelEntry> WarehouseJsonKernels();
std::span<const KernelEntry> WarehouseArrayKernels();
std::span<const KernelEntry> WarehouseTextKernels();
std::span<const TableKernelEntry> WarehouseJsonFunctions();

// A jsonb value without the blanks between its tokens.
std::string CompactJson(std::string_view json);

// Whether the value is at fault. TRY_ functions give NULL then, and pass other errors on.
inline bool IsDataError(const Status& status) {
  return !status.ok() && std::string_view(SqlState(status.code())).starts_with("22");
}
template <typename T>
Result<std::optional<T>> NullIfTried(Result<T> value, bool is_try) {
  if (value.ok()) return std::optional<T>(std::move(value).value());
  if (is_try && IsDataError(value.status())) return std::optional<T>();
  return std::move(value).status();
}

}  // namespace helios::expr
