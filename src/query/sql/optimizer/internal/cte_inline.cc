#include <algorithm>

#include "common/base/bounded_work.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

}  // namespace

bool HasEffects(const plan::Node& node) {
  switch (node.kind) {
    case NodeKind::kInsert:
    case NodeKind::kUpdate:
    case NodeKind::kDelete:
    case NodeKind::kMerge:
    case NodeKind::kLockRows:
    case NodeKind::kRecursiveUnion:
      return true;
    default:
      break;
  }
  bool found = false;
  plan::ForEachExpr(node,
                    [&](const expr::Expr& expr) { found = found || expr::ContainsVolatile(expr); });
  for (const NodePtr& child : node.children) found = found || HasEffects(*child);
  return found;
}

namespace {

using Uses = std::unordered_map<uint32_t, std::vector<NodePtr*>>;

void CollectUses(NodePtr& node, Uses* uses) {
  CountSteps(16);
  if (node->kind == NodeKind::kCteScan) {
    (*uses)[static_cast<plan::CteScanNode&>(*node).cte].push_back(&node);
  }
  for (NodePtr& child : node->children) CollectUses(child, uses);
}

void CollectWiths(NodePtr& node, std::vector<NodePtr*>* withs) {
  if (node->kind == NodeKind::kWithCte) withs->push_back(&node);
  for (NodePtr& child : node->children) CollectWiths(child, withs);
}

// One step: true if something changed, after which every pointer must be found anew.
bool Step(PassContext& context) {
  Uses uses;
  std::vector<NodePtr*> withs;
  CollectUses(context.plan.root, &uses);
  CollectWiths(context.plan.root, &withs);
  Uses in_subplans;
  for (NodePtr& subplan : context.plan.subplans) {
    if (subplan == nullptr) continue;
    CollectUses(subplan, &in_subplans);
    CollectWiths(subplan, &withs);
  }
  for (NodePtr* slot : withs) {
    auto& with = static_cast<plan::WithCteNode&>(**slot);
    for (size_t i = 0; i < with.cte_indexes.size(); ++i) {
      const uint32_t cte = with.cte_indexes[i];
      const size_t count = uses[cte].size() + in_subplans[cte].size();
      if (count > 1 || with.materialize[i] || with.always_run[i] ||
          (count == 1 && uses[cte].empty()) || HasEffects(*with.children[i + 1])) {
        if (count > 0 || with.always_run[i]) continue;
      }
      NodePtr body = std::move(with.children[i + 1]);
      const auto at = static_cast<ptrdiff_t>(i);
      NodePtr* scan = count == 1 ? uses[cte][0] : nullptr;
      if (scan != nullptr) PutCteBody(scan, std::move(body), context);
      with.children.erase(with.children.begin() + at + 1);
      with.cte_indexes.erase(with.cte_indexes.begin() + at);
      with.materialize.erase(with.materialize.begin() + at);
      with.always_run.erase(with.always_run.begin() + at);
      if (with.cte_indexes.empty()) {
        NodePtr child = std::move(with.children[0]);
        *slot = std::move(child);
      }
      return true;
    }
  }
  return false;
}
}  // namespace

void PutCteBody(NodePtr* scan, NodePtr body, PassContext& context) {
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = (*scan)->ids;
  for (size_t i = 0; i < project->ids.size(); ++i) {
    project->expressions.push_back(ColumnOf(context, body->ids[i]));
  }
  project->children.push_back(std::move(body));
  *scan = std::move(project);
}

void InlineCtes(PassContext& context) {
  while (Step(context)) {
  }
}

}  // namespace helios::sql::optimizer
