#include "query/sql/optimizer/internal/correlated_lookup.h"

#include <algorithm>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/pushdown.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/internal/tree_planner.h"

namespace helios::sql::optimizer {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::IdSet;
using plan::NodeKind;

bool CorrelatedLookup::IsBetter(plan::Node& input, const plan::Node& body) {
  return GivesOneRow(input, {}) || IsBetter(estimator_.Visit(input), body);
}

bool CorrelatedLookup::IsBetter(double outer_rows, const plan::Node& body) {
  AccessPaths paths(context_, estimator_);
  TreePlanner planner(context_, estimator_, paths);
  const double joined_cost = planner.TableCost(body);
  // Many look-ups also give up the other threads.
  const double margin = outer_rows > kSerialLookupsMax ? kGuessMargin : 1;
  if (margin * outer_rows * kIndexLookupCost > joined_cost || !CanCopy(body, context_))
    return false;
  plan::NodePtr copy = CopyTree(body);
  Pushdown(context_).RunOn(copy);
  estimator_.Visit(*copy);
  // The estimate of the outer rows may be too low, so an index must spare most of the work.
  return std::max(outer_rows, kLookupsOneByOneMax) * planner.Cost(*copy) +
             outer_rows * kIndexLookupCost <=
         joined_cost;
}

bool CorrelatedLookup::LeadsIndex(const expr::Expr& column) const {
  if (column.kind != ExprKind::kColumn) return false;
  const plan::ColumnRecord& record = context_.columns[As<expr::ColumnExpr>(column).index];
  const catalog::Table* table = context_.planner.snapshot->FindTable(record.table);
  if (table == nullptr) return false;
  if (!table->primary_key.empty() && table->primary_key[0] == record.column_number) return true;
  return std::any_of(table->indexes.begin(), table->indexes.end(), [&](Oid oid) {
    const catalog::Index* index = context_.planner.snapshot->FindIndex(oid);
    return index != nullptr && !index->keys.empty() && index->predicate_sql.empty() &&
           index->keys[0].column == record.column_number;
  });
}

bool CorrelatedLookup::GivesOneRow(const plan::Node& node, Conjuncts conjuncts) {
  switch (node.kind) {
    case NodeKind::kFilter:
      for (ExprPtr& conjunct :
           plan::SplitAnd(static_cast<const plan::FilterNode&>(node).predicate->Clone())) {
        conjuncts.push_back(std::move(conjunct));
      }
      return GivesOneRow(*node.children[0], std::move(conjuncts));
    case NodeKind::kProject:
    case NodeKind::kSort:
      return GivesOneRow(*node.children[0], std::move(conjuncts));
    case NodeKind::kValues:
      return static_cast<const plan::ValuesNode&>(node).rows.size() == 1;
    case NodeKind::kAggregate: {
      const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
      return aggregate.groups.empty() && aggregate.grouping_sets.empty();
    }
    case NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      if (scan.filter != nullptr) {
        for (ExprPtr& conjunct : plan::SplitAnd(scan.filter->Clone())) {
          conjuncts.push_back(std::move(conjunct));
        }
      }
      return FindsOneRow(scan, conjuncts);
    }
    default:
      return false;
  }
}

bool CorrelatedLookup::FindsOneRow(const plan::ScanNode& scan, const Conjuncts& conjuncts) {
  const std::vector<uint32_t>& key = scan.layout->key_columns;
  const auto is_fixed = [&](uint32_t position) {
    return std::any_of(conjuncts.begin(), conjuncts.end(), [&](const ExprPtr& conjunct) {
      if (!IsEquality(*conjunct) || conjunct->children[0]->kind != ExprKind::kColumn) return false;
      IdSet other;
      plan::CollectIds(*conjunct->children[1], {}, &other);
      if (!other.empty()) return false;
      const uint32_t id = As<expr::ColumnExpr>(*conjunct->children[0]).index;
      for (size_t i = 0; i < scan.columns.size(); ++i) {
        if (scan.ids[i] == id) return scan.columns[i] == position;
      }
      return false;
    });
  };
  return !key.empty() && std::all_of(key.begin(), key.end(), is_fixed);
}

}  // namespace helios::sql::optimizer
