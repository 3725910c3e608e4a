// The kernels of signatures.def.
#pragma once

#include <span>

#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {

FunctionLibrary SnowflakeFunctions();

std::span<const KernelEntry> SnowflakeTextKernels();
std::span<const KernelEntry> SnowflakeVariantKernels();

}  // namespace helios::expr
