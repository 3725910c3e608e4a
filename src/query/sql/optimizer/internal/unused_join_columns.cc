// A join gives all columns of both sides, also keys and columns that only a filter below has read.
// Those that nobody above reads need not be kept in its table, nor copied for each pair. Nor need
// they travel to another server.
//
// This works on finished plans, where columns are positions.

#include <utility>
#include <vector>

#include "query/sql/optimizer/internal/used_columns.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/exchange_node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::JoinType;
using plan::NodeKind;

void AddColumns(const expr::Expr& expression, Used* used) {
  expr::Walk(expression, [used](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn)
      used->at(expr::As<expr::ColumnExpr>(part).index) = true;
    return true;
  });
}

// By left then right column: those that are read above the join.
Used UsedAbove(const plan::JoinNode& join, const Used& output) {
  const size_t left_width = join.children[0]->types.size();
  Used used(left_width + join.children[1]->types.size(), false);
  const bool gives_right_alone =
      join.join_type == JoinType::kRightSemi || join.join_type == JoinType::kRightAnti;
  const size_t given_count = join.join_type == JoinType::kMark ? left_width : output.size();
  for (size_t i = 0; i < given_count; ++i)
    used[(gives_right_alone ? left_width : 0) + i] = output[i];
  return used;
}

std::vector<Used> UsedOfSides(const plan::JoinNode& join, const Used& output) {
  const size_t left_width = join.children[0]->types.size();
  Used left = UsedAbove(join, output);
  if (join.condition != nullptr) AddColumns(*join.condition, &left);
  Used right(left.begin() + static_cast<ptrdiff_t>(left_width), left.end());
  left.resize(left_width);
  for (const plan::JoinNode::Key& key : join.keys) {
    AddColumns(*key.left, &left);
    AddColumns(*key.right, &right);
  }
  return {std::move(left), std::move(right)};
}

void Visit(plan::Node& node, const Used& used) {
  if (node.kind == NodeKind::kJoin) {
    auto& join = static_cast<plan::JoinNode&>(node);
    join.is_unused = UsedAbove(join, used);
    join.is_unused.flip();
  } else if (plan::ExchangeNode* const exchange = plan::AsExchange(node)) {
    exchange->is_unused = used;
    exchange->is_unused.flip();
  } else if (node.kind == NodeKind::kGather) {
    return;
  }
  const std::vector<Used> below = UsedOfChildren(node, used);
  for (size_t i = 0; i < below.size(); ++i) Visit(*node.children[i], below[i]);
}

}  // namespace

std::vector<Used> UsedOfChildren(const plan::Node& node, const Used& used) {
  if (node.kind == NodeKind::kJoin) {
    return UsedOfSides(static_cast<const plan::JoinNode&>(node), used);
  }
  const bool makes_columns = node.kind == NodeKind::kProject || node.kind == NodeKind::kAggregate;
  if (makes_columns || node.kind == NodeKind::kFilter || node.kind == NodeKind::kSort) {
    Used below = makes_columns ? Used(node.children[0]->types.size(), false) : used;
    plan::ForEachExpr(node, [&below](const expr::Expr& one) { AddColumns(one, &below); });
    return {std::move(below)};
  }
  if (const plan::ExchangeNode* const exchange = plan::AsExchange(node)) {
    Used below = used;
    for (const expr::ExprPtr& key : exchange->keys) AddColumns(*key, &below);
    return {std::move(below)};
  }
  std::vector<Used> all;
  for (const plan::NodePtr& child : node.children) all.emplace_back(child->types.size(), true);
  return all;
}

void MarkUnusedJoinColumns(plan::Plan& plan) {
  // Writers take rows by their positions.
  if (plan.writes) return;
  Visit(*plan.root, Used(plan.root->types.size(), true));
  for (const plan::NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) Visit(*subplan, Used(subplan->types.size(), true));
  }
}

}  // namespace helios::sql::optimizer
