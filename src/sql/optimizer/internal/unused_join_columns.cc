// A join gives all columns of both sides, also keys and columns that only a filter below has read.
// Those that nobody above reads need not be kept in its table, nor copied for each pair.
//
// This works on finished plans, where columns are positions.

#include "sql/optimizer/optimizer.h"
#include "sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::JoinType;
using plan::NodeKind;
using Used = std::vector<bool>;  // By position.

void AddColumns(const expr::Expr& expression, Used* used) {
  expr::Walk(expression, [used](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn)
      used->at(expr::As<expr::ColumnExpr>(part).index) = true;
    return true;
  });
}

void Visit(plan::Node& node, Used used);

void VisitJoin(plan::JoinNode& join, const Used& output) {
  const size_t left_width = join.children[0]->types.size();
  Used used(left_width + join.children[1]->types.size(), false);
  const bool gives_right_alone =
      join.join_type == JoinType::kRightSemi || join.join_type == JoinType::kRightAnti;
  const size_t given_count = join.join_type == JoinType::kMark ? left_width : output.size();
  for (size_t i = 0; i < given_count; ++i)
    used[(gives_right_alone ? left_width : 0) + i] = output[i];
  join.is_unused = used;
  join.is_unused.flip();
  if (join.condition != nullptr) AddColumns(*join.condition, &used);
  Used right(used.begin() + static_cast<ptrdiff_t>(left_width), used.end());
  used.resize(left_width);
  for (const plan::JoinNode::Key& key : join.keys) {
    AddColumns(*key.left, &used);
    AddColumns(*key.right, &right);
  }
  Visit(*join.children[0], std::move(used));
  Visit(*join.children[1], std::move(right));
}

void Visit(plan::Node& node, Used used) {
  switch (node.kind) {
    case NodeKind::kJoin:
      return VisitJoin(static_cast<plan::JoinNode&>(node), used);
    case NodeKind::kProject:
    case NodeKind::kAggregate:
      used.assign(node.children[0]->types.size(), false);
      [[fallthrough]];
    case NodeKind::kFilter:
    case NodeKind::kSort:
      plan::ForEachExpr(std::as_const(node),
                        [&used](const expr::Expr& one) { AddColumns(one, &used); });
      return Visit(*node.children[0], std::move(used));
    case NodeKind::kGather:
      return;
    default:
      for (const plan::NodePtr& child : node.children)
        Visit(*child, Used(child->types.size(), true));
  }
}

}  // namespace

void MarkUnusedJoinColumns(plan::Plan& plan) {
  // Writers take rows by their positions.
  if (plan.writes) return;
  Visit(*plan.root, Used(plan.root->types.size(), true));
  for (const plan::NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) Visit(*subplan, Used(subplan->types.size(), true));
  }
}

}  // namespace helios::sql::optimizer
