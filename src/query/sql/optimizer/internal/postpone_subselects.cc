// Moves the sub-selects of select lists, also those of views, above the limits, conditions and
// joins that drop most of their rows.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/correlated_lookup.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::IdSet;
using plan::NodeKind;
using plan::NodePtr;

// Of the rows of a select list. If more are left, a wrong estimate costs more than is saved.
constexpr double kShareLeftMax = 0.25;

// Takes values that nothing reads on their way up out of a tree, and computes them above it.
class Lifter {
 public:
  // Asked of each sub-select of a value, with the select list that has the value.
  using IsWorth = std::function<bool(const plan::Node& body, const plan::Node& project)>;

  Lifter(PassContext& context, IsWorth is_worth)
      : context_(context), is_worth_(std::move(is_worth)) {}

  // `read`: the columns that the node must go on giving.
  void Lift(plan::Node& node, IdSet read);
  bool has_lifted() const { return !lifted_.empty(); }
  // Gives the columns `ids`, which the input had before.
  NodePtr ComputeAbove(NodePtr input, std::vector<uint32_t> ids);

 private:
  bool ShouldLift(const expr::Expr& value, const plan::Node& project) const;
  void LiftFromJoin(plan::JoinNode& join, IdSet read);
  void LiftFromProject(plan::ProjectNode& project, const IdSet& read);
  void HandOnArguments(plan::ProjectNode& project) const;
  void Collect(const expr::Expr& value, IdSet* ids) const {
    plan::CollectIds(value, context_.plan.subplans, ids);
  }

  PassContext& context_;
  const IsWorth is_worth_;
  std::map<uint32_t, expr::ExprPtr> lifted_;  // By the id of the column that each was.
};

void Lifter::Lift(plan::Node& node, IdSet read) {
  if (node.is_pipelined || IsBarrier(node)) return;
  if (node.kind == NodeKind::kProject) {
    return LiftFromProject(static_cast<plan::ProjectNode&>(node), read);
  }
  if (node.kind != NodeKind::kFilter && node.kind != NodeKind::kJoin) return;
  plan::ForEachExpr(std::as_const(node), [&](const expr::Expr& value) { Collect(value, &read); });
  const size_t before = lifted_.size();
  if (node.kind == NodeKind::kJoin) {
    LiftFromJoin(static_cast<plan::JoinNode&>(node), std::move(read));
    if (lifted_.size() > before) RefreshJoinIds(static_cast<plan::JoinNode&>(node));
  } else {
    Lift(*node.children[0], std::move(read));
    if (lifted_.size() > before) node.ids = node.children[0]->ids;
  }
}

// Not from a side that the join pads: there the value is NULL, whatever the sub-select gives.
void Lifter::LiftFromJoin(plan::JoinNode& join, IdSet read) {
  const bool is_inner = join.join_type == plan::JoinType::kInner;
  if (!is_inner && join.join_type != plan::JoinType::kLeft) return;
  for (const uint32_t id : plan::OuterIds(*join.children[1], context_.plan.subplans)) {
    read.insert(id);  // LATERAL
  }
  Lift(*join.children[0], read);
  if (is_inner) Lift(*join.children[1], read);
}

bool Lifter::ShouldLift(const expr::Expr& value, const plan::Node& project) const {
  bool should = expr::ContainsSubplan(value) && !expr::ContainsVolatile(value);
  expr::Walk(value, [&](const expr::Expr& part) {
    if (!should || part.kind != expr::ExprKind::kSubplan) return should;
    const plan::Node& body = *context_.plan.subplans[expr::As<expr::SubplanExpr>(part).subplan];
    should = is_worth_(body, project) && !HasNode(body, context_.plan, IsVolatileNode);
    return should;
  });
  return should;
}

void Lifter::LiftFromProject(plan::ProjectNode& project, const IdSet& read) {
  if (project.shape_only) return;
  IdSet read_below;
  std::map<uint32_t, size_t> handed_on;  // Places in the list, by the id of the input's column.
  for (size_t i = 0; i < project.ids.size(); ++i) {
    const expr::Expr& value = *project.expressions[i];
    if (read.contains(project.ids[i]) || value.kind != expr::ExprKind::kColumn ||
        !handed_on.emplace(expr::As<expr::ColumnExpr>(value).index, i).second) {
      Collect(value, &read_below);
    }
  }
  for (const uint32_t id : project.children[0]->ids) {
    if (!handed_on.contains(id)) read_below.insert(id);
  }
  Lift(*project.children[0], std::move(read_below));
  for (const auto& [id, place] : handed_on) {
    auto entry = lifted_.extract(id);
    if (entry.empty()) continue;
    lifted_[project.ids[place]] = std::move(entry.mapped());
    project.expressions[place] = nullptr;
  }
  for (size_t i = 0; i < project.ids.size(); ++i) {
    expr::ExprPtr& value = project.expressions[i];
    if (value != nullptr && !read.contains(project.ids[i]) && ShouldLift(*value, project)) {
      lifted_[project.ids[i]] = std::move(value);
    }
  }
  if (std::erase(project.expressions, nullptr) == 0) return;
  std::erase_if(project.ids, [this](uint32_t id) { return lifted_.contains(id); });
  HandOnArguments(project);
}

void Lifter::HandOnArguments(plan::ProjectNode& project) const {
  IdSet arguments;
  for (const auto& [id, value] : lifted_) Collect(*value, &arguments);
  for (const uint32_t id : project.ids) arguments.erase(id);
  for (const uint32_t id : project.children[0]->ids) {
    if (arguments.erase(id) == 0) continue;
    project.ids.push_back(id);
    project.expressions.push_back(ColumnOf(context_, id));
  }
}

NodePtr Lifter::ComputeAbove(NodePtr input, std::vector<uint32_t> ids) {
  auto late = std::make_unique<plan::ProjectNode>();
  for (const uint32_t id : ids) {
    const auto found = lifted_.find(id);
    late->expressions.push_back(found == lifted_.end() ? ColumnOf(context_, id)
                                                       : std::move(found->second));
  }
  late->ids = std::move(ids);
  late->children.push_back(std::move(input));
  return late;
}

void PostponeBehindLimit(NodePtr& node, PassContext& context, Estimator& estimator) {
  const std::optional<double> rows = ExpectedRows(static_cast<plan::LimitNode&>(*node));
  if (!rows.has_value() || node->children[0]->kind != NodeKind::kSort) return;
  auto& sort = static_cast<plan::SortNode&>(*node->children[0]);
  IdSet sorted;
  for (const plan::SortKey& key : sort.keys) {
    plan::CollectIds(*key.expression, context.plan.subplans, &sorted);
  }
  Lifter lifter(context, [&](const plan::Node& body, const plan::Node& /*project*/) {
    return CorrelatedLookup(context, estimator).IsBetter(*rows, body);
  });
  std::vector<uint32_t> ids = sort.children[0]->ids;
  lifter.Lift(*sort.children[0], std::move(sorted));
  if (!lifter.has_lifted()) return;
  node->ids = sort.ids = sort.children[0]->ids;
  node = lifter.ComputeAbove(std::move(node), std::move(ids));
  node->is_pipelined = true;  // A join would lose the order.
}

bool SelectsSubselect(const plan::Node& node) {
  return node.kind == NodeKind::kProject &&
         std::ranges::any_of(
             static_cast<const plan::ProjectNode&>(node).expressions,
             [](const expr::ExprPtr& value) { return expr::ContainsSubplan(*value); });
}

// These go back to the stored rows that come from below.
bool ChangesOrLocksRows(const plan::Node& node) {
  return node.kind == NodeKind::kUpdate || node.kind == NodeKind::kDelete ||
         node.kind == NodeKind::kMerge || node.kind == NodeKind::kLockRows;
}

void PostponeBehindConditions(NodePtr& node, PassContext& context, Estimator& estimator) {
  if (!HasNode(*node, context.plan, SelectsSubselect) ||
      HasNode(*context.plan.root, context.plan, ChangesOrLocksRows)) {
    return;
  }
  const double rows = estimator.Visit(*node);
  Lifter lifter(context, [&](const plan::Node& body, const plan::Node& project) {
    return rows <= kShareLeftMax * project.estimated_rows &&
           !plan::OuterIds(body, context.plan.subplans).empty();
  });
  std::vector<uint32_t> ids = node->ids;
  lifter.Lift(*node, {});
  if (lifter.has_lifted()) node = lifter.ComputeAbove(std::move(node), std::move(ids));
}

bool HasConditions(const plan::Node& node) {
  return node.kind == NodeKind::kFilter || node.kind == NodeKind::kJoin;
}

}  // namespace

void PostponeSubselects(NodePtr& node, PassContext& context, Estimator& estimator) {
  plan::Node& parent = *node;
  if (parent.kind == NodeKind::kLimit) PostponeBehindLimit(node, context, estimator);
  for (NodePtr& child : parent.children) {
    PostponeSubselects(child, context, estimator);
    // A select list between two joins would fix their order.
    if (HasConditions(*child) && !HasConditions(parent)) {
      PostponeBehindConditions(child, context, estimator);
    }
  }
}

}  // namespace helios::sql::optimizer
