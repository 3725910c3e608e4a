// Aggregates that need less than a hash table of all rows:
// - Groups by the first columns of the primary key are runs of neighbouring rows.
// - DISTINCT below a LIMIT ends when it has enough groups.
// - ROLLUP, CUBE and GROUPING SETS look at each row once, for the finest groups. The sets are made
//   of those.
//
// This works on finished plans, where columns are positions.

#include <algorithm>
#include <set>

#include "query/sql/optimizer/internal/column_origin.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/split_aggregate.h"
#include "query/sql/plan/exchange_node.h"

namespace helios::sql::optimizer {
namespace {

using plan::AggregateNode;
using plan::NodeKind;

bool HasOneSet(const AggregateNode& aggregate) {
  return !aggregate.groups.empty() && aggregate.presorted.empty() &&
         aggregate.grouping_sets.size() == 1 &&
         aggregate.grouping_sets[0].size() == aggregate.groups.size();
}

// The scan whose chunks come to the node in the order of the primary key, if it is asked to.
plan::ScanNode* FindScanByKey(plan::Node* node) {
  while (node->kind == NodeKind::kFilter || node->kind == NodeKind::kProject) {
    node = node->children[0].get();
  }
  if (node->kind != NodeKind::kScan) return nullptr;
  auto* const scan = static_cast<plan::ScanNode*>(node);
  const bool may_read_index =
      scan->index != nullptr ||
      std::ranges::any_of(scan->join_keys, [](const auto& keys) { return keys.index != nullptr; });
  return scan->layout->sort_key.empty() && !may_read_index ? scan : nullptr;
}

// The compute node would have to merge the rows of a sharded table. A data group has its own in
// order.
void FollowKey(AggregateNode& aggregate, bool is_in_groups) {
  plan::Node& input = *aggregate.children[0];
  plan::ScanNode* const scan = FindScanByKey(&input);
  if (scan == nullptr || (scan->layout->shards != nullptr && !is_in_groups)) return;
  if (!HasOneSet(aggregate) || input.estimated_rows < kRunInputRowsMin ||
      input.estimated_rows > aggregate.estimated_rows * kRunRowsMax) {
    return;
  }
  std::set<uint32_t> columns;
  for (uint32_t group = 0; group < aggregate.groups.size(); ++group) {
    const std::optional<ColumnOrigin> origin = OriginOf(aggregate, group);
    if (!origin.has_value()) return;
    columns.insert(origin->second);
  }
  const std::vector<uint32_t>& key = scan->layout->key_columns;
  if (columns.size() > key.size() ||
      columns != std::set(key.begin(), key.begin() + static_cast<ptrdiff_t>(columns.size()))) {
    return;
  }
  aggregate.follows_key = true;
  scan->has_ordered_chunks = true;
}

void LimitGroups(plan::LimitNode& limit) {
  plan::Node* below = limit.children[0].get();
  while (below->kind == NodeKind::kProject) below = below->children[0].get();
  if (below->kind != NodeKind::kAggregate || limit.with_ties) return;
  auto& aggregate = static_cast<AggregateNode&>(*below);
  const std::optional<int64_t> count = IntegerOf(limit.limit);
  const std::optional<int64_t> skipped = limit.offset == nullptr ? 0 : IntegerOf(limit.offset);
  const auto is_small = [](std::optional<int64_t> number) {
    return number.has_value() && *number >= 0 && *number <= kLimitedGroupsMax;
  };
  if (is_small(count) && is_small(skipped) && aggregate.calls.empty() && HasOneSet(aggregate) &&
      !HasEffects(aggregate)) {
    aggregate.group_count_max = static_cast<uint64_t>(*count + *skipped);
  }
}

void GroupFinestFirst(AggregateNode& aggregate) {
  const double rows = aggregate.children[0]->estimated_rows;
  if (aggregate.grouping_sets.size() < 2 || aggregate.phase != AggregateNode::Phase::kWhole ||
      aggregate.groups.empty() || rows < kEarlyGroupingRowsMin ||
      rows < aggregate.estimated_rows * kEarlyGroupRowsMin) {
    return;
  }
  if (plan::NodePtr finest = TakePartialAggregate(aggregate)) {
    aggregate.children.push_back(std::move(finest));
  }
}

void Visit(plan::Node& node, bool is_in_groups = false) {
  const bool are_in_groups = node.kind == NodeKind::kGather ? !plan::IsSend(node) : is_in_groups;
  for (const plan::NodePtr& child : node.children) Visit(*child, are_in_groups);
  if (node.kind == NodeKind::kLimit && !is_in_groups)
    LimitGroups(static_cast<plan::LimitNode&>(node));
  if (node.kind != NodeKind::kAggregate) return;
  FollowKey(static_cast<AggregateNode&>(node), is_in_groups);
  if (!is_in_groups) GroupFinestFirst(static_cast<AggregateNode&>(node));
}

}  // namespace

void ShortenAggregates(PassContext& context) {
  Visit(*context.plan.root);
  for (const plan::NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) Visit(*subplan);
  }
}

}  // namespace helios::sql::optimizer
