// Scans of partitioned tables become scans of the partitions that may have rows for them. Until
// then such a table is one scan like any other, so that passes before this one cost the same for
// any number of partitions. What depends on parameters, or on rows of a join's other side, is
// decided when the scan opens (plan::PartitionScanNode).
//
// A table that others inherit from becomes scans of them all, itself included.
#include <algorithm>
#include <optional>

#include "common/expr/function_registry.h"
#include "common/expr/guarded_calls.h"
#include "query/sql/optimizer/internal/key_matcher.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/prune.h"
#include "query/sql/plan/key_ranges.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/stored/partition_targets.h"
#include "query/sql/stored/partitions.h"
#include "query/sql/stored/table_tree.h"

namespace helios::sql::optimizer {

namespace {
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;
using plan::PartitionPlace;

// Whether the value is known while planning.
bool IsKnown(const expr::Expr& root) {
  bool known = true;
  expr::Walk(root, [&known](const expr::Expr& node) {
    const expr::ScalarFunction* function = nullptr;
    if (node.kind == ExprKind::kFunction) function = expr::As<expr::FunctionExpr>(node).function;
    if (node.kind == ExprKind::kCast) function = expr::As<expr::CastExpr>(node).function;
    known = known && node.kind != ExprKind::kColumn && node.kind != ExprKind::kParameter &&
            node.kind != ExprKind::kSubplan &&
            (function == nullptr || function->volatility == expr::Volatility::kImmutable);
    return known;
  });
  return known;
}

bool IsKnown(const std::vector<plan::ScanNode::Bound>& bounds) {
  const auto known = [](const ExprPtr& value) { return value == nullptr || IsKnown(*value); };
  return std::ranges::all_of(bounds, [&](const plan::ScanNode::Bound& bound) {
    return std::ranges::all_of(bound.equal, known) && known(bound.any) && known(bound.lower) &&
           known(bound.upper);
  });
}

class PartitionExpander {
 public:
  PartitionExpander(PassContext& context, Estimator& estimator)
      : context_(context), estimator_(estimator) {}

  // The table whose rows lie in several; null: the node is no scan of one.
  const catalog::Table* DividedTable(const plan::Node& node) const {
    if (node.kind != NodeKind::kScan) return nullptr;
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    if (scan.layout->space != 0) return nullptr;
    const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
    // A materialized view that is not populated has no space either.
    const bool is_divided =
        table != nullptr && (table->table_kind == catalog::TableKind::kTable ||
                             table->table_kind == catalog::TableKind::kPartitioned);
    return is_divided ? table : nullptr;
  }
  bool IsNeeded(const plan::Node& node) const {
    return DividedTable(node) != nullptr ||
           std::ranges::any_of(node.children,
                               [this](const NodePtr& child) { return IsNeeded(*child); });
  }

  Status Visit(NodePtr& node) {
    for (NodePtr& child : node->children) HELIOS_TRY(Visit(child));
    const catalog::Table* table = DividedTable(*node);
    return table == nullptr ? Status::Ok() : Expand(*table, node);
  }

 private:
  Status Expand(const catalog::Table& table, NodePtr& node) {
    const auto& scan = static_cast<const plan::ScanNode&>(*node);
    auto all = std::make_unique<plan::PartitionScanNode>();
    all->ids = scan.ids;
    if (scan.with_row_key) {
      row_key_ = context_.columns.Add(context_.columns[scan.ids.back()]);
    }
    if (table.table_kind == catalog::TableKind::kPartitioned) {
      HELIOS_TRY(AddPartitions(table, scan, all.get()));
    } else {
      AddTree(table, scan, all.get());
    }
    if (all->children.empty()) {
      auto nothing = std::make_unique<plan::ValuesNode>();
      nothing->ids = scan.ids;
      node = std::move(nothing);
    } else if (all->children.size() == 1 && all->levels.empty()) {
      node = std::move(all->children[0]);
    } else {
      for (size_t i = 0; i < all->children.size(); ++i) {
        plan::Node* below = all->children[i].get();
        if (below->kind == NodeKind::kProject) below = below->children[0].get();
        static_cast<plan::ScanNode&>(*below).alias += fmt::format("_{}", i + 1);
      }
      node = std::move(all);
    }
    return Status::Ok();
  }

  Status AddPartitions(const catalog::Table& table, const plan::ScanNode& scan,
                       plan::PartitionScanNode* all) {
    std::vector<ExprPtr> conjuncts;
    if (scan.filter != nullptr) conjuncts = plan::SplitAnd(scan.filter->Clone());
    const std::vector<KeyCondition> conditions = ConditionFinder(context_, scan).FindAll(conjuncts);
    decides_later_ = false;
    HELIOS_TRY(AddLevel(table, table, scan, conditions, all));
    if (!decides_later_) all->levels.clear();
    return Status::Ok();
  }

  void AddTree(const catalog::Table& table, const plan::ScanNode& scan,
               plan::PartitionScanNode* all) {
    const std::shared_ptr<const TableTree> tree = FindTableTree(table, *context_.planner.snapshot);
    HELIOS_CHECK(tree != nullptr);  // Else the scan would have a space.
    for (const TableTree::Member& member : tree->members) {
      all->children.push_back(MakeLeaf(*member.table, member.columns, scan));
    }
  }

  // `table`: the one that is read, or a partition of it that has partitions.
  Status AddLevel(const catalog::Table& table, const catalog::Table& read,
                  const plan::ScanNode& scan, const std::vector<KeyCondition>& conditions,
                  plan::PartitionScanNode* all) {
    const size_t index = all->levels.size();
    plan::PartitionScanNode::Level& level = all->levels.emplace_back();
    HELIOS_TRY(level.map, PartitionMapOf(table, context_.planner));
    HELIOS_TRY(level.bounds, BoundKey(table, read, scan, conditions));
    std::vector<bool> wanted(table.partitions.size(), true);
    if (!level.bounds.empty() && IsKnown(level.bounds)) {
      expr::EvalContext evaluation;
      if (context_.planner.format != nullptr) evaluation.text_format = *context_.planner.format;
      const auto ranges = plan::EvaluateBounds(level.bounds, level.map->columns(), evaluation);
      // What fails now fails again when it runs, if it runs at all.
      if (ranges.ok()) wanted = level.map->FindAll(*ranges);
      level.bounds.clear();
    }
    decides_later_ = decides_later_ || !level.bounds.empty();
    for (size_t i = 0; i < table.partitions.size(); ++i) {
      PartitionPlace place;
      const catalog::Table* partition = context_.planner.snapshot->FindTable(table.partitions[i]);
      if (wanted[i] && partition->table_kind == catalog::TableKind::kPartitioned) {
        place = {PartitionPlace::Kind::kLevel, static_cast<uint32_t>(all->levels.size())};
        HELIOS_TRY(AddLevel(*partition, read, scan, conditions, all));
      } else if (wanted[i]) {
        place = {PartitionPlace::Kind::kLeaf, static_cast<uint32_t>(all->children.size())};
        all->children.push_back(MakeLeaf(*partition, ColumnsFromAbove(*partition, read), scan));
      }
      all->levels[index].next.push_back(place);
    }
    return Status::Ok();
  }

  // What the filter says of the table's partition key.
  Result<std::vector<plan::ScanNode::Bound>> BoundKey(const catalog::Table& table,
                                                      const catalog::Table& read,
                                                      const plan::ScanNode& scan,
                                                      const std::vector<KeyCondition>& conditions) {
    std::vector<plan::ScanNode::Bound> none;
    if (conditions.empty()) return none;
    HELIOS_TRY(std::vector<ExprPtr> keys, BindPartitionKey(table, read, context_.planner));
    std::vector<KeyPart> parts;
    for (ExprPtr& key : keys) {
      KeyPart& part = parts.emplace_back();
      if (key->kind == ExprKind::kColumn) {
        part.column = expr::As<expr::ColumnExpr>(*key).index;
        continue;
      }
      plan::IdMap ids;
      for (size_t i = 0; i < scan.columns.size(); ++i) ids[scan.columns[i]] = scan.ids[i];
      plan::IdSet used;
      plan::CollectIds(*key, {}, &used);
      if (!std::ranges::all_of(used, [&](uint32_t id) { return ids.contains(id); })) continue;
      plan::RenameIds(*key, ids, context_.plan.subplans);
      part.expression = expr::WithoutGuard(*key).Clone();
    }
    std::optional<KeyPath> path = KeyMatcher(estimator_, scan, conditions).Match(parts, false);
    return path.has_value() ? std::move(path->bounds) : std::move(none);
  }

  // The leaf's own position of a column of the scan; none: it has no such column. `above` has the
  // position in the scan's layout for each column of the leaf. Empty: the same.
  static std::optional<uint32_t> PlaceIn(const hidb::TableLayout& leaf,
                                         const std::vector<uint32_t>& above, uint32_t column) {
    const auto own = static_cast<uint32_t>(std::ranges::find(above, column) - above.begin());
    const uint32_t place = above.empty() ? column : own;
    return place < leaf.columns.size() ? std::optional(place) : std::nullopt;
  }

  NodePtr MakeLeaf(const catalog::Table& table, const std::vector<uint32_t>& above,
                   const plan::ScanNode& scan) {
    auto leaf = std::make_unique<plan::ScanNode>();
    leaf->table = table.oid;
    leaf->table_name = table.name;
    leaf->alias = scan.alias;
    leaf->layout = BuildTableLayout(table, context_.planner);
    leaf->with_writer = scan.with_writer;
    leaf->with_row_key = scan.with_row_key;
    leaf->filter = scan.filter;
    plan::ExprMap changed;  // What the leaf does not give as the whole has it.
    for (size_t i = 0; i < scan.columns.size(); ++i) {
      const std::optional<uint32_t> own = PlaceIn(*leaf->layout, above, scan.columns[i]);
      if (own.has_value()) {
        leaf->columns.push_back(*own);
        leaf->ids.push_back(scan.ids[i]);
      } else {
        changed.emplace(scan.ids[i], NullFor(scan.ids[i]));
      }
    }
    leaf->ids.insert(leaf->ids.end(),
                     scan.ids.begin() + static_cast<ptrdiff_t>(scan.columns.size()),
                     scan.ids.end());
    if (scan.with_row_key) {
      leaf->ids.back() = row_key_;
      changed.emplace(scan.ids.back(), MakePartitionRowKey(table, ColumnOf(row_key_)));
    }
    if (changed.empty()) return leaf;
    auto project = std::make_unique<plan::ProjectNode>();
    project->ids = scan.ids;
    for (const uint32_t id : scan.ids) {
      const auto other = changed.find(id);
      project->expressions.push_back(other == changed.end() ? ColumnOf(id)
                                                            : other->second->Clone());
    }
    if (leaf->filter != nullptr) {  // It may ask for the partition, or for the row's ctid.
      ExprPtr filter = leaf->filter->Clone();
      plan::ReplaceColumns(filter, changed, context_.plan.subplans);
      leaf->filter = std::move(filter);
    }
    project->children.push_back(std::move(leaf));
    return project;
  }

  ExprPtr ColumnOf(uint32_t id) const {
    const plan::ColumnRecord& record = context_.columns[id];
    auto column = std::make_unique<expr::ColumnExpr>(id, record.type);
    column->physical = record.physical;
    column->name = record.name;
    return column;
  }

  ExprPtr NullFor(uint32_t id) const {
    Value none = Value::Null(context_.columns[id].type);
    none.SetPhysical(context_.columns[id].physical);
    return std::make_unique<expr::ConstantExpr>(std::move(none));
  }

  PassContext& context_;
  Estimator& estimator_;
  uint32_t row_key_ = 0;        // The id of row keys within their partitions.
  bool decides_later_ = false;  // Some partitions may be left out when the scan opens.
};
}  // namespace

Status ExpandPartitions(PassContext& context, Estimator& estimator) {
  PartitionExpander expander(context, estimator);
  const auto needed = [&](const NodePtr& tree) {
    return tree != nullptr && expander.IsNeeded(*tree);
  };
  if (!needed(context.plan.root) && std::ranges::none_of(context.plan.subplans, needed)) {
    return Status::Ok();
  }
  // Columns that nobody reads need not be copied for each partition.
  if (context.planner.settings.enable_optimizer) Prune(context).Run();
  HELIOS_TRY(expander.Visit(context.plan.root));
  for (NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) HELIOS_TRY(expander.Visit(subplan));
  }
  return Status::Ok();
}

Status ExpandPartitions(NodePtr& tree, PassContext& context, Estimator& estimator) {
  return PartitionExpander(context, estimator).Visit(tree);
}

}  // namespace helios::sql::optimizer
