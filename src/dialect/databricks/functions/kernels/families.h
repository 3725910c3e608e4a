// The kernels of signatures.def.
#pragma once

#include <span>

#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary DatabricksFunctions();

std::span<const KernelEntry> DatabricksPatternKernels();
std::span<const KernelEntry> DatabricksNumberKernels();
std::span<const KernelEntry> DatabricksNestedKernels();

}  // namespace helios::expr
