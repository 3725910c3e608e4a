#pragma once

#include "common/expr/kernel/kernel.h"

namespace helios::expr {

// The family of functions/money.cc, as those of families.h.
std::span<const KernelEntry> MoneyKernels();

}  // namespace helios::expr
