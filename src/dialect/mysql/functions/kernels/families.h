// Kernels of the functions and operators of MySQL's dialect (tables/mysql_functions.def), and what
// they share.
#pragma once

#include <span>
#include <string_view>

#include "common/expr/function_library.h"
#include "common/expr/kernel/kernel.h"

namespace helios::expr {

FunctionLibrary MySqlFunctions();

std::span<const KernelEntry> MySqlNumberKernels();
std::span<const KernelEntry> MySqlTextKernels();
std::span<const KernelEntry> MySqlTextSearchKernels();
std::span<const KernelEntry> MySqlDateKernels();
std::span<const KernelEntry> MySqlDateFormatKernels();
std::span<const KernelEntry> MySqlConversionKernels();
std::span<const KernelEntry> MySqlListKernels();
std::span<const KernelEntry> MySqlJsonKernels();

// The arguments of one call, for functions that take any number of them or any type.
struct ArgumentRow {
  size_t size() const { return arguments.size(); }
  SqlType type(size_t index) const { return call.argument_types[index]; }
  bool IsNull(size_t index) const { return arguments[index]->IsNull(row); }
  template <typename T>
  T At(size_t index) const {
    return ValueTraits<T>::Load(*arguments[index], row);
  }
  std::string_view Text(size_t index) const { return At<std::string_view>(index); }
  // For those that may be left out.
  std::string_view TextOr(size_t index, std::string_view other) const {
    return index < size() ? Text(index) : other;
  }
  int64_t NumberOr(size_t index, int64_t other) const {
    return index < size() ? At<int64_t>(index) : other;
  }

  FunctionCall& call;
  Arguments arguments;
  size_t row;
};

// As Map, for a function of an ArgumentRow. Unless the function is strict, it also sees NULLs.
template <auto F>
Status MapRow(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter* steps) {
    steps->Add(arguments.size());
    return StoreResult(F(ArgumentRow{call, arguments, row}), out, row);
  });
}

constexpr bool IsBlank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

// The number that a text begins with, behind blanks; empty: there is none.
std::string_view LeadingNumberText(std::string_view text);
// The same as a value; 0: there is none.
double LeadingNumber(std::string_view text);
// Its digits before the point, as far as 64 bits hold them, with the sign.
__int128 LeadingWholeNumber(std::string_view text);

// LIKE under a binary collation. `are_bytes`: _ stands for one byte, not for one character.
bool FitsLikePattern(std::string_view text, std::string_view pattern, char escape, bool are_bytes);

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
