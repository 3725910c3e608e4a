// Roles and their members.

#include "common/catalog/role_members.h"
#include "dialect/pg/system_views/old_dumps.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/objects/object_address.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/password.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/access/role_share.h"
#include "query/session/settings/postgresql_version.h"

namespace helios::compute {

namespace {

template <typename Visit>
void ForEachRole(SessionCatalog& catalog, Visit visit) {
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    if (oid == kPgMaintain && !IsVersion18(catalog.state().settings())) continue;
    if (object->kind() == catalog::ObjectKind::kRole)
      visit(static_cast<const catalog::Role&>(*object));
  }
}

std::vector<std::string> SettingList(const std::map<std::string, std::string>& settings) {
  std::vector<std::string> items;
  items.reserve(settings.size());
  for (const auto& [name, value] : settings) items.push_back(name + "=" + value);
  return items;
}

}  // namespace

Status FillPgAuthid(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachRole(catalog, [&rows](const catalog::Role& role) {
    rows.Set("oid", role.oid);
    rows.Set("rolname", role.name);
    rows.Set("rolsuper", role.superuser);
    rows.Set("rolinherit", role.inherit);
    rows.Set("rolcreaterole", role.create_role);
    rows.Set("rolcreatedb", role.create_db);
    rows.Set("rolcanlogin", role.can_login);
    rows.Set("rolreplication", role.replication);
    rows.Set("rolbypassrls", role.bypass_rls);
    rows.Set("rolconnlimit", role.connection_limit);
    rows.SetOrNull("rolpassword", std::string(WithoutOracleVerifier(role.password)));
    rows.SetOrNull("rolvaliduntil", role.valid_until_us.value_or(0));
    rows.End();
  });
  return Status::Ok();
}

// The roles with limits whose activity the current role may see.
Status FillRoleLimits(SessionCatalog& catalog, SystemRowBuilder& rows) {
  EngineCore& core = catalog.state().core();
  const bool sees_all = HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllStats);
  const std::set<Oid> own = EffectiveRoles(*catalog.Current(), catalog.role());
  const std::vector<Activity> sessions = core.sessions.Activities();
  ForEachRole(catalog, [&](const catalog::Role& role) {
    const RoleLimits limits = LimitsOf(role);
    const std::vector<std::shared_ptr<RoleShare>> shares = core.role_shares.SharesOf(role.oid);
    if ((limits == RoleLimits() && shares.empty()) || !(sees_all || own.contains(role.oid))) return;
    size_t used_bytes = 0;
    size_t running_count = 0;
    size_t waiting_count = 0;
    for (const std::shared_ptr<RoleShare>& share : shares) {
      used_bytes += share->memory().used_bytes();
      running_count += share->places().running_count();
      waiting_count += share->places().waiting_count();
    }
    rows.Set("rolname", role.name);
    rows.SetOrNull("memory_limit", static_cast<int64_t>(limits.memory_bytes));
    rows.Set("memory_used", static_cast<int64_t>(used_bytes));
    rows.SetOrNull("max_threads", static_cast<int32_t>(limits.thread_count));
    rows.SetOrNull("max_statements", static_cast<int32_t>(limits.statement_count));
    rows.Set("running", static_cast<int32_t>(running_count));
    rows.Set("waiting", static_cast<int32_t>(waiting_count));
    rows.Set("sessions",
             static_cast<int32_t>(std::ranges::count(sessions, role.oid, &Activity::role)));
    rows.End();
  });
  return Status::Ok();
}

// Those that the current role may revoke.
Status FillTokens(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachRole(catalog, [&](const catalog::Role& role) {
    if (role.tokens.empty() || !RequireMaySetPassword(catalog, role).ok()) return;
    for (const catalog::AccessToken& token : role.tokens) {
      rows.Set("rolname", role.name);
      rows.Set("name", token.name);
      rows.Set("created", token.created_us);
      rows.SetOrNull("expires", token.expires_us.value_or(0));
      rows.End();
    }
  });
  return Status::Ok();
}

Status FillPgRoles(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachRole(catalog, [&rows](const catalog::Role& role) {
    rows.Set("rolname", role.name);
    rows.Set("rolsuper", role.superuser);
    rows.Set("rolinherit", role.inherit);
    rows.Set("rolcreaterole", role.create_role);
    rows.Set("rolcreatedb", role.create_db);
    rows.Set("rolcanlogin", role.can_login);
    rows.Set("rolreplication", role.replication);
    rows.Set("rolconnlimit", role.connection_limit);
    rows.Set("rolpassword", "********");
    rows.SetOrNull("rolvaliduntil", role.valid_until_us.value_or(0));
    rows.Set("rolbypassrls", role.bypass_rls);
    if (!role.settings.empty()) rows.Set("rolconfig", SettingList(role.settings));
    rows.Set("oid", role.oid);
    rows.End();
  });
  return Status::Ok();
}

Status FillPgUser(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachRole(catalog, [&rows](const catalog::Role& role) {
    if (!role.can_login) return;
    rows.Set("usename", role.name);
    rows.Set("usesysid", role.oid);
    rows.Set("usecreatedb", role.create_db);
    rows.Set("usesuper", role.superuser);
    rows.Set("userepl", role.replication);
    rows.Set("usebypassrls", role.bypass_rls);
    rows.Set("passwd", "********");
    rows.SetOrNull("valuntil", role.valid_until_us.value_or(0));
    if (!role.settings.empty()) rows.Set("useconfig", SettingList(role.settings));
    rows.End();
  });
  return Status::Ok();
}

Status FillPgAuthMembers(SessionCatalog& catalog, SystemRowBuilder& rows) {
  bool has_options = false;
  ForEachRole(catalog, [&](const catalog::Role& role) {
    int16_t number = 0;
    for (const Oid parent : role.member_of) {
      has_options |=
          !role.cannot_set.empty() || catalog::InheritsFrom(role, parent) != role.inherit;
      bool admin = false;
      for (const Oid other : role.admin_of) admin |= other == parent;
      rows.Set("oid", DefaultOid(role.oid, ++number));
      rows.Set("roleid", parent);
      rows.Set("member", role.oid);
      rows.Set("grantor", catalog::kBootstrapRole);
      rows.Set("admin_option", admin);
      rows.Set("inherit_option", catalog::InheritsFrom(role, parent));
      rows.Set("set_option", std::ranges::count(role.cannot_set, parent) == 0);
      rows.End();
    }
  });
  return has_options ? RefuseInOldDump(catalog, "the options SET and INHERIT of memberships")
                     : Status::Ok();
}

}  // namespace helios::compute
