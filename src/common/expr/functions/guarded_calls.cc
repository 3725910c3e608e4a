#include "common/expr/guarded_calls.h"

#include "common/expr/kernel/families.h"

namespace helios::expr {
namespace {

// (object, privilege): true, or 42501.
const ScalarFunction* RequireRight() {
  static const ScalarFunction function = [] {
    ScalarFunction require;
    require.oid = kInvalidOid;
    require.name = "require_right";
    require.arguments = {type_oid::kOid, type_oid::kInt4};
    require.result = type_oid::kBool;
    require.volatility = Volatility::kStable;
    require.needs_session = true;
    require.kernel = CallSession;
    return require;
  }();
  return &function;
}

bool IsGuard(const Expr& condition) {
  const Expr& first = condition.kind == ExprKind::kAnd ? *condition.children[0] : condition;
  return first.kind == ExprKind::kFunction && As<FunctionExpr>(first).function == RequireRight();
}

}  // namespace

// CASE WHEN require_right(...) AND ... THEN expr END: nothing of it runs before the rights are
// there.
ExprPtr GuardCalls(ExprPtr expr, std::span<const CallRight> rights) {
  if (rights.empty()) return expr;
  std::vector<ExprPtr> conditions;
  for (const CallRight& right : rights) {
    auto call = std::make_unique<FunctionExpr>(RequireRight(), SqlType{type_oid::kBool, -1});
    const SqlType oid{type_oid::kOid, -1};
    call->children.push_back(
        std::make_unique<ConstantExpr>(Value::Fixed<uint32_t>(oid, right.object)));
    call->children.push_back(std::make_unique<ConstantExpr>(Value::Int4(right.privilege)));
    conditions.push_back(std::move(call));
  }
  ExprPtr condition = std::move(conditions[0]);
  if (conditions.size() > 1) {
    conditions[0] = std::move(condition);
    condition = std::make_unique<AndExpr>();
    condition->children = std::move(conditions);
  }
  auto guarded = std::make_unique<CaseExpr>(expr->type);
  guarded->physical = expr->physical;
  guarded->location = expr->location;
  guarded->children.push_back(std::move(condition));
  guarded->children.push_back(std::move(expr));
  return guarded;
}

const Expr& WithoutGuard(const Expr& expr) {
  const bool is_guarded =
      expr.kind == ExprKind::kCase && expr.children.size() == 2 && IsGuard(*expr.children[0]);
  return is_guarded ? *expr.children[1] : expr;
}

}  // namespace helios::expr
