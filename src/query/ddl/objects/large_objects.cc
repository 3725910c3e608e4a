#include "query/ddl/objects/large_objects.h"

#include <algorithm>

#include "common/types/io.h"
#include "query/ddl/privileges/acl_edit.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/large_objects/large_objects.h"

namespace helios::compute {

namespace {

using catalog::PrivilegeMask;

constexpr size_t kHoldingsMax = 100;

Result<LargeObject> LockNamed(SessionCatalog& catalog, const ast::ObjectName& name) {
  HELIOS_TRY(const Oid oid, ParseOid(name.names.back()));
  return LargeObjects(catalog.state()).Lock(oid);
}

bool OwnsObject(SessionCatalog& catalog, const LargeObject& object) {
  return IsOwner(*catalog.Current(), catalog.role(), AsObject(object));
}

Status RequireObjectOwner(SessionCatalog& catalog, const LargeObject& object) {
  if (OwnsObject(catalog, object)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be owner of large object {}", object.oid);
}

void GiveTo(Oid owner, LargeObject* object) {
  catalog::Extension thing = AsObject(*object);
  SetOwner(thing, owner);
  if (object->acl.has_value()) object->acl = thing.acl;
  object->owner = owner;
}

// Those of a database that belong to one of the roles, or whose acl names one.
Result<std::vector<LargeObject>> ObjectsOf(SessionCatalog& catalog, Oid database,
                                           const std::vector<Oid>& roles) {
  std::vector<LargeObject> found;
  LargeObjects objects(catalog.state(), database);
  HELIOS_TRY(const LargeObjectView view, objects.NewestView());
  HELIOS_TRY(objects.ForEach(view, [&](const LargeObject& object) {
    const bool is_theirs = std::ranges::any_of(
        roles, [&](Oid role) { return object.owner == role || AclNames(object.acl, role); });
    if (is_theirs) found.push_back(object);
  }));
  return found;
}

bool IsOneOf(Oid role, const std::vector<Oid>& roles) {
  return std::ranges::find(roles, role) != roles.end();
}

// Does the request on one object, as the owner or as a role with grant options.
Status ChangePrivileges(SessionCatalog& catalog, const AclRequest& request, PrivilegeMask wanted,
                        bool is_all, LargeObject* object) {
  catalog::Acl acl = *AsObject(*object).acl;
  Oid grantor = object->owner;
  PrivilegeMask may = wanted;
  if (!OwnsObject(catalog, *object)) {
    const std::set<Oid> roles = EffectiveRoles(*catalog.Current(), catalog.role());
    may = 0;
    bool has_any = false;
    for (const catalog::AclEntry& entry : acl) {
      if (entry.grantee != kInvalidOid && !roles.contains(entry.grantee)) continue;
      has_any = true;
      const auto held = static_cast<PrivilegeMask>(GrantableBy(acl, entry.grantee) & wanted);
      if (held == 0 || may != 0) continue;
      may = held;
      grantor = entry.grantee;
    }
    if (!has_any) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("permission denied for large object {}", object->oid);
    }
  }
  if (may == 0 || (may != wanted && !is_all)) {
    catalog.state().SendNotice(
        Notice::Severity::kWarning, request.grant ? "01007" : "01006",
        fmt::format("{} privileges {} for \"{}\"", may == 0 ? "no" : "not all",
                    request.grant ? "were granted" : "could be revoked", object->oid));
  }
  HELIOS_TRY(ChangeAcl(acl, object->owner, grantor, may, request));
  object->acl = std::move(acl);
  return Status::Ok();
}

}  // namespace

Status AlterLargeObjectOwner(SessionCatalog& catalog, const ast::AlterOwnerStatement& statement) {
  HELIOS_TRY(LargeObject object, LockNamed(catalog, statement.object));
  HELIOS_TRY(const catalog::Role* owner, FindRoleByName(catalog, statement.owner));
  if (object.owner == owner->oid) return Status::Ok();
  HELIOS_TRY(RequireObjectOwner(catalog, object));
  HELIOS_TRY(RequireNewOwner(catalog, AsObject(object), *owner));
  GiveTo(owner->oid, &object);
  return LargeObjects(catalog.state()).Put(object);
}

Status GrantOnLargeObjects(SessionCatalog& catalog, const ast::GrantStatement& statement) {
  HELIOS_TRY(const AclRequest request, ReadAclRequest(catalog, statement));
  const GrantKind kind = GrantKindOf(statement.object_type);
  PrivilegeMask wanted = statement.privileges.empty() ? kind.allowed : 0;
  for (const ast::Privilege& privilege : statement.privileges) {
    if (!privilege.columns.empty()) {
      return Error(ErrorCode::kInvalidGrantOperation)
          .Message("column privileges are only valid for relations");
    }
    HELIOS_TRY(const PrivilegeMask mask, ParsePrivilege(privilege, kind.allowed, kind.word));
    wanted |= mask;
  }
  for (const ast::ObjectName& name : statement.objects) {
    HELIOS_TRY(LargeObject object, LockNamed(catalog, name));
    HELIOS_TRY(ChangePrivileges(catalog, request, wanted, statement.privileges.empty(), &object));
    HELIOS_TRY(LargeObjects(catalog.state()).Put(object));
  }
  return Status::Ok();
}

Status CommentOnLargeObject(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  HELIOS_TRY(LargeObject object, LockNamed(catalog, statement.object));
  HELIOS_TRY(RequireObjectOwner(catalog, object));
  object.comment = statement.is_null ? "" : statement.text;
  return LargeObjects(catalog.state()).Put(object);
}

Status ReassignLargeObjects(SessionCatalog& catalog, const std::vector<Oid>& roles, Oid owner) {
  HELIOS_TRY(const std::vector<LargeObject> found,
             ObjectsOf(catalog, catalog.state().database_oid(), roles));
  LargeObjects objects(catalog.state());
  for (const LargeObject& one : found) {
    if (!IsOneOf(one.owner, roles)) continue;
    HELIOS_TRY(LargeObject object, objects.Lock(one.oid));
    GiveTo(owner, &object);
    HELIOS_TRY(objects.Put(object));
  }
  return Status::Ok();
}

Status DropLargeObjectsOf(SessionCatalog& catalog, const std::vector<Oid>& roles) {
  HELIOS_TRY(const std::vector<LargeObject> found,
             ObjectsOf(catalog, catalog.state().database_oid(), roles));
  LargeObjects objects(catalog.state());
  for (const LargeObject& one : found) {
    HELIOS_TRY(LargeObject object, objects.Lock(one.oid));
    if (IsOneOf(object.owner, roles)) {
      HELIOS_TRY(objects.Drop(object.oid));
      continue;
    }
    for (const Oid role : roles) EraseRole(&object.acl, role);
    HELIOS_TRY(objects.Put(object));
  }
  return Status::Ok();
}

Result<size_t> CountLargeObjectHoldings(SessionCatalog& catalog, Oid database, Oid role) {
  HELIOS_TRY(const std::vector<LargeObject> found, ObjectsOf(catalog, database, {role}));
  return found.size();
}

Result<std::vector<std::string>> LargeObjectHoldings(SessionCatalog& catalog, Oid role) {
  HELIOS_TRY(const std::vector<LargeObject> found,
             ObjectsOf(catalog, catalog.state().database_oid(), {role}));
  std::vector<std::string> lines;
  for (const LargeObject& object : found) {
    if (lines.size() == kHoldingsMax) {
      lines.push_back(fmt::format("and {} other large objects", found.size() - kHoldingsMax));
      break;
    }
    lines.push_back(fmt::format("{} large object {}",
                                object.owner == role ? "owner of" : "privileges for", object.oid));
  }
  return lines;
}

Result<bool> OwnLargeObjects(SessionCatalog& catalog, const std::vector<Oid>& roles) {
  HELIOS_TRY(const std::vector<LargeObject> found,
             ObjectsOf(catalog, catalog.state().database_oid(), roles));
  return std::ranges::any_of(
      found, [&roles](const LargeObject& one) { return IsOneOf(one.owner, roles); });
}

}  // namespace helios::compute
