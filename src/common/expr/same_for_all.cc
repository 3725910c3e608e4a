#include "common/expr/same_for_all.h"

#include <algorithm>

#include "common/expr/function.h"

namespace helios::expr {
namespace {

bool IsReadWithoutSettings(Oid type) {
  constexpr Oid kTypes[] = {type_oid::kBool,    type_oid::kInt2,   type_oid::kInt4,
                            type_oid::kInt8,    type_oid::kFloat4, type_oid::kFloat8,
                            type_oid::kNumeric, type_oid::kUuid};
  return std::ranges::count(kTypes, type) > 0;
}

bool IsSameForAll(const ScalarFunction& function) {
  return function.volatility == Volatility::kImmutable && !function.needs_session;
}

// Of the node's own step.
bool IsStepSameForAll(const Expr& node) {
  if (node.kind == ExprKind::kFunction) return IsSameForAll(*As<FunctionExpr>(node).function);
  if (node.kind == ExprKind::kScalarArrayOp) {
    return IsSameForAll(*As<ScalarArrayOpExpr>(node).function);
  }
  if (node.kind != ExprKind::kCast) return true;
  const auto& cast = As<CastExpr>(node);
  using Method = CastExpr::Method;
  if (cast.method == Method::kFunction) return IsSameForAll(*cast.function);
  if (cast.method == Method::kText)
    return cast.children[0]->type.oid == type_oid::kText && IsReadWithoutSettings(cast.type.oid);
  return cast.method == Method::kBinary || cast.method == Method::kLength;
}

}  // namespace

bool IsSameForAll(const Expr& expr) {
  if (ContainsSubplan(expr)) return false;
  bool is_same = true;
  Walk(expr, [&is_same](const Expr& node) {
    is_same &= IsStepSameForAll(node);
    return is_same;
  });
  return is_same;
}

}  // namespace helios::expr
