#pragma once

#include "common/expr/function.h"

namespace helios::expr {

// (is it shown, view): true, or 55000 for a row that the view leaves out. SQL text cannot name it.
// Lives forever.
const ScalarFunction* RequireShown();

}  // namespace helios::expr
