#include <algorithm>
#include <optional>
#include <utility>

#include "common/catalog/index_methods.h"
#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/pushdown.h"
#include "query/sql/optimizer/internal/table_paths.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/plan/walk.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

// The scan below projections; null when there is something else. With `all_rows` also below what
// drops rows without changing their order.
plan::ScanNode* ScanBelow(plan::Node* node, bool all_rows) {
  while (node->kind == NodeKind::kProject ||
         (all_rows && (node->kind == NodeKind::kFilter || node->kind == NodeKind::kLockRows))) {
    node = node->children[0].get();
  }
  return node->kind == NodeKind::kScan ? static_cast<plan::ScanNode*>(node) : nullptr;
}

// Takes the limit from a sort below projections.
void SortAll(plan::Node* node) {
  while (node->kind == NodeKind::kProject) node = node->children[0].get();
  if (node->kind == NodeKind::kSort) static_cast<plan::SortNode*>(node)->limit_hint = nullptr;
}

// The partitioned table below projections that hand on all of `columns`; null: something else.
plan::PartitionScanNode* PartitionsBelow(plan::Node* node, const plan::IdSet& columns) {
  const auto has_all = [&columns](const plan::Node& below) {
    return plan::IsSubset(columns, {below.ids.begin(), below.ids.end()});
  };
  while (node->kind == NodeKind::kProject && has_all(*node->children[0])) {
    node = node->children[0].get();
  }
  return has_all(*node) ? plan::AsPartitionScan(*node) : nullptr;
}

// Has each partition give its first rows alone. All of them have the columns of the whole table.
void LimitPartitions(plan::PartitionScanNode& partitions, const std::vector<plan::SortKey>& keys,
                     const expr::Expr& rows) {
  for (NodePtr& partition : partitions.children) {
    partition = MakeLimit(MakeSort(std::move(partition), CopyKeys(keys)), rows.Clone());
  }
}

class KeyOrder {
 public:
  KeyOrder(PassContext& context, Estimator& estimator, AccessPaths& paths)
      : context_(context), estimator_(estimator), paths_(paths) {}

  void Visit(NodePtr& node, const plan::LimitNode* limit);

 private:
  bool TrySort(plan::SortNode& sort, const plan::LimitNode* limit);
  void SortPartitions(plan::SortNode& sort);
  // What the sort compares, in the columns of the scan below it: COLLATE gives the column that is
  // sorted by a name of its own.
  std::vector<plan::SortKey> KeysOverScan(const plan::SortNode& sort) const;

  PassContext& context_;
  Estimator& estimator_;
  AccessPaths& paths_;
  bool limits_partitions_ = true;  // No more rows are asked for than a LIMIT says.
};

std::vector<plan::SortKey> KeyOrder::KeysOverScan(const plan::SortNode& sort) const {
  std::vector<plan::SortKey> keys = CopyKeys(sort.keys);
  for (const plan::Node* node = sort.children[0].get(); node->kind != NodeKind::kScan;
       node = node->children[0].get()) {
    if (node->kind != NodeKind::kProject) continue;
    const auto& project = static_cast<const plan::ProjectNode&>(*node);
    if (project.shape_only) continue;
    ExprMap outputs;
    for (size_t i = 0; i < project.ids.size(); ++i)
      outputs[project.ids[i]] = project.expressions[i].get();
    for (plan::SortKey& key : keys) {
      key.expression = Substitute(std::move(key.expression), outputs);
    }
  }
  return keys;
}

bool KeyOrder::TrySort(plan::SortNode& sort, const plan::LimitNode* limit) {
  plan::ScanNode* scan = ScanBelow(sort.children[0].get(), true);
  if (scan == nullptr || scan->ordered || scan->nearest.has_value() || scan->entries != nullptr ||
      context_.planner.snapshot->FindTable(scan->table) == nullptr) {
    return false;
  }
  TablePaths paths(context_, estimator_, paths_, *scan);
  const PathOrder order = paths.OrderOf(paths.Current(), KeysOverScan(sort));
  if (order.key_count < sort.keys.size()) return false;
  // Column segments are not read backwards.
  const bool loses_segments =
      order.is_backwards && scan->index == nullptr && scan->filter != nullptr &&
      estimator_.TableRows(*scan) * scan->bound_selectivity > kSegmentTableRows;
  if (loses_segments || (limit == nullptr && scan->estimated_rows > kOrderedRowsMax)) return false;
  scan->ordered = true;
  scan->reverse = order.is_backwards;
  return true;
}

// The first rows of a partitioned table are among the first of each partition.
void KeyOrder::SortPartitions(plan::SortNode& sort) {
  if (!limits_partitions_) return;
  plan::IdSet columns;
  for (const plan::SortKey& key : sort.keys) {
    if (key.expression->kind != ExprKind::kColumn) return;
    columns.insert(As<expr::ColumnExpr>(*key.expression).index);
  }
  plan::PartitionScanNode* partitions = PartitionsBelow(sort.children[0].get(), columns);
  if (partitions == nullptr) return;
  LimitPartitions(*partitions, sort.keys, *sort.limit_hint);
  for (NodePtr& partition : partitions->children) {
    estimator_.Visit(*partition);
    Visit(partition, nullptr);
  }
}

void KeyOrder::Visit(NodePtr& node, const plan::LimitNode* limit) {
  switch (node->kind) {
    case NodeKind::kLimit: {
      auto& own = static_cast<plan::LimitNode&>(*node);
      Visit(node->children[0], &own);
      plan::ScanNode* scan = ScanBelow(node->children[0].get(), false);
      if (const auto rows = IntegerOf(RowsWanted(own));
          scan != nullptr && rows.has_value() && *rows > 0 && scan->limit == 0) {
        scan->limit = static_cast<uint64_t>(*rows);
      }
      return;
    }
    case NodeKind::kProject:
      return Visit(node->children[0], limit);
    case NodeKind::kLockRows: {
      auto& lock = static_cast<plan::LockRowsNode&>(*node);
      // Others come after the rows that are skipped.
      const bool skips = std::any_of(lock.targets.begin(), lock.targets.end(), [](const auto& t) {
        return t.wait == hidb::LockWait::kSkipLocked;
      });
      const bool limits_partitions = std::exchange(limits_partitions_, !skips);
      Visit(lock.children[0], limit);
      limits_partitions_ = limits_partitions;
      if (skips) SortAll(lock.children[0].get());
      return;
    }
    case NodeKind::kSort: {
      auto& sort = static_cast<plan::SortNode&>(*node);
      Visit(node->children[0], nullptr);
      if (TrySort(sort, limit)) {
        NodePtr child = std::move(sort.children[0]);
        node = std::move(child);
        return;
      }
      if (limit != nullptr) sort.limit_hint = RowsWanted(*limit);
      if (sort.limit_hint != nullptr) return SortPartitions(sort);
      return;
    }
    default:
      for (NodePtr& child : node->children) Visit(child, nullptr);
  }
}
}  // namespace

void UseKeyOrder(NodePtr& node, PassContext& context, Estimator& estimator, AccessPaths& paths) {
  KeyOrder(context, estimator, paths).Visit(node, nullptr);
}

}  // namespace helios::sql::optimizer
