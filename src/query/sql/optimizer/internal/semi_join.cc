// Semi and anti joins of few rows with many. A hash join reads its right side whole and first, and
// keeps it in memory. With the few rows there, the keys of the table are known before the many rows
// are read: most of them need not be.

#include <algorithm>

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/cost_model.h"

namespace helios::sql::optimizer {

namespace {
using expr::ExprPtr;
using plan::JoinType;
using plan::NodeKind;

// Each row of the other side is compared with all rows of a key. That many are fine.
constexpr double kRowsOfKeyMax = 32;

// Whether a hash join can take the conjunct as a key, with `child` on the side of `left`.
bool IsKey(const expr::Expr& conjunct, size_t child, const plan::IdSet& left,
           const plan::IdSet& right) {
  if (conjunct.kind != expr::ExprKind::kFunction || conjunct.children.size() != 2 ||
      expr::As<expr::FunctionExpr>(conjunct).operator_name != "=" ||
      expr::ContainsSubplan(conjunct) || !HasHashableTypes(conjunct)) {
    return false;
  }
  plan::IdSet mine, other;
  plan::CollectIds(*conjunct.children[child], {}, &mine);
  plan::CollectIds(*conjunct.children[1 - child], {}, &other);
  return !mine.empty() && !other.empty() && plan::IsSubset(mine, left) &&
         plan::IsSubset(other, right);
}

// The scan below what hands its columns on.
const plan::ScanNode* ScanBelow(const plan::Node* node) {
  while (node->kind == NodeKind::kProject) node = node->children[0].get();
  return node->kind == NodeKind::kScan ? static_cast<const plan::ScanNode*>(node) : nullptr;
}
}  // namespace

// Whether few rows of the right side belong to those of the left, and a key leads to them.
bool AccessPaths::LeadsToFew(const plan::JoinNode& join, const std::vector<ExprPtr>& conjuncts) {
  const plan::ScanNode* scan = ScanBelow(join.children[1].get());
  if (scan == nullptr || !scan->bounds.empty()) return false;
  const double distinct = DistinctOfLookup(*scan, conjuncts);
  if (distinct == 0) return false;
  const double rows = estimator_.TableRows(*scan);
  const double row_cost = kKeyLookupCost + rows / distinct * kIndexFetchCost;
  return join.children[0]->estimated_rows * row_cost < rows;
}

void AccessPaths::TurnSemiJoins(plan::Node& node) {
  for (plan::NodePtr& child : node.children) TurnSemiJoins(*child);
  if (node.kind != NodeKind::kJoin) return;
  auto& join = static_cast<plan::JoinNode&>(node);
  const bool is_semi = join.join_type == JoinType::kSemi;
  if ((!is_semi && join.join_type != JoinType::kAnti) || join.null_aware || join.keeps_order ||
      join.condition == nullptr || expr::ContainsVolatile(*join.condition)) {
    return;
  }
  const double left_rows = join.children[0]->estimated_rows;
  const double right_rows = join.children[1]->estimated_rows;
  if (left_rows >= right_rows) return;
  const plan::IdSet left(join.children[0]->ids.begin(), join.children[0]->ids.end());
  const plan::IdSet right(join.children[1]->ids.begin(), join.children[1]->ids.end());
  if (plan::Intersects(plan::OuterIds(*join.children[1], context_.plan.subplans), left)) return;
  const std::vector<ExprPtr> conjuncts = plan::SplitAnd(join.condition->Clone());
  double keys = 0;  // Different ones on the left.
  for (const ExprPtr& conjunct : conjuncts) {
    for (const size_t side : {0, 1}) {
      if (!IsKey(*conjunct, side, left, right)) continue;
      keys = std::max(keys, estimator_.DistinctCount(*conjunct->children[side], left_rows));
    }
  }
  if (keys == 0) return;  // No hash join.
  if (conjuncts.size() > 1 && left_rows > keys * kRowsOfKeyMax) return;
  if (left_rows * kBuildSideRatio > right_rows && !LeadsToFew(join, conjuncts)) return;
  std::swap(join.children[0], join.children[1]);
  join.join_type = is_semi ? JoinType::kRightSemi : JoinType::kRightAnti;
}

}  // namespace helios::sql::optimizer
