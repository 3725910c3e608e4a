// Aggregates whose inputs are the same join read one WITH query instead, which runs once. Reports
// do that when they compare each group with the total of all. Only joins that leave few of the rows
// that they read are kept so: otherwise keeping the rows costs more than making them again.

#include <algorithm>
#include <optional>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;

const plan::ScanNode& AsScan(const plan::Node& node) {
  return static_cast<const plan::ScanNode&>(node);
}

// The one condition of an inner join, a filter or a scan; null: it has none.
const expr::Expr* ConditionOf(const plan::Node& node) {
  if (node.kind == NodeKind::kScan) return AsScan(node).filter.get();
  if (node.kind == NodeKind::kFilter)
    return static_cast<const plan::FilterNode&>(node).predicate.get();
  return static_cast<const plan::JoinNode&>(node).condition.get();
}

// The rows of the tables in a tree of inner joins, filters and scans. None: it has something else.
std::optional<double> CountTableRows(const plan::Node& node, Estimator& estimator) {
  const bool is_plain =
      node.kind == NodeKind::kScan ||
      (node.kind == NodeKind::kFilter && !static_cast<const plan::FilterNode&>(node).is_barrier) ||
      (node.kind == NodeKind::kJoin &&
       static_cast<const plan::JoinNode&>(node).join_type == plan::JoinType::kInner);
  if (!is_plain) return std::nullopt;
  const expr::Expr* const condition = ConditionOf(node);
  if (condition != nullptr &&
      (expr::ContainsVolatile(*condition) || expr::ContainsSubplan(*condition))) {
    return std::nullopt;
  }
  double rows = node.kind == NodeKind::kScan ? estimator.TableRows(AsScan(node)) : 0;
  for (const NodePtr& child : node.children) {
    const std::optional<double> below = CountTableRows(*child, estimator);
    if (!below.has_value()) return std::nullopt;
    rows += *below;
  }
  return rows;
}

// Whether two such trees give the same rows. `same` gets the id in `a` for each id in `b`.
bool AreEqual(const plan::Node& a, const plan::Node& b, PassContext& context, plan::IdMap* same) {
  if (a.kind != b.kind) return false;
  for (size_t i = 0; i < a.children.size(); ++i) {
    if (!AreEqual(*a.children[i], *b.children[i], context, same)) return false;
  }
  if (a.kind == NodeKind::kScan) {
    const plan::ScanNode& one = AsScan(a);
    const plan::ScanNode& other = AsScan(b);
    const auto is_whole = [](const plan::ScanNode& scan) {
      return scan.layout->space != 0 && scan.bounds.empty() && !scan.with_writer &&
             !scan.with_row_key;
    };
    if (one.table != other.table || !is_whole(one) || !is_whole(other)) return false;
    for (size_t i = 0; i < other.columns.size(); ++i) {
      const auto found = std::ranges::find(one.columns, other.columns[i]);
      if (found == one.columns.end()) return false;
      (*same)[other.ids[i]] = one.ids[static_cast<size_t>(found - one.columns.begin())];
    }
  }
  if (ConditionOf(a) == nullptr || ConditionOf(b) == nullptr)
    return ConditionOf(a) == ConditionOf(b);
  const expr::ExprPtr renamed = ConditionOf(b)->Clone();
  plan::RenameIds(*renamed, *same, context.plan.subplans);
  return expr::Equal(*ConditionOf(a), *renamed);
}

struct Findings {
  std::vector<plan::Node*> aggregates;  // Whose inputs are worth keeping.
  uint32_t free_cte = 0;                // No WITH query has this number, or a higher one.
};

void Find(plan::Node& node, PassContext& context, Estimator& estimator, Findings* findings) {
  if (node.kind == NodeKind::kWithCte) {
    for (const uint32_t cte : static_cast<plan::WithCteNode&>(node).cte_indexes) {
      findings->free_cte = std::max(findings->free_cte, cte + 1);
    }
  }
  for (const NodePtr& child : node.children) Find(*child, context, estimator, findings);
  if (node.kind != NodeKind::kAggregate || node.children[0]->kind != NodeKind::kJoin) return;
  const plan::Node& join = *node.children[0];
  const double read_rows = CountTableRows(join, estimator).value_or(0);
  if (!join.is_pipelined && read_rows >= kSharedInputRowsMin &&
      join.estimated_rows <= read_rows * kSharedInputPartMax &&
      plan::OuterIds(join, context.plan.subplans).empty() && !ReadsDataGroups(join, context)) {
    findings->aggregates.push_back(&node);
  }
}

// All that the scans of such a tree give.
void ListIds(const plan::Node& node, std::vector<uint32_t>* ids) {
  if (node.kind == NodeKind::kScan) ids->insert(ids->end(), node.ids.begin(), node.ids.end());
  for (const NodePtr& child : node.children) ListIds(*child, ids);
}

// Lets the aggregate read the WITH query. `same` has the id in its body for each that it reads now.
void ReadShared(plan::Node& aggregate, uint32_t cte, const plan::Node& body,
                const plan::IdMap& same, PassContext& context) {
  auto scan = std::make_unique<plan::CteScanNode>();
  scan->cte = cte;
  scan->name = "shared_join";
  plan::IdMap of_scan;
  for (const uint32_t id : body.ids) scan->ids.push_back(of_scan[id] = AddColumnLike(context, id));
  plan::IdMap renamed;
  for (const auto& [id, in_body] : same) renamed[id] = of_scan.at(in_body);
  plan::ForEachExpr(aggregate, [&](expr::ExprPtr& expression) {
    plan::RenameIds(*expression, renamed, context.plan.subplans);
  });
  aggregate.children[0] = std::move(scan);
}

// Lets the first aggregate and those with the same input read the WITH query, and takes them out of
// the list. Returns its body; null: no other one has the same input.
NodePtr ShareFirstInput(uint32_t cte, std::vector<plan::Node*>* aggregates, PassContext& context) {
  plan::Node& first = *aggregates->front();
  aggregates->erase(aggregates->begin());
  // Readers take its columns by position, whatever the order of the joins will be.
  auto body = std::make_unique<plan::ProjectNode>();
  body->shape_only = true;
  ListIds(*first.children[0], &body->ids);
  const size_t shared_count = std::erase_if(*aggregates, [&](plan::Node* other) {
    plan::IdMap same;
    if (!AreEqual(*first.children[0], *other->children[0], context, &same)) return false;
    ReadShared(*other, cte, *body, same, context);
    return true;
  });
  if (shared_count == 0) return nullptr;
  body->children.push_back(std::move(first.children[0]));
  plan::IdMap own;
  for (const uint32_t id : body->ids) own[id] = id;
  ReadShared(first, cte, *body, own, context);
  return body;
}

}  // namespace

void ShareEqualInputs(PassContext& context, Estimator& estimator) {
  plan::Plan& plan = context.plan;
  if (plan.writes) return;
  Findings findings;
  Find(*plan.root, context, estimator, &findings);
  for (const NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) Find(*subplan, context, estimator, &findings);
  }
  while (findings.aggregates.size() > 1) {
    const uint32_t cte = findings.free_cte++;
    NodePtr body = ShareFirstInput(cte, &findings.aggregates, context);
    if (body == nullptr) continue;
    auto with = std::make_unique<plan::WithCteNode>();
    with->ids = plan.root->ids;
    with->cte_indexes = {cte};
    with->materialize = {true};
    with->always_run = {false};
    with->children.push_back(std::move(plan.root));
    with->children.push_back(std::move(body));
    plan.root = std::move(with);
    estimator.Visit(*plan.root);
  }
}

}  // namespace helios::sql::optimizer
