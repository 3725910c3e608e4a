// What a part of a plan costs when all its rows are wanted.

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/pushdown.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

using expr::ExprPtr;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;

bool IsVolatileNode(const plan::Node& node) {
  const auto is_volatile_set = [](const auto& call) {
    return call.function != nullptr && call.function->volatility == expr::Volatility::kVolatile;
  };
  bool is_volatile =
      (node.kind == NodeKind::kTableFunction &&
       std::ranges::any_of(static_cast<const plan::TableFunctionNode&>(node).calls,
                           is_volatile_set)) ||
      (node.kind == NodeKind::kProjectSet &&
       std::ranges::any_of(static_cast<const plan::ProjectSetNode&>(node).items, is_volatile_set));
  plan::ForEachExpr(node,
                    [&](const expr::Expr& one) { is_volatile |= expr::ContainsVolatile(one); });
  return is_volatile;
}

double TreePlanner::TableCost(const plan::Node& node) {
  if (node.kind == NodeKind::kScan)
    return ScanCost(estimator_.TableRows(static_cast<const plan::ScanNode&>(node)));
  double cost = 0;
  for (const NodePtr& child : node.children) cost += TableCost(*child);
  return cost;
}

double TreePlanner::ScanCostOf(const plan::ScanNode& scan) {
  if (scan.path_cost.has_value()) return *scan.path_cost;
  if (scan.filter == nullptr) return kScanStartCost + TableCost(scan);
  NodePtr copy = CopyNode(scan);
  if (!ExpandPartitions(copy, context_, estimator_).ok()) return TableCost(scan);
  if (const plan::PartitionScanNode* const all = plan::AsPartitionScan(*copy)) {
    // The largest partition stands for all. Where the values will tell, one alone is read.
    const auto largest = std::ranges::max_element(
        all->children, {}, [this](const NodePtr& one) { return TableCost(*one); });
    const double count = all->levels.empty() ? static_cast<double>(all->children.size()) : 1;
    return count * Cost(**largest) + (count - 1) * kIndexLookupCost;
  }
  if (copy->kind == NodeKind::kScan) paths_.Choose(copy);
  return Cost(*copy);
}

double TreePlanner::SubplanCost(const plan::Node& node, double rows) {
  double cost = 0;
  if (context_.plan.subplans.empty()) return cost;
  ForEachSubplan(node, [&](const expr::SubplanExpr& one) {
    const plan::Node& body = *context_.plan.subplans[one.subplan];
    const bool runs_once = plan::OuterIds(body, context_.plan.subplans).empty();
    // What runs once costs all plans the same.
    if (!runs_once) cost += rows * (kIndexLookupCost + Cost(body));
  });
  return cost;
}

double TreePlanner::Cost(const plan::Node& node) {
  const double plain = PlainCost(node);
  const std::optional<Pipeline> first = PlanFirstRows(node);
  return first.has_value() ? std::min(first->cost, plain) : plain;
}

double TreePlanner::PlainCost(const plan::Node& node) {
  if (node.kind == NodeKind::kScan) return ScanCostOf(static_cast<const plan::ScanNode&>(node));
  if (node.kind == NodeKind::kJoin) return JoinCost(static_cast<const plan::JoinNode&>(node));
  if (node.kind == NodeKind::kFallback) return Cost(*node.children[0]);
  if (node.children.empty()) return node.estimated_rows * kPassedRowCost;
  double cost = 0;
  for (const NodePtr& child : node.children) cost += Cost(*child);
  if (node.is_pipelined) return cost;
  const double rows = node.children[0]->estimated_rows;
  // For many rows, sub-selects become joins.
  double joined = 0;
  ForEachSubplan(node, [&](const expr::SubplanExpr& one) {
    joined += rows + TableCost(*context_.plan.subplans[one.subplan]);
  });
  cost += std::min(SubplanCost(node, rows), joined);
  switch (node.kind) {
    case NodeKind::kSort:
      return cost + rows * kPassedRowCost;
    case NodeKind::kAggregate:
      return cost + rows * kPassedRowCost + node.estimated_rows * kKeptRowCost;
    case NodeKind::kWindow:
    case NodeKind::kDistinctOn:
      return cost + rows * kSortedRowCost;
    default:
      return cost;
  }
}

// --- joins

std::optional<TreePlanner::Lookup> TreePlanner::PlanLookup(const plan::Node& side,
                                                           const expr::Expr& condition,
                                                           JoinType type) {
  const auto has_effects = [](const plan::Node& node) {
    return node.kind == NodeKind::kLockRows || IsVolatileNode(node);
  };
  if (--tries_left_ < 0 || expr::ContainsVolatile(condition) || expr::ContainsSubplan(condition) ||
      HasNode(side, context_.plan, has_effects)) {
    return std::nullopt;
  }
  NodePtr tree = CopyTree(side);
  if (!IsTrue(condition)) {
    tree = plan::MakeFilter(std::move(tree), condition.Clone());
    Pushdown(context_).RunOn(tree);
    // Not by the estimator of the whole plan, which remembers what it sees of each scan.
    Estimator(context_).Visit(*tree);
  }
  double cost = Cost(*tree);
  const bool stops_at_first =
      type == JoinType::kSemi || type == JoinType::kAnti || type == JoinType::kMark;
  // Without an index, a row that has no partner costs the whole table.
  if (stops_at_first && tree->kind == NodeKind::kScan && cost < TableCost(*tree))
    cost /= tree->estimated_rows;
  return Lookup{std::move(tree), kIndexLookupCost + cost};
}

bool TreePlanner::IsFreeJoin(const plan::Node& node) const {
  if (node.kind != NodeKind::kJoin || node.is_pipelined) return false;
  const auto& join = static_cast<const plan::JoinNode&>(node);
  return join.join_type == JoinType::kInner && join.keys.empty() &&
         !plan::Intersects(plan::OuterIds(*node.children[1], context_.plan.subplans),
                           SetOf(*node.children[0]));
}

void TreePlanner::Flatten(const plan::Node& node, JoinSet* set) const {
  if (!IsFreeJoin(node)) return set->inputs.push_back(&node);
  for (const NodePtr& child : node.children) Flatten(*child, set);
  const expr::Expr* const condition = static_cast<const plan::JoinNode&>(node).condition.get();
  if (condition == nullptr) return;
  if (condition->kind != expr::ExprKind::kAnd) return set->conjuncts.push_back(condition);
  for (const ExprPtr& conjunct : condition->children) set->conjuncts.push_back(conjunct.get());
}

std::vector<TreePlanner::JoinStep> TreePlanner::StepsFrom(const JoinSet& set,
                                                          const plan::Node& first) {
  std::vector<const plan::Node*> rest = set.inputs;
  std::erase(rest, &first);
  // Each open conjunct, with the inputs that it waits for.
  std::vector<std::pair<const expr::Expr*, std::vector<const plan::Node*>>> open;
  for (const expr::Expr* const conjunct : set.conjuncts) {
    plan::IdSet used;
    plan::CollectIds(*conjunct, context_.plan.subplans, &used);
    std::erase_if(open.emplace_back(conjunct, rest).second, [&](const plan::Node* input) {
      return std::ranges::none_of(input->ids, [&](uint32_t id) { return used.contains(id); });
    });
  }
  std::vector<JoinStep> steps;
  for (double rows = first.estimated_rows; !rest.empty(); rows = steps.back().rows) {
    const auto rank = [&](const plan::Node* input) {
      std::vector<const expr::Expr*> ready;
      for (const auto& [conjunct, awaited] : open) {
        if (awaited.size() == 1 && awaited[0] == input) ready.push_back(conjunct);
      }
      return std::pair(ready.empty(),
                       rows * input->estimated_rows *
                           estimator_.JoinSelectivity(ready, rows, input->estimated_rows));
    };
    const plan::Node* const next = *std::ranges::min_element(rest, {}, rank);
    const double joined_rows = std::max(rank(next).second, 1.0);
    std::vector<ExprPtr> conjuncts;
    for (auto& [conjunct, awaited] : open) {
      std::erase(awaited, next);
      if (awaited.empty()) conjuncts.push_back(conjunct->Clone());
    }
    std::erase_if(open, [](const auto& one) { return one.second.empty(); });
    std::erase(rest, next);
    steps.push_back({next, OrTrue(plan::JoinAnd(std::move(conjuncts))), joined_rows});
  }
  return steps;
}

double TreePlanner::StepCost(double outer_rows, const plan::Node& side, const expr::Expr& condition,
                             JoinType type) {
  const auto [fewer, more] = std::minmax(outer_rows, side.estimated_rows);
  const double hashed = Cost(side) + fewer * kKeptRowCost + more * kPassedRowCost;
  if (outer_rows * kIndexLookupCost > hashed) return hashed;
  const std::optional<Lookup> lookup = PlanLookup(side, condition, type);
  return lookup.has_value() ? std::min(hashed, outer_rows * lookup->cost) : hashed;
}

double TreePlanner::JoinCost(const plan::JoinNode& join) {
  if (IsFreeJoin(join)) {
    JoinSet set;
    Flatten(join, &set);
    const plan::Node& first =
        **std::ranges::min_element(set.inputs, {}, &plan::Node::estimated_rows);
    double cost = Cost(first);
    double rows = first.estimated_rows;
    for (const JoinStep& step : StepsFrom(set, first)) {
      cost +=
          StepCost(std::exchange(rows, step.rows), *step.input, *step.condition, JoinType::kInner);
    }
    return cost;
  }
  const plan::Node* outer = join.children[0].get();
  const plan::Node* inner = join.children[1].get();
  if (plan::Intersects(plan::OuterIds(*inner, context_.plan.subplans), SetOf(*outer))) {
    const double runs = join.is_pipelined ? std::min(outer->estimated_rows, kUnknownLimitRows)
                                          : outer->estimated_rows;
    return Cost(*outer) + runs * (kIndexLookupCost + Cost(*inner));
  }
  if (join.condition == nullptr || join.join_type == JoinType::kFull)
    return Cost(*outer) + Cost(*inner);
  // The few rows on the right of a semi join tell the left side which keys to look up.
  const bool turns =
      join.join_type == JoinType::kRight ||
      (join.join_type == JoinType::kSemi && inner->estimated_rows < outer->estimated_rows);
  if (turns) std::swap(outer, inner);
  return Cost(*outer) + StepCost(outer->estimated_rows, *inner, *join.condition,
                                 turns ? JoinType::kInner : join.join_type);
}

}  // namespace helios::sql::optimizer
