// Constant folding, and simpler forms of what is left.
#include <algorithm>

#include "common/expr/evaluator.h"
#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;
namespace t = type_oid;

constexpr int64_t kMicrosecondsPerDay = int64_t{86400} * 1000000;

bool IsBool(const expr::Expr& expr, bool value) {
  if (expr.kind != ExprKind::kConstant || expr.type.oid != t::kBool) return false;
  const Value& constant = As<expr::ConstantExpr>(expr).value;
  return !constant.is_null() && (constant.As<uint8_t>() != 0) == value;
}

bool IsConstant(const expr::Expr& expr) { return expr.kind == ExprKind::kConstant; }

bool IsNullConstant(const expr::Expr& expr) {
  return IsConstant(expr) && As<expr::ConstantExpr>(expr).value.is_null();
}

// Whether an item of a list is compared with the operand by itself: its errors then do not show
// when the operand is NULL. The others are computed once for all rows.
bool IsComparedAlone(const ExprPtr& item) {
  bool has_column = false;
  expr::Walk(*item, [&has_column](const expr::Expr& part) {
    has_column |= part.kind == ExprKind::kColumn;
    return !has_column;
  });
  return has_column || IsConstant(*item);
}

// A strict call with a constant NULL is NULL, whatever its other arguments are: they do not run, so
// that an error of theirs does not show either.
bool IsSurelyNull(const expr::Expr& expr) {
  if (expr.kind == ExprKind::kInList) {
    return As<expr::InListExpr>(expr).equality->strict && IsNullConstant(*expr.children[0]) &&
           std::all_of(expr.children.begin(), expr.children.end(), IsComparedAlone);
  }
  if (expr.kind != ExprKind::kFunction || !As<expr::FunctionExpr>(expr).function->strict) {
    return false;
  }
  return std::any_of(expr.children.begin(), expr.children.end(),
                     [](const ExprPtr& child) { return IsNullConstant(*child); });
}

ExprPtr PutValue(ExprPtr parameter, const PassContext& context) {
  const uint32_t slot = As<expr::ParameterExpr>(*parameter).slot;
  if (slot >= context.planner.parameter_values.size()) return parameter;
  Value value = context.planner.parameter_values[slot];
  // The fields of a record are known to its parameter alone.
  if (parameter->type.oid == t::kRecord ||
      (!value.is_null() && value.physical() != parameter->physical))
    return parameter;
  value.SetType(parameter->type);
  value.SetPhysical(parameter->physical);
  return std::make_unique<expr::ConstantExpr>(std::move(value));
}

// ROW(a, b).f2 is b.
ExprPtr SelectField(ExprPtr select) {
  expr::Expr& row = *select->children[0];
  const uint32_t index = As<expr::FieldSelectExpr>(*select).index;
  if (index >= row.children.size() || row.children[index]->type.oid != select->type.oid ||
      expr::ContainsVolatile(row))
    return select;
  return std::move(row.children[index]);
}

// A node whose children are all constants and that gives one value for ever.
ExprPtr Evaluate(ExprPtr expr, PassContext& context) {
  switch (expr->kind) {
    case ExprKind::kParameter:
      return PutValue(std::move(expr), context);
    case ExprKind::kFieldSelect:
      if (expr->children[0]->kind == ExprKind::kRow) return SelectField(std::move(expr));
      break;
    case ExprKind::kConstant:
    case ExprKind::kColumn:

    case ExprKind::kSubplan:
    case ExprKind::kRow:
      return expr;
    default:
      break;
  }
  if (expr->children.empty() && expr->kind != ExprKind::kFunction) return expr;
  if (IsSurelyNull(*expr)) {
    Value null = Value::Null(expr->type);
    null.SetPhysical(expr->physical);
    auto constant = std::make_unique<expr::ConstantExpr>(std::move(null));
    constant->location = expr->location;
    return constant;
  }
  if (!std::all_of(expr->children.begin(), expr->children.end(),
                   [](const ExprPtr& child) { return IsConstant(*child); }) ||
      !expr::IsConstantFoldable(*expr)) {
    return expr;
  }
  expr::EvalContext evaluation;
  evaluation.text_format = *context.planner.format;
  auto value = expr::EvaluateConstant(*expr, evaluation);
  // What fails now fails again when it runs, if it runs at all.
  if (!value.ok()) return expr;
  value->SetType(expr->type);
  value->SetPhysical(expr->physical);
  auto constant = std::make_unique<expr::ConstantExpr>(std::move(value).value());
  constant->location = expr->location;
  return constant;
}

// date < timestamp at midnight is date < date.
ExprPtr CompareAsDates(ExprPtr expr) {
  if (expr->kind != ExprKind::kFunction || expr->children.size() != 2) return expr;
  auto& call = As<expr::FunctionExpr>(*expr);
  if (call.operator_name.empty() || expr->children[0]->type.oid != t::kDate ||
      expr->children[1]->type.oid != t::kTimestamp || !IsConstant(*expr->children[1])) {
    return expr;
  }
  const Value& value = As<expr::ConstantExpr>(*expr->children[1]).value;
  if (value.is_null()) return expr;
  const int64_t microseconds = value.As<int64_t>();
  if (microseconds % kMicrosecondsPerDay != 0 || microseconds == INT64_MIN ||
      microseconds == INT64_MAX) {
    return expr;
  }
  for (const expr::Operator* op : expr::OperatorsNamed(call.operator_name)) {
    if (op->left != t::kDate || op->right != t::kDate || op->result != t::kBool) continue;
    call.function = op->function;
    const auto days = static_cast<int32_t>(microseconds / kMicrosecondsPerDay);
    expr->children[1] = std::make_unique<expr::ConstantExpr>(Value::Fixed({t::kDate, -1}, days));
    return expr;
  }
  return expr;
}

ExprPtr SimplifyLogic(ExprPtr expr);

// The same operator with the opposite answer, as <> for =; false: there is none.
bool NegateOperator(expr::Expr& expr) {
  if (expr.kind != ExprKind::kFunction || expr.children.size() != 2) return false;
  auto& call = As<expr::FunctionExpr>(expr);
  for (const expr::Operator* op : expr::OperatorsNamed(call.operator_name)) {
    if (op->function != call.function || op->negator.empty()) continue;
    for (const expr::Operator* negator : expr::OperatorsNamed(op->negator)) {
      if (negator->left != op->left || negator->right != op->right) continue;
      call.function = negator->function;
      call.operator_name = negator->name;
      return true;
    }
  }
  return false;
}

// NOT a = b is a <> b, and NOT (a OR b) is NOT a AND NOT b.
ExprPtr Negate(ExprPtr expr) {
  switch (expr->kind) {
    case ExprKind::kConstant:
      if (IsNullConstant(*expr)) return expr;
      return std::make_unique<expr::ConstantExpr>(Value::Bool(!IsBool(*expr, true)));
    case ExprKind::kNot:
      return std::move(expr->children[0]);
    case ExprKind::kAnd:
    case ExprKind::kOr: {
      ExprPtr turned;
      if (expr->kind == ExprKind::kAnd)
        turned = std::make_unique<expr::OrExpr>();
      else
        turned = std::make_unique<expr::AndExpr>();
      turned->location = expr->location;
      for (ExprPtr& part : expr->children) turned->children.push_back(Negate(std::move(part)));
      return SimplifyLogic(std::move(turned));
    }
    case ExprKind::kInList: {
      auto& list = As<expr::InListExpr>(*expr);
      list.negated = !list.negated;
      return expr;
    }
    case ExprKind::kIsNull: {
      if (MayHaveFields(expr->children[0]->type)) break;
      auto& test = As<expr::IsNullExpr>(*expr);
      test.negated = !test.negated;
      return expr;
    }
    default:
      if (NegateOperator(*expr)) return expr;
  }
  auto negated = std::make_unique<expr::NotExpr>();
  negated->location = expr->location;
  negated->children.push_back(std::move(expr));
  return negated;
}

// TRUE AND x is x, FALSE AND x is FALSE; the same with OR.
ExprPtr SimplifyLogic(ExprPtr expr) {
  if (expr->kind == ExprKind::kNot) return Negate(std::move(expr->children[0]));
  const bool is_and = expr->kind == ExprKind::kAnd;
  if (!is_and && expr->kind != ExprKind::kOr) return expr;
  std::vector<ExprPtr> kept;
  for (ExprPtr& child : expr->children) {
    if (IsBool(*child, is_and)) continue;
    if (IsBool(*child, !is_and)) return std::move(child);
    if (child->kind == expr->kind) {
      for (ExprPtr& inner : child->children) kept.push_back(std::move(inner));
    } else {
      kept.push_back(std::move(child));
    }
  }
  if (kept.empty()) return std::make_unique<expr::ConstantExpr>(Value::Bool(is_and));
  if (kept.size() == 1) return std::move(kept[0]);
  expr->children = std::move(kept);
  return expr;
}

// Of a condition that rows must pass: NULL does not let them, so that it is as good as FALSE. What
// stands beside it may then go.
ExprPtr SimplifyCondition(ExprPtr expr) {
  if (IsNullConstant(*expr)) return std::make_unique<expr::ConstantExpr>(Value::Bool(false));
  if (expr->kind != ExprKind::kAnd && expr->kind != ExprKind::kOr) return expr;
  for (ExprPtr& child : expr->children) child = SimplifyCondition(std::move(child));
  return SimplifyLogic(std::move(expr));
}

// The value of a function in FROM that is the same for all rows: to_tsquery('a') in FROM t,
// to_tsquery('a') q.
ExprPtr* FindValue(plan::Node& node, const PassContext& context) {
  if (node.kind != NodeKind::kTableFunction || node.ids.size() != 1) return nullptr;
  auto& functions = static_cast<plan::TableFunctionNode&>(node);
  if (functions.with_ordinality || functions.calls.size() != 1) return nullptr;
  plan::TableFunctionNode::Call& call = functions.calls[0];
  if (call.scalar == nullptr || call.expand_record || expr::ContainsVolatile(*call.scalar) ||
      expr::ContainsSubplan(*call.scalar)) {
    return nullptr;
  }
  plan::IdSet outer;
  plan::CollectIds(*call.scalar, context.plan.subplans, &outer);
  return outer.empty() ? &call.scalar : nullptr;
}

// A join with one value only adds a column. As a projection, it lets conditions on the value pass
// to the tables below, where an index may serve them.
void ReplaceJoinWithValue(NodePtr& node, const PassContext& context) {
  auto& join = static_cast<plan::JoinNode&>(*node);
  if (join.join_type != plan::JoinType::kInner || !join.keys.empty()) return;
  for (const size_t side : {0, 1}) {
    ExprPtr* const value = FindValue(*join.children[side], context);
    const plan::Node& other = *join.children[1 - side];
    // LATERAL may look at the value from below.
    if (value == nullptr ||
        plan::OuterIds(other, context.plan.subplans).contains(join.children[side]->ids[0])) {
      continue;
    }
    auto project = std::make_unique<plan::ProjectNode>();
    for (const NodePtr& child : join.children) {
      for (const uint32_t id : child->ids) {
        const bool is_value = child == join.children[side];
        project->ids.push_back(id);
        project->expressions.push_back(is_value ? std::move(*value) : ColumnOf(context, id));
      }
    }
    ExprPtr condition = std::move(join.condition);
    project->children.push_back(std::move(join.children[1 - side]));
    node = std::move(project);
    if (condition != nullptr) node = plan::MakeFilter(std::move(node), std::move(condition));
    return;
  }
}
}  // namespace

ExprPtr Fold(ExprPtr expr, PassContext& context) {
  return expr::Rewrite(std::move(expr), [&](ExprPtr node) {
    return SimplifyLogic(Evaluate(CompareAsDates(std::move(node)), context));
  });
}

bool IsTrue(const expr::Expr& expr) { return IsBool(expr, true); }

void FoldConstants(NodePtr& node, PassContext& context) {
  for (NodePtr& child : node->children) FoldConstants(child, context);
  plan::ForEachExpr(*node, [&](ExprPtr& expr) { expr = Fold(std::move(expr), context); });
  if (node->kind == NodeKind::kFilter) {
    ExprPtr& predicate = static_cast<plan::FilterNode&>(*node).predicate;
    predicate = SimplifyCondition(std::move(predicate));
    if (IsBarrier(*node) || !IsTrue(*predicate)) return;
    NodePtr child = std::move(node->children[0]);
    node = std::move(child);
    return;
  }
  if (node->kind == NodeKind::kJoin) {
    auto& join = static_cast<plan::JoinNode&>(*node);
    if (join.condition != nullptr) join.condition = SimplifyCondition(std::move(join.condition));
    if (join.condition != nullptr && IsTrue(*join.condition)) join.condition = nullptr;
    ReplaceJoinWithValue(node, context);
  }
}

}  // namespace helios::sql::optimizer
