#include "query/sql/stored/table_tree.h"

#include <algorithm>

#include "common/catalog/inheritance.h"
#include "query/sql/plan/partition_targets.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/partition_targets.h"

namespace helios::sql {

namespace {

std::vector<const catalog::Column*> LiveColumns(const catalog::Table& table) {
  std::vector<const catalog::Column*> columns;
  for (const catalog::Column& column : table.columns) {
    if (!column.dropped) columns.push_back(&column);
  }
  return columns;
}

// Statements have triggers of the table that they name.
Status AddStatementTriggers(const catalog::Table& table, plan::Plan& plan, PlannerContext& context,
                            plan::WriteTarget* target) {
  if (table.triggers.empty()) return Status::Ok();
  HELIOS_TRY(const plan::WriteTarget* alone, BuildWriteTarget(table, plan, context));
  for (const plan::TriggerTarget& trigger : alone->triggers) {
    if (trigger.trigger.Is(catalog::Trigger::kEachRow)) continue;
    plan::TriggerTarget& copy = target->triggers.emplace_back();
    copy.trigger = trigger.trigger;
    copy.columns = trigger.columns;
    if (trigger.when != nullptr) copy.when = trigger.when->Clone();
  }
  return Status::Ok();
}

}  // namespace

std::shared_ptr<const TableTree> FindTableTree(const catalog::Table& table,
                                               const catalog::Snapshot& snapshot) {
  const std::vector<const catalog::Table*> tables = catalog::InheritanceTree(snapshot, table);
  if (tables.size() == 1) return nullptr;
  auto tree = std::make_shared<TableTree>();
  const std::vector<const catalog::Column*> shown = LiveColumns(table);
  std::vector<const catalog::Column*>& extra = tree->extra;
  for (const catalog::Table* one : tables) {
    TableTree::Member& member = tree->members.emplace_back();
    member.table = one;
    std::vector<bool> is_taken(extra.size(), false);
    for (const catalog::Column* column : LiveColumns(*one)) {
      // The type differs where a temporary child table did not see its parent change.
      const auto same = std::ranges::find_if(shown, [column](const catalog::Column* other) {
        return other->name == column->name && other->type == column->type;
      });
      if (same != shown.end()) {
        member.columns.push_back(static_cast<uint32_t>(same - shown.begin()));
        continue;
      }
      size_t place = 0;
      while (place < extra.size() && (is_taken[place] || !(extra[place]->type == column->type))) {
        ++place;
      }
      if (place == extra.size()) {
        extra.push_back(column);
        is_taken.push_back(false);
      }
      is_taken[place] = true;
      member.columns.push_back(static_cast<uint32_t>(shown.size() + place));
    }
  }
  return tree;
}

std::shared_ptr<const hidb::TableLayout> BuildTreeLayout(const catalog::Table& table,
                                                         const TableTree& tree,
                                                         const PlannerContext& context) {
  auto layout = std::make_shared<hidb::TableLayout>(*BuildTableLayout(table, context));
  layout->space = 0;
  layout->key_columns.clear();
  layout->shards.reset();
  layout->shard_columns.clear();
  auto id = static_cast<uint16_t>(table.columns.size());
  for (const catalog::Column* column : tree.extra) {
    hidb::ColumnLayout& item = layout->columns.emplace_back();
    item.id = ++id;  // Of no column that the table has or had.
    item.type = plan::WithoutDomains(column->type, *context.lookup);
    item.physical = PhysicalTypeOf(column->type.oid, context.lookup);
  }
  return layout;
}

Result<const plan::WriteTarget*> BuildTreeTarget(const catalog::Table& table, const TableTree& tree,
                                                 plan::Plan& plan, PlannerContext& context) {
  plan.write_targets.push_back(std::make_unique<plan::WriteTarget>());
  plan::WriteTarget* target = plan.write_targets.back().get();
  target->table = table.oid;
  target->table_name = table.name;
  if (const catalog::Schema* schema = context.snapshot->FindSchema(table.schema)) {
    target->schema_name = schema->name;
  }
  target->layout = BuildTreeLayout(table, tree, context);
  for (const catalog::Column* column : LiveColumns(table)) {
    target->column_names.push_back(column->name);
  }
  HELIOS_TRY(AddStatementTriggers(table, plan, context, target));
  auto parts = std::make_shared<plan::PartitionTargets>();
  for (const TableTree::Member& member : tree.members) {
    parts->leaf_of[member.table->oid] = static_cast<uint32_t>(parts->leaves.size());
    plan::PartitionTargets::Leaf leaf;
    HELIOS_TRY(leaf.target, BuildPartTarget(*member.table, plan, context));
    leaf.columns = member.columns;
    parts->leaves.push_back(std::move(leaf));
  }
  target->partitions = std::move(parts);
  return static_cast<const plan::WriteTarget*>(target);
}

}  // namespace helios::sql
