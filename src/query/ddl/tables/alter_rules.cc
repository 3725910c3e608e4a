// The rules are one list, in the order in which they are asked. Each names an action, when it is
// refused, and what the client is told.

#include "query/ddl/tables/alter_rules.h"

#include <algorithm>

#include "common/catalog/inheritance.h"
#include "common/catalog/partition.h"
#include "common/catalog/primary_key.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using ast::AlterAction;

constexpr std::string_view kNoOnly = "Do not specify the ONLY keyword.";

// One command, and where it is to be done.
struct Subject {
  const catalog::Snapshot& snapshot;
  const catalog::Table& table;
  const ast::AlterTableStatement& statement;
  const ast::AlterCommand& command;

  bool is_partitioned() const { return table.table_kind == catalog::TableKind::kPartitioned; }
  bool is_partition() const { return table.partition_of != kInvalidOid; }
};

bool HasTablesBelow(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  if (table.table_kind == catalog::TableKind::kPartitioned) return !table.partitions.empty();
  return table.table_kind == catalog::TableKind::kTable &&
         !catalog::ChildrenOf(snapshot, table).empty();
}

// The part may have the name of one that the same statement drops first.
bool IsDropped(const Subject& subject, AlterAction drop, const std::string& name) {
  return std::ranges::any_of(subject.statement.commands, [&](const ast::AlterCommand& command) {
    return command.action == drop && command.name == name;
  });
}

// --- conditions

bool Always(const Subject&) { return true; }

bool IsPartition(const Subject& subject) { return subject.is_partition(); }

bool IsPartitioned(const Subject& subject) { return subject.is_partitioned(); }

bool HasColumn(const Subject& subject) {
  return subject.table.FindColumn(subject.command.name) != nullptr;
}

bool IsColumnOfPartitioned(const Subject& subject) {
  return subject.is_partitioned() && HasColumn(subject);
}

bool IsInheritedColumn(const Subject& subject) {
  const catalog::Column* const column = subject.table.FindColumn(subject.command.name);
  if (column == nullptr) return false;
  return subject.is_partition() ||
         catalog::InheritedCount(subject.snapshot, subject.table, *column) > 0;
}

bool IsKeyColumn(const Subject& subject) {
  const catalog::Table& table = subject.table;
  const std::string& name = subject.command.name;
  const catalog::Column* column = table.FindColumn(name);
  if (column == nullptr || !table.partition_key.has_value()) return false;
  return std::ranges::any_of(table.partition_key->parts, [&](const auto& part) {
    if (part.column != 0) return part.column == column->number;
    return sql::NamesRowColumn(part.expression_sql, name);
  });
}

bool IsNewColumn(const Subject& subject) {
  const std::string& name = subject.command.column->name;
  return subject.table.FindColumn(name) == nullptr ||
         IsDropped(subject, AlterAction::kDropColumn, name);
}

bool IsNewIdentity(const Subject& subject) {
  return IsNewColumn(subject) &&
         std::ranges::any_of(subject.command.column->constraints,
                             [](const ast::Constraint& constraint) {
                               return constraint.constraint == ast::ConstraintKind::kIdentity;
                             });
}

// A primary key of the partition's own refuses with a message of its own.
bool IsNotNullAbove(const Subject& subject) {
  if (!subject.is_partition()) return false;
  const catalog::Table& above = *subject.snapshot.FindTable(subject.table.partition_of);
  const catalog::Column* const column = above.FindColumn(subject.command.name);
  const catalog::Column* const own = subject.table.FindColumn(subject.command.name);
  return column != nullptr && column->not_null && own != nullptr &&
         !catalog::IsInPrimaryKey(subject.table, own->number);
}

bool IsForPartitionedAlone(const Subject& subject) {
  return subject.is_partitioned() && subject.command.constraint->no_inherit;
}

bool IsReferenceOfPartitionedAlone(const Subject& subject) {
  return subject.is_partitioned() && subject.statement.relation.only &&
         subject.command.constraint->constraint == ast::ConstraintKind::kForeignKey;
}

bool IsNewCheck(const Subject& subject) {
  const ast::Constraint& check = *subject.command.constraint;
  return check.constraint == ast::ConstraintKind::kCheck && !check.no_inherit &&
         (subject.table.FindConstraint(check.name) == nullptr ||
          IsDropped(subject, AlterAction::kDropConstraint, check.name));
}

bool IsInheritedConstraint(const Subject& subject) {
  const catalog::Constraint* const constraint = subject.table.FindConstraint(subject.command.name);
  if (constraint == nullptr) return false;
  return subject.is_partition()
             ? IsInherited(subject.snapshot, subject.table, *constraint)
             : catalog::InheritedCount(subject.snapshot, subject.table, *constraint) > 0;
}

// Keys and foreign keys go from the partitions along with those of the table.
bool IsCheckOfPartitioned(const Subject& subject) {
  return subject.is_partitioned() &&
         catalog::FindInheritedCheck(subject.table, subject.command.name) != nullptr;
}

bool IsUnvalidatedCheck(const Subject& subject) {
  const catalog::Constraint* const check =
      catalog::FindInheritedCheck(subject.table, subject.command.name);
  return check != nullptr && !check->validated;
}

// --- rules

enum class When {
  kAnyTime,
  kOnly,   // The statement says ONLY, and there are tables below.
  kWhole,  // The statement reaches the tables below.
};

struct Rule {
  AlterAction action;
  When when;
  bool (*is_refused)(const Subject& subject);
  // {0}: the column or constraint; {1}: the table; {2}: the table that a foreign key references.
  std::string_view message;
  std::string_view hint = "";
  ErrorCode code = ErrorCode::kInvalidTableDefinition;
};

constexpr Rule kRules[] = {
    {AlterAction::kAddColumn, When::kAnyTime, IsPartition, "cannot add column to a partition", "",
     ErrorCode::kWrongObjectType},
    {AlterAction::kAddColumn, When::kWhole, IsNewIdentity,
     "cannot recursively add identity column to table that has child tables"},
    {AlterAction::kAddColumn, When::kOnly, IsNewColumn, "column must be added to child tables too"},

    {AlterAction::kDropColumn, When::kAnyTime, IsInheritedColumn,
     "cannot drop inherited column \"{0}\""},
    {AlterAction::kDropColumn, When::kAnyTime, IsKeyColumn,
     "cannot drop column \"{0}\" because it is part of the partition key of relation \"{1}\""},
    {AlterAction::kDropColumn, When::kOnly, IsColumnOfPartitioned,
     "cannot drop column from only the partitioned table when partitions exist", kNoOnly},

    {AlterAction::kAlterType, When::kAnyTime, IsInheritedColumn,
     "cannot alter inherited column \"{0}\""},
    {AlterAction::kAlterType, When::kAnyTime, IsKeyColumn,
     "cannot alter column \"{0}\" because it is part of the partition key of relation \"{1}\""},
    {AlterAction::kAlterType, When::kOnly, HasColumn,
     "type of inherited column \"{0}\" must be changed in child tables too"},

    {AlterAction::kDropNotNull, When::kOnly, IsPartitioned,
     "cannot remove constraint from only the partitioned table when partitions exist", kNoOnly},
    {AlterAction::kDropNotNull, When::kAnyTime, IsNotNullAbove,
     "column \"{0}\" is marked NOT NULL in parent table"},

    {AlterAction::kDropExpression, When::kOnly, Always,
     "ALTER TABLE / DROP EXPRESSION must be applied to child tables too", "",
     ErrorCode::kFeatureNotSupported},
    {AlterAction::kDropExpression, When::kAnyTime, IsInheritedColumn,
     "cannot drop generation expression from inherited column"},

    {AlterAction::kAddConstraint, When::kAnyTime, IsForPartitionedAlone,
     "cannot add NO INHERIT constraint to partitioned table \"{1}\""},
    {AlterAction::kAddConstraint, When::kAnyTime, IsReferenceOfPartitionedAlone,
     "cannot use ONLY for foreign key on partitioned table \"{1}\" referencing relation \"{2}\"",
     "", ErrorCode::kWrongObjectType},
    {AlterAction::kAddConstraint, When::kOnly, IsNewCheck,
     "constraint must be added to child tables too"},

    {AlterAction::kDropConstraint, When::kAnyTime, IsInheritedConstraint,
     "cannot drop inherited constraint \"{0}\" of relation \"{1}\""},
    {AlterAction::kDropConstraint, When::kOnly, IsCheckOfPartitioned,
     "cannot remove constraint from only the partitioned table when partitions exist", kNoOnly},

    {AlterAction::kValidateConstraint, When::kOnly, IsUnvalidatedCheck,
     "constraint must be validated on child tables too"},
};

Status Refuse(const Rule& rule, const Subject& subject) {
  const ast::Constraint* const constraint = subject.command.constraint.get();
  const std::string referenced = constraint == nullptr ? "" : constraint->referenced.name;
  return Error(rule.code)
      .Message("{}", fmt::format(fmt::runtime(rule.message), subject.command.name,
                                 subject.table.name, referenced))
      .Hint("{}", rule.hint);
}

// ONLY changes no partition, so each must have what a NOT NULL or a primary key wants.
Status CheckNotNullBelow(const Subject& subject) {
  std::vector<std::string> columns;
  if (subject.command.action == AlterAction::kSetNotNull) {
    columns.push_back(subject.command.name);
  } else if (subject.command.action == AlterAction::kAddConstraint &&
             subject.command.constraint->constraint == ast::ConstraintKind::kPrimaryKey) {
    columns = subject.command.constraint->columns;
  }
  for (const std::string& name : columns) {
    if (subject.table.FindColumn(name) == nullptr) continue;
    for (const Oid oid : subject.table.partitions) {
      const catalog::Table& partition = *subject.snapshot.FindTable(oid);
      const catalog::Column* column = partition.FindColumn(name);
      if (column == nullptr || column->not_null) continue;
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("constraint must be added to child tables too")
          .Detail("Column \"{}\" of relation \"{}\" is not already NOT NULL.", name, partition.name)
          .Hint("{}", kNoOnly);
    }
  }
  return Status::Ok();
}

}  // namespace

Status CheckAlterInTree(const catalog::Snapshot& snapshot, const catalog::Table& table,
                        const ast::AlterTableStatement& statement) {
  const bool has_tables_below = HasTablesBelow(snapshot, table);
  const bool only = statement.relation.only;
  for (const ast::AlterCommand& command : statement.commands) {
    const Subject subject = {snapshot, table, statement, command};
    for (const Rule& rule : kRules) {
      if (rule.action != command.action) continue;
      if (rule.when != When::kAnyTime &&
          (!has_tables_below || only != (rule.when == When::kOnly))) {
        continue;
      }
      if (rule.is_refused(subject)) return Refuse(rule, subject);
    }
    if (only) HELIOS_TRY(CheckNotNullBelow(subject));
  }
  return Status::Ok();
}

bool ChangesColumnsBelow(AlterAction action) {
  switch (action) {
    case AlterAction::kDropColumn:
    case AlterAction::kSetDefault:
    case AlterAction::kDropDefault:
    case AlterAction::kSetNotNull:
    case AlterAction::kDropNotNull:
    case AlterAction::kDropExpression:
    case AlterAction::kSetExpression:
    case AlterAction::kAlterType:
    case AlterAction::kSetStorage:
    case AlterAction::kSetStatistics:
      return true;
    default:
      return false;
  }
}

}  // namespace helios::compute
