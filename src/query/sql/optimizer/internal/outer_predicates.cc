#include "query/sql/optimizer/internal/outer_predicates.h"

#include <algorithm>
#include <utility>

#include "query/sql/optimizer/internal/build_nodes.h"

namespace helios::sql::optimizer {

using expr::ExprPtr;
using plan::IdSet;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;

bool OuterPredicates::Uses(const expr::Expr& expr, const IdSet& ids) const {
  IdSet used;
  plan::CollectIds(expr, context_.plan.subplans, &used);
  return plan::Intersects(used, ids);
}

bool OuterPredicates::CanTake(plan::Node& node, const IdSet& outer) const {
  const IdSet used = plan::OuterIds(node, context_.plan.subplans);
  if (!plan::Intersects(used, outer)) return true;
  bool own_use = false;  // In an expression from which it cannot be taken.
  switch (node.kind) {
    case NodeKind::kFilter:
    case NodeKind::kScan: {
      const expr::Expr* const condition =
          node.kind == NodeKind::kScan ? static_cast<plan::ScanNode&>(node).filter.get()
                                       : static_cast<plan::FilterNode&>(node).predicate.get();
      plan::ForEachExpr(std::as_const(node), [&](const expr::Expr& whole) {
        for (const ExprPtr& conjunct : plan::SplitAnd(whole.Clone())) {
          own_use |=
              Uses(*conjunct, outer) && (&whole != condition || expr::ContainsVolatile(*conjunct) ||
                                         expr::ContainsSubplan(*conjunct));
        }
      });
      return !own_use && (node.children.empty() || CanTake(*node.children[0], outer));
    }
    case NodeKind::kProject:
    case NodeKind::kSort:
      plan::ForEachExpr(node,
                        [&](const expr::Expr& expr) { own_use = own_use || Uses(expr, outer); });
      return !own_use && CanTake(*node.children[0], outer);
    case NodeKind::kJoin:
      return CanTakeFromJoin(static_cast<plan::JoinNode&>(node), outer);
    default:
      return false;
  }
}

bool OuterPredicates::CanTakeFromJoin(plan::JoinNode& join, const IdSet& outer) const {
  const bool inner = join.join_type == JoinType::kInner;
  if (join.condition != nullptr && Uses(*join.condition, outer) &&
      (!inner || expr::ContainsVolatile(*join.condition) ||
       expr::ContainsSubplan(*join.condition))) {
    return false;
  }
  // Rows of the left side that go missing may come back as padding.
  const bool keeps_left = join.join_type != JoinType::kRight && join.join_type != JoinType::kFull;
  const IdSet left = plan::OuterIds(*join.children[0], context_.plan.subplans);
  if (!keeps_left && plan::Intersects(left, outer)) return false;
  if (!CanTake(*join.children[0], outer)) return false;
  if (inner) return CanTake(*join.children[1], outer);
  return !plan::Intersects(plan::OuterIds(*join.children[1], context_.plan.subplans), outer);
}

void OuterPredicates::Expose(plan::ProjectNode& project, const IdSet& wanted) {
  if (project.shape_only) {
    project.shape_only = false;
    for (uint32_t id : project.ids) project.expressions.push_back(ColumnOf(context_, id));
  }
  for (uint32_t id : project.children[0]->ids) {
    if (!wanted.contains(id) ||
        std::find(project.ids.begin(), project.ids.end(), id) != project.ids.end()) {
      continue;
    }
    project.ids.push_back(id);
    project.expressions.push_back(ColumnOf(context_, id));
  }
}

namespace {
// Those that use the outer columns go to `taken`, the others stay.
void Divide(ExprPtr* condition, const OuterPredicates& predicates, const IdSet& outer,
            std::vector<ExprPtr>* taken) {
  std::vector<ExprPtr> rest;
  for (ExprPtr& conjunct : plan::SplitAnd(std::move(*condition))) {
    (predicates.Uses(*conjunct, outer) ? *taken : rest).push_back(std::move(conjunct));
  }
  *condition = plan::JoinAnd(std::move(rest));
}
}  // namespace

void OuterPredicates::TakeFromJoin(plan::JoinNode& join, const IdSet& outer, Conjuncts* taken) {
  Take(join.children[0], outer, taken);
  if (join.join_type == JoinType::kInner) {
    Take(join.children[1], outer, taken);
    Divide(&join.condition, *this, outer, taken);
  }
  RefreshJoinIds(join);
}

void OuterPredicates::Take(NodePtr& node, const IdSet& outer, Conjuncts* taken) {
  if (!plan::Intersects(plan::OuterIds(*node, context_.plan.subplans), outer)) return;
  switch (node->kind) {
    case NodeKind::kFilter: {
      Take(node->children[0], outer, taken);
      auto& filter = static_cast<plan::FilterNode&>(*node);
      Divide(&filter.predicate, *this, outer, taken);
      filter.ids = filter.children[0]->ids;
      if (filter.predicate == nullptr) {
        NodePtr child = std::move(filter.children[0]);
        node = std::move(child);
      }
      return;
    }
    case NodeKind::kProject: {
      Take(node->children[0], outer, taken);
      IdSet wanted;
      for (const ExprPtr& conjunct : *taken) {
        plan::CollectIds(*conjunct, context_.plan.subplans, &wanted);
      }
      return Expose(static_cast<plan::ProjectNode&>(*node), wanted);
    }
    case NodeKind::kScan: {
      auto& scan = static_cast<plan::ScanNode&>(*node);
      ExprPtr filter = scan.filter->Clone();
      Divide(&filter, *this, outer, taken);
      scan.filter = std::move(filter);
      return;
    }
    case NodeKind::kSort:
      Take(node->children[0], outer, taken);
      node->ids = node->children[0]->ids;
      return;
    case NodeKind::kJoin:
      return TakeFromJoin(static_cast<plan::JoinNode&>(*node), outer, taken);
    default:
      return;
  }
}

std::vector<int> OuterPredicates::InnerSides(const Conjuncts& conjuncts, const IdSet& inner) {
  std::vector<int> inner_side;
  for (const ExprPtr& conjunct : conjuncts) {
    int side = -1;
    for (const int candidate : {0, 1}) {
      if (!IsEquality(*conjunct)) break;
      IdSet mine, other;
      plan::CollectIds(*conjunct->children[candidate], {}, &mine);
      plan::CollectIds(*conjunct->children[1 - candidate], {}, &other);
      if (!mine.empty() && plan::IsSubset(mine, inner) && !plan::Intersects(other, inner)) {
        side = candidate;
      }
    }
    inner_side.push_back(side);
  }
  return inner_side;
}

}  // namespace helios::sql::optimizer
