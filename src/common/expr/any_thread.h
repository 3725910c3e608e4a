#pragma once

#include "common/expr/expr.h"

namespace helios::expr {

// Whether any thread may evaluate the expression, and several at the same time. It may not have
// effects or sub-selects, nor ask the session, which runs the functions of users on its own thread.
bool IsForAnyThread(const Expr& expr);

}  // namespace helios::expr
