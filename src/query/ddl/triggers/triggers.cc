#include "query/ddl/triggers/triggers.h"

#include <algorithm>
#include <vector>

#include "common/base/error_reasons.h"
#include "common/catalog/key_triggers.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using catalog::Trigger;

// The table that a dotted name has in front of its last part.
ast::RelationName TableOf(const ast::NameList& names) {
  ast::RelationName relation;
  relation.location = -1;
  relation.name = names.at(names.size() - 2);
  if (names.size() > 2) relation.schema = names[names.size() - 3];
  return relation;
}

// The owner's table that has the trigger, locked and to be changed.
Result<std::shared_ptr<catalog::Table>> TakeTable(SessionCatalog& catalog,
                                                  const ast::RelationName& name) {
  HELIOS_TRY(const catalog::Table* found, FindTableOrView(catalog, name));
  HELIOS_TRY(RequireOwner(catalog, *found));
  const Oid oid = found->oid;
  HELIOS_TRY(
      catalog.LockRelation(oid, hidb::TableLockMode::kShareRowExclusive, std::string(found->name)));
  return std::make_shared<catalog::Table>(*catalog.Current()->FindTable(oid));
}

// What came from the table above goes there, and changes its name there.
Status RequireOwnTrigger(SessionCatalog& catalog, const catalog::Table& table,
                         const std::string& name, std::string_view verb) {
  const catalog::Table* above = catalog.Current()->FindTable(table.partition_of);
  if (above == nullptr || TriggerAbove(*above, *FindTrigger(table, name)) == nullptr) {
    return Status::Ok();
  }
  if (verb == "rename") {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot rename trigger \"{}\" on table \"{}\"", name, table.name)
        .Hint("Rename the trigger on the partitioned table \"{}\" instead.", above->name);
  }
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop trigger {0} on table {1} because trigger {0} on table {2} requires it",
               QuoteIdentifier(name), QuoteIdentifier(table.name), QuoteIdentifier(above->name))
      .Hint("You can drop trigger {} on table {} instead.", QuoteIdentifier(name),
            QuoteIdentifier(above->name));
}

}  // namespace

const Trigger* FindTrigger(const catalog::Table& table, std::string_view name) {
  const auto found = std::ranges::find(table.triggers, name, &Trigger::name);
  return found == table.triggers.end() ? nullptr : &*found;
}

FoundTrigger FindTrigger(const catalog::Snapshot& snapshot, Oid oid) {
  for (const catalog::Object* user : snapshot.UsersOf(oid)) {
    if (user->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*user);
    const auto found = std::ranges::find(table.triggers, oid, &Trigger::oid);
    if (found != table.triggers.end()) return {&table, &*found};
  }
  return {};
}

catalog::Constraint ConstraintOf(const Trigger& trigger) {
  catalog::Constraint constraint;
  constraint.oid = trigger.constraint;
  constraint.name = trigger.name;
  constraint.kind = kTriggerConstraint;
  constraint.deferrable = trigger.deferrable;
  constraint.initially_deferred = trigger.initially_deferred;
  return constraint;
}

Status NoTrigger(const catalog::Table& table, std::string_view name) {
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownTrigger)
      .Message("trigger \"{}\" for table \"{}\" does not exist", name, table.name);
}

const Trigger* TriggerAbove(const catalog::Table& above, const Trigger& trigger) {
  const Trigger* const same = FindTrigger(above, trigger.name);
  const bool is_same = same != nullptr && same->Is(Trigger::kEachRow) &&
                       trigger.Is(Trigger::kEachRow) && same->function == trigger.function;
  return is_same ? same : nullptr;
}

Status SaveTriggers(SessionCatalog& catalog, std::shared_ptr<catalog::Table> table) {
  std::ranges::sort(table->triggers, {}, &Trigger::name);
  DdlEditor editor(catalog);
  const auto before = editor.Copy<catalog::Table>(table->oid);
  editor.Put(table);
  HELIOS_TRY(FollowTriggers(catalog, editor, *before, *table));
  editor.Save();
  return Status::Ok();
}

Status DropTriggers(SessionCatalog& catalog, const ast::DropStatement& statement) {
  for (const ast::ObjectName& object : statement.objects) {
    const std::string& name = object.names.back();
    const ast::RelationName relation = TableOf(object.names);
    if (statement.if_exists) {
      HELIOS_TRY(const catalog::Object* found, FindRelation(catalog, relation, true));
      if (found == nullptr) continue;
    }
    HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, relation));
    if (FindTrigger(*table, name) == nullptr) {
      if (!statement.if_exists) return NoTrigger(*table, name);
      catalog.state().SendNotice(SkipNotice(
          "00000",
          fmt::format("trigger \"{}\" for relation \"{}\" does not exist", name, table->name)));
      continue;
    }
    HELIOS_TRY(RequireOwnTrigger(catalog, *table, name, "drop"));
    std::erase_if(table->triggers, [&name](const Trigger& one) { return one.name == name; });
    HELIOS_TRY(SaveTriggers(catalog, std::move(table)));
  }
  return Status::Ok();
}

Status RenameTrigger(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, statement.relation));
  if (FindTrigger(*table, statement.part) == nullptr) return NoTrigger(*table, statement.part);
  if (FindTrigger(*table, statement.new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("trigger \"{}\" for relation \"{}\" already exists", statement.new_name,
                 table->name);
  }
  HELIOS_TRY(RequireOwnTrigger(catalog, *table, statement.part, "rename"));
  for (Trigger& trigger : table->triggers) {
    if (trigger.name == statement.part) trigger.name = statement.new_name;
  }
  return SaveTriggers(catalog, std::move(table));
}

Status CommentOnTrigger(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  const std::string& name = statement.object.names.back();
  HELIOS_TRY(std::shared_ptr<catalog::Table> table,
             TakeTable(catalog, TableOf(statement.object.names)));
  if (FindTrigger(*table, name) == nullptr) return NoTrigger(*table, name);
  for (Trigger& trigger : table->triggers) {
    if (trigger.name == name) trigger.comment = statement.is_null ? "" : statement.text;
  }
  return SaveTriggers(catalog, std::move(table));
}

Status SetTriggerState(const ast::AlterCommand& command, catalog::Table* table) {
  const bool all = command.word == "all" || command.word == "user";
  const char state = command.action == ast::AlterAction::kDisableTrigger ? 'D'
                     : command.word == "always"                          ? 'A'
                     : command.word == "replica"                         ? 'R'
                                                                         : 'O';
  if (!all && FindTrigger(*table, command.name) == nullptr) return NoTrigger(*table, command.name);
  for (Trigger& trigger : table->triggers) {
    if (catalog::IsOfKey(trigger)) continue;
    if (all || trigger.name == command.name) trigger.enabled = state;
  }
  return Status::Ok();
}

bool UsesColumn(const Trigger& trigger, const catalog::Column& column) {
  return std::ranges::count(trigger.columns, column.number) > 0 ||
         sql::NamesRowColumn(trigger.when_sql, column.name);
}

}  // namespace helios::compute
