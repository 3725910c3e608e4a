#include "query/ddl/privileges/role_edit.h"

#include <algorithm>

#include "common/catalog/built_in_grants.h"
#include "common/catalog/role_members.h"
#include "query/ddl/privileges/acl_edit.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/session_catalog.h"
#include "query/session/settings/postgresql_version.h"

namespace helios::compute {

namespace {

bool Contains(const std::vector<Oid>& list, Oid oid) {
  return std::find(list.begin(), list.end(), oid) != list.end();
}

bool HasAdminOption(const catalog::Snapshot& snapshot, Oid role, Oid group) {
  return std::ranges::any_of(EffectiveRoles(snapshot, role), [&](Oid one) {
    return Contains(RoleOrNobody(snapshot, one).admin_of, group);
  });
}

// Whether the current role may say who is a member of `group`.
Status RequireGroupAdmin(SessionCatalog& catalog, const DdlEditor& editor,
                         const catalog::Role& group) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (group.superuser) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to alter superusers");
  }
  const catalog::Snapshot& snapshot = editor.current();
  if (MayManageRole(catalog, group.oid) || HasAdminOption(snapshot, catalog.role(), group.oid))
    return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must have admin option on role \"{}\"", group.name);
}

void SwapOwnerInAcl(std::optional<catalog::Acl>* acl, Oid before, Oid after) {
  if (!acl->has_value()) return;
  catalog::Acl merged;
  for (catalog::AclEntry entry : **acl) {
    if (entry.grantee == before) entry.grantee = after;
    if (entry.grantor == before) entry.grantor = after;
    const auto same = std::find_if(merged.begin(), merged.end(), [&](const auto& other) {
      return other.grantee == entry.grantee && other.grantor == entry.grantor;
    });
    if (same == merged.end()) {
      merged.push_back(entry);
    } else {
      same->privileges |= entry.privileges;
      same->grantable |= entry.grantable;
    }
  }
  *acl = std::move(merged);
}

}  // namespace

Status AddMembers(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                  const std::vector<Oid>& members, bool admin) {
  if (members.empty()) return Status::Ok();
  if (group == kPgDatabaseOwner || Contains(members, kPgDatabaseOwner)) {
    return Error(ErrorCode::kInvalidGrantOperation)
        .Message("role \"pg_database_owner\" cannot {}",
                 group == kPgDatabaseOwner ? "have explicit members" : "be a member of any role");
  }
  const std::string group_name = editor.current().FindRole(group)->name;
  HELIOS_TRY(RequireGroupAdmin(catalog, editor, *editor.current().FindRole(group)));
  for (const Oid member : members) {
    auto role = editor.Copy<catalog::Role>(member);
    if (IsMemberOf(editor.current(), group, member)) {
      return Error(ErrorCode::kInvalidGrantOperation)
          .Message("role \"{}\" is a member of role \"{}\"", group_name, role->name);
    }
    // What a role's creator has is no membership that could be used.
    if (Contains(role->cannot_set, group) && Contains(role->admin_of, group) &&
        !catalog::InheritsFrom(*role, group)) {
      ForgetGroup(group, role.get());
      role->admin_of.push_back(group);
    }
    if (Contains(role->member_of, group) && (!admin || Contains(role->admin_of, group))) {
      catalog.state().SendNotice(
          Notice::Severity::kNotice, "00000",
          fmt::format("role \"{}\" is already a member of role \"{}\"", role->name, group_name));
      continue;
    }
    if (!Contains(role->member_of, group)) role->member_of.push_back(group);
    if (admin && !Contains(role->admin_of, group)) role->admin_of.push_back(group);
    editor.Put(std::move(role));
  }
  return Status::Ok();
}

Status RemoveMembers(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                     const std::vector<Oid>& members, bool admin_only) {
  if (members.empty()) return Status::Ok();
  const std::string group_name = editor.current().FindRole(group)->name;
  HELIOS_TRY(RequireGroupAdmin(catalog, editor, *editor.current().FindRole(group)));
  for (const Oid member : members) {
    auto role = editor.Copy<catalog::Role>(member);
    if (!Contains(role->member_of, group)) {
      catalog.state().SendNotice(
          Notice::Severity::kWarning, "01000",
          fmt::format("role \"{}\" is not a member of role \"{}\"", role->name, group_name));
      continue;
    }
    HELIOS_TRY(RequireAuditStays(catalog.state(), editor.current(), member));
    std::erase(role->admin_of, group);
    if (!admin_only) ForgetGroup(group, role.get());
    editor.Put(std::move(role));
  }
  return Status::Ok();
}

Status ChangeMemberships(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                         const std::vector<Oid>& members,
                         const sql::ast::GrantRoleStatement& statement) {
  HELIOS_TRY(RequireGroupAdmin(catalog, editor, *editor.current().FindRole(group)));
  for (const Oid member : members) {
    if (!Contains(editor.current().FindRole(member)->member_of, group)) {
      HELIOS_TRY(statement.grant
                     ? AddMembers(catalog, editor, group, {member}, /*admin=*/false)
                     : RemoveMembers(catalog, editor, group, {member}, /*admin_only=*/true));
      if (!statement.grant) continue;
    }
    auto role = editor.Copy<catalog::Role>(member);
    const auto list = [group](std::vector<Oid>& groups, bool is_listed) {
      std::erase(groups, group);
      if (is_listed) groups.push_back(group);
    };
    for (const sql::ast::Option& option : statement.options) {
      if (option.name == "admin") {
        list(role->admin_of, option.boolean);
      } else if (option.name == "set") {
        list(role->cannot_set, !option.boolean);
      } else if (option.name == "inherit") {
        role->inherits_from[group] = option.boolean;
      } else {
        return Error(ErrorCode::kSyntaxError)
            .Message("unrecognized role option \"{}\"", option.name);
      }
    }
    editor.Put(std::move(role));
  }
  return Status::Ok();
}

void ForgetGroup(Oid group, catalog::Role* role) {
  for (auto* list : {&role->member_of, &role->admin_of, &role->cannot_set})
    std::erase(*list, group);
  role->inherits_from.erase(group);
}

bool MayManageRole(SessionCatalog& catalog, Oid role) {
  const auto snapshot = catalog.Current();
  return RoleOrNobody(*snapshot, catalog.role()).create_role &&
         (!IsVersion18(catalog.state().settings()) ||
          HasAdminOption(*snapshot, catalog.role(), role));
}

Status RequireNewOwner(SessionCatalog& catalog, const catalog::Object& object,
                       const catalog::Role& owner) {
  if (catalog.state().IsSuperuser() || object.owner == owner.oid) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (!catalog::MayBecome(*snapshot, catalog.role(), owner.oid)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be member of role \"{}\"", owner.name);
  }
  const catalog::Schema* schema = snapshot->FindSchema(object.schema);
  if (schema == nullptr || schema->oid == catalog.temporary_schema() ||
      HasPrivilege(*snapshot, owner.oid, *schema,
                   static_cast<catalog::PrivilegeMask>(catalog::Privilege::kCreate))) {
    return Status::Ok();
  }
  return PermissionDenied(*schema);
}

void SetOwner(catalog::Object& object, Oid owner) {
  SwapOwnerInAcl(&object.acl, object.owner, owner);
  if (object.kind() == catalog::ObjectKind::kTable) {
    for (catalog::Column& column : static_cast<catalog::Table&>(object).columns) {
      SwapOwnerInAcl(&column.acl, object.owner, owner);
    }
  }
  object.owner = owner;
}

void ChangeOwner(DdlEditor& editor, Oid oid, Oid owner) {
  std::shared_ptr<catalog::Object> object = editor.CopyObject(oid);
  SetOwner(*object, owner);
  editor.Put(std::move(object));
}

void ChangeOwnerWithParts(DdlEditor& editor, Oid oid, Oid owner) {
  ChangeOwner(editor, oid, owner);
  const catalog::Table* table = editor.current().FindTable(oid);
  if (table == nullptr) return;
  std::vector<Oid> parts = table->indexes;
  for (const auto& [other, object] : editor.current().objects()) {
    if (object->kind() == catalog::ObjectKind::kSequence &&
        static_cast<const catalog::Sequence&>(*object).owned_by_table == oid) {
      parts.push_back(other);
    }
  }
  for (const Oid part : parts) ChangeOwner(editor, part, owner);
}

bool AclNames(const std::optional<catalog::Acl>& acl, Oid role) {
  return acl.has_value() && std::any_of(acl->begin(), acl->end(), [role](const auto& entry) {
           return entry.grantee == role || entry.grantor == role;
         });
}

const std::vector<catalog::DefaultPrivileges>* DefaultsOf(const catalog::Object& object) {
  if (object.kind() == catalog::ObjectKind::kSchema) {
    return &static_cast<const catalog::Schema&>(object).default_privileges;
  }
  if (object.kind() == catalog::ObjectKind::kDatabase) {
    return &static_cast<const catalog::Database&>(object).default_privileges;
  }
  return nullptr;
}

bool DefaultsName(const catalog::Object& object, Oid role) {
  const auto* list = DefaultsOf(object);
  return list != nullptr && std::any_of(list->begin(), list->end(), [role](const auto& entry) {
           return entry.role == role || AclNames(entry.acl, role);
         });
}

void EraseFromDefaults(catalog::Object& object, Oid role) {
  const auto* found = DefaultsOf(object);
  if (found == nullptr) return;
  std::vector<catalog::DefaultPrivileges> list = *found;
  std::erase_if(list, [role](const auto& entry) { return entry.role == role; });
  for (catalog::DefaultPrivileges& entry : list) {
    std::erase_if(entry.acl,
                  [role](const catalog::AclEntry& item) { return item.grantee == role; });
  }
  const bool is_schema = object.kind() == catalog::ObjectKind::kSchema;
  std::erase_if(list, [is_schema](const auto& entry) {  // What is as usual again.
    return !catalog::IsOfBuiltIn(entry) &&
           SameAcl(entry.acl, is_schema ? catalog::Acl() : UsualAcl(entry.object_type, entry.role));
  });
  if (is_schema) {
    static_cast<catalog::Schema&>(object).default_privileges = std::move(list);
  } else {
    static_cast<catalog::Database&>(object).default_privileges = std::move(list);
  }
}

void EraseRole(std::optional<catalog::Acl>* acl, Oid role) {
  if (!acl->has_value()) return;
  std::erase_if(**acl, [role](const catalog::AclEntry& entry) {
    return entry.grantee == role || entry.grantor == role;
  });
}

Status RequireGrantOption(SessionCatalog& catalog, const catalog::Object& object) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (catalog.state().IsSuperuser() || !IsOwner(*snapshot, catalog.role(), object) ||
      !RoleOrNobody(*snapshot, object.owner).name.ends_with(".*")) {
    return Status::Ok();
  }
  for (const Oid role : EffectiveRoles(*snapshot, catalog.role())) {
    if (Contains(RoleOrNobody(*snapshot, role).admin_of, object.owner)) return Status::Ok();
  }
  return PermissionDenied(object);
}

}  // namespace helios::compute
