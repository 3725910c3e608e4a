// Kernels of the functions and operators of MySQL's dialect (tables/mysql_functions.def), and what
// they share.
#pragma once

#include <span>
#include <string_view>

#include "expr/internal/kernel.h"

namespace helios::expr {

std::span<const KernelEntry> MySqlNumberKernels();
std::span<const KernelEntry> MySqlTextKernels();
std::span<const KernelEntry> MySqlTextSearchKernels();
std::span<const KernelEntry> MySqlDateKernels();
std::span<const KernelEntry> MySqlDateFormatKernels();

constexpr bool IsBlank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

// The number that a text begins with, behind blanks; empty: there is none.
std::string_view LeadingNumberText(std::string_view text);
// The same as a value; 0: there is none.
double LeadingNumber(std::string_view text);

// WEEK(date, mode). Without bit 2 of the mode, days before week 1 are in week 0. Requires: a finite
// timestamp.
struct WeekOfYear {
  int32_t year = 0;
  int64_t week = 0;
};
WeekOfYear FindMySqlWeek(int64_t timestamp, int64_t mode);

// 22003 "BIGINT value is out of range"
Status OutOfRange(std::string_view type);

}  // namespace helios::expr
