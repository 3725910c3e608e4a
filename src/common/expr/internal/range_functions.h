#pragma once

#include <span>

#include "common/expr/kernel/families.h"

namespace helios::expr {

// Kernels of ranges and multiranges; see families.h.
std::span<const KernelEntry> RangeKernels();
std::span<const TableKernelEntry> RangeFunctions();
std::span<const AggregateEntry> RangeAggregates();

}  // namespace helios::expr
