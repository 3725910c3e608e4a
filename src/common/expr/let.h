// Operands that a form such as `CASE x WHEN` uses several times, and computes once.
#pragma once

#include <span>

#include "common/expr/expr_base.h"

namespace helios::expr {

// The value of child 0, the body. The other children are computed at most once for each row, when
// the body first needs them for that row.
struct LetExpr : ExprBase<LetExpr, ExprKind::kLet> {
  explicit LetExpr(SqlType type) : ExprBase(type) {}
};

// Child `index` of the innermost LetExpr around it. Like a column it differs from row to row, and
// nothing that holds one may leave that body.
struct LetValueExpr : ExprBase<LetValueExpr, ExprKind::kLetValue> {
  LetValueExpr(uint32_t index_in, SqlType type) : ExprBase(type), index(index_in) {}
  uint32_t index;
};

// `whole` has copies of the operands, with their locations. Returns it with one of each operand
// that is volatile or large. Other copies stay, since indexes and estimates match them.
ExprPtr ShareOperands(ExprPtr whole, std::span<const ExprPtr> operands);
// The body of a LetExpr, else the expression itself.
inline const Expr& BodyOf(const Expr& expr) {
  return expr.kind == ExprKind::kLet ? *expr.children[0] : expr;
}

}  // namespace helios::expr
