#include "common/expr/any_thread.h"

#include <algorithm>

#include "common/expr/function.h"

namespace helios::expr {
namespace {

// Null: the evaluator's own work.
bool IsForAnyThread(const ScalarFunction* function) {
  return function == nullptr ||
         (function->volatility != Volatility::kVolatile && !function->needs_session);
}

bool IsForAnyThread(const CastExpr& cast) {
  return IsForAnyThread(cast.function) &&
         (cast.element == nullptr || IsForAnyThread(*cast.element)) &&
         std::ranges::all_of(cast.conditions, [](const CastExpr::DomainCondition& condition) {
           return condition.condition == nullptr || IsForAnyThread(*condition.condition);
         });
}

// Of the node's own step. Users make functions, operators, casts and the conditions of domains.
bool IsStepForAnyThread(const Expr& node) {
  switch (node.kind) {
    case ExprKind::kSubplan:
      return false;
    case ExprKind::kFunction:
      return IsForAnyThread(As<FunctionExpr>(node).function);
    case ExprKind::kScalarArrayOp:
      return IsForAnyThread(As<ScalarArrayOpExpr>(node).function);
    case ExprKind::kIsDistinct:
      return IsForAnyThread(As<IsDistinctExpr>(node).equality);
    case ExprKind::kNullIf:
      return IsForAnyThread(As<NullIfExpr>(node).equality);
    case ExprKind::kInList:
      return IsForAnyThread(As<InListExpr>(node).equality);
    case ExprKind::kCast:
      return IsForAnyThread(As<CastExpr>(node));
    default:
      return true;
  }
}

}  // namespace

bool IsForAnyThread(const Expr& expr) {
  bool is_for_any = true;
  Walk(expr, [&is_for_any](const Expr& node) {
    is_for_any = is_for_any && IsStepForAnyThread(node);
    return is_for_any;
  });
  return is_for_any;
}

}  // namespace helios::expr
