#pragma once

#include <memory>
#include <utility>

#include "common/expr/expr.h"
#include "query/sql/plan/node.h"

namespace helios::sql::binder {

// Puts `node`, which has decided what rows there are, below a filter that lets all of them through
// and stops what comes from above (optimizer/internal/barrier.h): for views with security_barrier,
// and for policies.
inline plan::NodePtr MakeBarrier(plan::NodePtr node,
                                 std::unique_ptr<plan::FilterNode> barrier = nullptr) {
  if (barrier == nullptr) barrier = std::make_unique<plan::FilterNode>();
  barrier->ids = node->ids;
  barrier->predicate = std::make_unique<expr::ConstantExpr>(Value::Bool(true));
  barrier->is_barrier = true;
  barrier->children.push_back(std::move(node));
  return barrier;
}

}  // namespace helios::sql::binder
