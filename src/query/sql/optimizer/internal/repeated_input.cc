#include "query/sql/optimizer/internal/repeated_input.h"

#include "common/expr/routine_call.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/tree_copy.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;

bool IsRepeatable(const plan::Node& node) {
  bool is_plain = true;
  plan::ForEachExpr(node, [&](const expr::Expr& expr) {
    is_plain = is_plain && !expr::ContainsVolatile(expr) && !expr::ContainsSubplan(expr) &&
               !expr::CallsRoutines(expr);
  });
  switch (node.kind) {
    case NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      return is_plain && scan.layout->space != 0 && scan.bounds.empty();
    }
    case NodeKind::kJoin:
      return is_plain &&
             static_cast<const plan::JoinNode&>(node).join_type == plan::JoinType::kInner;
    case NodeKind::kProject:
      return is_plain;
    default:
      return false;
  }
}

void RenewIds(plan::Node& node, PassContext& context, plan::IdMap* new_ids) {
  for (const NodePtr& child : node.children) RenewIds(*child, context, new_ids);
  for (uint32_t& id : node.ids) {
    if (!new_ids->contains(id)) (*new_ids)[id] = AddColumnLike(context, id);
    id = (*new_ids)[id];
  }
  plan::ForEachExpr(
      node, [&](expr::ExprPtr& one) { plan::RenameIds(*one, *new_ids, context.plan.subplans); });
}

}  // namespace

std::optional<double> CountRepeatedRows(const plan::Node& node, Estimator& estimator) {
  if (!IsRepeatable(node)) return std::nullopt;
  if (node.kind == NodeKind::kScan)
    return estimator.TableRows(static_cast<const plan::ScanNode&>(node));
  double rows = 0;
  for (const NodePtr& child : node.children) {
    const std::optional<double> below = CountRepeatedRows(*child, estimator);
    if (!below.has_value()) return std::nullopt;
    rows += *below;
  }
  return rows;
}

NodePtr CopyWithNewIds(const plan::Node& tree, PassContext& context, plan::IdMap* new_ids) {
  NodePtr copy = CopyTree(tree);
  RenewIds(*copy, context, new_ids);
  return copy;
}

}  // namespace helios::sql::optimizer
