// Finds the places where only the first rows are wanted, and chooses between the two plans.

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;
using Pipeline = TreePlanner::Pipeline;

// Whether the tree works on many rows before it gives the first.
bool StartsLate(const plan::Node& node) {
  return node.kind == NodeKind::kSort || node.kind == NodeKind::kJoin ||
         node.kind == NodeKind::kAggregate || node.kind == NodeKind::kWindow ||
         std::ranges::any_of(node.children,
                             [](const NodePtr& child) { return StartsLate(*child); });
}

class FirstRows {
 public:
  FirstRows(PassContext& context, Estimator& estimator, AccessPaths& paths, Parts parts)
      : context_(context),
        plan_(context.plan),
        estimator_(estimator),
        paths_(paths),
        parts_(parts) {}

  bool Run() {
    if (parts_ == Parts::kCorrelated && context_.planner.keep_row_keys) PlanCursor(plan_.root);
    Visit(plan_.root);
    return has_changed_;
  }

 private:
  bool IsDue(const plan::Node& node) const {
    return StartsLate(node) &&
           plan::OuterIds(node, plan_.subplans).empty() == (parts_ == Parts::kIndependent) &&
           CanCopy(node, context_);
  }

  void Visit(NodePtr& node) {
    const bool has_goal =
        node->kind == NodeKind::kLimit || (node->kind == NodeKind::kAggregate &&
                                           static_cast<plan::AggregateNode&>(*node).groups.empty());
    if (has_goal && !node->is_pipelined && !planned_.contains(node.get()) && IsDue(*node))
      Plan(node);
    for (NodePtr& child : node->children) Visit(child);
    if (!plan_.subplans.empty())
      ForEachSubplan(*node, [this](const expr::SubplanExpr& one) { VisitSubplan(one); });
  }

  void VisitSubplan(const expr::SubplanExpr& subplan) {
    if (!visited_.insert(subplan.subplan).second) return;
    // Out of the list, which grows meanwhile.
    NodePtr body = std::move(plan_.subplans[subplan.subplan]);
    if (subplan.test == expr::SubplanExpr::Test::kExists && body->kind != NodeKind::kLimit &&
        IsDue(*body)) {
      body = MakeLimit(std::move(body), std::make_unique<expr::ConstantExpr>(Value::Int8(1)));
    }
    Visit(body);
    plan_.subplans[subplan.subplan] = std::move(body);
  }

  void Plan(NodePtr& node) {
    TreePlanner planner(context_, estimator_, paths_);
    std::optional<Pipeline> first = planner.PlanFirstRows(*node);
    if (!first.has_value()) return;
    const bool is_sure = !first->is_guess && !first->has_open_limit;
    const double plain = is_sure && first->cost <= kSurePlanBonus ? 0 : planner.PlainCost(*node);
    if (first->is_guess ? first->cost * kGuessMargin > plain : first->cost > plain + kSurePlanBonus)
      return;
    has_changed_ = true;
    const std::vector<uint32_t> ids = OutputIds(*node);
    // What has effects cannot begin anew, and WHERE CURRENT OF needs a single scan.
    const bool falls_back =
        !is_sure && first->cost / first->part > kGuessMargin * plain + kSurePlanBonus &&
        !context_.planner.keep_row_keys && !HasNode(*node, plan_, IsVolatileNode);
    if (falls_back || node->kind == NodeKind::kAggregate) CopySubplans(*first->tree, plan_);
    if (!falls_back) {
      node = OutputIds(*first->tree) == ids ? std::move(first->tree)
                                            : WithShape(std::move(first->tree), ids);
      return;
    }
    auto fallback = std::make_unique<plan::FallbackNode>();
    fallback->ids = ids;
    fallback->estimated_rows = node->estimated_rows;
    fallback->work_max = std::max(plain / kGuessMargin, first->cost * kOwnCostsMin);
    fallback->locks_rows = HasNode(
        *node, plan_, [](const plan::Node& one) { return one.kind == NodeKind::kLockRows; });
    planned_.insert(node.get());
    fallback->children.push_back(WithShape(std::move(first->tree), ids));
    fallback->children.push_back(WithShape(std::move(node), ids));
    node = std::move(fallback);
  }

  void PlanCursor(NodePtr& root) {
    if (!StartsLate(*root) || !CanCopy(*root, context_)) return;
    TreePlanner planner(context_, estimator_, paths_);
    std::optional<Pipeline> first =
        planner.PlanPipeline(*root, {.part = context_.planner.settings.cursor_tuple_fraction});
    // Without a limit, a sort keeps all rows.
    if (!first.has_value() ||
        first->cost > planner.PlainCost(*root) + root->estimated_rows * kSortedRowCost)
      return;
    root = WithShape(std::move(first->tree), OutputIds(*root));
    has_changed_ = true;
  }

  PassContext& context_;
  plan::Plan& plan_;
  Estimator& estimator_;
  AccessPaths& paths_;
  const Parts parts_;
  std::set<const plan::Node*> planned_;  // They stay as the second child of a fallback.
  std::set<uint32_t> visited_;           // Sub-selects.
  bool has_changed_ = false;
};

}  // namespace

bool PlanFirstRows(PassContext& context, Estimator& estimator, AccessPaths& paths, Parts parts) {
  return context.planner.settings.enable_first_rows &&
         FirstRows(context, estimator, paths, parts).Run();
}

}  // namespace helios::sql::optimizer
