// A WITH query that several readers share is kept, unless it is a join that gives many more rows
// than its tables have. Each reader then gets a join of its own, which its conditions can narrow.

#include <optional>

#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/repeated_input.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;

// Returns whether there was a reader.
bool ReplaceReaders(NodePtr& node, uint32_t cte, const plan::Node& body, PassContext& context) {
  if (node->kind == NodeKind::kCteScan && static_cast<plan::CteScanNode&>(*node).cte == cte) {
    plan::IdMap new_ids;
    PutCteBody(&node, CopyWithNewIds(body, context, &new_ids), context);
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
