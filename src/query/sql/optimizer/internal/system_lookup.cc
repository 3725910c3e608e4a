// Joins of a small side with a system table. Its rows are made from the catalog when it is read,
// most of them for nothing; with a key they are made for the rows of the small side alone.

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;

// Where a column of a tree comes from.
struct KeyColumn {
  plan::SystemScanNode* scan = nullptr;  // Null: from no key of a system table.
  uint32_t position = 0;                 // In the table.
};

KeyColumn FindKey(plan::Node& node, uint32_t id) {
  if (node.kind == NodeKind::kSystemScan) {
    auto& scan = static_cast<plan::SystemScanNode&>(node);
    for (size_t i = 0; i < scan.ids.size(); ++i) {
      if (scan.ids[i] == id && scan.table->IsKey(scan.columns[i])) {
        return {&scan, scan.columns[i]};
      }
    }
    return {};
  }
  if (node.kind == NodeKind::kFilter) return FindKey(*node.children[0], id);
  if (node.kind != NodeKind::kProject) return {};
  const auto& project = static_cast<const plan::ProjectNode&>(node);
  if (project.shape_only) return FindKey(*node.children[0], id);
  for (size_t i = 0; i < project.ids.size(); ++i) {
    if (project.ids[i] != id || project.expressions[i]->kind != ExprKind::kColumn) continue;
    return FindKey(*node.children[0], As<expr::ColumnExpr>(*project.expressions[i]).index);
  }
  return {};
}

// The column itself, as comparisons may see it: a name as text.
const expr::Expr& WithoutBinaryCasts(const expr::Expr& expr) {
  const expr::Expr* plain = &expr;
  while (plain->kind == ExprKind::kCast &&
         As<expr::CastExpr>(*plain).method == expr::CastExpr::Method::kBinary) {
    plain = plain->children[0].get();
  }
  return *plain;
}

}  // namespace

bool AccessPaths::TrySystemLookup(plan::JoinNode& join, size_t inner) {
  if (join.condition == nullptr || join.null_aware) return false;
  const plan::Node& outer = *join.children[1 - inner];
  const plan::IdSet outer_ids(outer.ids.begin(), outer.ids.end());
  bool found = false;
  for (const ExprPtr& conjunct : plan::SplitAnd(join.condition->Clone())) {
    if (conjunct->kind != ExprKind::kFunction || conjunct->children.size() != 2 ||
        As<expr::FunctionExpr>(*conjunct).operator_name != "=") {
      continue;
    }
    for (const size_t side : {0, 1}) {
      const expr::Expr& column = WithoutBinaryCasts(*conjunct->children[side]);
      const expr::Expr& value = *conjunct->children[1 - side];
      if (column.kind != ExprKind::kColumn || expr::ContainsSubplan(value) ||
          expr::ContainsVolatile(value)) {
        continue;
      }
      plan::IdSet used;
      plan::CollectIds(value, {}, &used);
      if (used.empty() || !plan::IsSubset(used, outer_ids)) continue;
      const KeyColumn key = FindKey(*join.children[inner], As<expr::ColumnExpr>(column).index);
      if (key.scan == nullptr ||
          outer.estimated_rows * kSystemLookupCost > estimator_.SystemRows(*key.scan->table)) {
        continue;
      }
      // Only a hint: the join still checks its condition. It takes a column of the small side, for
      // which FinishPlan runs this side for each row of that one.
      key.scan->equal_hints.push_back({key.position, value.Clone()});
      found = true;
    }
  }
  if (found && inner == 0) std::swap(join.children[0], join.children[1]);
  return found;
}

}  // namespace helios::sql::optimizer
