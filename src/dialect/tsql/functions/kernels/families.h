// Kernels behind the functions of T-SQL (tables/tsql_functions.def), and what they share.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/expr/function_library.h"
#include "common/expr/kernel/kernel.h"

namespace helios::expr {

FunctionLibrary TSqlFunctions();

std::span<const KernelEntry> TSqlConversionKernels();
std::span<const KernelEntry> TSqlTextKernels();

// How a moment is written.
struct TSqlDateTimeForm {
  int32_t style = 0;   // Of CONVERT.
  int32_t digits = 3;  // Behind the point of the seconds.
  bool has_date = true;
  bool has_time = true;
  bool has_offset = false;
};
// 22023: there is no such style.
Result<std::string> WriteTSqlDateTime(int64_t timestamp, const TSqlDateTimeForm& form);
// A timestamp. An offset in the text counts only with `is_zoned`. 22007.
Result<int64_t> ReadTSqlDateTime(std::string_view text, int32_t style, bool is_zoned);

// 1900-01-01, from which T-SQL counts days, in days from 2000-01-01.
inline constexpr int64_t kTSqlFirstDay = -36524;

}  // namespace helios::expr
