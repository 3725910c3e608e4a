#pragma once

#include <memory>

#include "common/expr/evaluator.h"
#include "common/expr/expr.h"

namespace helios::router {

// A filter in two parts: rows pass it if they pass both.
struct DividedFilter {
  // What any thread may evaluate, and so each group. Null: nothing.
  std::shared_ptr<const expr::Expr> anywhere;
  // What asks the session, for its own thread. Null: nothing.
  expr::ExprPtr here;
};

// What the session answers alike for all rows, such as current_user, becomes a constant.
DividedFilter DivideFilter(std::shared_ptr<const expr::Expr> filter, expr::EvalContext& context);

}  // namespace helios::router
