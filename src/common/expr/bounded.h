// How the code of functions runs: within the limits of the statement that evaluates it. Whoever
// calls functions beside an Evaluator runs them so too.
#pragma once

#include "common/base/bounded_work.h"
#include "common/expr/evaluator.h"

namespace helios::expr {

inline WorkLimits LimitsOf(const EvalContext& context) {
  return {.canceled = context.canceled, .memory = context.memory};
}

}  // namespace helios::expr
