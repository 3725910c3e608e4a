// A WITH query that several readers share is kept, unless it is a join that gives many more rows
// than its tables have. Each reader then gets a join of its own, which its conditions can narrow.

#include <optional>

#include "common/expr/routine_call.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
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

// The rows of the tables in a tree of such nodes. None: it has something else.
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

// Gives the columns of such a tree new ids.
void RenewIds(plan::Node& node, PassContext& context, plan::IdMap* new_ids) {
  for (const NodePtr& child : node.children) RenewIds(*child, context, new_ids);
  for (uint32_t& id : node.ids) {
    if (!new_ids->contains(id)) (*new_ids)[id] = AddColumnLike(context, id);
    id = (*new_ids)[id];
  }
  plan::ForEachExpr(
      node, [&](expr::ExprPtr& one) { plan::RenameIds(*one, *new_ids, context.plan.subplans); });
}

// Returns whether there was a reader.
bool ReplaceReaders(NodePtr& node, uint32_t cte, const plan::Node& body, PassContext& context) {
  if (node->kind == NodeKind::kCteScan && static_cast<plan::CteScanNode&>(*node).cte == cte) {
    NodePtr copy = CopyTree(body);
    plan::IdMap new_ids;
    RenewIds(*copy, context, &new_ids);
    PutCteBody(&node, std::move(copy), context);
    return true;
  }
  bool found = false;
  for (NodePtr& child : node->children) found |= ReplaceReaders(child, cte, body, context);
  return found;
}

bool RepeatBelow(NodePtr& node, PassContext& context, Estimator& estimator) {
  bool found = false;
  for (NodePtr& child : node->children) found |= RepeatBelow(child, context, estimator);
  if (node->kind != NodeKind::kWithCte) return found;
  const auto& with = static_cast<const plan::WithCteNode&>(*node);
  for (size_t i = 0; i < with.cte_indexes.size(); ++i) {
    const plan::Node& body = *with.children[i + 1];
    if (with.materialize[i] || with.always_run[i] || body.estimated_rows < kRepeatedJoinRowsMin)
      continue;
    const std::optional<double> read_rows = CountRepeatedRows(body, estimator);
    if (read_rows.has_value() && body.estimated_rows >= *read_rows * kRepeatedJoinGrowthMin &&
        plan::OuterIds(body, context.plan.subplans).empty()) {
      found |= ReplaceReaders(node->children[0], with.cte_indexes[i], body, context);
    }
  }
  return found;
}

}  // namespace

bool RepeatLargeCtes(PassContext& context, Estimator& estimator) {
  if (context.plan.writes || !RepeatBelow(context.plan.root, context, estimator)) return false;
  InlineCtes(context);
  return true;
}

}  // namespace helios::sql::optimizer
