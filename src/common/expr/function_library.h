// Built-in functions that a dialect adds to PostgreSQL's.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "common/expr/kernel/families.h"

namespace helios::expr {

// The rows of the files in tables/. In a library, a function without a key is answered by the
// session. A fifth flag is 'w' for ScalarFunction::sets_variable, or 'b' for drops_collation.
struct ProcRow {
  Oid oid;
  std::string_view name;
  std::string_view key;
  std::string_view arguments;
  Oid result;
  std::string_view flags;
  uint32_t default_count;
  std::string_view argument_names;
  std::string_view outputs;
  std::string_view defaults;
};

struct OperatorRow {
  Oid oid;
  std::string_view name;
  Oid left;
  Oid right;
  Oid result;
  Oid function;
  std::string_view commutator;
  std::string_view negator;
  std::string_view extension;
};

struct AggregateRow {
  Oid oid;
  std::string_view name;
  std::string_view arguments;
  Oid result;
  std::string_view flags;
  uint32_t direct_count;
  std::string_view extension;
};

// All that it points to lives for ever.
struct FunctionLibrary {
  std::string_view schema;  // The names of its functions begin with it.
  std::span<const ProcRow> functions;
  std::span<const OperatorRow> operators;
  std::vector<AggregateRow> aggregates;
  std::vector<std::span<const KernelEntry>> kernels;
  std::span<const TableKernelEntry> table_kernels;
  std::vector<AggregateEntry> aggregate_kernels;
};

// Requires: no function has been looked up yet, and no other thread runs.
void RegisterFunctions(FunctionLibrary (*make)());
// PostgreSQL's own are not among them. Thread safety: any thread.
std::span<const FunctionLibrary> FunctionLibraries();
bool IsLibrarySchema(std::string_view schema);

}  // namespace helios::expr
