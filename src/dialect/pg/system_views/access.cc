#include "dialect/pg/system_views/access.h"

#include <algorithm>

#include "common/base/hash.h"
#include "common/catalog/databases.h"
#include "common/catalog/policy.h"
#include "query/session/access/built_ins.h"
#include "query/session/session_catalog.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

using catalog::ObjectKind;

namespace {

// SET and ALTER SYSTEM, kept as USAGE and CREATE, have letters of their own.
std::vector<std::string> SettingItems(const catalog::Snapshot& snapshot, const catalog::Acl& acl) {
  std::vector<std::string> items;
  for (const catalog::AclEntry& entry : acl) {
    std::string letters = PrivilegeLetters(entry.privileges, entry.grantable);
    std::replace(letters.begin(), letters.end(), 'U', 's');
    std::replace(letters.begin(), letters.end(), 'C', 'A');
    items.push_back(fmt::format("{}={}/{}", RoleOrNobody(snapshot, entry.grantee).name, letters,
                                RoleOrNobody(snapshot, entry.grantor).name));
  }
  return items;
}

}  // namespace

Status FillPgDbRoleSetting(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto add = [&rows](Oid database, Oid role, const SettingMap& settings) {
    if (settings.empty()) return;
    std::vector<std::string> items;
    for (const auto& [name, value] : settings) items.push_back(name + "=" + value);
    rows.Set("setdatabase", database);
    rows.Set("setrole", role);
    rows.Set("setconfig", items);
    rows.End();
  };
  add(kInvalidOid, kInvalidOid, SettingsFor(*catalog::CommonRecord(*snapshot), kForAllRoles));
  std::vector<const catalog::Database*> databases;  // Those that have settings.
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != ObjectKind::kDatabase) continue;
    const auto& database = static_cast<const catalog::Database&>(*object);
    if (!database.settings.empty()) databases.push_back(&database);
  }
  for (const catalog::Database* database : databases) {
    add(database->oid, kInvalidOid, SettingsFor(*database));
  }
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != ObjectKind::kRole) continue;
    add(kInvalidOid, oid, static_cast<const catalog::Role&>(*object).settings);
    for (const catalog::Database* database : databases) {
      add(database->oid, oid, SettingsFor(*database, ForRole(oid)));
    }
  }
  return Status::Ok();
}

Status FillPgDefaultAcl(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto add = [&](const std::vector<catalog::DefaultPrivileges>& defaults, Oid schema) {
    for (const catalog::DefaultPrivileges& entry : defaults) {
      if (catalog::IsOfBuiltIn(entry)) continue;
      // They have no OIDs but these, made from what tells them apart.
      const uint64_t key = uint64_t{schema} << 32 | entry.role;
      const uint64_t hash = HashCombine(key, static_cast<uint64_t>(entry.object_type));
      rows.Set("oid", 0x50000000u | static_cast<Oid>(hash & 0x0fffffffu));
      rows.Set("defaclrole", entry.role);
      rows.Set("defaclnamespace", schema);
      rows.Set("defaclobjtype", entry.object_type);
      rows.Set("defaclacl", AclItems(*snapshot, entry.acl));
      rows.End();
    }
  };
  for (const auto& [oid, object] : snapshot->objects()) {
    if (oid == snapshot->database()) {
      add(static_cast<const catalog::Database&>(*object).default_privileges, kInvalidOid);
    } else if (object->kind() == ObjectKind::kSchema) {
      add(static_cast<const catalog::Schema&>(*object).default_privileges, oid);
    }
  }
  return Status::Ok();
}

Status FillPgParameterAcl(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const SettingDefinition& definition : AllSettings()) {
    const Oid oid = OidOfSetting(definition.name);
    const catalog::Acl* acl = catalog::FindGrants(*snapshot, catalog::BuiltIn::kSetting, oid);
    if (acl == nullptr) continue;
    rows.Set("oid", oid);
    rows.Set("parname", definition.name);
    rows.Set("paracl", SettingItems(*snapshot, *acl));
    rows.End();
  }
  return Status::Ok();
}

Status FillPgPolicy(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  ForEachTable(*snapshot, rows.Wanted("polrelid"), [&rows](const catalog::Table& table) {
    for (const catalog::Policy& policy : table.policies) {
      const bool is_public = policy.roles.empty();
      rows.Set("oid", policy.oid);
      rows.Set("polname", policy.name);
      rows.Set("polrelid", table.oid);
      rows.Set("polcmd", static_cast<char>(policy.command));
      rows.Set("polpermissive", policy.permissive);
      rows.Set("polroles", is_public ? std::vector<Oid>{kInvalidOid} : policy.roles);
      rows.SetOrNull("polqual", policy.using_sql.text);
      rows.SetOrNull("polwithcheck", policy.check_sql.text);
      rows.End();
    }
  });
  return Status::Ok();
}

}  // namespace helios::compute
