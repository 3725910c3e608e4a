// `id = (SELECT ...)` and `owner = current_account()`: storage can run neither. The values become
// one row that is joined with the scan, where they count as constants and can bound a key.

#include <algorithm>
#include <memory>
#include <utility>

#include "common/expr/routine_call.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/table_paths.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

bool NeedsSession(const expr::Expr& value) {
  return expr::ContainsSubplan(value) || expr::CallsRoutines(value);
}

// Whether storage can test the condition, once it has the operands that are the same for all rows.
bool CanHoist(const expr::Expr& condition, const plan::ScanNode& scan, const plan::Plan& plan) {
  if (!NeedsSession(condition)) return true;
  if (condition.kind == ExprKind::kAnd || condition.kind == ExprKind::kOr) {
    return std::ranges::all_of(condition.children,
                               [&](const ExprPtr& part) { return CanHoist(*part, scan, plan); });
  }
  const expr::ScalarFunction* function = nullptr;
  if (condition.kind == ExprKind::kFunction)
    function = expr::As<expr::FunctionExpr>(condition).function;
  if (condition.kind == ExprKind::kScalarArrayOp)
    function = expr::As<expr::ScalarArrayOpExpr>(condition).function;
  if (condition.kind == ExprKind::kInList)
    function = expr::As<expr::InListExpr>(condition).equality;
  return function != nullptr && !expr::IsRoutine(*function) &&
         std::ranges::all_of(condition.children, [&](const ExprPtr& operand) {
           return !NeedsSession(*operand) || IsSameForRows(scan, *operand, plan);
         });
}

void Hoist(expr::Expr& condition, PassContext& context, plan::ProjectNode* values) {
  for (ExprPtr& part : condition.children) {
    if (!NeedsSession(*part)) continue;
    if (condition.kind == ExprKind::kAnd || condition.kind == ExprKind::kOr) {
      Hoist(*part, context, values);
      continue;
    }
    plan::ColumnRecord record;
    record.name = "value";
    record.type = part->type;
    record.physical = part->physical;
    values->ids.push_back(context.columns.Add(std::move(record)));
    values->expressions.push_back(std::exchange(part, ColumnOf(context, values->ids.back())));
  }
}

// Whether the conjuncts that `narrowed` has from `first` on lead to its rows.
bool HelpsScan(const plan::ScanNode& scan, const plan::ScanNode& narrowed, size_t first,
               PassContext& context, Estimator& estimator, AccessPaths& paths) {
  for (const TablePath& path : TablePaths(context, estimator, paths, narrowed).List()) {
    if (std::ranges::any_of(path.key.used, [first](size_t number) { return number >= first; }))
      return true;
  }
  TreePlanner planner(context, estimator, paths);
  return planner.Cost(narrowed) < planner.Cost(scan);
}

}  // namespace

bool HoistValues(NodePtr& node, PassContext& context, Estimator& estimator, AccessPaths& paths,
                 Parts parts) {
  bool has_changed = false;
  for (NodePtr& child : node->children)
    has_changed |= HoistValues(child, context, estimator, paths, parts);
  if (node->kind != NodeKind::kFilter || node->children[0]->kind != NodeKind::kScan)
    return has_changed;
  auto& filter = static_cast<plan::FilterNode&>(*node);
  const auto& scan = static_cast<const plan::ScanNode&>(*node->children[0]);
  if (filter.once || filter.is_barrier || scan.path_cost.has_value() || !CanCopy(scan, context) ||
      context.planner.snapshot->FindTable(scan.table) == nullptr ||
      plan::OuterIds(*node, context.plan.subplans).empty() != (parts == Parts::kIndependent)) {
    return false;
  }
  auto values = std::make_unique<plan::ProjectNode>();
  std::vector<ExprPtr> inside =
      plan::SplitAnd(scan.filter == nullptr ? nullptr : scan.filter->Clone());
  const size_t first = inside.size();
  std::vector<ExprPtr> rest;
  for (ExprPtr& conjunct : plan::SplitAnd(filter.predicate->Clone())) {
    const bool moves =
        !expr::ContainsVolatile(*conjunct) && CanHoist(*conjunct, scan, context.plan);
    if (moves) Hoist(*conjunct, context, values.get());
    (moves ? inside : rest).push_back(std::move(conjunct));
  }
  NodePtr rows = CopyNode(scan);
  auto& narrowed = static_cast<plan::ScanNode&>(*rows);
  narrowed.filter = plan::JoinAnd(std::move(inside));
  if (values->ids.empty() || !HelpsScan(scan, narrowed, first, context, estimator, paths))
    return false;
  auto one_row = std::make_unique<plan::ValuesNode>();
  one_row->rows.emplace_back();
  values->children.push_back(std::move(one_row));
  values->is_pipelined = true;
  std::vector<uint32_t> ids = scan.ids;
  node = MakeJoin(plan::JoinType::kInner, std::move(values), std::move(rows), {});
  node->is_pipelined = static_cast<plan::JoinNode&>(*node).hoists_values = true;
  node = WithShape(std::move(node), std::move(ids));
  if (!rest.empty()) node = plan::MakeFilter(std::move(node), plan::JoinAnd(std::move(rest)));
  return true;
}

}  // namespace helios::sql::optimizer
