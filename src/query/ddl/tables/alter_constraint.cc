// Commands of ALTER TABLE about constraints.

#include <algorithm>
#include <set>

#include "common/base/error_reasons.h"
#include "common/catalog/trigger.h"
#include "common/types/text.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/notices.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

namespace ast = sql::ast;

Status TableAlteration::AddConstraint(const ast::AlterCommand& command) {
  HELIOS_TRY(builder_.AddConstraint(*command.constraint, ""));
  return FinishConstraints();
}

// Makes the constraints that wait in the builder, and notes what the rows that are there owe them.
Status TableAlteration::FinishConstraints() {
  const size_t known = builder_.added_constraints().size();
  const bool had_key = !table_->primary_key.empty();
  std::set<int16_t> not_null;
  for (const catalog::Column& column : table_->columns) {
    if (column.not_null) not_null.insert(column.number);
  }
  HELIOS_TRY(builder_.FinishConstraints());
  for (size_t index = known; index < builder_.added_constraints().size(); ++index) {
    to_validate_.push_back(builder_.added_constraints()[index]);
  }
  for (const catalog::Column& column : table_->columns) {
    if (column.not_null && not_null.find(column.number) == not_null.end()) {
      new_not_null_.push_back(column.number);
    }
  }
  // Rows are stored in the order of the primary key, so a new one moves them all.
  if (!had_key && !table_->primary_key.empty()) rewrite_ = true;
  return Status::Ok();
}

Status TableAlteration::DropIndex(Oid oid, const std::string& what, bool cascade) {
  HELIOS_TRY(RemoveReferences(oid, what, cascade));
  const catalog::Index* index = editor_.current().FindIndex(oid);
  if (index != nullptr && index->storage_id != 0) {
    runner_.state().txn().dropped_spaces.push_back(index->storage_id);
  }
  std::erase(table_->indexes, oid);
  editor_.Remove(oid);
  // A column that only an expression of the index names takes the constraint with it.
  std::erase_if(table_->constraints, [oid](const catalog::Constraint& constraint) {
    return constraint.kind == catalog::ConstraintKind::kExclusion && constraint.index == oid;
  });
  return Status::Ok();
}

// Foreign keys, of this table too, that need the index of a primary key or unique constraint, or a
// unique index alone: dropped with it, or an error.
Status TableAlteration::RemoveReferences(Oid index, const std::string& what, bool cascade) {
  for (const Oid child_oid : std::vector<Oid>(table_->referenced_by)) {
    const bool is_own = child_oid == table_->oid;
    const catalog::Table* child = is_own ? table_.get() : editor_.current().FindTable(child_oid);
    if (child == nullptr) continue;
    for (const catalog::Constraint& key : std::vector<catalog::Constraint>(child->constraints)) {
      if (key.kind != catalog::ConstraintKind::kForeignKey || key.index != index) continue;
      const std::string name = fmt::format("constraint {} on table {}", key.name, child->name);
      if (!cascade) {
        return Error(ErrorCode::kDependentObjectsStillExist)
            .Message("cannot drop {} because other objects depend on it", what)
            .Detail("{} depends on {}", name, what)
            .Hint("Use DROP ... CASCADE to drop the dependent objects too.");
      }
      runner_.state().SendNotice(CascadeNotice(name));
      std::shared_ptr<catalog::Table> changed =
          is_own ? table_ : editor_.Copy<catalog::Table>(child_oid);
      EraseConstraint(*changed, key);
      if (is_own) continue;
      child = changed.get();
      editor_.Put(std::move(changed));
    }
  }
  return Status::Ok();
}

// With a table's last foreign key to another goes its name among those that reference that one.
void TableAlteration::EraseConstraint(catalog::Table& table, const catalog::Constraint& removed) {
  const catalog::Constraint gone = removed;
  std::erase_if(table.constraints,
                [&gone](const catalog::Constraint& other) { return other.oid == gone.oid; });
  if (gone.kind != catalog::ConstraintKind::kForeignKey) return;
  for (const catalog::Constraint& other : table.constraints) {
    if (other.kind == catalog::ConstraintKind::kForeignKey &&
        other.referenced_table == gone.referenced_table) {
      return;
    }
  }
  if (gone.referenced_table == table_->oid) {
    std::erase(table_->referenced_by, table.oid);
  } else if (gone.referenced_table == table.oid) {
    std::erase(table.referenced_by, table.oid);
  } else if (editor_.current().FindTable(gone.referenced_table) != nullptr) {
    auto parent = editor_.Copy<catalog::Table>(gone.referenced_table);
    std::erase(parent->referenced_by, table.oid);
    editor_.Put(std::move(parent));
  }
}

Status TableAlteration::RemoveConstraint(const catalog::Constraint& removed,
                                         const std::string& what, bool cascade) {
  const catalog::Constraint constraint = removed;
  if (constraint.kind == catalog::ConstraintKind::kPrimary ||
      constraint.kind == catalog::ConstraintKind::kUnique ||
      constraint.kind == catalog::ConstraintKind::kExclusion) {
    HELIOS_TRY(DropIndex(constraint.index, what, cascade));
    if (constraint.kind == catalog::ConstraintKind::kPrimary && !table_->primary_key.empty()) {
      table_->primary_key.clear();
      rewrite_ = true;
    }
  }
  EraseConstraint(*table_, constraint);
  return Status::Ok();
}

Status TableAlteration::DropConstraint(const ast::AlterCommand& command) {
  const catalog::Constraint* constraint = table_->FindConstraint(command.name);
  const catalog::Trigger* const trigger = FindTrigger(*table_, command.name);
  if (constraint == nullptr && trigger != nullptr && trigger->constraint != kInvalidOid) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message(
            "cannot drop constraint {0} on table {1} because trigger {0} on table {1} requires it",
            QuoteIdentifier(command.name), QuoteIdentifier(table_->name))
        .Hint("You can drop trigger {} on table {} instead.", QuoteIdentifier(command.name),
              QuoteIdentifier(table_->name));
  }
  if (constraint == nullptr) {
    if (command.if_exists) {
      runner_.state().SendNotice(
          SkipNotice("00000", Error(ErrorCode::kUndefinedObject, ErrorReason::kNothingToDrop)
                                  .Message("constraint \"{}\" of relation \"{}\" does not exist",
                                           command.name, table_->name)));
      return Status::Ok();
    }
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
        .Message("constraint \"{}\" of relation \"{}\" does not exist", command.name, table_->name);
  }
  return RemoveConstraint(*constraint,
                          fmt::format("constraint {} on table {}", command.name, table_->name),
                          command.behavior == ast::DropBehavior::kCascade);
}

Status TableAlteration::AlterConstraint(const ast::AlterCommand& command) {
  for (catalog::Constraint& constraint : table_->constraints) {
    if (constraint.name != command.constraint->name) continue;
    if (constraint.kind != catalog::ConstraintKind::kForeignKey) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("constraint \"{}\" of relation \"{}\" is not a foreign key constraint",
                   constraint.name, table_->name);
    }
    if (command.changes_enforcement && constraint.enforced == command.constraint->not_enforced) {
      constraint.enforced = constraint.validated = !command.constraint->not_enforced;
      HELIOS_TRY(runner_.catalog().LockTable(
          constraint.referenced_table, hidb::TableLockMode::kShareRowExclusive, constraint.name));
      to_validate_.push_back(constraint.oid);
    }
    if (!command.changes_deferral) return Status::Ok();
    constraint.deferrable = command.constraint->deferrable;
    constraint.initially_deferred = command.constraint->initially_deferred;
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
      .Message("constraint \"{}\" of relation \"{}\" does not exist", command.constraint->name,
               table_->name);
}

Status TableAlteration::ValidateConstraint(const ast::AlterCommand& command) {
  for (catalog::Constraint& constraint : table_->constraints) {
    if (constraint.name != command.name) continue;
    if (constraint.kind != catalog::ConstraintKind::kForeignKey &&
        constraint.kind != catalog::ConstraintKind::kCheck) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("constraint \"{}\" of relation \"{}\" is not a foreign key or check constraint",
                   constraint.name, table_->name);
    }
    if (!constraint.enforced) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("cannot validate disabled constraint \"{}\"", constraint.name);
    }
    if (!constraint.validated) to_validate_.push_back(constraint.oid);
    constraint.validated = true;
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
      .Message("constraint \"{}\" of relation \"{}\" does not exist", command.name, table_->name);
}

}  // namespace helios::compute
