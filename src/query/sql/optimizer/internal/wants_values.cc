#include <algorithm>

#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {
namespace {

// Whether the first scan of a pipeline drops rows by a condition with a parameter.
bool FiltersByParameter(const plan::Node& node) {
  if (node.kind != plan::NodeKind::kScan)
    return !node.children.empty() && FiltersByParameter(*node.children[0]);
  const auto& scan = static_cast<const plan::ScanNode&>(node);
  bool has_parameter = false;
  if (scan.filter == nullptr) return has_parameter;
  expr::Walk(*scan.filter, [&](const expr::Expr& part) {
    has_parameter |= part.kind == expr::ExprKind::kParameter;
    return !has_parameter;
  });
  return has_parameter;
}

// What the scans of the tree cost beyond the time that it takes to plan them.
double CostBeyondPlanning(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    const bool reads_few =
        (scan.limit != 0 && scan.filter == nullptr) ||
        std::ranges::any_of(scan.join_keys, &plan::ScanNode::JoinKeys::expects_lookup);
    return (reads_few ? 0 : scan.path_cost.value_or(0)) - kPlanningCost;
  }
  if (node.kind == plan::NodeKind::kFallback) {
    // For some values the second plan runs, which may be far worse than one that knows them.
    return CostBeyondPlanning(*node.children[FiltersByParameter(*node.children[0]) ? 1 : 0]);
  }
  double cost = 0;
  for (const plan::NodePtr& child : node.children) cost += CostBeyondPlanning(*child);
  return cost;
}

}  // namespace

bool WantsValues(const plan::Plan& plan) {
  if (plan.statement_parameter_count == 0 || plan.point.has_value()) return false;
  double cost = CostBeyondPlanning(*plan.root);
  for (const plan::NodePtr& subplan : plan.subplans) cost += CostBeyondPlanning(*subplan);
  return cost > 0;
}

}  // namespace helios::sql::optimizer
