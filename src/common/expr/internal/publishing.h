#pragma once

#include <span>

#include "common/expr/kernel/kernel.h"

namespace helios::expr {

std::span<const TableKernelEntry> PublishingFunctions();

}  // namespace helios::expr
