// CREATE, ALTER and DROP ROLE, and GRANT of a role.

#include <algorithm>
#include <set>

#include "common/base/error_reasons.h"
#include "common/catalog/built_in_grants.h"
#include "common/catalog/databases.h"
#include "common/catalog/names.h"
#include "common/catalog/policy.h"
#include "common/types/io.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/large_objects.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/password.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/notices.h"
#include "query/session/session_catalog.h"
#include "query/session/settings/postgresql_version.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

namespace {

using catalog::Role;

Status Denied(std::string_view message) {
  return Error(ErrorCode::kInsufficientPrivilege).Message("{}", message);
}

const Role& Self(SessionCatalog& catalog, const DdlEditor& editor) {
  return RoleOrNobody(editor.current(), catalog.role());
}

bool MayCreateRoles(SessionCatalog& catalog, const DdlEditor& editor) {
  return catalog.state().IsSuperuser() || Self(catalog, editor).create_role;
}

Status CheckRoleName(const std::string& name) {
  if (name == "public" || name == "none") {
    return Error(ErrorCode::kReservedName).Message("role name \"{}\" is reserved", name);
  }
  if (!name.starts_with("pg_")) return Status::Ok();
  return Error(ErrorCode::kReservedName)
      .Message("role name \"{}\" is reserved", name)
      .Detail("Role names starting with \"pg_\" are reserved.");
}

Status CheckNoRepeats(const std::vector<ast::Option>& options) {
  std::set<std::string> seen;
  for (const ast::Option& option : options) {
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError)
          .Message("conflicting or redundant options")
          .Position(option.location < 0 ? 0 : option.location + 1);
    }
  }
  return Status::Ok();
}

const ast::Option* FindOption(const std::vector<ast::Option>& options, std::string_view name) {
  for (const ast::Option& option : options) {
    if (option.name == name) return &option;
  }
  return nullptr;
}

bool IsMembership(const ast::Option& option) {
  return option.name == "rolemembers" || option.name == "adminmembers" ||
         option.name == "addroleto";
}

Status SetPassword(SessionCatalog& catalog, const ast::Option& option, Role* role) {
  role->password.clear();
  if (option.value_kind == ast::OptionValueKind::kNone) return Status::Ok();
  if (option.text.empty()) {
    catalog.state().SendNotice(Notice::Severity::kNotice, "00000",
                               "empty string is not a valid login password, clearing password");
    return Status::Ok();
  }
  const bool is_md5 = option.text.size() == 35 && option.text.starts_with("md5") &&
                      option.text.find_first_not_of("0123456789abcdef", 3) == std::string::npos;
  if (is_md5) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("MD5-encrypted passwords are not supported")
        .Hint("Give the password itself or a SCRAM-SHA-256 verifier.");
  }
  const bool with_native_key = catalog.state().settings().Bool("mysql_native_passwords");
  role->password = ParseScramVerifier(option.text).has_value()
                       ? option.text
                       : MakeScramVerifier(option.text, with_native_key);
  return Status::Ok();
}

Status ApplyOption(SessionCatalog& catalog, const ast::Option& option, Role* role) {
  if (option.name == "password") return SetPassword(catalog, option, role);
  if (option.name == "superuser") role->superuser = option.boolean;
  if (option.name == "inherit") role->inherit = option.boolean;
  if (option.name == "createrole") role->create_role = option.boolean;
  if (option.name == "createdb") role->create_db = option.boolean;
  if (option.name == "canlogin") role->can_login = option.boolean;
  if (option.name == "isreplication") role->replication = option.boolean;
  if (option.name == "bypassrls") role->bypass_rls = option.boolean;
  if (option.name == "connectionlimit") {
    if (option.integer < -1 || option.integer > INT32_MAX) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("invalid connection limit: {}", option.integer);
    }
    role->connection_limit = static_cast<int32_t>(option.integer);
  }
  if (option.name == "validUntil") {
    role->valid_until_us.reset();
    if (option.value_kind == ast::OptionValueKind::kNone) return Status::Ok();
    HELIOS_TRY(const Value value, ParseTextValue({type_oid::kTimestamptz}, option.text,
                                                 catalog.state().settings().text_format()));
    role->valid_until_us = value.As<int64_t>();
  }
  if (option.name == "sysid") {
    catalog.state().SendNotice(Notice::Severity::kNotice, "00000",
                               "SYSID can no longer be specified");
  }
  return Status::Ok();
}

Result<std::vector<Oid>> RolesNamed(const DdlEditor& editor, const ast::NameList& names) {
  std::vector<Oid> oids;
  for (const std::string& name : names) {
    const Role* role = editor.current().FindRole(name);
    if (role == nullptr) {
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownRole)
          .Message("role \"{}\" does not exist", name);
    }
    oids.push_back(role->oid);
  }
  return oids;
}

Result<std::vector<Oid>> RolesNamed(SessionCatalog& catalog,
                                    const std::vector<ast::RoleName>& names) {
  std::vector<Oid> oids;
  for (const ast::RoleName& name : names) {
    HELIOS_TRY(const Role* role, FindRoleByName(catalog, name));
    oids.push_back(role->oid);
  }
  return oids;
}

Status RequireOwnCreateDb(SessionCatalog& catalog) {
  if (!IsVersion18(catalog.state().settings()) ||
      RoleOrNobody(*catalog.Current(), catalog.role()).create_db)
    return Status::Ok();
  return Denied("only roles with the CREATEDB attribute may give it or take it");
}

Status CheckCreation(SessionCatalog& catalog, const DdlEditor& editor, const Role& role) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (role.superuser) return Denied("must be superuser to create superusers");
  if (role.replication) return Denied("must be superuser to create replication users");
  if (role.bypass_rls) return Denied("must be superuser to create bypassrls users");
  if (!Self(catalog, editor).create_role) return Denied("permission denied to create role");
  return role.create_db ? RequireOwnCreateDb(catalog) : Status::Ok();
}

Status CheckAlteration(SessionCatalog& catalog, const Role& role,
                       const std::vector<ast::Option>& options) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (role.superuser || FindOption(options, "superuser") != nullptr) {
    return Denied("must be superuser to alter superuser roles or change superuser attribute");
  }
  if (role.replication || FindOption(options, "isreplication") != nullptr) {
    return Denied("must be superuser to alter replication roles or change replication attribute");
  }
  if (FindOption(options, "bypassrls") != nullptr) {
    return Denied("must be superuser to change bypassrls attribute");
  }
  if (FindOption(options, "createdb") != nullptr) HELIOS_TRY(RequireOwnCreateDb(catalog));
  if (MayManageRole(catalog, role.oid)) return Status::Ok();
  // Everybody may change the own password.
  const bool only_password =
      std::all_of(options.begin(), options.end(),
                  [](const ast::Option& option) { return option.name == "password"; });
  if (only_password && role.oid == catalog.role()) return Status::Ok();
  return Denied("permission denied");
}

// What keeps a role from being dropped among default privileges and rights on what has no record,
// one item for each.
// Whether default privileges, or rights on what has no record, are those of the database that the
// snapshot shows, or of all.
bool BelongsTo(const catalog::Snapshot& snapshot, const catalog::Object& object,
               const catalog::DefaultPrivileges& entry) {
  return object.kind() != catalog::ObjectKind::kDatabase || object.oid == snapshot.database() ||
         catalog::IsOfAllDatabases(entry);
}

std::vector<std::string> HoldingsInDefaults(SessionCatalog& catalog,
                                            const catalog::Snapshot& snapshot,
                                            const catalog::Object& object, Oid role) {
  std::vector<std::string> items;
  const auto* defaults = DefaultsOf(object);
  if (defaults == nullptr) return items;
  for (const catalog::DefaultPrivileges& entry : *defaults) {
    if (!BelongsTo(snapshot, object, entry)) continue;
    const bool is_named = AclNames(entry.acl, role);
    if (catalog::IsOfBuiltIn(entry)) {
      const auto name = catalog.Lookup().NameOf(type_oid::kRegprocedure, entry.role);
      if (is_named) items.push_back("privileges for " + (name ? "function " + *name : "a setting"));
      continue;
    }
    if (entry.role != role && !is_named) continue;
    std::string_view kind = "relations";
    if (entry.object_type == 'S') kind = "sequences";
    if (entry.object_type == 'f') kind = "functions";
    if (entry.object_type == 'T') kind = "types";
    if (entry.object_type == 'n') kind = "schemas";
    const bool is_here = object.kind() == catalog::ObjectKind::kSchema;
    items.push_back(fmt::format("{} default privileges on new {} belonging to role {}{}",
                                entry.role == role ? "owner of" : "privileges for", kind,
                                RoleOrNobody(snapshot, entry.role).name,
                                is_here ? " in schema " + object.name : ""));
  }
  return items;
}

// What keeps a role from being dropped, a line each.
std::string Holdings(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid role) {
  std::string lines;
  const auto add = [&lines](const std::string& line) {
    lines += (lines.empty() ? "" : "\n") + line;
  };
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() == catalog::ObjectKind::kRole) continue;
    if (object->owner == role) {
      // Indexes and owned sequences follow their tables.
      if (object->kind() == catalog::ObjectKind::kIndex) continue;
      add("owner of " + DescribeObject(catalog, *object));
    } else if (AclNames(object->acl, role)) {
      add("privileges for " + DescribeObject(catalog, *object));
    }
    for (const std::string& item : HoldingsInDefaults(catalog, snapshot, *object, role)) add(item);
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    for (const catalog::Policy& policy : static_cast<const catalog::Table&>(*object).policies) {
      if (std::ranges::count(policy.roles, role) == 0) continue;
      add(fmt::format("target of policy {} on {}", policy.name, DescribeObject(catalog, *object)));
    }
    for (const catalog::Column& column : static_cast<const catalog::Table&>(*object).columns) {
      if (column.dropped || object->owner == role || !AclNames(column.acl, role)) continue;
      add(fmt::format("privileges for column {} of {}", column.name,
                      DescribeObject(catalog, *object)));
    }
  }
  return lines;
}

// How many default privileges, and rights on what has no record, an object of the snapshot keeps
// for the role. Those that hold in all databases count nowhere else.
size_t CountInDefaults(const catalog::Snapshot& snapshot, const catalog::Object& object, Oid role) {
  const auto* defaults = DefaultsOf(object);
  if (defaults == nullptr) return 0;
  return std::ranges::count_if(*defaults, [&](const catalog::DefaultPrivileges& entry) {
    if (!BelongsTo(snapshot, object, entry) || catalog::IsOfAllDatabases(entry)) return false;
    return (!catalog::IsOfBuiltIn(entry) && entry.role == role) || AclNames(entry.acl, role);
  });
}

// How many things of a database keep the role from being dropped. Roles and databases apart.
size_t CountHoldings(const catalog::Snapshot& snapshot, Oid role) {
  size_t count = 0;
  for (const auto& [oid, object] : snapshot.objects()) {
    count += CountInDefaults(snapshot, *object, role);
    if (catalog::IsShared(*object) || object->kind() == catalog::ObjectKind::kIndex) continue;
    if (object->owner == role || AclNames(object->acl, role)) ++count;
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    count += std::ranges::count_if(table.policies, [role](const catalog::Policy& policy) {
      return std::ranges::count(policy.roles, role) > 0;
    });
    if (table.owner == role) continue;
    count += std::ranges::count_if(table.columns, [role](const catalog::Column& column) {
      return !column.dropped && AclNames(column.acl, role);
    });
  }
  return count;
}

// The same for each other database, as PostgreSQL says it.
Result<std::vector<std::string>> HoldingsElsewhere(SessionCatalog& catalog, Oid role) {
  std::vector<std::string> lines;
  const std::shared_ptr<const Catalogs> catalogs = catalog.state().core().catalog.Newest();
  for (const auto& [database, snapshot] : catalogs->databases) {
    if (database == catalog.state().database_oid()) continue;
    HELIOS_TRY(size_t count, CountLargeObjectHoldings(catalog, database, role));
    count += CountHoldings(*snapshot, role);
    if (count == 0) continue;
    lines.push_back(fmt::format("{} object{} in database {}", count, count == 1 ? "" : "s",
                                snapshot->FindDatabase(database)->name));
  }
  return lines;
}

// Settings that databases keep for the role go with it.
void ForgetSettings(DdlEditor& editor, Oid role) {
  std::vector<Oid> databases;
  for (const auto& [oid, object] : editor.current().objects()) {
    if (object->kind() != catalog::ObjectKind::kDatabase) continue;
    const auto& database = static_cast<const catalog::Database&>(*object);
    if (!SettingsFor(database, ForRole(role)).empty()) databases.push_back(oid);
  }
  for (const Oid oid : databases) {
    auto database = editor.Copy<catalog::Database>(oid);
    SetSettingsFor(database.get(), ForRole(role), {});
    editor.Put(std::move(database));
  }
}

Status DropOne(SessionCatalog& catalog, DdlEditor& editor, const Role& role) {
  if (role.oid == catalog.role()) {
    return Error(ErrorCode::kObjectInUse).Message("current user cannot be dropped");
  }
  if (role.oid == catalog.state().session_role()) {
    return Error(ErrorCode::kObjectInUse).Message("session user cannot be dropped");
  }
  if (role.superuser && !catalog.state().IsSuperuser()) {
    return Denied("must be superuser to drop superusers");
  }
  if (!catalog.state().IsSuperuser() && !MayManageRole(catalog, role.oid))
    return Denied("permission denied to drop role");
  if (role.oid == catalog::kBootstrapRole || IsPredefined(role.oid)) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop role {} because it is required by the database system", role.name);
  }
  HELIOS_TRY(RequireAuditStays(catalog.state(), editor.current(), role.oid));
  std::string holdings = Holdings(catalog, editor.current(), role.oid);
  HELIOS_TRY(const std::vector<std::string> objects, LargeObjectHoldings(catalog, role.oid));
  HELIOS_TRY(const std::vector<std::string> elsewhere, HoldingsElsewhere(catalog, role.oid));
  for (const auto* lines : {&objects, &elsewhere}) {
    for (const std::string& line : *lines) holdings += (holdings.empty() ? "" : "\n") + line;
  }
  if (!holdings.empty()) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("role \"{}\" cannot be dropped because some objects depend on it", role.name)
        .Detail("{}", holdings);
  }
  std::vector<Oid> members;
  for (const auto& [oid, object] : editor.current().objects()) {
    if (object->kind() != catalog::ObjectKind::kRole) continue;
    const auto& groups = static_cast<const Role&>(*object).member_of;
    if (std::find(groups.begin(), groups.end(), role.oid) != groups.end()) members.push_back(oid);
  }
  const Oid dropped = role.oid;
  for (const Oid member : members) {
    auto copy = editor.Copy<Role>(member);
    ForgetGroup(dropped, copy.get());
    editor.Put(std::move(copy));
  }
  ForgetSettings(editor, dropped);
  editor.Remove(dropped);
  return Status::Ok();
}

}  // namespace

Status RunCreateRole(SessionCatalog& catalog, const ast::CreateRoleStatement& statement) {
  HELIOS_TRY(CheckNoRepeats(statement.options));
  DdlEditor editor(catalog);
  auto role = std::make_shared<Role>();
  role->name = statement.name;
  role->can_login = statement.form == ast::RoleForm::kUser;
  for (const ast::Option& option : statement.options) {
    HELIOS_TRY(ApplyOption(catalog, option, role.get()));
  }
  HELIOS_TRY(CheckCreation(catalog, editor, *role));
  HELIOS_TRY(CheckRoleName(role->name));
  if (editor.current().FindRole(role->name) != nullptr) {
    if (statement.if_not_exists) return Status::Ok();
    return Error(ErrorCode::kDuplicateObject, ErrorReason::kDuplicateRole)
        .Message("role \"{}\" already exists", role->name);
  }
  HELIOS_TRY(role->oid, catalog.NewOid());
  const Oid oid = role->oid;
  editor.Put(std::move(role));
  if (IsVersion18(catalog.state().settings()) && !catalog.state().IsSuperuser()) {
    // The creator manages the role. It gets the role's rights only if it has asked for them.
    HELIOS_TRY(const std::vector<std::string> wanted,
               catalog::ParseNameList(catalog.state().settings().Raw("createrole_self_grant")));
    auto creator = editor.Copy<Role>(catalog.role());
    creator->member_of.push_back(oid);
    creator->admin_of.push_back(oid);
    if (std::ranges::count(wanted, "set") == 0) creator->cannot_set.push_back(oid);
    creator->inherits_from[oid] = std::ranges::count(wanted, "inherit") > 0;
    editor.Put(std::move(creator));
  }
  for (const ast::Option& option : statement.options) {
    if (!IsMembership(option)) continue;
    HELIOS_TRY(const std::vector<Oid> others, RolesNamed(editor, option.list));
    if (option.name != "addroleto") {
      HELIOS_TRY(AddMembers(catalog, editor, oid, others, option.name == "adminmembers"));
      continue;
    }
    for (const Oid group : others) HELIOS_TRY(AddMembers(catalog, editor, group, {oid}, false));
  }
  editor.Save();
  return Status::Ok();
}

Status RequireMaySetPassword(SessionCatalog& catalog, const Role& role) {
  HELIOS_TRY(RefuseReserved(role, "Cannot alter reserved roles."));
  std::vector<ast::Option> options(1);
  options.front().name = "password";
  return CheckAlteration(catalog, role, options);
}

Status RunAlterRole(SessionCatalog& catalog, const ast::AlterRoleStatement& statement) {
  HELIOS_TRY(CheckNoRepeats(statement.options));
  if (statement.if_exists && !FindRoleByName(catalog, statement.role).ok()) return Status::Ok();
  HELIOS_TRY(const Role* found, FindRoleByName(catalog, statement.role));
  HELIOS_TRY(RefuseReserved(*found, "Cannot alter reserved roles."));
  DdlEditor editor(catalog);
  const Oid oid = found->oid;
  HELIOS_TRY(CheckAlteration(catalog, *found, statement.options));
  auto role = editor.Copy<Role>(oid);
  for (const ast::Option& option : statement.options) {
    HELIOS_TRY(ApplyOption(catalog, option, role.get()));
  }
  // At 18 the attribute is only the default of new memberships.
  if (role->inherit != found->inherit && IsVersion18(catalog.state().settings())) {
    for (const Oid group : role->member_of) role->inherits_from.try_emplace(group, found->inherit);
  }
  if (oid == catalog::kBootstrapRole && !role->superuser) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("permission denied to alter role")
        .Detail("The bootstrap user must have the SUPERUSER attribute.");
  }
  editor.Put(std::move(role));
  for (const ast::Option& option : statement.options) {
    if (option.name != "rolemembers") continue;
    HELIOS_TRY(const std::vector<Oid> members, RolesNamed(editor, option.list));
    HELIOS_TRY(statement.add_members ? AddMembers(catalog, editor, oid, members, false)
                                     : RemoveMembers(catalog, editor, oid, members, false));
  }
  editor.Save();
  return Status::Ok();
}

Status RunDropRole(SessionCatalog& catalog, const ast::DropRoleStatement& statement) {
  DdlEditor editor(catalog);
  if (!MayCreateRoles(catalog, editor)) return Denied("permission denied to drop role");
  for (const ast::RoleName& name : statement.roles) {
    if (name.role != ast::RoleKind::kNamed) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("cannot use special role specifier in DROP ROLE");
    }
    const Role* role = editor.current().FindRole(name.name);
    if (role != nullptr && FindRoleByName(catalog, name).ok()) {
      HELIOS_TRY(DropOne(catalog, editor, *role));
    } else if (statement.if_exists) {
      catalog.state().SendNotice(
          SkipNotice("00000", Error(ErrorCode::kUndefinedObject, ErrorReason::kNothingToDrop)
                                  .Message("role \"{}\" does not exist", name.name)));
    } else {
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownRole)
          .Message("role \"{}\" does not exist", name.name);
    }
  }
  editor.Save();
  return Status::Ok();
}

Status RunGrantRole(SessionCatalog& catalog, const ast::GrantRoleStatement& statement,
                    UtilityResult*) {
  DdlEditor editor(catalog);
  if (statement.granted_by != nullptr) {
    HELIOS_TRY(const Role* grantor, FindRoleByName(catalog, *statement.granted_by));
    if (grantor->oid != catalog.role() && !catalog.state().IsSuperuser()) {
      return Denied("must be superuser to set grantor");
    }
  }
  HELIOS_TRY(const std::vector<Oid> members, RolesNamed(catalog, statement.grantees));
  HELIOS_TRY(const std::vector<Oid> groups, RolesNamed(editor, statement.roles));
  for (const Oid group : groups) {
    if (!statement.options.empty()) {
      HELIOS_TRY(ChangeMemberships(catalog, editor, group, members, statement));
      continue;
    }
    HELIOS_TRY(statement.grant
                   ? AddMembers(catalog, editor, group, members, statement.admin_option)
                   : RemoveMembers(catalog, editor, group, members, statement.admin_option));
  }
  editor.Save();
  return Status::Ok();
}

namespace {

Status RenameRole(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  ast::RoleName name;
  name.name = statement.object.names.back();
  HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, name));
  if (role->oid == catalog.state().session_role()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("session user cannot be renamed");
  }
  if (role->oid == catalog.role()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("current user cannot be renamed");
  }
  HELIOS_TRY(RefuseReserved(*role, "Role names starting with \"pg_\" are reserved."));
  HELIOS_TRY(
      RequireAuditStays(catalog.state(), *catalog.Current(), role->oid, /*loses_name=*/true));
  const std::string& new_name = statement.new_name;
  if (new_name.starts_with("pg_")) {
    return Error(ErrorCode::kReservedName)
        .Message("role name \"{}\" is reserved", new_name)
        .Detail("Role names starting with \"pg_\" are reserved.");
  }
  DdlEditor editor(catalog);
  if (editor.current().FindRole(new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject, ErrorReason::kDuplicateRole)
        .Message("role \"{}\" already exists", new_name);
  }
  if (!catalog.state().IsSuperuser()) {
    if (role->superuser) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("must be superuser to rename superusers");
    }
    if (!MayManageRole(catalog, role->oid)) {
      return Error(ErrorCode::kInsufficientPrivilege).Message("permission denied to rename role");
    }
  }
  auto copy = editor.Copy<catalog::Role>(role->oid);
  copy->name = new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

Status RequireRoleAdmin(SessionCatalog& catalog, const catalog::Object& object) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (static_cast<const Role&>(object).superuser) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("must be superuser");
  }
  if (MayManageRole(catalog, object.oid)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege).Message("must have CREATEROLE privilege");
}

}  // namespace

constinit const KindActions kRoleActions = {
    .kind = catalog::ObjectKind::kRole,
    .find = FindByName<catalog::ObjectKind::kRole>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kRole>,
    .rename = RenameRole,
    .require_comment_right = RequireRoleAdmin,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
