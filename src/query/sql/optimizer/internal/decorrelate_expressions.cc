// Of Decorrelate: which sub-selects inside the expressions of a node may become joins below it.

#include <algorithm>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/decorrelate.h"
#include "query/sql/optimizer/internal/may_fail.h"
#include "query/sql/optimizer/internal/tree_copy.h"

namespace helios::sql::optimizer {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::IdSet;
using plan::NodePtr;

bool Decorrelate::MayJoin(const expr::SubplanExpr& subplan, const plan::Node& input, Place place) {
  const NodePtr& body = context_.plan.subplans[subplan.subplan];
  if (body == nullptr) return false;
  if (place.other_side != nullptr) {
    IdSet used;
    plan::CollectIds(subplan, context_.plan.subplans, &used);
    if (plan::Intersects(used, *place.other_side) || !plan::Intersects(used, SetOf(input)))
      return false;
  }
  if (!place.conditional) return true;
  const auto may_fail = [this](const ExprPtr& value) { return MayFail(*value, context_); };
  if (std::ranges::any_of(subplan.children, may_fail)) return false;
  if (!IsCorrelated(*body, input)) return true;
  // Few rows may reach it, and for those an index does better.
  return !MayFail(*body, subplan.test == expr::SubplanExpr::Test::kScalar, context_) &&
         (subplan.comparison == nullptr || !may_fail(subplan.comparison)) &&
         !lookup_.IsBetter(/*outer_rows=*/1, *body);
}

void Decorrelate::ReplaceInside(ExprPtr& expr, NodePtr& input, Place place) {
  const bool negated =
      place.only_truth && expr->kind == ExprKind::kNot &&
      expr->children[0]->kind == ExprKind::kSubplan &&
      As<expr::SubplanExpr>(*expr->children[0]).test != expr::SubplanExpr::Test::kScalar;
  const expr::Expr& inside = negated ? *expr->children[0] : *expr;
  if (inside.kind == ExprKind::kSubplan) {
    const auto& subplan = As<expr::SubplanExpr>(inside);
    const uint32_t number = subplan.subplan;
    const bool is_shared = copies_[number] > 1;
    if (const auto known = replaced_.find(number); known != replaced_.end()) {
      (negated ? expr->children[0] : expr) = known->second->Clone();
      return;
    }
    if (is_shared) place.only_truth = false;  // Another copy may need to know more.
    if (is_shared && negated) return ReplaceInside(expr->children[0], input, place);
    if (!MayJoin(subplan, *input, place)) return;
    ExprPtr column = TryMark(subplan, negated, input, place);
    if (column == nullptr && !negated) column = TryScalar(subplan, input);
    if (column == nullptr) return;
    if (is_shared) replaced_[number] = column->Clone();
    expr = std::move(column);
    return;
  }
  place.conditional |= expr->kind == ExprKind::kLet;
  place.only_truth &= expr->kind == ExprKind::kAnd || expr->kind == ExprKind::kOr;
  for (ExprPtr& child : expr->children) {
    ReplaceInside(child, input, place);
    // Of these, the first child alone is asked for every row.
    place.conditional |= expr->kind == ExprKind::kCase || expr->kind == ExprKind::kCoalesce;
  }
}

void Decorrelate::ReplaceUnlessVolatile(ExprPtr& expr, NodePtr& input, Place place) {
  if (expr != nullptr && expr::ContainsSubplan(*expr) && !expr::ContainsVolatile(*expr)) {
    ReplaceInside(expr, input, place);
  }
}

bool Decorrelate::OwnsSubplans(const plan::Node& node) const {
  if (context_.plan.subplans.empty()) return false;
  std::unordered_map<uint32_t, uint32_t> counts;
  ForEachSubplan(node, [&counts](const expr::SubplanExpr& one) { ++counts[one.subplan]; });
  return !counts.empty() && std::ranges::all_of(counts, [this](const auto& count) {
    return copies_[count.first] == count.second;
  });
}

void Decorrelate::VisitProject(NodePtr& node) {
  auto& project = static_cast<plan::ProjectNode&>(*node);
  for (ExprPtr& expr : project.expressions) ReplaceUnlessVolatile(expr, project.children[0], {});
}

void Decorrelate::VisitAggregate(plan::AggregateNode& aggregate) {
  // A join below would change the order in which such a call gets its rows.
  const auto takes_input_order = [](const plan::AggregateNode::Call& call) {
    return call.order_by.empty() &&
           (call.function->order_matters || call.function->oid >= kFirstUserOid);
  };
  if (!OwnsSubplans(aggregate) || !aggregate.presorted.empty() ||
      std::ranges::any_of(aggregate.calls, takes_input_order)) {
    return;
  }
  NodePtr& input = aggregate.children[0];
  for (ExprPtr& group : aggregate.groups) ReplaceUnlessVolatile(group, input, {});
  for (plan::AggregateNode::Call& call : aggregate.calls) {
    ReplaceUnlessVolatile(call.filter, input, {.only_truth = true});
    const Place place{.conditional = call.filter != nullptr};
    for (ExprPtr& argument : call.arguments) ReplaceUnlessVolatile(argument, input, place);
    for (plan::SortKey& key : call.order_by) ReplaceUnlessVolatile(key.expression, input, place);
  }
}

void Decorrelate::VisitWindow(plan::WindowNode& window) {
  // Without an order of its own it takes that of its input.
  if (!OwnsSubplans(window) || window.order_by.empty() || !window.presorted.empty()) return;
  NodePtr& input = window.children[0];
  for (ExprPtr& key : window.partition_by) ReplaceUnlessVolatile(key, input, {});
  for (plan::SortKey& key : window.order_by) ReplaceUnlessVolatile(key.expression, input, {});
  for (plan::WindowNode::Call& call : window.calls) {
    for (ExprPtr& argument : call.arguments) {
      ReplaceUnlessVolatile(argument, input, {.conditional = true});
    }
  }
  window.ids = OutputIds(window);
}

// A sub-select that uses one side alone is joined to that side, also to rows that have no partner.
void Decorrelate::VisitJoinCondition(plan::JoinNode& join) {
  if (!OwnsSubplans(join) || join.null_aware || join.hoists_values) return;
  for (const size_t side : {0, 1}) {
    const IdSet other_side = SetOf(*join.children[1 - side]);
    ReplaceUnlessVolatile(join.condition, join.children[side],
                          {.conditional = true, .other_side = &other_side});
  }
  RefreshJoinIds(join);
}

}  // namespace helios::sql::optimizer
