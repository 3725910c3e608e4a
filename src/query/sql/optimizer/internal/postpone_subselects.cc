#include <memory>
#include <utility>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/correlated_lookup.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;

// Whether the value has correlated sub-selects, and all of them should run for each of so many
// rows.
bool IsWorthPostponing(const expr::Expr& value, double rows, PassContext& context,
                       Estimator& estimator) {
  bool is_worth = false;
  bool is_cheap = !expr::ContainsVolatile(value);
  expr::Walk(value, [&](const expr::Expr& part) {
    if (part.kind != expr::ExprKind::kSubplan) return is_cheap;
    const plan::Node& body = *context.plan.subplans[expr::As<expr::SubplanExpr>(part).subplan];
    is_worth = true;
    is_cheap = is_cheap && CorrelatedLookup(context, estimator).IsBetter(rows, body) &&
               !HasNode(body, context.plan, IsVolatileNode);
    return is_cheap;
  });
  return is_worth && is_cheap;
}

}  // namespace

void PostponeSubselects(NodePtr& node, PassContext& context, Estimator& estimator) {
  for (NodePtr& child : node->children) PostponeSubselects(child, context, estimator);
  if (node->kind != NodeKind::kLimit || node->children[0]->kind != NodeKind::kSort) return;
  auto& sort = static_cast<plan::SortNode&>(*node->children[0]);
  const std::optional<double> rows = ExpectedRows(static_cast<plan::LimitNode&>(*node));
  if (!rows.has_value() || sort.children[0]->kind != NodeKind::kProject) return;
  auto& early = static_cast<plan::ProjectNode&>(*sort.children[0]);
  plan::IdSet sorted, needed;
  for (const plan::SortKey& key : sort.keys)
    plan::CollectIds(*key.expression, context.plan.subplans, &sorted);
  auto late = std::make_unique<plan::ProjectNode>();
  late->ids = early.ids;
  std::vector<uint32_t> kept;
  for (size_t i = 0; i < early.expressions.size(); ++i) {
    expr::ExprPtr& value = early.expressions[i];
    if (sorted.contains(early.ids[i]) || !IsWorthPostponing(*value, *rows, context, estimator)) {
      kept.push_back(early.ids[i]);
      late->expressions.push_back(ColumnOf(context, early.ids[i]));
    } else {
      plan::CollectIds(*value, context.plan.subplans, &needed);
      late->expressions.push_back(std::move(value));
    }
  }
  if (std::erase(early.expressions, nullptr) == 0) return;
  for (const uint32_t id : kept) needed.erase(id);
  for (const uint32_t id : early.children[0]->ids) {
    if (needed.erase(id) == 0) continue;
    kept.push_back(id);
    early.expressions.push_back(ColumnOf(context, id));
  }
  node->ids = sort.ids = early.ids = kept;
  late->is_pipelined = true;  // A join would lose the order.
  late->children.push_back(std::move(node));
  node = std::move(late);
}

}  // namespace helios::sql::optimizer
