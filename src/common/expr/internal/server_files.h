#pragma once

#include <span>

#include "common/expr/kernel/kernel.h"

namespace helios::expr {

// pg_ls_dir and its kind.
std::span<const TableKernelEntry> ServerFileFunctions();

}  // namespace helios::expr
