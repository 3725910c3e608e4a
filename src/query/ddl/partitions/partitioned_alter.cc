// ALTER TABLE on partitioned tables and their partitions. A statement changes the table first, then
// each partition as a statement of its own would. Constraints and indexes that the partitions lack
// afterwards are theirs too (partition_parts.h).

#include <algorithm>

#include "common/catalog/partition_tree.h"
#include "common/types/io.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/partitions/partitions.h"
#include "query/ddl/tables/alter_rules.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/sql/ast/util.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace ast = sql::ast;

using ast::AlterAction;

Status AdaptColumn(const catalog::Table& above, ast::ColumnDefinition* definition) {
  const catalog::Column* column = above.FindColumn(definition->name);
  std::erase_if(definition->constraints, [](const ast::Constraint& constraint) {
    return constraint.constraint != ast::ConstraintKind::kNotNull &&
           constraint.constraint != ast::ConstraintKind::kDefault &&
           constraint.constraint != ast::ConstraintKind::kGenerated;
  });
  if (column == nullptr || column->sequence == kInvalidOid) return Status::Ok();
  HELIOS_TRY(ast::TypeName type, sql::ParseTypeName(FormatType(column->type, nullptr)));
  definition->type = std::make_unique<ast::TypeName>(std::move(type));
  definition->constraints.clear();
  definition->constraints.emplace_back().constraint = ast::ConstraintKind::kNotNull;
  if (column->default_sql.empty()) return Status::Ok();
  ast::Constraint& value = definition->constraints.emplace_back();
  value.constraint = ast::ConstraintKind::kDefault;
  HELIOS_TRY(value.expr, sql::ParseExpression(column->default_sql.text));
  return Status::Ok();
}

namespace {

// The partition's name for a constraint that the table above had; empty: it has none.
std::string ConstraintIn(const catalog::Snapshot& snapshot, const catalog::Table& before,
                         const catalog::Table& partition, const catalog::Constraint& constraint) {
  if (constraint.kind == catalog::ConstraintKind::kForeignKey) {
    const catalog::Constraint* const own = FindReference(before, constraint, partition);
    return own == nullptr ? "" : own->name;
  }
  const bool is_key = constraint.kind == catalog::ConstraintKind::kPrimary ||
                      constraint.kind == catalog::ConstraintKind::kUnique ||
                      constraint.kind == catalog::ConstraintKind::kExclusion;
  if (!is_key) {
    return partition.FindConstraint(constraint.name) == nullptr ? "" : constraint.name;
  }
  const catalog::Index* index = catalog::IndexInPartition(snapshot, constraint.index, partition);
  if (index == nullptr) return "";
  const auto own =
      std::ranges::find(partition.constraints, index->constraint, &catalog::Constraint::oid);
  return own == partition.constraints.end() ? "" : own->name;
}

// Makes the command one for the partition. False: there is nothing to do there.
Result<bool> Adapt(const catalog::Snapshot& snapshot, const catalog::Table& before,
                   const catalog::Table& partition, ast::AlterCommand* command) {
  switch (command->action) {
    case AlterAction::kAddColumn:
      if (before.FindColumn(command->column->name) != nullptr) return false;
      HELIOS_TRY(AdaptColumn(*snapshot.FindTable(before.oid), command->column.get()));
      return true;
    case AlterAction::kDropConstraint:
    case AlterAction::kValidateConstraint:
    case AlterAction::kAlterConstraint: {
      std::string& name = command->action == AlterAction::kAlterConstraint
                              ? command->constraint->name
                              : command->name;
      const catalog::Constraint* constraint = before.FindConstraint(name);
      if (constraint == nullptr) return false;
      name = ConstraintIn(snapshot, before, partition, *constraint);
      return !name.empty();
    }
    case AlterAction::kEnableTrigger:
    case AlterAction::kDisableTrigger:
      return command->word == "all" || command->word == "user" ||
             FindTrigger(partition, command->name) != nullptr;
    case AlterAction::kDropColumn:
      return before.FindColumn(command->name) != nullptr;
    default:
      return ChangesColumnsBelow(command->action);
  }
}

// Keys and foreign keys are one with those of the partitions: ONLY does not keep them apart.
bool DropsKey(const catalog::Table& before, const ast::AlterCommand& command) {
  if (command.action != AlterAction::kDropConstraint) return false;
  const catalog::Constraint* constraint = before.FindConstraint(command.name);
  return constraint != nullptr && constraint->kind != catalog::ConstraintKind::kCheck;
}

// Whether only those who own the partitions may do it to them. Keys, foreign keys and triggers
// follow those of the table above.
bool NeedsOwner(const catalog::Table& before, const ast::AlterCommand& command) {
  switch (command.action) {
    case AlterAction::kAddColumn:
      return before.FindColumn(command.column->name) == nullptr;
    case AlterAction::kAddConstraint:
      return command.constraint->constraint == ast::ConstraintKind::kCheck;
    case AlterAction::kDropConstraint: {
      const catalog::Constraint* constraint = before.FindConstraint(command.name);
      return constraint != nullptr && constraint->kind == catalog::ConstraintKind::kCheck;
    }
    default:
      return ChangesColumnsBelow(command.action);
  }
}

Status RequireOwners(SessionCatalog& catalog, const ast::AlterTableStatement& statement,
                     const catalog::Table& before) {
  const bool is_needed = std::ranges::any_of(
      statement.commands,
      [&before](const ast::AlterCommand& command) { return NeedsOwner(before, command); });
  if (!is_needed) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Table* one : catalog::PartitionTree(*snapshot, before)) {
    HELIOS_TRY(RequireOwner(catalog, *one));
  }
  return Status::Ok();
}

// ADD CONSTRAINT with ONLY: the key counts once each partition has an index for it.
void CloseIncompleteIndexes(SessionCatalog& catalog, const catalog::Table& table) {
  DdlEditor editor(catalog);
  for (const Oid oid : table.indexes) {
    const bool is_complete = std::ranges::all_of(table.partitions, [&](Oid partition) {
      return catalog::IndexInPartition(editor.current(), oid,
                                       *editor.current().FindTable(partition)) != nullptr;
    });
    if (is_complete) continue;
    auto index = editor.Copy<catalog::Index>(oid);
    index->state = catalog::Index::State::kBuilding;
    editor.Put(std::move(index));
  }
  editor.Save();
}

}  // namespace

Status AlterPartitions(QueryRunner& runner, const ast::AlterTableStatement& statement,
                       const catalog::Table& before) {
  SessionCatalog& catalog = runner.catalog();
  if (before.table_kind != catalog::TableKind::kPartitioned || before.partitions.empty()) {
    return Status::Ok();
  }
  const bool only = statement.relation.only;
  if (!only) HELIOS_TRY(RequireOwners(catalog, statement, before));
  for (const Oid oid : before.partitions) {
    const ast::StatementPtr copy = ast::Clone(statement);
    auto& own = ast::As<ast::AlterTableStatement>(*copy);
    std::vector<ast::AlterCommand> commands;
    for (ast::AlterCommand& command : own.commands) {
      if (only && !DropsKey(before, command)) continue;
      const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
      HELIOS_TRY(const bool applies, Adapt(*snapshot, before, *snapshot->FindTable(oid), &command));
      if (applies) commands.push_back(std::move(command));
    }
    own.commands = std::move(commands);
    if (!own.commands.empty()) HELIOS_TRY(AlterTable(runner, oid, own));
  }
  if (!only) return CompletePartitions(runner, before.oid);
  CloseIncompleteIndexes(catalog, *catalog.Current()->FindTable(before.oid));
  return Status::Ok();
}

}  // namespace helios::compute
