#include "query/ddl/objects/replace.h"

#include "common/catalog/policy.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/privileges/acl_edit.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

namespace {

// What the audit role had on the old table or on a column of it, it gets on the new table.
void KeepAuditMarks(SessionCatalog& catalog, const catalog::Table& old, catalog::Table* table) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Role* const auditor = FindAuditRole(catalog.state(), *snapshot);
  if (auditor == nullptr) return;
  const auto keep = [&](const std::optional<catalog::Acl>& acl) {
    for (const catalog::AclEntry& entry : acl.value_or(catalog::Acl())) {
      if (entry.grantee == old.owner || !IsMemberOf(*snapshot, auditor->oid, entry.grantee))
        continue;
      if (!table->acl.has_value()) table->acl = DefaultAcl(table->kind(), table->owner);
      EntryOf(*table->acl, auditor->oid, table->owner).privileges |= entry.privileges;
    }
  };
  keep(old.acl);
  for (const catalog::Column& column : old.columns) keep(column.acl);
}

Status KeepGuards(SessionCatalog& catalog, const catalog::Table& old, Oid oid, bool keeps_grants) {
  DdlEditor editor(catalog);
  if (keeps_grants) ChangeOwnerWithParts(editor, oid, old.owner);
  auto table = editor.Copy<catalog::Table>(oid);
  if (keeps_grants) {
    table->acl = old.acl;
    KeepColumnGrants(old, table.get());
    KeepViewSecurity(old, table.get());
  } else {
    KeepAuditMarks(catalog, old, table.get());
  }
  if (const Status copied = CopyPolicies(catalog, old, table.get()); !copied.ok()) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot replace table \"{}\": a row policy does not fit its new columns", old.name)
        .Detail("{}", copied.info().message)
        .Hint("Alter or drop the policy first.");
  }
  editor.Put(std::move(table));
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status ReplaceRelation(QueryRunner& runner, const ast::RenameStatement& statement) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(const catalog::Table* const made, FindTableOrView(catalog, statement.relation));
  const Oid oid = made->oid, schema = made->schema;
  const std::string kind = KindName(*made);
  HELIOS_TRY(catalog.LockName(schema, statement.new_name));
  const catalog::Object* const found = catalog.Current()->FindRelation(schema, statement.new_name);
  if (found == nullptr) return RunRename(catalog, statement, nullptr);
  if (KindName(*found) != kind) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a {}", found->name, kind);
  }
  const Oid old_oid = found->oid;
  const bool keeps_grants = statement.replace == ast::RenameStatement::Replace::kWithGrants;
  // The owner of a schema may drop what is in it, but not define anything in another's name.
  if (keeps_grants ||
      !IsOwner(*catalog.Current(), catalog.role(), *catalog.Current()->Find(schema))) {
    HELIOS_TRY(RequireOwner(catalog, *found));
  }
  HELIOS_TRY(
      catalog.LockRelation(old_oid, hidb::TableLockMode::kAccessExclusive, statement.new_name));
  const catalog::Table old = *catalog.Current()->FindTable(old_oid);
  DdlEditor editor(catalog);
  HELIOS_TRY(DropObjects(runner, editor, {old_oid}, /*cascade=*/false));
  editor.Save();
  HELIOS_TRY(RunRename(catalog, statement, nullptr));
  return KeepGuards(catalog, old, oid, keeps_grants);
}

void KeepColumnGrants(const catalog::Table& old, catalog::Table* table) {
  for (catalog::Column& column : table->columns) {
    if (const catalog::Column* const before = old.FindColumn(column.name)) column.acl = before->acl;
  }
}

void KeepViewSecurity(const catalog::Table& old, catalog::Table* view) {
  for (const char* const name : {"security_barrier", "security_invoker"}) {
    if (const auto found = old.options.find(name); found != old.options.end())
      view->options.insert(*found);
  }
}

}  // namespace helios::compute
