// Plans for the first rows. A goal, which is an order and a part of the rows, is handed down from a
// LIMIT. Each node translates it for its input, and a scan meets it with the cheapest of its paths.
// This follows the required orderings and limit hints of CockroachDB's optimizer, without a memo.

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/pushdown.h"
#include "query/sql/optimizer/internal/table_paths.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;
using Goal = TreePlanner::Goal;
using Pipeline = TreePlanner::Pipeline;

// The goal for an input, with as many of the first keys as `translate` has an expression for.
// Nothing: it has none for the first.
std::optional<Goal> GoalBelow(const Goal& goal,
                              const std::function<ExprPtr(const expr::Expr&)>& translate) {
  Goal below{.part = goal.part, .reads_ties = goal.reads_ties};
  for (const plan::SortKey& key : goal.keys) {
    ExprPtr value = translate(*key.expression);
    if (value == nullptr || expr::ContainsVolatile(*value) || expr::ContainsSubplan(*value)) {
      if (below.keys.empty()) return std::nullopt;
      below.reads_ties = true;
      break;
    }
    below.keys.push_back({std::move(value), key.descending, key.nulls_first});
  }
  return below;
}

void KeepCheaper(std::optional<Pipeline> other, std::optional<Pipeline>* best) {
  if (other.has_value() && (!best->has_value() || other->cost < (*best)->cost))
    *best = std::move(other);
}

bool IsExtreme(const plan::AggregateNode::Call& call) {
  if ((call.function->name != "min" && call.function->name != "max") ||
      call.function->oid >= kFirstUserOid || call.filter != nullptr || call.arguments.size() != 1) {
    return false;
  }
  const expr::Expr& value = *call.arguments[0];
  return !expr::ContainsSubplan(value) &&
         (value.physical != PhysicalType::kVarlen || !MayHaveFields(value.type));
}

}  // namespace

std::optional<Pipeline> TreePlanner::PlanScan(const plan::ScanNode& scan, const Goal& goal) {
  if (scan.path_cost.has_value() || !scan.bounds.empty() ||
      context_.planner.snapshot->FindTable(scan.table) == nullptr)
    return std::nullopt;
  NodePtr copy = CopyNode(scan);
  if (goal.keys.empty())
    return Pipeline{.tree = std::move(copy), .part = goal.part, .cost = goal.part * Cost(scan)};
  if (scan.layout->space == 0) {
    if (!ExpandPartitions(copy, context_, estimator_).ok()) return std::nullopt;
    if (copy->kind == NodeKind::kScan && static_cast<plan::ScanNode&>(*copy).layout->space == 0)
      return std::nullopt;
    Estimator(context_).Visit(*copy);
    return PlanPipeline(*copy, goal);
  }
  TablePaths paths(context_, estimator_, paths_, scan);
  auto& ordered = static_cast<plan::ScanNode&>(*copy);
  std::optional<TablePath> chosen;
  Pipeline best;
  const auto rank = [](const Pipeline& one) {
    return one.cost - (one.is_guess ? 0 : kSurePlanBonus);
  };
  for (TablePath& path : paths.List()) {
    const PathOrder order = paths.OrderOf(path, goal.keys);
    if (order.key_count == 0) continue;
    Pipeline one{.sorted_count = order.key_count, .part = goal.part, .is_guess = path.drops_rows};
    if (goal.reads_ties || order.key_count < goal.keys.size()) {
      std::vector<ExprPtr> sorted;
      sorted.reserve(order.key_count);
      for (size_t i = 0; i < order.key_count; ++i)
        sorted.push_back(goal.keys[i].expression->Clone());
      one.part = std::min(1.0, one.part + 1 / estimator_.GroupCount(sorted, path.rows));
      one.is_guess = true;
    }
    one.cost = path.Cost(one.part);
    if (chosen.has_value() && rank(one) >= rank(best)) continue;
    best = std::move(one);
    chosen = std::move(path);
    ordered.reverse = order.is_backwards;
  }
  if (!chosen.has_value()) return std::nullopt;
  paths.Take(std::move(*chosen), &ordered);
  ordered.ordered = ordered.is_pipelined = true;
  ordered.path_cost = best.cost;
  best.tree = std::move(copy);
  return best;
}

// For a node that keeps the order of its only input.
std::optional<Pipeline> TreePlanner::PlanAbove(const plan::Node& node, const Goal& below) {
  std::optional<Pipeline> pipeline = PlanPipeline(*node.children[0], below);
  if (!pipeline.has_value()) return pipeline;
  NodePtr copy = CopyNode(node);
  copy->is_pipelined = true;
  copy->children.push_back(std::move(pipeline->tree));
  pipeline->tree = std::move(copy);
  pipeline->cost += SubplanCost(node, pipeline->part * node.children[0]->estimated_rows);
  pipeline->is_guess |= node.kind == NodeKind::kDistinctOn ||
                        (node.kind == NodeKind::kFilter &&
                         !IsTrue(*static_cast<const plan::FilterNode&>(node).predicate));
  return pipeline;
}

std::optional<Pipeline> TreePlanner::PlanProject(const plan::ProjectNode& project,
                                                 const Goal& goal) {
  ExprMap outputs;
  for (size_t i = 0; i < project.expressions.size(); ++i)
    outputs[project.ids[i]] = project.expressions[i].get();
  const std::optional<Goal> below =
      GoalBelow(goal, [&](const expr::Expr& key) { return Substitute(key.Clone(), outputs); });
  return below.has_value() ? PlanAbove(project, *below) : std::nullopt;
}

// Sorts by the keys that the pipeline lacks. False: that is switched off.
bool TreePlanner::CompleteOrder(const std::vector<plan::SortKey>& keys, Pipeline* pipeline) const {
  if (pipeline->sorted_count == keys.size()) return true;
  pipeline->cost += pipeline->part * pipeline->tree->estimated_rows * kSortedRowCost;
  pipeline->tree = MakeSort(std::move(pipeline->tree), CopyKeys(keys));
  auto& sort = static_cast<plan::SortNode&>(*pipeline->tree);
  sort.presorted_count = static_cast<uint32_t>(std::exchange(pipeline->sorted_count, keys.size()));
  sort.is_pipelined = true;
  return sort.presorted_count == 0 || context_.planner.settings.enable_incremental_sort;
}

std::optional<Pipeline> TreePlanner::PlanOrSort(const plan::Node& node, const Goal& goal) {
  std::optional<Pipeline> best = PlanPipeline(node, goal);
  // A distance is left to the pass that knows vector indexes.
  if (goal.keys.empty() || goal.keys[0].expression->type.oid == type_oid::kFloat8) return best;
  if (best.has_value() && (!best->is_guess || best->cost < node.estimated_rows * kSortedRowCost))
    return best;
  Pipeline sorted{.tree = CopyTree(node), .cost = Cost(node)};
  CompleteOrder(goal.keys, &sorted);
  // The last wanted row costs all its joins, and so does each row that ties with it.
  std::vector<ExprPtr> keys;
  keys.reserve(goal.keys.size());
  for (const plan::SortKey& key : goal.keys) keys.push_back(key.expression->Clone());
  const double run_count =
      goal.reads_ties ? estimator_.GroupCount(keys, node.estimated_rows) : node.estimated_rows;
  sorted.part = std::max(goal.part, 1 / std::max(run_count, 1.0));
  KeepCheaper(std::move(sorted), &best);
  return best;
}

std::optional<Pipeline> TreePlanner::PlanSort(const plan::SortNode& sort, const Goal& goal) {
  const auto is_same = [](const plan::SortKey& a, const plan::SortKey& b) {
    return a.descending == b.descending && a.nulls_first == b.nulls_first &&
           IsSameValue(*a.expression, *b.expression);
  };
  const auto common = static_cast<size_t>(std::ranges::mismatch(goal.keys, sort.keys, is_same).in1 -
                                          goal.keys.begin());
  const std::optional<Goal> below =
      GoalBelow({CopyKeys(sort.keys), goal.part, goal.reads_ties || common < goal.keys.size()},
                &expr::Expr::Clone);
  if (!below.has_value() || (common == 0 && !goal.keys.empty())) return std::nullopt;
  std::optional<Pipeline> pipeline = PlanPipeline(*sort.children[0], *below);
  if (!pipeline.has_value() || !CompleteOrder(sort.keys, &*pipeline)) return std::nullopt;
  pipeline->sorted_count = common;
  return pipeline;
}

// An aggregate over sorted groups, or a window over sorted partitions.
std::optional<Pipeline> TreePlanner::PlanGroups(const plan::Node& node, const Goal& goal) {
  const auto* const aggregate = dynamic_cast<const plan::AggregateNode*>(&node);
  const std::vector<ExprPtr>& groups =
      aggregate != nullptr ? aggregate->groups
                           : static_cast<const plan::WindowNode&>(node).partition_by;
  if (groups.empty() ||
      (aggregate != nullptr && (aggregate->grouping_sets.size() != 1 ||
                                aggregate->grouping_sets[0].size() != groups.size()))) {
    return std::nullopt;
  }
  const auto output_of = [&](size_t i) {
    return aggregate != nullptr ? ColumnOf(context_, node.ids[i]) : groups[i]->Clone();
  };
  Goal own{CopyKeys(goal.keys), goal.part, /*reads_ties=*/true};
  if (own.keys.empty()) own.keys.push_back({output_of(0)});
  std::vector<plan::PresortedKey> presorted;
  const plan::IdSet outputs = SetOf(node);
  const std::optional<Goal> below = GoalBelow(own, [&](const expr::Expr& key) -> ExprPtr {
    if (key.kind != ExprKind::kColumn || !outputs.contains(As<expr::ColumnExpr>(key).index) ||
        expr::LessOperator(key.type.oid) == nullptr)
      return nullptr;
    for (uint32_t i = 0; i < groups.size(); ++i) {
      if (!expr::Equal(key, *output_of(i))) continue;
      const plan::SortKey& order = own.keys[presorted.size()];
      presorted.push_back({i, order.descending, order.nulls_first});
      return groups[i]->Clone();
    }
    return nullptr;
  });
  std::optional<Pipeline> pipeline = below.has_value() ? PlanAbove(node, *below) : std::nullopt;
  if (!pipeline.has_value()) return pipeline;
  presorted.resize(pipeline->sorted_count);
  plan::Node& copy = *pipeline->tree;
  (aggregate != nullptr ? static_cast<plan::AggregateNode&>(copy).presorted
                        : static_cast<plan::WindowNode&>(copy).presorted) = std::move(presorted);
  pipeline->cost += pipeline->part * node.children[0]->estimated_rows * kKeptRowCost;
  if (goal.keys.empty()) pipeline->sorted_count = 0;
  return pipeline;
}

std::optional<Pipeline> TreePlanner::PlanUnion(const plan::SetOperationNode& all,
                                               const Goal& goal) {
  if (all.operation != plan::SetOperationNode::Operation::kUnionAll || goal.keys.empty())
    return std::nullopt;
  Pipeline merged{.tree = CopyNode(all), .sorted_count = goal.keys.size(), .part = goal.part};
  merged.tree->is_pipelined = true;
  static_cast<plan::SetOperationNode&>(*merged.tree).merge_keys = CopyKeys(goal.keys);
  for (const NodePtr& child : all.children) {
    plan::IdMap ids;
    for (size_t i = 0; i < all.ids.size(); ++i) ids[all.ids[i]] = child->ids[i];
    Goal below{CopyKeys(goal.keys), goal.part, goal.reads_ties};
    for (const plan::SortKey& key : below.keys)
      plan::RenameIds(*key.expression, ids, context_.plan.subplans);
    std::optional<Pipeline> one = PlanOrSort(*child, below);
    if (!one.has_value() || !CompleteOrder(below.keys, &*one)) return std::nullopt;
    merged.cost += kIndexLookupCost + one->cost;
    merged.is_guess |= one->is_guess;
    merged.tree->children.push_back(WithShape(std::move(one->tree), child->ids));
  }
  return merged;
}

// --- joins: one input gives the order, and the others are looked up for each of its rows

std::optional<Pipeline> TreePlanner::PlanOuterSide(const plan::Node& side, const plan::Node& join,
                                                   const Goal& goal) {
  const std::vector<uint32_t> all = OutputIds(join);
  plan::IdSet others(all.begin(), all.end());
  for (const uint32_t id : OutputIds(side)) others.erase(id);
  const std::optional<Goal> below = GoalBelow(goal, [&](const expr::Expr& key) {
    plan::IdSet used;
    plan::CollectIds(key, {}, &used);
    return plan::Intersects(used, others) ? nullptr : key.Clone();
  });
  return below.has_value() ? PlanOrSort(side, *below) : std::nullopt;
}

bool TreePlanner::AddLookup(const JoinStep& step, JoinType type, Pipeline* pipeline) {
  std::optional<Lookup> lookup = PlanLookup(*step.input, *step.condition, type);
  if (!lookup.has_value()) return false;
  if (ReadsDataGroups(*step.input, context_)) lookup->cost += kFarLookupCost;
  pipeline->cost += std::max(1.0, pipeline->part * pipeline->tree->estimated_rows) * lookup->cost;
  pipeline->is_guess |= type == JoinType::kInner || type == JoinType::kSemi ||
                        type == JoinType::kAnti || lookup->tree->estimated_rows > 1;
  pipeline->tree = MakeJoin(type, std::move(pipeline->tree), std::move(lookup->tree), {});
  pipeline->tree->is_pipelined = true;
  pipeline->tree->estimated_rows = step.rows;
  return true;
}

std::optional<Pipeline> TreePlanner::PlanFreeJoins(const plan::Node& node, const Goal& goal) {
  JoinSet set;
  Flatten(node, &set);
  std::optional<Pipeline> best;
  for (const plan::Node* const first : set.inputs) {
    std::optional<Pipeline> pipeline = PlanOuterSide(*first, node, goal);
    if (!pipeline.has_value()) continue;
    // The estimate of `node` follows the written order of the joins, and may be far higher.
    const std::vector<JoinStep> steps = StepsFrom(set, *first);
    pipeline->part = std::max(pipeline->part,
                              std::min(1.0, goal.part * node.estimated_rows / steps.back().rows));
    const auto add = [&](const JoinStep& step) {
      return (!best.has_value() || pipeline->cost < best->cost) &&
             AddLookup(step, JoinType::kInner, &*pipeline);
    };
    if (std::ranges::all_of(steps, add)) KeepCheaper(std::move(pipeline), &best);
  }
  return best;
}

std::optional<Pipeline> TreePlanner::PlanJoin(const plan::JoinNode& join, const Goal& goal) {
  if (!context_.planner.settings.enable_nestloop_index || join.null_aware || !join.keys.empty() ||
      plan::GivesRightRowsLast(join.join_type)) {
    return std::nullopt;
  }
  if (IsFreeJoin(join)) return PlanFreeJoins(join, goal);
  if (join.hoists_values) {
    std::optional<Pipeline> pipeline = PlanPipeline(*join.children[1], goal);
    if (!pipeline.has_value()) return pipeline;
    NodePtr rows = std::exchange(pipeline->tree, CopyNode(join));
    pipeline->tree->children.push_back(CopyTree(*join.children[0]));
    pipeline->tree->children.push_back(std::move(rows));
    return pipeline;
  }
  std::optional<Pipeline> pipeline = PlanOuterSide(*join.children[0], join, goal);
  const JoinStep step{join.children[1].get(),
                      OrTrue(join.condition == nullptr ? nullptr : join.condition->Clone()),
                      join.estimated_rows};
  if (!pipeline.has_value() || !AddLookup(step, join.join_type, &*pipeline)) return std::nullopt;
  if (join.join_type == JoinType::kMark) pipeline->tree->ids.push_back(join.ids.back());
  return pipeline;
}

std::optional<Pipeline> TreePlanner::PlanPipeline(const plan::Node& node, const Goal& goal) {
  switch (node.kind) {
    case NodeKind::kScan:
      return PlanScan(static_cast<const plan::ScanNode&>(node), goal);
    case NodeKind::kFilter:
    case NodeKind::kLockRows:
    case NodeKind::kDistinctOn:
      return PlanAbove(node, goal);
    case NodeKind::kProject:
      return PlanProject(static_cast<const plan::ProjectNode&>(node), goal);
    case NodeKind::kSort:
      return PlanSort(static_cast<const plan::SortNode&>(node), goal);
    case NodeKind::kAggregate:
    case NodeKind::kWindow:
      return PlanGroups(node, goal);
    case NodeKind::kSetOperation:
      return PlanUnion(static_cast<const plan::SetOperationNode&>(node), goal);
    case NodeKind::kJoin:
      return PlanJoin(static_cast<const plan::JoinNode&>(node), goal);
    default:
      return std::nullopt;
  }
}

// The aggregate stays. It gets one row for each call: the first in the order of the argument.
std::optional<Pipeline> TreePlanner::PlanExtremes(const plan::AggregateNode& aggregate) {
  if (!aggregate.groups.empty() || !aggregate.grouping_sets.empty() || aggregate.calls.empty() ||
      !std::ranges::all_of(aggregate.calls, IsExtreme) || HasEffects(aggregate) ||
      HasNode(aggregate, context_.plan, IsVolatileNode)) {
    return std::nullopt;
  }
  auto ends = std::make_unique<plan::SetOperationNode>();
  ends->ids = OutputIds(*aggregate.children[0]);
  Pipeline all{.tree = CopyNode(aggregate)};
  for (const plan::AggregateNode::Call& call : aggregate.calls) {
    auto not_null = std::make_unique<expr::IsNullExpr>(/*negated=*/true);
    not_null->children.push_back(call.arguments[0]->Clone());
    NodePtr input = plan::MakeFilter(CopyTree(*aggregate.children[0]), std::move(not_null));
    Pushdown(context_).RunOn(input);
    Goal goal{.part = 1 / Estimator(context_).Visit(*input)};
    const bool is_max = call.function->name == "max";
    goal.keys.push_back({call.arguments[0]->Clone(), is_max, is_max});
    std::optional<Pipeline> one = PlanPipeline(*input, goal);
    if (!one.has_value()) return one;
    all.cost += one->cost;
    all.part = one->part;
    all.is_guess |= one->is_guess;
    NodePtr first =
        MakeLimit(std::move(one->tree), std::make_unique<expr::ConstantExpr>(Value::Int8(1)));
    first->is_pipelined = true;
    ends->children.push_back(WithShape(std::move(first), ends->ids));
  }
  all.tree->is_pipelined = true;
  all.tree->children.push_back(ends->children.size() == 1 ? std::move(ends->children[0])
                                                          : std::move(ends));
  return all;
}

std::optional<Pipeline> TreePlanner::PlanFirstRows(const plan::Node& node) {
  const bool has_goal = node.kind == NodeKind::kLimit || node.kind == NodeKind::kAggregate;
  if (!has_goal || node.is_pipelined || !context_.planner.settings.enable_first_rows ||
      --tries_left_ < 0)
    return std::nullopt;
  if (node.kind == NodeKind::kAggregate)
    return PlanExtremes(static_cast<const plan::AggregateNode&>(node));
  const auto& limit = static_cast<const plan::LimitNode&>(node);
  const std::optional<double> wanted = ExpectedRows(limit);
  if (!wanted.has_value()) return std::nullopt;
  std::optional<Pipeline> pipeline =
      PlanAbove(node, {.part = std::min(1.0, *wanted / node.children[0]->estimated_rows),
                       .reads_ties = limit.with_ties});
  if (pipeline.has_value()) pipeline->has_open_limit = !IntegerOf(RowsWanted(limit)).has_value();
  return pipeline;
}

}  // namespace helios::sql::optimizer
