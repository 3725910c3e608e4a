// Joins that look up the rows of one side for those of the other.

#include <algorithm>
#include <optional>
#include <utility>

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/table_paths.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

// Whether the index begins with the column, be it with keys that are equal when its values are.
bool BeginsWith(const catalog::Index& index, const plan::ScanNode& scan, uint32_t column,
                const catalog::Table& table, const catalog::Snapshot& snapshot, bool allows_keys) {
  if (index.keys.empty() || index.keys[0].column == 0 ||
      static_cast<uint16_t>(index.keys[0].column) != scan.layout->columns[column].id) {
    return false;
  }
  const catalog::Collation* keys = KeyCollation(snapshot, table, index, index.keys[0]);
  return keys == nullptr || (allows_keys && keys->deterministic);
}

}  // namespace

bool AccessPaths::HasIndexOn(const plan::ScanNode& scan, uint32_t column, bool allows_keys) {
  const auto& key = scan.layout->key_columns;
  if (!key.empty() && key[0] == column) return true;
  const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
  if (table == nullptr) return false;
  // Those who inherit from the table may lack its indexes.
  if (scan.layout->space == 0 && table->table_kind == catalog::TableKind::kTable) return false;
  return std::ranges::any_of(table->indexes, [&](Oid oid) {
    const catalog::Index* index = context_.planner.snapshot->FindIndex(oid);
    return IsReadable(index) && index->predicate_sql.empty() &&
           BeginsWith(*index, scan, column, *table, *context_.planner.snapshot, allows_keys);
  });
}

double AccessPaths::DistinctOfLookup(const plan::ScanNode& scan,
                                     const std::vector<ExprPtr>& conjuncts) {
  double distinct = 0;
  for (const KeyCondition& condition : ConditionFinder(context_, scan).FindAll(conjuncts)) {
    if (condition.kind != KeyCondition::Kind::kEqual || condition.part != nullptr ||
        !HasIndexOn(scan, condition.column, /*allows_keys=*/true)) {
      continue;
    }
    distinct = std::max({distinct, 1.0, estimator_.DistinctOfPosition(scan, condition.column)});
  }
  return distinct;
}

// Whether a hash join would have the scan look up all keys of the other side in one go.
bool AccessPaths::CanLookUpTogether(const plan::JoinNode& join, size_t inner,
                                    const std::vector<ExprPtr>& conjuncts) {
  const auto& scan = static_cast<const plan::ScanNode&>(*join.children[inner]);
  // These keep left rows without a partner, and cannot be turned around.
  using enum plan::JoinType;
  if (join.join_type == kLeft || join.join_type == kSingle || join.join_type == kMark) return false;
  // With more conditions, a semi join may have to compare many rows of one key.
  if (join.join_type != plan::JoinType::kInner && conjuncts.size() > 1) return false;
  // A scan that has a range of its own does not ask for keys.
  const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
  if (table == nullptr) return false;
  if (TablePaths(context_, estimator_, *this, scan).FindCheapest().has_value()) return false;
  const plan::IdSet outer(join.children[1 - inner]->ids.begin(),
                          join.children[1 - inner]->ids.end());
  return std::ranges::any_of(conjuncts, [&](const ExprPtr& conjunct) {
    if (conjunct->kind != ExprKind::kFunction || conjunct->children.size() != 2 ||
        expr::As<expr::FunctionExpr>(*conjunct).operator_name != "=" ||
        !HasHashableTypes(*conjunct)) {
      return false;
    }
    for (const size_t side : {0, 1}) {
      const expr::Expr& column = *conjunct->children[side];
      if (column.kind != ExprKind::kColumn) continue;
      const auto found = std::ranges::find(scan.ids, expr::As<expr::ColumnExpr>(column).index);
      const auto position = static_cast<size_t>(found - scan.ids.begin());
      if (position >= scan.columns.size() || !HasIndexOn(scan, scan.columns[position])) continue;
      plan::IdSet used;
      plan::CollectIds(*conjunct->children[1 - side], context_.plan.subplans, &used);
      if (!used.empty() && plan::IsSubset(used, outer)) return true;
    }
    return false;
  });
}

bool AccessPaths::TryIndexJoin(plan::JoinNode& join, size_t inner) {
  NodePtr& side = join.children[inner];
  if (join.null_aware || !join.keys.empty()) return false;
  if (IsBarrier(*side) && side->children[0]->kind == NodeKind::kScan &&
      KeepsSecrets(*join.condition, context_)) {
    DropBarriers(side);  // The condition is all that could go below it.
  }
  const double outer_rows = join.children[1 - inner]->estimated_rows;
  const std::vector<ExprPtr> conjuncts = plan::SplitAnd(join.condition->Clone());
  const auto is_equality = [](const ExprPtr& one) { return IsEquality(*one); };
  const bool has_key = std::ranges::any_of(conjuncts, is_equality);
  // A hash join hands all its keys down to the scans, and bears a wrong estimate far better than a
  // join that runs again for each row.
  if (has_key && join.join_type == plan::JoinType::kInner && outer_rows > kLookupsOneByOneMax &&
      side->kind == NodeKind::kJoin) {
    return false;
  }
  if (has_key && outer_rows > kSerialLookupsMax && side->kind != NodeKind::kScan) return false;
  const double pair_cost = has_key ? 0 : outer_rows * side->estimated_rows * kComparedPairCost;
  TreePlanner planner(context_, estimator_, *this);
  if (outer_rows * kIndexLookupCost > pair_cost + planner.TableCost(*side) ||
      !CanCopy(*side, context_))
    return false;
  const bool is_scan = side->kind == NodeKind::kScan;
  const double whole_cost = planner.Cost(*side);
  double cost_max = pair_cost + (is_scan ? whole_cost : whole_cost / kGuessMargin);
  if (is_scan) cost_max = CostOfWantedKeys(static_cast<plan::ScanNode&>(*side)).value_or(cost_max);
  if (outer_rows * kIndexLookupCost > cost_max) return false;
  std::optional<TreePlanner::Lookup> lookup =
      planner.PlanLookup(*side, *join.condition, join.join_type);
  const bool may_use_range = has_key && !std::ranges::all_of(conjuncts, is_equality);
  const double part_max = may_use_range ? kRangeLookupPartMax : kLookupPartMax;
  if (!lookup.has_value() || outer_rows * lookup->cost > cost_max ||
      lookup->cost - kIndexLookupCost > whole_cost * part_max) {
    return false;
  }
  if (is_scan && outer_rows > kLookupsOneByOneMax && CanLookUpTogether(join, inner, conjuncts)) {
    // The scan goes where it learns the keys; TurnSemiJoins does the same for the other types.
    if (join.join_type == plan::JoinType::kInner && inner == 1)
      std::swap(join.children[0], join.children[1]);
    return true;
  }
  side = std::move(lookup->tree);
  MakeIndexJoins(side);
  join.condition = nullptr;
  if (inner == 0) std::swap(join.children[0], join.children[1]);
  if (join.join_type == plan::JoinType::kRight) join.join_type = plan::JoinType::kLeft;
  return true;
}

// A hash join with an aggregate on its left asks for few groups when its right side has few rows.
// The scan that gives the group's column then looks those up (join_keys.cc), which it could not do
// as the inner side of an index join.
void AccessPaths::NoteWantedKeys(const plan::Node& node) {
  const auto pass_on = [this](uint32_t id, const expr::Expr& source) {
    const auto found = wanted_keys_.find(id);
    if (found == wanted_keys_.end() || source.kind != ExprKind::kColumn) return;
    const double count = found->second;
    wanted_keys_[expr::As<expr::ColumnExpr>(source).index] = count;
  };
  if (node.kind == NodeKind::kProject) {
    const auto& project = static_cast<const plan::ProjectNode&>(node);
    for (size_t i = 0; i < project.expressions.size(); ++i) {
      pass_on(project.ids[i], *project.expressions[i]);
    }
  } else if (node.kind == NodeKind::kAggregate) {
    const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
    if (aggregate.grouping_sets.size() != 1) return;
    for (size_t i = 0; i < aggregate.groups.size(); ++i) {
      pass_on(aggregate.ids[i], *aggregate.groups[i]);
    }
  } else if (node.kind == NodeKind::kJoin) {
    const auto& join = static_cast<const plan::JoinNode&>(node);
    const plan::Node* left = join.children[0].get();
    while (left->kind == NodeKind::kProject) left = left->children[0].get();
    if (left->kind != NodeKind::kAggregate || join.condition == nullptr ||
        !plan::DropsUnmatchedLeft(join.join_type)) {
      return;
    }
    for (const ExprPtr& conjunct : plan::SplitAnd(join.condition->Clone())) {
      if (conjunct->kind != ExprKind::kFunction || conjunct->children.size() != 2 ||
          expr::As<expr::FunctionExpr>(*conjunct).operator_name != "=") {
        continue;
      }
      for (const ExprPtr& side : conjunct->children) {
        if (side->kind != ExprKind::kColumn) continue;
        const uint32_t id = expr::As<expr::ColumnExpr>(*side).index;
        const std::vector<uint32_t>& ids = join.children[0]->ids;
        if (std::ranges::find(ids, id) == ids.end()) continue;
        wanted_keys_[id] = join.children[1]->estimated_rows;
      }
    }
  }
}

std::optional<double> AccessPaths::CostOfWantedKeys(const plan::ScanNode& scan) {
  const double table_rows = estimator_.TableRows(scan);
  std::optional<double> cost;
  for (size_t i = 0; i < scan.columns.size() && !wanted_keys_.empty(); ++i) {
    const auto found = wanted_keys_.find(scan.ids[i]);
    if (found == wanted_keys_.end() || !HasIndexOn(scan, scan.columns[i])) continue;
    const double matches = table_rows / estimator_.DistinctOfPosition(scan, scan.columns[i]);
    const double by_key = found->second * (kKeyLookupCost + matches * kIndexFetchCost);
    cost = std::min(cost.value_or(table_rows), by_key);
  }
  return cost;
}

void AccessPaths::MakeIndexJoins(NodePtr& node) {
  NoteWantedKeys(*node);
  for (NodePtr& child : node->children) MakeIndexJoins(child);
  if (node->kind != NodeKind::kJoin || !context_.planner.settings.enable_nestloop_index) return;
  auto& join = static_cast<plan::JoinNode&>(*node);
  if (join.is_pipelined || join.condition == nullptr) return;
  // A side that uses the columns of the other runs for each row anyway.
  if (plan::Intersects(plan::OuterIds(*join.children[1], context_.plan.subplans),
                       SetOf(*join.children[0])))
    return;
  using plan::JoinType;
  switch (join.join_type) {
    case JoinType::kInner:
      if (TryIndexJoin(join, 1) || TryIndexJoin(join, 0) || TrySystemLookup(join, 1)) return;
      TrySystemLookup(join, 0);
      return;
    case JoinType::kLeft:
    case JoinType::kSemi:
    case JoinType::kAnti:
    case JoinType::kSingle:
      if (!TryIndexJoin(join, 1)) TrySystemLookup(join, 1);
      return;
    case JoinType::kMark:
      TryIndexJoin(join, 1);
      return;
    case JoinType::kRight:  // A left join whose sides JoinOrder has exchanged.
      if (!TryIndexJoin(join, 0) && TrySystemLookup(join, 0)) join.join_type = JoinType::kLeft;
      return;
    default:
      return;
  }
}

}  // namespace helios::sql::optimizer
