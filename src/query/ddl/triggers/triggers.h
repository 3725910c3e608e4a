// Triggers as parts of their tables.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// Null: the table has none of this name.
const catalog::Trigger* FindTrigger(const catalog::Table& table, std::string_view name);
// By its OID; null: there is none.
struct FoundTrigger {
  const catalog::Table* table = nullptr;
  const catalog::Trigger* trigger = nullptr;
};
FoundTrigger FindTrigger(const catalog::Snapshot& snapshot, Oid oid);
// The trigger of the table above that a partition has this one from; null: it is the partition's
// own.
const catalog::Trigger* TriggerAbove(const catalog::Table& above, const catalog::Trigger& trigger);
// Replaces the table by one with other triggers. Its partitions follow.
Status SaveTriggers(SessionCatalog& catalog, std::shared_ptr<catalog::Table> table);
// What CREATE CONSTRAINT TRIGGER makes beside the trigger: a constraint of this kind, which asks
// nothing itself.
inline constexpr catalog::ConstraintKind kTriggerConstraint{'t'};
catalog::Constraint ConstraintOf(const catalog::Trigger& trigger);
// 42704 "trigger "x" for table "t" does not exist".
Status NoTrigger(const catalog::Table& table, std::string_view name);

Status DropTriggers(SessionCatalog& catalog, const sql::ast::DropStatement& statement);
Status RenameTrigger(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);
Status CommentOnTrigger(SessionCatalog& catalog, const sql::ast::CommentStatement& statement);
// ALTER TABLE ... ENABLE and DISABLE TRIGGER.
Status SetTriggerState(const sql::ast::AlterCommand& command, catalog::Table* table);

// Whether its definition names the column.
bool UsesColumn(const catalog::Trigger& trigger, const catalog::Column& column);

}  // namespace helios::compute
