// Proves the predicates of partial indexes from the conditions of a query.

#include "query/sql/optimizer/internal/implication.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;

// Longer lists are not looked through: each item may meet each item of another list.
constexpr size_t kProvedItemsMax = 100;

// `operand` compared with a constant, by a built-in operator.
struct ConstantTest {
  const expr::Expr* operand;
  const expr::Expr* constant;
  size_t operand_side;
  int direction;  // 1: larger operands pass, -1: smaller ones, 0: = and <>.
  bool takes_equal;
};

std::optional<ConstantTest> AsConstantTest(const expr::Expr& test) {
  if (test.kind != ExprKind::kFunction || test.children.size() != 2) return std::nullopt;
  const auto& call = As<expr::FunctionExpr>(test);
  const std::string& op = call.operator_name;
  const int direction = op == ">" || op == ">=" ? 1 : op == "<" || op == "<=" ? -1 : 0;
  const size_t side = test.children[0]->kind == ExprKind::kConstant ? 1 : 0;
  if ((direction == 0 && op != "=" && op != "<>") || call.function->oid >= kFirstUserOid ||
      test.children[1 - side]->kind != ExprKind::kConstant) {
    return std::nullopt;
  }
  return ConstantTest{test.children[side].get(), test.children[1 - side].get(), side,
                      side == 0 ? direction : -direction, op.ends_with('=')};
}

// The boolean that the test asks for, and which truth value it wants.
std::pair<const expr::Expr*, bool> AsTruthTest(const expr::Expr& test) {
  if (test.kind == ExprKind::kNot) return {test.children[0].get(), false};
  if (test.kind == ExprKind::kIsBool) {
    const auto& is = As<expr::IsBoolExpr>(test);
    if (!is.negated && is.test != expr::IsBoolExpr::Test::kUnknown)
      return {test.children[0].get(), is.test == expr::IsBoolExpr::Test::kTrue};
  }
  const auto compared = AsConstantTest(test);
  if (compared.has_value() && compared->direction == 0 &&
      compared->constant->type.oid == type_oid::kBool) {
    return {compared->operand, IsTrue(*compared->constant) == compared->takes_equal};
  }
  return {&test, true};
}

// Whether the expression is NULL whenever `value` is.
bool IsStrictIn(const expr::Expr& expr, const expr::Expr& value) {
  if (IsSameValue(expr, value)) return true;
  if (expr.kind == ExprKind::kInList || expr.kind == ExprKind::kNot)
    return IsStrictIn(*expr.children[0], value);
  return expr.kind == ExprKind::kFunction && As<expr::FunctionExpr>(expr).function->strict &&
         std::ranges::any_of(expr.children,
                             [&](const ExprPtr& child) { return IsStrictIn(*child, value); });
}

// Whether `needed` compares the operand with constants, and holds where that equals `constant`.
bool HoldsFor(const expr::Expr& needed, const expr::Expr& operand, const expr::Expr& constant,
              PassContext& context) {
  const auto test = AsConstantTest(needed);
  const bool is_list = needed.kind == ExprKind::kInList ||
                       (needed.kind == ExprKind::kScalarArrayOp &&
                        (As<expr::ScalarArrayOpExpr>(needed).operator_name == "=" ||
                         As<expr::ScalarArrayOpExpr>(needed).operator_name == "<>"));
  const size_t side = test.has_value() ? test->operand_side : 0;
  if ((!test.has_value() && !is_list) || !IsSameValue(*needed.children[side], operand))
    return false;
  BoundValue value = ValueForKey(constant, *needed.children[side], BoundSide::kEqual, context);
  if (value.value == nullptr || !value.is_exact) return false;
  ExprPtr instance = needed.Clone();
  instance->children[side] = std::move(value.value);
  return IsTrue(*Fold(std::move(instance), context));
}

bool ImpliesByConstants(const expr::Expr& known, const expr::Expr& needed, PassContext& context) {
  if (known.kind == ExprKind::kInList && !As<expr::InListExpr>(known).negated) {
    return std::all_of(known.children.begin() + 1, known.children.end(), [&](const ExprPtr& item) {
      return HoldsFor(needed, *known.children[0], *item, context);
    });
  }
  const auto have = AsConstantTest(known);
  if (!have.has_value()) return false;
  const auto want = AsConstantTest(needed);
  // What holds at the end of a range holds further inside, too.
  const bool follows = have->direction == 0
                           ? have->takes_equal
                           : want.has_value() && want->direction == have->direction;
  return follows && HoldsFor(needed, *have->operand, *have->constant, context);
}

}  // namespace

bool Implies(const expr::Expr& known, const expr::Expr& needed, PassContext& context) {
  const auto [have, have_truth] = AsTruthTest(known);
  const auto [want, want_truth] = AsTruthTest(needed);
  if (have_truth == want_truth && IsSameValue(*have, *want)) return true;
  if (std::max(known.children.size(), needed.children.size()) > kProvedItemsMax) return false;
  const auto implies = [&](const ExprPtr& part) { return Implies(*part, needed, context); };
  const auto is_implied = [&](const ExprPtr& part) { return Implies(known, *part, context); };
  if (known.kind == ExprKind::kOr) return std::ranges::all_of(known.children, implies);
  if (needed.kind == ExprKind::kAnd) return std::ranges::all_of(needed.children, is_implied);
  if (needed.kind == ExprKind::kOr) return std::ranges::any_of(needed.children, is_implied);
  if (known.kind == ExprKind::kAnd) return std::ranges::any_of(known.children, implies);
  if (needed.kind == ExprKind::kIsNull && As<expr::IsNullExpr>(needed).negated) {
    const expr::Expr& value = *needed.children[0];
    if (value.physical == PhysicalType::kVarlen && MayHaveFields(value.type)) return false;
    const bool is_any = known.kind == ExprKind::kScalarArrayOp &&
                        !As<expr::ScalarArrayOpExpr>(known).all &&
                        As<expr::ScalarArrayOpExpr>(known).function->strict;
    return IsStrictIn(is_any ? *known.children[0] : known, value);
  }
  return ImpliesByConstants(known, needed, context);
}

bool Implies(const std::vector<ExprPtr>& conjuncts, const expr::Expr& needed,
             PassContext& context) {
  const auto is_implied = [&](const ExprPtr& part) { return Implies(conjuncts, *part, context); };
  if (needed.kind == ExprKind::kAnd) return std::ranges::all_of(needed.children, is_implied);
  if (needed.kind == ExprKind::kOr && std::ranges::any_of(needed.children, is_implied)) return true;
  return std::ranges::any_of(
      conjuncts, [&](const ExprPtr& known) { return Implies(*known, needed, context); });
}

}  // namespace helios::sql::optimizer
