// GROUP BY a primary key and other columns of the same table: the key alone tells the groups apart.
// Inner joins hand this on, since equal columns determine each other. Determined columns are kept
// with their group, and neither hashed nor compared.
//
// This works on finished plans, where columns are positions.

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "query/sql/optimizer/internal/column_origin.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using plan::JoinType;
using plan::NodeKind;

using Origin = ColumnOrigin;

// What the rows of a node tell about each other's columns.
class Dependencies {
 public:
  explicit Dependencies(const plan::Node& node) { Visit(node); }

  // Whether rows that agree in all of `known` agree in `wanted`.
  bool Determine(std::set<Origin> known, const Origin& wanted) const {
    std::set<const plan::ScanNode*> known_rows;
    const auto is_known = [&](const Origin& origin) {
      return known_rows.contains(origin.first) || known.contains(origin);
    };
    for (bool has_grown = true; has_grown && !is_known(wanted);) {
      has_grown = false;
      for (const plan::ScanNode* scan : scans_) {
        if (known_rows.contains(scan)) continue;
        const std::vector<uint32_t>& key = scan->layout->key_columns;
        const bool has_key = !key.empty() && std::ranges::all_of(key, [&](uint32_t column) {
          return known.contains(Origin(scan, column));
        });
        if (has_key) has_grown = known_rows.insert(scan).second;
      }
      for (const auto& [left, right] : equal_) {
        if (is_known(left) == is_known(right)) continue;
        known.insert(left);
        known.insert(right);
        has_grown = true;
      }
    }
    return is_known(wanted);
  }

 private:
  // Where an outer join has no partner for a row, all columns of the other side are NULL: what held
  // among them holds on.
  void Visit(const plan::Node& node) {
    switch (node.kind) {
      case NodeKind::kScan:
        scans_.push_back(static_cast<const plan::ScanNode*>(&node));
        return;
      case NodeKind::kFilter:
      case NodeKind::kProject:
        return Visit(*node.children[0]);
      case NodeKind::kJoin: {
        const auto& join = static_cast<const plan::JoinNode&>(node);
        for (const plan::NodePtr& child : join.children) Visit(*child);
        if (join.join_type == JoinType::kInner) AddEqual(join);
        return;
      }
      default:
        return;
    }
  }

  void AddEqual(const plan::JoinNode& join) {
    for (const plan::JoinNode::Key& key : join.keys) {
      if (key.left->kind != ExprKind::kColumn || key.right->kind != ExprKind::kColumn ||
          key.left->type.oid != key.right->type.oid) {
        continue;
      }
      const auto left = OriginOf(*join.children[0], As<expr::ColumnExpr>(*key.left).index);
      const auto right = OriginOf(*join.children[1], As<expr::ColumnExpr>(*key.right).index);
      if (left && right) equal_.emplace_back(*left, *right);
    }
  }

  std::vector<const plan::ScanNode*> scans_;
  std::vector<std::pair<Origin, Origin>> equal_;
};

// Whether the value is computed from nothing but integer columns that are groups themselves.
bool FollowsFromGroups(const expr::Expr& value, const plan::AggregateNode& aggregate) {
  bool follows = value.kind != ExprKind::kColumn && !expr::ContainsVolatile(value) &&
                 !expr::ContainsSubplan(value);
  bool has_column = false;
  expr::Walk(value, [&](const expr::Expr& part) {
    if (part.kind != ExprKind::kColumn) return true;
    has_column = true;
    follows &= IsIntegerType(part.type.oid) &&
               std::ranges::any_of(aggregate.groups, [&part](const expr::ExprPtr& group) {
                 return expr::Equal(*group, part);
               });
    return true;
  });
  return follows && has_column;
}

void FindIn(plan::AggregateNode& aggregate) {
  const size_t group_count = aggregate.groups.size();
  if (group_count < 2 || aggregate.grouping_sets.size() != 1 ||
      aggregate.grouping_sets[0].size() != group_count) {
    return;
  }
  for (uint32_t i = 0; i < group_count; ++i) {
    if (FollowsFromGroups(*aggregate.groups[i], aggregate))
      aggregate.determined_groups.push_back(i);
  }
  std::vector<std::optional<Origin>> origins;
  for (const expr::ExprPtr& group : aggregate.groups) {
    origins.push_back(group->kind == ExprKind::kColumn
                          ? OriginOf(*aggregate.children[0], As<expr::ColumnExpr>(*group).index)
                          : std::nullopt);
  }
  // Strings first: they take the longest to compare.
  std::vector<uint32_t> candidates;
  for (const bool is_string : {true, false}) {
    for (uint32_t i = 0; i < group_count; ++i) {
      const bool is_varlen = aggregate.groups[i]->physical == PhysicalType::kVarlen;
      if (origins[i].has_value() && is_varlen == is_string) candidates.push_back(i);
    }
  }
  if (candidates.size() < 2) return;
  const Dependencies dependencies(*aggregate.children[0]);
  for (const uint32_t candidate : candidates) {
    std::set<Origin> others;
    for (uint32_t i = 0; i < group_count; ++i) {
      const bool is_compared =
          i != candidate &&
          std::ranges::find(aggregate.determined_groups, i) == aggregate.determined_groups.end();
      if (is_compared && origins[i].has_value()) others.insert(*origins[i]);
    }
    if (dependencies.Determine(std::move(others), *origins[candidate])) {
      aggregate.determined_groups.push_back(candidate);
    }
  }
}

void Visit(plan::Node& node) {
  for (const plan::NodePtr& child : node.children) Visit(*child);
  if (node.kind == NodeKind::kAggregate) FindIn(static_cast<plan::AggregateNode&>(node));
}

}  // namespace

void FindDeterminedGroups(plan::Plan& plan) {
  Visit(*plan.root);
  for (const plan::NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) Visit(*subplan);
  }
}

}  // namespace helios::sql::optimizer
