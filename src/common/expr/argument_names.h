#pragma once

#include <span>
#include <string>

#include "common/expr/function.h"

namespace helios::expr {

// How a call may name the arguments of a built-in function that returns rows: `silent => true`.
// Empty: it may not. The names live for ever.
std::span<const std::string> ArgumentNamesOf(const TableFunction& function);

}  // namespace helios::expr
