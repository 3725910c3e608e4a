#pragma once

#include "common/expr/function.h"

namespace helios::expr {

// What an index in order is asked for in place of a search among paths (common/types/ltree.h). SQL
// text cannot name the functions. Thread safety: all calls, from any thread; results live forever.

// (ltree): what is behind all paths below this one.
const ScalarFunction* LtreeEndFunction();
// (ltree): the path and all above it, as ltree[].
const ScalarFunction* LtreeAncestorsFunction();

}  // namespace helios::expr
