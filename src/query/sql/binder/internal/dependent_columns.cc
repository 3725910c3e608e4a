#include "query/sql/binder/internal/dependent_columns.h"

#include <algorithm>

namespace helios::sql::binder {

namespace {

struct Dependency {
  std::vector<uint32_t> from;
  std::vector<uint32_t> to;
};

uint32_t ColumnBelowCasts(const expr::Expr& value) {
  if (value.kind == expr::ExprKind::kCast) return ColumnBelowCasts(*value.children[0]);
  return value.kind == expr::ExprKind::kColumn ? expr::As<expr::ColumnExpr>(value).index
                                               : kNoColumn;
}

// `fixed`: the columns that the condition may determine.
void AddEqualities(const expr::Expr& condition, const std::vector<uint32_t>& fixed,
                   std::vector<Dependency>* all) {
  if (condition.kind == expr::ExprKind::kAnd) {
    for (const ExprPtr& part : condition.children) AddEqualities(*part, fixed, all);
  }
  if (condition.kind != expr::ExprKind::kFunction ||
      expr::As<expr::FunctionExpr>(condition).operator_name != "=" ||
      expr::ContainsSubplan(condition))
    return;
  for (size_t side = 0; side < 2; ++side) {
    const uint32_t column = ColumnBelowCasts(*condition.children[side]);
    if (std::ranges::count(fixed, column) == 0) continue;
    plan::IdSet read;
    plan::CollectIds(*condition.children[1 - side], {}, &read);
    all->push_back({{read.begin(), read.end()}, {column}});
  }
}

void AddDependencies(const plan::Node& node, std::vector<Dependency>* all) {
  if (node.kind == plan::NodeKind::kAggregate) {
    const auto& grouped = static_cast<const plan::AggregateNode&>(node);
    if (grouped.grouping_sets.size() <= 1)
      all->push_back({{node.ids.begin(), node.ids.begin() + std::ssize(grouped.groups)}, node.ids});
    return;
  }
  if (node.kind == plan::NodeKind::kProject) {
    const auto& values = static_cast<const plan::ProjectNode&>(node).expressions;
    for (size_t i = 0; i < values.size(); ++i) {
      const uint32_t column = ColumnBelowCasts(*values[i]);
      if (column == kNoColumn) continue;
      all->push_back({{column}, {node.ids[i]}});
      all->push_back({{node.ids[i]}, {column}});
    }
  } else if (node.kind == plan::NodeKind::kFilter) {
    AddEqualities(*static_cast<const plan::FilterNode&>(node).predicate, node.ids, all);
  } else if (node.kind == plan::NodeKind::kJoin) {
    const auto& join = static_cast<const plan::JoinNode&>(node);
    const bool is_left = join.join_type == plan::JoinType::kLeft;
    if (join.condition != nullptr && (is_left || join.join_type == plan::JoinType::kInner))
      AddEqualities(*join.condition, is_left ? node.children[1]->ids : node.ids, all);
  } else {
    return;
  }
  for (const NodePtr& child : node.children) AddDependencies(*child, all);
}

void AddUniqueKeys(const catalog::Snapshot& snapshot, const ScopeRelation& relation,
                   std::vector<Dependency>* all) {
  for (const ScopeRelation* const inner : relation.inner_relations)
    AddUniqueKeys(snapshot, *inner, all);
  if (relation.scan == nullptr || relation.catalog_table == nullptr) return;
  for (const Oid oid : relation.catalog_table->indexes) {
    const catalog::Index* const index = snapshot.FindIndex(oid);
    if (index == nullptr || !index->unique || !index->predicate_sql.empty()) continue;
    Dependency key;
    for (size_t i = 0; i < relation.column_numbers.size(); ++i) {
      const int16_t number = relation.column_numbers[i];
      key.to.push_back(relation.columns[i].id);
      if (std::ranges::count(index->keys, number, &catalog::IndexKey::column) != 0 &&
          relation.catalog_table->FindColumn(number)->not_null)
        key.from.push_back(key.to.back());
    }
    if (key.from.size() == index->keys.size()) all->push_back(std::move(key));
  }
}

}  // namespace

plan::IdSet FindDependentColumns(const BindContext& context, const QueryScope& scope,
                                 const plan::Node& rows, const std::vector<ExprPtr>& groups) {
  std::vector<Dependency> all;
  AddDependencies(rows, &all);
  for (const ScopeRelation* const relation : scope.relations)
    AddUniqueKeys(context.snapshot(), *relation, &all);
  plan::IdSet known;
  for (const ExprPtr& group : groups) {
    if (group->kind == expr::ExprKind::kColumn) known.insert(ColumnBelowCasts(*group));
  }
  const auto follow = [&known](const Dependency& one) {
    if (!std::ranges::all_of(one.from, [&known](uint32_t id) { return known.contains(id); }))
      return false;
    for (const uint32_t id : one.to) known.insert(id);
    return true;
  };
  while (std::erase_if(all, follow) != 0) {
  }
  return known;
}

}  // namespace helios::sql::binder
