// ALTER DEFAULT PRIVILEGES, and what new objects get of it.

#include <algorithm>

#include "common/catalog/role_members.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/privileges/acl_edit.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/object_types.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

using ast::ObjectType;
using catalog::Acl;
using catalog::AclEntry;
using catalog::ObjectKind;
using catalog::PrivilegeMask;

// What a kind of object in ALTER DEFAULT PRIVILEGES stands for.
struct DefaultKind {
  char letter;
  PrivilegeMask allowed;
};

Result<DefaultKind> DefaultKindOf(ObjectType type) {
  const std::optional<ObjectKind> kind = KindOf(type);
  const char letter = kind.has_value() ? catalog::TraitsOf(*kind).default_acl : char{0};
  if (letter != 0) return DefaultKind{letter, AllPrivileges(*kind)};
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("default privileges on this kind of object are not supported");
}

const Acl* FindDefaults(const std::vector<catalog::DefaultPrivileges>& list, Oid role,
                        char letter) {
  for (const catalog::DefaultPrivileges& entry : list) {
    if (entry.role == role && entry.object_type == letter) return &entry.acl;
  }
  return nullptr;
}

Status ChangeDefaults(std::vector<catalog::DefaultPrivileges>& list, const DefaultKind& kind,
                      Oid role, PrivilegeMask privileges, const AclRequest& request,
                      const Acl& base) {
  const Acl* present = FindDefaults(list, role, kind.letter);
  Acl acl = present != nullptr ? *present : base;
  HELIOS_TRY(ChangeAcl(acl, role, role, privileges, request));
  SortAcl(&acl);
  std::erase_if(list, [&](const catalog::DefaultPrivileges& entry) {
    return entry.role == role && entry.object_type == kind.letter;
  });
  // What is as without the entry needs none.
  if (!SameAcl(acl, base)) list.push_back({role, kind.letter, std::move(acl)});
  return Status::Ok();
}

// Tables and views have one list of default privileges. `changed`: with the grant in it.
Status CheckFutureKind(SessionCatalog& catalog, const ast::GrantStatement& action, Oid role,
                       const catalog::Schema& changed) {
  using enum ast::GrantStatement::Relations;
  if (!action.grant || action.relations == kAll) return Status::Ok();
  if (action.relations == kTables) {
    catalog.state().SendNotice(Notice::Severity::kWarning, "01000",
                               "a grant on future tables holds for future views too");
    return Status::Ok();
  }
  const Acl* const before =
      FindDefaults(catalog.Current()->FindSchema(changed.oid)->default_privileges, role, 'r');
  const Acl* const after = FindDefaults(changed.default_privileges, role, 'r');
  if (before != nullptr && after != nullptr && SameAcl(*before, *after)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("a grant on future views without the same grant on future tables is not supported")
      .Hint("Grant on ALL VIEWS once they exist.");
}

Result<std::vector<Oid>> DefaultRoles(SessionCatalog& catalog,
                                      const std::vector<ast::RoleName>& names) {
  std::vector<Oid> roles;
  if (names.empty()) {
    HELIOS_TRY(const Oid role, OwnerOfNew(catalog));
    roles.push_back(role);
  }
  for (const ast::RoleName& name : names) {
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, name));
    if (!catalog.state().IsSuperuser() &&
        !catalog::MayBecome(*catalog.Current(), catalog.role(), role->oid) &&
        !EffectiveRoles(*catalog.Current(), catalog.role()).contains(role->oid)) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("must be member of role \"{}\"", role->name);
    }
    roles.push_back(role->oid);
  }
  return roles;
}

}  // namespace

Status RunAlterDefaultPrivileges(SessionCatalog& catalog,
                                 const ast::AlterDefaultPrivilegesStatement& statement) {
  const ast::GrantStatement& action = *statement.action;
  HELIOS_TRY(const DefaultKind kind, DefaultKindOf(action.object_type));
  HELIOS_TRY(const AclRequest request, ReadAclRequest(catalog, action));
  HELIOS_TRY(const std::vector<Oid> roles, DefaultRoles(catalog, statement.roles));
  if (kind.letter == 'n' && !statement.schemas.empty()) {
    return Error(ErrorCode::kInvalidGrantOperation)
        .Message("cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
  }
  PrivilegeMask privileges =
      action.privileges.empty() ? MeantByAll(catalog, kind.allowed, action.grant) : 0;
  for (const ast::Privilege& privilege : action.privileges) {
    if (!privilege.columns.empty()) {
      return Error(ErrorCode::kInvalidGrantOperation)
          .Message("default privileges cannot be set for columns");
    }
    HELIOS_TRY(const PrivilegeMask mask,
               ParsePrivilege(privilege, kind.allowed, GrantKindOf(action.object_type).word));
    privileges |= mask;
  }
  std::vector<Oid> schemas;
  for (const std::string& name : statement.schemas) {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, name));
    HELIOS_TRY(RequireGrantOption(catalog, *schema));
    schemas.push_back(schema->oid);
  }
  // They stand in the record of their schema or database: who changes it beside this waits, as when
  // pg_restore works with several sessions.
  constexpr auto kMode = hidb::TableLockMode::kShareUpdateExclusive;
  for (size_t i = 0; i < schemas.size(); ++i) {
    HELIOS_TRY(catalog.LockRelation(schemas[i], kMode, statement.schemas[i]));
  }
  if (schemas.empty()) {
    HELIOS_TRY(catalog.LockRelation(catalog.state().database_oid(), kMode, catalog.DatabaseName()));
  }
  DdlEditor editor(catalog);
  for (const Oid role : roles) {
    for (const Oid oid : schemas) {
      auto schema = editor.Copy<catalog::Schema>(oid);
      HELIOS_TRY(ChangeDefaults(schema->default_privileges, kind, role, privileges, request, {}));
      HELIOS_TRY(CheckFutureKind(catalog, action, role, *schema));
      editor.Put(std::move(schema));
    }
    if (!schemas.empty()) continue;
    auto database = editor.Copy<catalog::Database>(catalog.state().database_oid());
    HELIOS_TRY(ChangeDefaults(database->default_privileges, kind, role, privileges, request,
                              UsualAcl(kind.letter, role)));
    editor.Put(std::move(database));
  }
  editor.Save();
  return Status::Ok();
}

void ApplyDefaultPrivileges(SessionCatalog& catalog, catalog::Object* object) {
  const char letter = catalog::TraitsOf(object->kind()).default_acl;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Database* database = snapshot->FindDatabase(catalog.state().database_oid());
  const catalog::Schema* schema = snapshot->FindSchema(object->schema);
  const Acl* everywhere = database == nullptr
                              ? nullptr
                              : FindDefaults(database->default_privileges, object->owner, letter);
  // Where a schema is MySQL's database, what its owners grant goes for all that anybody makes.
  const bool is_shared = catalog.state().policy().schemas_own_tables;
  std::vector<const Acl*> here;
  for (size_t i = 0; schema != nullptr && i < schema->default_privileges.size(); ++i) {
    const catalog::DefaultPrivileges& entry = schema->default_privileges[i];
    const bool applies =
        entry.role == object->owner || (is_shared && IsOwner(*snapshot, entry.role, *schema));
    if (applies && entry.object_type == letter) here.push_back(&entry.acl);
  }
  if (everywhere == nullptr && here.empty()) return;
  Acl acl = everywhere == nullptr ? DefaultAcl(object->kind(), object->owner) : *everywhere;
  for (const Acl* const more : here) {
    for (const AclEntry& added : *more) {
      AclEntry& entry = EntryOf(acl, added.grantee, object->owner);
      entry.privileges |= added.privileges;
      entry.grantable |= added.grantable;
    }
  }
  SortAcl(&acl);
  // As in PostgreSQL, an owner from whom all was taken by default still has the usual privileges.
  if (!acl.empty() && !SameAcl(acl, DefaultAcl(object->kind(), object->owner))) {
    object->acl = std::move(acl);
  }
}

}  // namespace helios::compute
