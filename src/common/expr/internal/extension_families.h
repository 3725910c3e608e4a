#pragma once

#include <span>

#include "common/expr/kernel/kernel.h"

namespace helios::expr {

// Kernels of functions that extensions bring (tables/extension_functions.def).
std::span<const KernelEntry> TrigramKernels();
std::span<const KernelEntry> CitextKernels();
std::span<const TableKernelEntry> CitextFunctions();
std::span<const KernelEntry> CubeKernels();
std::span<const KernelEntry> FuzzyKernels();
std::span<const KernelEntry> HstoreKernels();
std::span<const TableKernelEntry> HstoreFunctions();
std::span<const KernelEntry> UnaccentKernels();
std::span<const KernelEntry> LtreeKernels();
std::span<const KernelEntry> TextScoreKernels();
std::span<const KernelEntry> PgpKernels();
std::span<const TableKernelEntry> PgpFunctions();
std::span<const TableKernelEntry> TablefuncFunctions();

}  // namespace helios::expr
