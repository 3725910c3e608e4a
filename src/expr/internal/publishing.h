#pragma once

#include <span>

#include "expr/internal/kernel.h"

namespace helios::expr {

std::span<const TableKernelEntry> PublishingFunctions();

}  // namespace helios::expr
