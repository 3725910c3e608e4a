#include "query/sql/optimizer/internal/access_path.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/expr/guarded_calls.h"
#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/entry_path.h"
#include "query/sql/optimizer/internal/implication.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/table_paths.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::optimizer {

namespace {
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

}  // namespace

bool IsReadable(const catalog::Index* index) {
  return index != nullptr && index->storage_id != 0 &&
         catalog::MethodOf(*index).kind == catalog::IndexKind::kByValue &&
         index->state == catalog::Index::State::kReady;
}

void AccessPaths::Run() {
  Visit(context_.plan.root);
  for (NodePtr& subplan : context_.plan.subplans) {
    if (subplan != nullptr) Visit(subplan);
  }
}

void AccessPaths::Visit(NodePtr& node) {
  if (node->kind == NodeKind::kScan) Choose(node);
  for (NodePtr& child : node->children) Visit(child);
  if (node->kind != NodeKind::kScan) return;
  auto& scan = static_cast<plan::ScanNode&>(*node);
  const catalog::Table* const table = context_.planner.snapshot->FindTable(scan.table);
  if (table == nullptr) return;
  for (const catalog::Column& column : table->columns) {
    if (!column.dropped) scan.column_names.push_back(column.name);
  }
}

// What the definition of an index computes, over the ids of the scan; null when the scan does not
// read its columns.
ExprPtr AccessPaths::OverScan(const Result<binder::SharedExpr>& stored,
                              const plan::ScanNode& scan) const {
  if (!stored.ok()) return nullptr;
  plan::IdMap map;
  for (size_t i = 0; i < scan.columns.size(); ++i) map[scan.columns[i]] = scan.ids[i];
  plan::IdSet used;
  plan::CollectIds(**stored, {}, &used);
  if (!std::ranges::all_of(used, [&](uint32_t position) { return map.contains(position); })) {
    return nullptr;
  }
  ExprPtr result = expr::WithoutGuard(**stored).Clone();
  plan::RenameIds(*result, map, context_.plan.subplans);
  return Fold(std::move(result), context_);
}

ExprPtr AccessPaths::PredicateOf(const catalog::Index& index, const catalog::Table& table,
                                 const plan::ScanNode& scan) {
  return OverScan(binder::BoundPredicate(table, index, context_.planner), scan);
}

bool AccessPaths::PredicateHolds(const catalog::Index& index, const catalog::Table& table,
                                 const plan::ScanNode& scan,
                                 const std::vector<ExprPtr>& conjuncts) {
  if (index.predicate_sql.empty()) return true;
  const ExprPtr predicate = PredicateOf(index, table, scan);
  return predicate != nullptr && Implies(conjuncts, *predicate, context_);
}

const std::shared_ptr<const hidb::IndexLayout>& AccessPaths::LayoutOf(const catalog::Index& index,
                                                                      const catalog::Table& table) {
  std::shared_ptr<const hidb::IndexLayout>& layout = layouts_[index.oid];
  if (layout == nullptr) layout = BuildIndexLayout(index, table, context_.planner);
  return layout;
}

ExprPtr AccessPaths::IndexExpression(const catalog::Table& table, const catalog::Index& index,
                                     const catalog::IndexKey& key, const plan::ScanNode& scan) {
  return OverScan(binder::BoundIndexPart(table, index, key, context_.planner), scan);
}

bool AccessPaths::ChoosePath(plan::ScanNode& scan) {
  scan.path_cost = kScanStartCost;
  if (!scan.bounds.empty() || scan.nearest.has_value() ||
      context_.planner.snapshot->FindTable(scan.table) == nullptr)
    return true;
  TablePaths paths(context_, estimator_, *this, scan);
  if (ChooseRows(scan, paths.conjuncts())) return true;
  scan.path_cost = paths.WholeCost();
  if (scan.filter == nullptr) return false;
  std::optional<TablePath> path = paths.FindCheapest();
  const std::optional<double> cost = path.has_value() ? std::optional(path->Cost()) : std::nullopt;
  if ((!path.has_value() || path->drops_rows) &&
      ChooseEntries(context_, estimator_, *this, paths.conjuncts(), cost, &scan)) {
    scan.path_cost =
        kScanStartCost + estimator_.TableRows(scan) * scan.bound_selectivity * kFoundRowCost;
    return true;
  }
  if (!path.has_value()) return false;
  paths.Take(std::move(*path), &scan);
  return true;
}

// Each arm gets a scan, which leaves out the rows of the arms before it.
NodePtr AccessPaths::UniteArms(const plan::ScanNode& scan, const std::vector<ExprPtr>& conjuncts,
                               const expr::Expr& either, double* cost_max) {
  auto all = std::make_unique<plan::SetOperationNode>();
  all->ids = scan.ids;
  double cost = 0;
  for (size_t arm = 0; arm < either.children.size(); ++arm) {
    std::vector<ExprPtr> own;
    for (const ExprPtr& conjunct : conjuncts) {
      if (conjunct.get() != &either) own.push_back(conjunct->Clone());
    }
    for (size_t before = 0; before < arm; ++before) {
      own.push_back(TestOf(either.children[before]->Clone(), expr::IsBoolExpr::Test::kTrue,
                           /*negated=*/true));
    }
    for (ExprPtr& part : plan::SplitAnd(either.children[arm]->Clone()))
      own.push_back(std::move(part));
    auto& part = static_cast<plan::ScanNode&>(*all->children.emplace_back(CopyNode(scan)));
    part.filter = plan::JoinAnd(std::move(own));
    if (!ChoosePath(part)) return nullptr;
    cost += kIndexLookupCost + *part.path_cost;
    if (cost >= *cost_max) return nullptr;
  }
  *cost_max = cost;
  return all;
}

void AccessPaths::Choose(NodePtr& node) {
  auto& scan = static_cast<plan::ScanNode&>(*node);
  if (scan.path_cost.has_value()) return;
  const auto has_few_arms = [](const auto& one) {
    return one->kind == ExprKind::kOr && one->children.size() <= kUnitedScansMax;
  };
  // WHERE CURRENT OF needs a single scan.
  const bool may_unite =
      scan.filter != nullptr && context_.planner.settings.enable_bitmapscan &&
      !context_.planner.keep_row_keys &&
      (has_few_arms(scan.filter) || std::ranges::any_of(scan.filter->children, has_few_arms));
  const NodePtr plain = may_unite ? CopyNode(scan) : nullptr;
  ChoosePath(scan);
  if (!may_unite) return;
  const auto& whole = static_cast<const plan::ScanNode&>(*plain);
  const std::vector<ExprPtr> conjuncts = plan::SplitAnd(whole.filter->Clone());
  double cost = *scan.path_cost;
  for (const ExprPtr& conjunct : conjuncts) {
    if (cost <= 2 * kIndexLookupCost || !has_few_arms(conjunct)) continue;
    if (NodePtr united = UniteArms(whole, conjuncts, *conjunct, &cost)) node = std::move(united);
  }
}

}  // namespace helios::sql::optimizer
