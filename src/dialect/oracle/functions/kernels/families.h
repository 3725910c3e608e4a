// Kernels behind the functions of Oracle (tables/oracle_functions.def), and what they share.
#pragma once

#include <span>
#include <string_view>

#include "common/expr/function_library.h"
#include "common/expr/kernel/kernel.h"

namespace helios::expr {

FunctionLibrary OracleFunctions();

std::span<const KernelEntry> OracleNumberKernels();
std::span<const KernelEntry> OracleDateTimeKernels();
std::span<const KernelEntry> OracleTextKernels();

// The message begins with Oracle's number, which its clients get.
inline Status OracleError(int32_t number, std::string_view text) {
  return Error(ErrorCode::kDataException).Message("ORA-{:05}: {}", number, text);
}

}  // namespace helios::expr
