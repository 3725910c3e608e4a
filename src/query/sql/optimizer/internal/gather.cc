// Tables may lie in data groups, on other servers. What makes few rows of many should run there:
// this pass finds such parts of a plan, and puts a node above each that gathers the few rows.
//
// Where a table is spread over several groups, some nodes are divided: each group sums up its own
// rows or finds its own first ones, and the node itself makes the whole of that.
//
// Joins of tables that lie otherwise are left to run_planner.h, which knows what they cost.
//
// It works on finished plans, where columns are positions.

#include "query/sql/optimizer/internal/gather.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "common/catalog/shards.h"
#include "common/expr/any_thread.h"
#include "query/sql/optimizer/internal/column_origin.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/run_planner.h"
#include "query/sql/optimizer/internal/shard_key.h"
#include "query/sql/optimizer/internal/split_aggregate.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"
#include "storage_api/shards.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;
using plan::NodePtr;

const plan::AggregateNode& AsAggregate(const plan::Node& node) {
  return static_cast<const plan::AggregateNode&>(node);
}
const plan::JoinNode& AsJoin(const plan::Node& node) {
  return static_cast<const plan::JoinNode&>(node);
}

// Adds the scans that feed the node. False: something else makes rows, or handles them in a way
// that only this server knows.
bool AddScans(const plan::Node& node, std::vector<const plan::ScanNode*>* scans) {
  switch (node.kind) {
    case NodeKind::kScan:
      scans->push_back(static_cast<const plan::ScanNode*>(&node));
      return true;
    case NodeKind::kJoin:
      // Without keys it is a loop over pairs of rows.
      if (AsJoin(node).keys.empty()) return false;
      [[fallthrough]];
    case NodeKind::kFilter:
    case NodeKind::kProject:
    case NodeKind::kAggregate:
    case NodeKind::kSort:
    case NodeKind::kLimit:
      return std::ranges::all_of(node.children,
                                 [scans](const NodePtr& one) { return AddScans(*one, scans); });
    default:
      return false;
  }
}

// Whether any server can evaluate the node's expressions. Storage decides that in the end, and what
// it cannot do then runs here.
bool HasOnlyKnownExpressions(const plan::Node& node) {
  bool are_known = true;
  plan::ForEachExpr(node, [&are_known](const expr::Expr& expression) {
    are_known = are_known && expr::IsForAnyThread(expression);
  });
  return are_known;
}

bool IsKnown(const expr::AggregateFunction& function) {
  return function.oid < kFirstUserOid && !function.is_hypothetical;
}

// Calls that merge partial results have no OID. Only servers that know runs can name them.
bool Merges(const plan::Node& node) {
  return node.kind == NodeKind::kAggregate &&
         std::ranges::any_of(AsAggregate(node).calls,
                             [](const auto& call) { return call.function->oid == kInvalidOid; });
}

bool CanTravel(const plan::Node& node) {
  // Rows that a join looks up by their keys are few.
  const bool is_looked_up = node.kind == NodeKind::kScan &&
                            std::ranges::any_of(static_cast<const plan::ScanNode&>(node).join_keys,
                                                &plan::ScanNode::JoinKeys::expects_lookup);
  return !is_looked_up && !Merges(node) && CanTravelAlone(node) &&
         std::ranges::all_of(node.children, [](const NodePtr& one) { return CanTravel(*one); });
}

// Whether far fewer rows come out of the part than its scans give.
bool MakesFewRows(const plan::Node& part) {
  switch (part.kind) {
    case NodeKind::kAggregate:
      return true;
    case NodeKind::kSort:
      return static_cast<const plan::SortNode&>(part).limit_hint != nullptr;
    case NodeKind::kLimit: {
      const plan::Node* below = part.children[0].get();
      while (below->kind == NodeKind::kProject) below = below->children[0].get();
      // Storage stops at a limit that the scan knows.
      return below->kind != NodeKind::kScan ||
             static_cast<const plan::ScanNode&>(*below).limit == 0;
    }
    case NodeKind::kFilter:
      return MakesFewRows(*part.children[0]);
    default:
      return false;
  }
}

// --- sharded tables, all of which have the same groups

bool IsColumn(const expr::ExprPtr& expression) {
  return expression->kind == expr::ExprKind::kColumn;
}
uint32_t PositionOf(const expr::ExprPtr& expression) {
  return expr::As<expr::ColumnExpr>(*expression).index;
}

// Whether rows with equal shard keys may lie in two groups.
bool IsMoving(const plan::ScanNode* scan) {
  return scan->layout->shards != nullptr && scan->layout->shards->is_moving();
}

// Whether only rows of one group match each other: the join holds the shard keys equal.
bool JoinsByShardKey(const plan::JoinNode& join) {
  // Each pair of columns that must be equal.
  std::vector<std::pair<ColumnOrigin, ColumnOrigin>> pairs;
  for (const plan::JoinNode::Key& key : join.keys) {
    if (key.null_safe || !IsColumn(key.left) || !IsColumn(key.right)) continue;
    const auto left = OriginOf(*join.children[0], PositionOf(key.left));
    const auto right = OriginOf(*join.children[1], PositionOf(key.right));
    if (left.has_value() && right.has_value()) pairs.emplace_back(*left, *right);
  }
  return std::ranges::any_of(pairs, [&pairs](const auto& first) {
    const plan::ScanNode* const left = first.first.first;
    const plan::ScanNode* const right = first.second.first;
    const std::vector<uint32_t>& left_key = left->layout->shard_columns;
    const std::vector<uint32_t>& right_key = right->layout->shard_columns;
    if (left_key.empty() || left_key.size() != right_key.size()) return false;
    for (size_t i = 0; i < left_key.size(); ++i) {
      const std::pair wanted(ColumnOrigin(left, left_key[i]), ColumnOrigin(right, right_key[i]));
      if (std::ranges::find(pairs, wanted) == pairs.end()) return false;
    }
    return true;
  });
}

// Adds the scans whose shard keys say in which group a row of the node is. In rows without a
// partner the columns of the other side are NULL.
void AddDeciding(const plan::Node& node, std::vector<const plan::ScanNode*>* scans) {
  if (node.kind == NodeKind::kScan) {
    scans->push_back(static_cast<const plan::ScanNode*>(&node));
    return;
  }
  bool left_decides = true;
  bool right_decides = false;
  if (node.kind == NodeKind::kJoin) {
    const plan::JoinType type = AsJoin(node).join_type;
    left_decides = type != plan::JoinType::kFull && type != plan::JoinType::kRight &&
                   type != plan::JoinType::kRightSemi && type != plan::JoinType::kRightAnti;
    right_decides = type == plan::JoinType::kInner || type == plan::JoinType::kRight ||
                    type == plan::JoinType::kRightSemi || type == plan::JoinType::kRightAnti;
  }
  if (left_decides) AddDeciding(*node.children[0], scans);
  if (right_decides) AddDeciding(*node.children[1], scans);
}

// Whether all rows of each group of GROUP BY lie in one place: it names a shard key.
bool GroupsByShardKey(const plan::AggregateNode& aggregate) {
  const bool is_plain = aggregate.grouping_sets.size() == 1 &&
                        aggregate.grouping_sets[0].size() == aggregate.groups.size();
  if (!is_plain) return false;
  std::vector<ColumnOrigin> grouped;
  for (uint32_t i = 0; i < aggregate.groups.size(); ++i) {
    if (const auto origin = OriginOf(aggregate, i)) grouped.push_back(*origin);
  }
  std::vector<const plan::ScanNode*> deciding;
  AddDeciding(*aggregate.children[0], &deciding);
  return std::ranges::any_of(deciding, [&grouped](const plan::ScanNode* scan) {
    if (IsMoving(scan)) return false;
    const std::vector<uint32_t>& key = scan->layout->shard_columns;
    return !key.empty() && std::ranges::all_of(key, [&](uint32_t column) {
      return std::ranges::find(grouped, ColumnOrigin(scan, column)) != grouped.end();
    });
  });
}

// The rows that the first scan wants say which groups are asked. Where others count without them,
// it must want all.
bool AsksAllGroups(const plan::JoinNode& join) {
  const plan::JoinType type = join.join_type;
  const bool gives_others = type == plan::JoinType::kFull || type == plan::JoinType::kRight ||
                            type == plan::JoinType::kRightAnti;
  if (!gives_others) return true;
  const plan::Node* first = &join;
  while (first->kind != NodeKind::kScan) first = first->children[0].get();
  const auto& scan = static_cast<const plan::ScanNode&>(*first);
  return scan.bounds.empty() && scan.shard_key.empty();
}

// Whether the rows of the part are those that it gives in each place by itself.
bool IsSpread(const plan::Node& part) {
  switch (part.kind) {
    case NodeKind::kScan:
      return static_cast<const plan::ScanNode&>(part).limit == 0;
    case NodeKind::kFilter:
    case NodeKind::kProject:
      return IsSpread(*part.children[0]);
    case NodeKind::kAggregate:
      return GroupsByShardKey(AsAggregate(part)) && IsSpread(*part.children[0]);
    case NodeKind::kJoin:
      // NOT IN asks whether there is a NULL anywhere.
      return !AsJoin(part).null_aware && JoinsByShardKey(AsJoin(part)) &&
             AsksAllGroups(AsJoin(part)) && IsSpread(*part.children[0]) &&
             IsSpread(*part.children[1]);
    default:
      return false;
  }
}

NodePtr GatherFrom(std::vector<uint32_t> groups, NodePtr part) {
  auto gather = std::make_unique<plan::GatherNode>();
  gather->groups = std::move(groups);
  TakeColumns(*part, gather.get());
  gather->children.push_back(std::move(part));
  return gather;
}

// The first rows of all are among the first of each.
NodePtr FirstOfSort(plan::SortNode& sort) {
  if (sort.limit_hint == nullptr) return nullptr;
  auto first = std::make_unique<plan::SortNode>();
  for (const plan::SortKey& key : sort.keys) {
    first->keys.push_back({key.expression->Clone(), key.descending, key.nulls_first});
  }
  first->limit_hint = sort.limit_hint->Clone();
  TakeColumns(sort, first.get());
  first->children = std::move(sort.children);
  sort.children.clear();
  return first;
}
NodePtr FirstOfLimit(plan::LimitNode& limit) {
  expr::ExprPtr rows = RowsWanted(limit);
  if (rows == nullptr) return nullptr;
  auto first = std::make_unique<plan::LimitNode>();
  first->limit = std::move(rows);
  TakeColumns(limit, first.get());
  first->children = std::move(limit.children);
  limit.children.clear();
  return first;
}

// Whether a run may be of use: it has a join or an aggregate.
bool JoinsOrGroups(const plan::Node& node) {
  return node.kind == NodeKind::kJoin || node.kind == NodeKind::kAggregate ||
         std::ranges::any_of(node.children, [](const NodePtr& one) { return JoinsOrGroups(*one); });
}

class Gatherer {
 public:
  // `runs` has studied the tree. Null: there are none in it.
  Gatherer(const catalog::Snapshot& snapshot, const RunPlanner* runs)
      : snapshot_(snapshot), runs_(runs) {}

  void Visit(NodePtr& node) {
    std::vector<const plan::ScanNode*> scans;
    if (AddScans(*node, &scans)) {
      std::vector<uint32_t> groups = GroupsOf(scans);
      const bool are_here = std::ranges::all_of(
          scans, [this](const plan::ScanNode* scan) { return GroupsOf(*scan).empty(); });
      if (are_here) return;
      if (!groups.empty() && SendPart(std::move(groups), scans, node)) return;
    }
    std::vector<NodePtr*> sent;
    if (runs_ != nullptr && runs_->MakeRun(node, &sent)) {
      for (NodePtr* const part : sent) Visit(*part);
      return;
    }
    for (NodePtr& child : node->children) Visit(child);
  }

 private:
  // Has the data groups do the node's work, or a part of it.
  static bool SendPart(std::vector<uint32_t> groups, std::span<const plan::ScanNode* const> scans,
                       NodePtr& node) {
    // Whichever group it is: all wanted rows lie in one.
    const bool has_one_key =
        std::ranges::none_of(scans, IsMoving) &&
        std::ranges::all_of(scans, [](const auto* scan) { return !scan->shard_key.empty(); }) &&
        (scans.size() == 1 || IsSpread(*node->children[0]));
    const bool is_one = groups.size() == 1 || has_one_key;
    if (MakesFewRows(*node) && CanTravel(*node) && (is_one || IsSpread(*node))) {
      node = GatherFrom(std::move(groups), std::move(node));
      return true;
    }
    return !is_one && Divide(*node, groups);
  }

  // Those with rows of the table, ascending. None: all lie in the group that runs SQL.
  std::vector<uint32_t> GroupsOf(const plan::ScanNode& scan) const {
    std::vector<uint32_t> groups;
    if (scan.layout->shards != nullptr) {
      groups = scan.layout->shards->Groups();
    } else if (const catalog::Table* const table = snapshot_.FindTable(scan.table)) {
      // Also of a sharded table whose shards all lie in one group.
      groups.push_back(catalog::OnlyGroupOf(*table).value_or(0));
    }
    if (groups == std::vector<uint32_t>{0}) groups.clear();
    return groups;
  }
  // The same for several tables, of which equal shard keys lie in the same group. None: they do
  // not.
  std::vector<uint32_t> GroupsOf(std::span<const plan::ScanNode* const> scans) const {
    if (scans.size() > 1 && std::ranges::any_of(scans, IsMoving)) return {};
    std::vector<uint32_t> groups = GroupsOf(*scans[0]);
    const hidb::ShardMap* const shards = scans[0]->layout->shards.get();
    for (const plan::ScanNode* const scan : scans) {
      const hidb::ShardMap* const others = scan->layout->shards.get();
      const bool is_alike = groups.size() == 1 || (shards != nullptr && others != nullptr &&
                                                   shards->groups == others->groups);
      if (!is_alike || GroupsOf(*scan) != groups) return {};
    }
    return groups;
  }

  // Has each group do a part of the node's work, of which the node makes the whole. False: it gets
  // all rows.
  static bool Divide(plan::Node& node, const std::vector<uint32_t>& groups) {
    if (node.kind == NodeKind::kScan || !CanTravel(node) || !IsSpread(*node.children[0])) {
      return false;
    }
    // Where most rows are groups of their own, two aggregates are one too many.
    if (node.kind == NodeKind::kAggregate &&
        node.estimated_rows > kGroupPartMax * node.children[0]->estimated_rows) {
      return false;
    }
    if (node.kind == NodeKind::kLimit && IsOrdered(*node.children[0])) return false;
    NodePtr part = TakePart(node);
    if (part == nullptr) return false;
    node.children.push_back(GatherFrom(groups, std::move(part)));
    return true;
  }

  // Whether a scan gives the order that the rows must keep.
  static bool IsOrdered(const plan::Node& node) {
    if (node.kind == NodeKind::kScan) return static_cast<const plan::ScanNode&>(node).ordered;
    return IsOrdered(*node.children[0]);
  }

  const catalog::Snapshot& snapshot_;
  const RunPlanner* const runs_;
};

}  // namespace

bool CanTravelAlone(const plan::Node& node) {
  if (node.is_pipelined) return false;
  switch (node.kind) {
    case NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      if (scan.nearest.has_value() || scan.entries != nullptr || !scan.unread_columns.empty() ||
          !scan.skip_bounds.empty()) {
        return false;
      }
      break;
    }
    case NodeKind::kJoin:
      if (AsJoin(node).keeps_order) return false;
      break;
    case NodeKind::kFilter:
      if (static_cast<const plan::FilterNode&>(node).once) return false;
      break;
    case NodeKind::kAggregate:
      if (!std::ranges::all_of(AsAggregate(node).calls,
                               [](const auto& call) { return IsKnown(*call.function); })) {
        return false;
      }
      break;
    case NodeKind::kSort:
      if (static_cast<const plan::SortNode&>(node).first_key_ascends) return false;
      break;
    case NodeKind::kLimit:
      if (static_cast<const plan::LimitNode&>(node).with_ties) return false;
      break;
    default:
      break;
  }
  return HasOnlyKnownExpressions(node);
}

NodePtr TakePart(plan::Node& node) {
  switch (node.kind) {
    case NodeKind::kAggregate:
      return TakePartialAggregate(static_cast<plan::AggregateNode&>(node));
    case NodeKind::kSort:
      return FirstOfSort(static_cast<plan::SortNode&>(node));
    case NodeKind::kLimit:
      return FirstOfLimit(static_cast<plan::LimitNode&>(node));
    default:
      return nullptr;
  }
}

void TakeColumns(const plan::Node& from, plan::Node* to) {
  to->types = from.types;
  to->physicals = from.physicals;
  to->names = from.names;
  to->estimated_rows = from.estimated_rows;
  to->estimated_cost = from.estimated_cost;
}

bool ReadsDataGroups(const plan::Node& node, const PassContext& context) {
  if (node.kind == NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    const catalog::Table* const table = context.planner.snapshot->FindTable(scan.table);
    return scan.layout->shards != nullptr ||
           (table != nullptr && catalog::OnlyGroupOf(*table).value_or(0) != 0);
  }
  return std::ranges::any_of(
      node.children, [&](const NodePtr& child) { return ReadsDataGroups(*child, context); });
}

void GatherFromGroups(PassContext& context) {
  if (context.plan.point.has_value()) return;
  const auto visit = [&context](NodePtr& tree) {
    FindShardKeys(*tree);
    std::optional<RunPlanner> runs;
    if (JoinsOrGroups(*tree) && ReadsDataGroups(*tree, context)) {
      // EXISTS stops at the first row.
      runs.emplace(context).Study(*tree, /*may_stop=*/tree != context.plan.root);
    }
    Gatherer(*context.planner.snapshot, runs.has_value() ? &*runs : nullptr).Visit(tree);
  };
  visit(context.plan.root);
  for (NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) visit(subplan);
  }
}

}  // namespace helios::sql::optimizer
