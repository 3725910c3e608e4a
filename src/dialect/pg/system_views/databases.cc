// Schemas, databases and tablespaces.

#include "common/catalog/built_in_grants.h"
#include "common/catalog/event_trigger.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/engine_core.h"
#include "query/session/known_tablespaces.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

Status FillPgNamespace(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Object* const object : snapshot->Schemas()) {
    if (!rows.Wants("oid", object->oid)) continue;
    rows.Set("oid", object->oid);
    rows.Set("nspname", object->name);
    rows.Set("nspowner", object->owner);
    if (object->acl.has_value()) {
      rows.Set("nspacl", AclItems(*catalog.Current(), *object->acl));
    }
    rows.End();
  }
  return Status::Ok();
}

namespace {

void AddFirstAcl(const catalog::Snapshot& snapshot, Oid object, Oid table, const catalog::Acl& acl,
                 SystemRowBuilder& rows) {
  rows.Set("objoid", object);
  rows.Set("classoid", table);
  rows.Set("objsubid", 0);
  rows.Set("privtype", 'i');
  rows.Set("initprivs", AclItems(snapshot, acl));
  rows.End();
}

}  // namespace

// What the server's schemas and functions begin with: dumps tell only what has changed since.
Status FillPgInitPrivs(SessionCatalog& catalog, SystemRowBuilder& rows) {
  using catalog::Privilege;
  constexpr auto kUsage = static_cast<catalog::PrivilegeMask>(Privilege::kUsage);
  constexpr auto kCreate = static_cast<catalog::PrivilegeMask>(Privilege::kCreate);
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Oid oid : {catalog::kPgCatalogSchema, catalog::kPublicSchema}) {
    const catalog::Schema* schema = snapshot->FindSchema(oid);
    if (schema == nullptr) continue;
    const Oid owner = oid == catalog::kPublicSchema ? kPgDatabaseOwner : schema->owner;
    const catalog::Acl acl = {{owner, owner, kUsage | kCreate, 0}, {kInvalidOid, owner, kUsage, 0}};
    AddFirstAcl(*snapshot, oid, kPgNamespaceOid, acl, rows);
  }
  for (const Oid oid : catalog::ClosedFunctions()) {
    const catalog::Acl acl = FirstAcl(catalog::BuiltIn::kFunction, oid);
    AddFirstAcl(*snapshot, oid, kPgProcOid, acl, rows);
  }
  return Status::Ok();
}

Status FillPgDatabase(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    if (object->kind() != catalog::ObjectKind::kDatabase) continue;
    rows.Set("oid", oid);
    rows.Set("datname", object->name);
    rows.Set("datdba", object->owner);
    rows.Set("encoding", 6);
    const auto own = catalog.state().core().catalog.Current(oid);
    rows.Set("dathasloginevt", own != nullptr && catalog::HasLoginTrigger(*own));
    const auto& database = static_cast<const catalog::Database&>(*object);
    rows.Set("datistemplate", database.is_template);
    rows.Set("datallowconn", database.allows_connections);
    rows.Set("datconnlimit", ConnectionLimitOf(database));
    rows.Set("dattablespace", kDefaultTablespace);
    const DatabaseLocale locale = LocaleOf(database);
    rows.Set("datcollate", locale.collate);
    rows.Set("datctype", locale.ctype);
    rows.Set("datlocprovider", locale.provider == "libc" ? 'c' : locale.provider.front());
    rows.SetOrNull("datlocale", locale.of_provider);
    if (locale.provider == "icu") rows.Set("daticulocale", locale.of_provider);
    if (object->acl.has_value()) {
      rows.Set("datacl", AclItems(*catalog.Current(), *object->acl));
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillPgTablespace(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Tablespace& tablespace : ListTablespaces(catalog.state().core().options)) {
    rows.Set("oid", tablespace.oid);
    rows.Set("spcname", tablespace.name);
    rows.Set("spcowner", catalog::kBootstrapRole);
    const catalog::Acl* const granted =
        catalog::FindGrants(*snapshot, catalog::BuiltIn::kTablespace, tablespace.oid);
    if (granted != nullptr) rows.Set("spcacl", AclItems(*snapshot, *granted));
    rows.End();
  }
  return Status::Ok();
}

Status FillPgShdescription(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    const bool role = object->kind() == catalog::ObjectKind::kRole;
    if (!role && object->kind() != catalog::ObjectKind::kDatabase) continue;
    for (const auto& [sub_object, text] : object->comments) {
      rows.Set("objoid", oid);
      rows.Set("classoid", role ? kPgAuthidOid : kPgDatabaseOid);
      rows.Set("description", text);
      rows.End();
    }
  }
  return Status::Ok();
}

}  // namespace helios::compute
