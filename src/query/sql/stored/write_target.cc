// Write targets: a table of the catalog as writers see it.
#include <algorithm>
#include <map>

#include "common/catalog/field_options.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/key_triggers.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/vector_opclasses.h"
#include "common/catalog/view_options.h"
#include "query/sql/inverted_index.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/exclusion.h"
#include "query/sql/plan/walk.h"
#include "query/sql/planner.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/layouts.h"
#include "query/sql/stored/partition_targets.h"
#include "query/sql/stored/partitioned_parent.h"
#include "query/sql/stored/partitions.h"
#include "query/sql/stored/referenced_keys.h"
#include "query/sql/stored/shard_key.h"
#include "query/sql/stored/sort_key.h"
#include "query/sql/stored/stored_expressions.h"
#include "query/sql/stored/table_expr.h"
#include "query/sql/stored/trigger_columns.h"
#include "query/sql/vector_index.h"

namespace helios::sql {

namespace {
using binder::SharedExpr;

// Keys of before would not be found by those of now.
Status OldOrder(const catalog::Index& index) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("index \"{}\" was filled by another version of ICU", index.name)
      .Detail("It cannot tell which texts are equal under its collation.")
      .Hint("REINDEX INDEX {} fills it anew.", index.name);
}

class TargetBuilder {
 public:
  TargetBuilder(plan::Plan& plan, PlannerContext& context) : plan_(plan), context_(context) {}

  Result<plan::WriteTarget*> Build(const catalog::Table& table);
  Result<plan::WriteTarget*> BuildPart(const catalog::Table& table);
  Status AddReferencedBy(const catalog::Table& table, plan::WriteTarget* target);

 private:
  Result<plan::WriteTarget*> Make(const catalog::Table& table);
  Status AddPartitions(const catalog::Table& table, plan::WriteTarget* target);
  // Whether a target is that of a partition to which rows come through the table above it.
  bool IsBelowAnother(const plan::WriteTarget& target) const;
  Status AddConstraint(const catalog::Table& table, const catalog::Constraint& constraint,
                       plan::WriteTarget* target);
  Status AddIndexes(const catalog::Table& table, plan::WriteTarget* target);
  Status AddTriggers(const catalog::Table& table, plan::WriteTarget* target);
  Status AddReference(const catalog::Table& table, const catalog::Constraint& constraint,
                      plan::WriteTarget* target);
  Result<plan::ReferencedByTarget> MakeReferencedBy(const catalog::Table& table,
                                                    const catalog::Table& child,
                                                    const catalog::Constraint& constraint);
  Result<plan::NodePtr> MakeChildScan(const catalog::Table& child,
                                      const std::vector<uint32_t>& child_columns,
                                      const catalog::Table& parent,
                                      const std::vector<uint32_t>& key_columns,
                                      std::vector<uint32_t>* slots);
  Result<plan::NodePtr> MakePartitionedChildScan(const catalog::Table& child,
                                                 const std::vector<uint32_t>& child_columns,
                                                 const catalog::Table& parent,
                                                 const std::vector<uint32_t>& key_columns,
                                                 std::vector<uint32_t>* slots);

  plan::Plan& plan_;
  PlannerContext& context_;
};

Result<plan::WriteTarget*> TargetBuilder::Build(const catalog::Table& table) {
  for (const auto& known : plan_.write_targets) {
    // One that writes child tables too has no space of its own.
    const bool is_same = known->table == table.oid && known->layout->space == table.storage_id;
    if (is_same && !IsBelowAnother(*known)) return known.get();
  }
  const size_t first_made = plan_.write_targets.size();
  HELIOS_TRY(plan::WriteTarget * target, Make(table));
  if (table.partition_of == kInvalidOid) return target;
  // Rows are checked where they are written. The condition of a leaf has those above it.
  for (size_t i = first_made; i < plan_.write_targets.size(); ++i) {
    plan::WriteTarget& made = *plan_.write_targets[i];
    const bool is_leaf = target->partitions != nullptr &&
                         std::ranges::any_of(target->partitions->leaves, [&made](const auto& leaf) {
                           return leaf.target == &made;
                         });
    if (&made != target && !is_leaf) continue;
    // Behind the table's own checks. It has no name.
    HELIOS_TRY(const SharedExpr check,
               binder::BoundPartitionCheck(
                   is_leaf ? *context_.snapshot->FindTable(made.table) : table, context_));
    made.checks.push_back({"", check->Clone()});
  }
  return target;
}

bool TargetBuilder::IsBelowAnother(const plan::WriteTarget& target) const {
  return std::ranges::any_of(plan_.write_targets, [&target](const auto& other) {
    if (other->partitions == nullptr) return false;
    const auto leaf = other->partitions->leaf_of.find(target.table);
    return leaf != other->partitions->leaf_of.end() &&
           other->partitions->leaves[leaf->second].target == &target;
  });
}

Result<plan::WriteTarget*> TargetBuilder::BuildPart(const catalog::Table& table) {
  HELIOS_TRY(plan::WriteTarget * part, Make(table));
  // Triggers of a statement are those of the table that it names.
  std::erase_if(part->triggers, [](const plan::TriggerTarget& trigger) {
    return !trigger.trigger.Is(catalog::Trigger::kEachRow);
  });
  return part;
}

Status TargetBuilder::AddPartitions(const catalog::Table& table, plan::WriteTarget* target) {
  if (table.table_kind != catalog::TableKind::kPartitioned) return Status::Ok();
  const auto build = [this](const catalog::Table& partition) { return BuildPart(partition); };
  HELIOS_TRY(target->partitions, MakePartitionTargets(table, *target, context_, build));
  return Status::Ok();
}

Result<plan::WriteTarget*> TargetBuilder::Make(const catalog::Table& table) {
  plan_.write_targets.push_back(std::make_unique<plan::WriteTarget>());
  plan::WriteTarget* target = plan_.write_targets.back().get();
  target->table = table.oid;
  target->table_name = table.name;
  target->has_range_locks = catalog::HasFlag(table, catalog::kRangeLocksOption);
  if (const catalog::Schema* schema = context_.snapshot->FindSchema(table.schema)) {
    target->schema_name = schema->name;
  }
  target->layout = BuildTableLayout(table, context_);
  uint32_t position = 0;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    target->column_names.push_back(column.name);
    if (column.not_null || column.refuses_new_nulls) target->not_null_columns.push_back(position);
    if (column.generated) {
      HELIOS_TRY(const SharedExpr value, binder::BoundGenerated(table, column, context_));
      target->generated.push_back({position, value->Clone()});
    }
    ++position;
  }
  for (const catalog::Constraint& constraint : table.constraints) {
    HELIOS_TRY(AddConstraint(table, constraint, target));
  }
  // Checks run in the order of their names.
  std::sort(target->checks.begin(), target->checks.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  HELIOS_TRY(AddIndexes(table, target));
  HELIOS_TRY(AddTriggers(table, target));

  HELIOS_TRY(AddPartitions(table, target));
  if (IsForeign(&table)) {
    target->foreign = MakeForeignTarget(*context_.snapshot, table);
    plan_.uses_foreign_tables = true;
  }
  return target;
}

Status TargetBuilder::AddTriggers(const catalog::Table& table, plan::WriteTarget* target) {
  for (const catalog::Trigger& trigger : table.triggers) {
    if (trigger.enabled == 'D') continue;
    plan::TriggerTarget item;
    item.trigger = trigger;
    for (const int16_t number : trigger.columns) {
      item.columns.push_back(PositionOfColumn(table, number));
    }
    AddGeneratedFrom(table, *target, &item.columns);
    if (!trigger.when_sql.empty()) {
      HELIOS_TRY(const SharedExpr when, binder::BoundWhen(table, trigger, context_));
      item.when = when->Clone();
    }
    target->triggers.push_back(std::move(item));
    context_.calls_routines = true;
  }
  return Status::Ok();
}

Status TargetBuilder::AddConstraint(const catalog::Table& table,
                                    const catalog::Constraint& constraint,
                                    plan::WriteTarget* target) {
  if (!constraint.enforced) return Status::Ok();
  switch (constraint.kind) {
    case catalog::ConstraintKind::kCheck: {
      HELIOS_TRY(const SharedExpr check, binder::BoundCheck(table, constraint, context_));
      target->checks.push_back({constraint.name, check->Clone()});
      return Status::Ok();
    }
    case catalog::ConstraintKind::kForeignKey:
      return AddReference(table, constraint, target);
    case catalog::ConstraintKind::kPrimary:
      target->primary_key_name = constraint.name;
      return Status::Ok();
    case catalog::ConstraintKind::kUnique:
    case catalog::ConstraintKind::kExclusion:
      return Status::Ok();
  }
  return Status::Ok();
}

Status TargetBuilder::AddIndexes(const catalog::Table& table, plan::WriteTarget* target) {
  const std::vector<TableColumn> columns = LiveColumnsOf(table);
  for (Oid oid : table.indexes) {
    const catalog::Index* index = context_.snapshot->FindIndex(oid);
    if (index == nullptr || index->storage_id == 0) continue;
    plan::IndexTarget item;
    item.oid = index->oid;
    item.name = index->name;
    item.layout = BuildIndexLayout(*index, table, context_);
    item.is_constraint = index->constraint != kInvalidOid;
    item.partial_nulls_distinct = catalog::ArePartialNullsDistinct(*index);
    for (const catalog::Constraint& constraint : table.constraints) {
      if (constraint.index == index->oid &&
          constraint.kind != catalog::ConstraintKind::kForeignKey) {
        item.deferrable = constraint.deferrable;
        item.initially_deferred = constraint.initially_deferred;
        if (constraint.kind == catalog::ConstraintKind::kExclusion) {
          item.layout = plan::MakeExclusionLayout(*item.layout, constraint.operators,
                                                  constraint.temporal_key.has_value());
        }
      }
    }
    if (index->unique && HasOldOrder(table, *index, context_)) return OldOrder(*index);
    for (const catalog::IndexKey& key : index->keys) {
      if (key.column != 0 && KeyCollation(*context_.snapshot, table, *index, key) == nullptr) {
        const uint32_t position = PositionOfColumn(table, key.column);
        HELIOS_CHECK(position < columns.size());
        auto column = std::make_unique<expr::ColumnExpr>(position, columns[position].type);
        column->physical = target->layout->columns[position].physical;
        column->name = columns[position].name;
        item.parts.push_back(std::move(column));
        continue;
      }
      HELIOS_TRY(const SharedExpr part, binder::BoundIndexPart(table, *index, key, context_));
      item.parts.push_back(part->Clone());
    }
    if (!index->predicate_sql.empty()) {
      HELIOS_TRY(const SharedExpr predicate, binder::BoundPredicate(table, *index, context_));
      item.predicate = predicate->Clone();
    }
    target->indexes.push_back(std::move(item));
  }
  return Status::Ok();
}

// The column's collation if that holds texts with different bytes to be equal, else null.
const catalog::Collation* LooseCollation(const catalog::Table& table, int16_t number,
                                         const PlannerContext& context) {
  const catalog::Collation* const collation = catalog::FindCollation(
      *context.snapshot, catalog::CollationOf(*context.snapshot, *table.FindColumn(number)));
  return collation == nullptr || collation->deterministic ? nullptr : collation;
}

Status TargetBuilder::AddReference(const catalog::Table& table,
                                   const catalog::Constraint& constraint,
                                   plan::WriteTarget* target) {
  const catalog::Table* parent = context_.snapshot->FindTable(constraint.referenced_table);
  if (parent == nullptr || catalog::IsOff(table, constraint.oid, catalog::kCheckReferences)) {
    return Status::Ok();
  }
  plan::ReferenceTarget item;
  item.name = constraint.name;
  item.constraint = constraint.oid;
  item.has_period = constraint.has_period;
  item.parent = parent->oid;
  item.parent_name = parent->name;
  item.parent_layout = BuildTableLayout(*parent, context_);
  item.match_full = constraint.match_full;
  item.deferrable = constraint.deferrable;
  item.initially_deferred = constraint.initially_deferred;
  // The parent's key parts in their own order, each with the column here that matches it.
  std::vector<int16_t> key = parent->primary_key;
  const catalog::Index* index = context_.snapshot->FindIndex(constraint.index);
  if (index != nullptr && index->storage_id != 0) {
    item.parent_index = BuildIndexLayout(*index, *parent, context_);
    key.clear();
    for (const catalog::IndexKey& part : index->keys) key.push_back(part.column);
  }
  if (parent->table_kind == catalog::TableKind::kPartitioned) {
    HELIOS_TRY(item.parent_layout, MakePartitionedParent(*parent, *index, key, context_));
  }
  for (int16_t number : key) {
    const auto found = std::find(constraint.referenced_columns.begin(),
                                 constraint.referenced_columns.end(), number);
    if (found == constraint.referenced_columns.end()) continue;
    const size_t at = static_cast<size_t>(found - constraint.referenced_columns.begin());
    const uint32_t child = PositionOfColumn(table, constraint.columns[at]);
    const uint32_t parent_position = PositionOfColumn(*parent, number);
    item.columns.push_back(child);
    item.parent_columns.push_back(parent_position);
    const hidb::ColumnLayout& from = target->layout->columns[child];
    const hidb::ColumnLayout& to = item.parent_layout->columns[parent_position];
    expr::ExprPtr cast;
    if (from.type.oid != to.type.oid) {
      HELIOS_TRY(cast, binder::CastColumn(child, from.type, {to.type.oid, -1}, context_));
    }
    if (const catalog::Collation* collation = LooseCollation(*parent, number, context_)) {
      if (cast == nullptr) cast = std::make_unique<expr::ColumnExpr>(child, from.type);
      cast = MakeCollationKey(std::move(cast), *collation);
      item.has_collation_keys = true;
    }
    item.casts.push_back(std::move(cast));
  }
  target->references.push_back(std::move(item));
  return Status::Ok();
}

Status TargetBuilder::AddReferencedBy(const catalog::Table& table, plan::WriteTarget* target) {
  // Who refers to a table refers to the rows of its partitions.
  std::vector<const catalog::Table*> referenced = {&table};
  for (const catalog::Table* above : catalog::PartitionAncestors(*context_.snapshot, table)) {
    referenced.push_back(above);
  }
  // The oldest constraint acts first, whichever table it is of.
  std::map<Oid, std::pair<const catalog::Table*, const catalog::Constraint*>> by_age;
  for (const catalog::Table* one : referenced) {
    for (const Oid oid : one->referenced_by) {
      const catalog::Table* child = context_.snapshot->FindTable(oid);
      if (child == nullptr) continue;
      for (const catalog::Constraint& constraint : child->constraints) {
        if (constraint.kind == catalog::ConstraintKind::kForeignKey &&
            constraint.referenced_table == one->oid && constraint.enforced &&
            !catalog::IsOff(table, constraint.oid, catalog::kCheckReferenced)) {
          by_age[constraint.oid] = {child, &constraint};
        }
      }
    }
  }
  for (const auto& [oid, reference] : by_age) {
    HELIOS_TRY(plan::ReferencedByTarget item,
               MakeReferencedBy(table, *reference.first, *reference.second));
    target->referenced_by.push_back(std::move(item));
  }
  return Status::Ok();
}

Result<plan::ReferencedByTarget> TargetBuilder::MakeReferencedBy(
    const catalog::Table& table, const catalog::Table& child,
    const catalog::Constraint& constraint) {
  plan::ReferencedByTarget item;
  const catalog::Table& referenced = *context_.snapshot->FindTable(constraint.referenced_table);
  item.name = referenced.oid == table.oid
                  ? constraint.name
                  : KeyNameForPartition(child, constraint, table, *context_.snapshot);
  item.constraint = constraint.oid;
  item.has_period = constraint.has_period;
  item.child = child.oid;
  item.child_name = child.name;
  item.on_delete = constraint.on_delete;
  item.on_update = constraint.on_update;
  item.deferrable = constraint.deferrable;
  item.initially_deferred = constraint.initially_deferred;
  for (size_t i = 0; i < constraint.columns.size(); ++i) {
    item.child_columns.push_back(PositionOfColumn(child, constraint.columns[i]));
    const int16_t key =
        catalog::ColumnInPartition(referenced, constraint.referenced_columns[i], table);
    item.key_columns.push_back(PositionOfColumn(table, key));
    item.has_collation_keys |= LooseCollation(table, key, context_) != nullptr;
  }
  std::vector<uint32_t> equal_columns = item.child_columns;
  if (item.has_period) equal_columns.pop_back();
  HELIOS_TRY(item.find_children,
             MakeChildScan(child, equal_columns, table, item.key_columns, &item.slots));
  const bool sets_default = constraint.on_delete == catalog::ForeignKeyAction::kSetDefault ||
                            constraint.on_update == catalog::ForeignKeyAction::kSetDefault;
  std::vector<expr::ExprPtr> defaults;
  if (sets_default) {
    HELIOS_TRY(defaults, BindColumnDefaults(child, context_));
  }
  const std::vector<int16_t>& set = constraint.on_delete_set_columns.empty()
                                        ? constraint.columns
                                        : constraint.on_delete_set_columns;
  const auto add_default = [&](uint32_t position) {
    const bool has_one = sets_default && defaults[position] != nullptr;
    item.set_defaults.push_back(has_one ? defaults[position]->Clone() : nullptr);
  };
  for (int16_t number : set) {
    item.set_columns.push_back(PositionOfColumn(child, number));
    add_default(item.set_columns.back());
  }
  for (size_t i = 0; i < item.child_columns.size(); ++i) {
    add_default(item.child_columns[i]);
    if (constraint.on_update != catalog::ForeignKeyAction::kCascade) continue;
    const SqlType key_type = referenced.FindColumn(constraint.referenced_columns[i])->type;
    const catalog::Column& column = *child.FindColumn(constraint.columns[i]);
    item.cascade_casts.emplace_back();
    if (key_type == column.type) continue;
    HELIOS_TRY(item.cascade_casts.back(),
               binder::AssignSlot(item.slots[i], plan::WithoutDomains(key_type, *context_.lookup),
                                  column, context_));
  }
  // Actions that write the children need their target; for plain checks only layout and scan count.
  HELIOS_TRY(plan::WriteTarget * child_target, Build(child));
  item.child_target = child_target;
  return item;
}

// Every column of the table, and the key of the row.
std::unique_ptr<plan::ScanNode> ScanOf(const catalog::Table& child, const PlannerContext& context) {
  auto scan = std::make_unique<plan::ScanNode>();
  scan->table = child.oid;
  scan->table_name = child.name;
  scan->alias = child.name;
  scan->layout = BuildTableLayout(child, context);
  for (uint32_t i = 0; i < scan->layout->columns.size(); ++i) {
    scan->columns.push_back(i);
    scan->types.push_back(scan->layout->columns[i].type);
    scan->physicals.push_back(scan->layout->columns[i].physical);
  }
  for (const TableColumn& column : LiveColumnsOf(child)) scan->names.push_back(column.name);
  scan->with_row_key = true;
  scan->types.push_back({type_oid::kBytea, -1});
  scan->physicals.push_back(PhysicalType::kVarlen);
  scan->names.push_back("(row key)");
  return scan;
}

Result<plan::NodePtr> TargetBuilder::MakeChildScan(const catalog::Table& child,
                                                   const std::vector<uint32_t>& child_columns,
                                                   const catalog::Table& parent,
                                                   const std::vector<uint32_t>& key_columns,
                                                   std::vector<uint32_t>* slots) {
  if (child.table_kind == catalog::TableKind::kPartitioned) {
    return MakePartitionedChildScan(child, child_columns, parent, key_columns, slots);
  }
  const auto parent_layout = BuildTableLayout(parent, context_);
  std::unique_ptr<plan::ScanNode> scan = ScanOf(child, context_);
  std::vector<expr::ExprPtr> filters;
  std::vector<expr::ExprPtr> values;  // Of the child column's type, where a bound can use them.
  for (size_t i = 0; i < child_columns.size(); ++i) {
    const hidb::ColumnLayout& from = parent_layout->columns[key_columns[i]];
    const hidb::ColumnLayout& to = scan->layout->columns[child_columns[i]];
    if (i == slots->size()) slots->push_back(binder::NewSlot(plan_, from.type));
    const uint32_t slot = (*slots)[i];
    HELIOS_TRY(expr::ExprPtr filter,
               binder::ColumnEqualsSlot(child_columns[i], to.type, slot, from.type, context_));
    if (const auto* collation = LooseCollation(parent, static_cast<int16_t>(from.id), context_)) {
      for (expr::ExprPtr& side : filter->children) {
        side = MakeCollationKey(std::move(side), *collation);
      }
    }
    filters.push_back(std::move(filter));
    auto value = std::make_unique<expr::ParameterExpr>(slot, from.type);
    value->physical = from.physical;
    values.push_back(optimizer::AsKeyOf(to.type, std::move(value)));
  }
  // The index (or primary key) that begins with the most of these columns.
  size_t best = 0;
  // `collations`: by whose keys the index keeps the parts; null: it keeps the values.
  const auto try_key = [&](const std::vector<int32_t>& parts,
                           const std::vector<const catalog::Collation*>& collations,
                           std::shared_ptr<const hidb::IndexLayout> layout,
                           const std::string& name) {
    std::vector<expr::ExprPtr> equal;
    for (size_t i = 0; i < parts.size(); ++i) {
      const auto found =
          std::find(child_columns.begin(), child_columns.end(), static_cast<uint32_t>(parts[i]));
      if (parts[i] < 0 || found == child_columns.end()) break;
      const expr::ExprPtr& value = values[static_cast<size_t>(found - child_columns.begin())];
      if (value == nullptr) break;
      // An index under another collation does not know all texts that are equal to the key.
      const auto number = static_cast<int16_t>(scan->layout->columns[*found].id);
      const catalog::Collation* const loose = LooseCollation(child, number, context_);
      if (loose != nullptr && loose != collations[i]) break;
      equal.push_back(collations[i] == nullptr ? value->Clone()
                                               : MakeCollationKey(value->Clone(), *collations[i]));
    }
    if (equal.size() <= best) return;
    best = equal.size();
    scan->index = std::move(layout);
    scan->index_name = name;
    scan->bounds.clear();
    scan->bounds.emplace_back();
    scan->bounds.back().equal = std::move(equal);
  };
  const auto& key = scan->layout->key_columns;
  try_key({key.begin(), key.end()}, std::vector<const catalog::Collation*>(key.size()), nullptr,
          "");
  for (Oid oid : child.indexes) {
    const catalog::Index* index = context_.snapshot->FindIndex(oid);
    if (index == nullptr || index->storage_id == 0 || !index->predicate_sql.empty() ||
        index->state != catalog::Index::State::kReady ||
        catalog::MethodOf(*index).kind != catalog::IndexKind::kByValue ||
        HasOldOrder(child, *index, context_)) {
      continue;
    }
    std::vector<int32_t> parts;
    std::vector<const catalog::Collation*> collations;
    for (const catalog::IndexKey& part : index->keys) {
      parts.push_back(static_cast<int32_t>(PositionOfColumn(child, part.column)));
      collations.push_back(KeyCollation(*context_.snapshot, child, *index, part));
    }
    try_key(parts, collations, BuildIndexLayout(*index, child, context_), index->name);
  }
  if (filters.size() == 1) {
    scan->filter = std::move(filters[0]);
  } else {
    auto all = std::make_unique<expr::AndExpr>();
    all->children = std::move(filters);
    scan->filter = std::move(all);
  }
  return scan;
}

// All partitions ask for the same key.
Result<plan::NodePtr> TargetBuilder::MakePartitionedChildScan(
    const catalog::Table& child, const std::vector<uint32_t>& child_columns,
    const catalog::Table& parent, const std::vector<uint32_t>& key_columns,
    std::vector<uint32_t>* slots) {
  const std::vector<const catalog::Table*> leaves = LeavesOf(child, *context_.snapshot);
  std::vector<plan::NodePtr> scans;
  for (const catalog::Table* leaf : leaves) {
    std::vector<uint32_t> columns = child_columns;
    if (const std::vector<uint32_t> above = ColumnsFromAbove(*leaf, child); !above.empty()) {
      for (uint32_t& column : columns) {
        column = static_cast<uint32_t>(std::ranges::find(above, column) - above.begin());
      }
    }
    HELIOS_TRY(plan::NodePtr scan, MakeChildScan(*leaf, columns, parent, key_columns, slots));
    scans.push_back(std::move(scan));
  }
  return JoinPartitions(child, leaves, std::move(scans), *ScanOf(child, context_));
}

}  // namespace

Result<const plan::WriteTarget*> BuildWriteTarget(const catalog::Table& table, plan::Plan& plan,
                                                  PlannerContext& context) {
  TargetBuilder builder(plan, context);
  HELIOS_TRY(plan::WriteTarget * target, builder.Build(table));
  return static_cast<const plan::WriteTarget*>(target);
}

Result<plan::WriteTarget*> BuildPartTarget(const catalog::Table& table, plan::Plan& plan,
                                           PlannerContext& context) {
  return TargetBuilder(plan, context).BuildPart(table);
}

Status AddReferencedBy(plan::WriteTarget* target, plan::Plan& plan, PlannerContext& context) {
  return TargetBuilder(plan, context)
      .AddReferencedBy(*context.snapshot->FindTable(target->table), target);
}

}  // namespace helios::sql
