#include "query/session/access/privileges.h"

#include "common/base/error_reasons.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/role_members.h"
#include "common/catalog/routine.h"
#include "query/session/access/predefined_roles.h"

namespace helios::compute {

using catalog::ObjectKind;
using catalog::Privilege;
using catalog::PrivilegeMask;

namespace {

constexpr PrivilegeMask Mask(Privilege privilege) { return static_cast<PrivilegeMask>(privilege); }

struct Letter {
  Privilege privilege;
  char letter;
};
constexpr Letter kLetters[] = {
    {Privilege::kInsert, 'a'},   {Privilege::kSelect, 'r'},    {Privilege::kUpdate, 'w'},
    {Privilege::kDelete, 'd'},   {Privilege::kTruncate, 'D'},  {Privilege::kReferences, 'x'},
    {Privilege::kTrigger, 't'},  {Privilege::kExecute, 'X'},   {Privilege::kUsage, 'U'},
    {Privilege::kCreate, 'C'},   {Privilege::kTemporary, 'T'}, {Privilege::kConnect, 'c'},
    {Privilege::kMaintain, 'm'},
};

// The union of what the acl gives to any of the roles or to everybody.
PrivilegeMask Granted(const catalog::Acl& acl, const std::set<Oid>& roles, bool with_grant) {
  PrivilegeMask granted = 0;
  for (const catalog::AclEntry& entry : acl) {
    if (entry.grantee != kInvalidOid && roles.find(entry.grantee) == roles.end()) continue;
    granted |= with_grant ? entry.grantable : entry.privileges;
  }
  return granted;
}

// What pg_read_all_data and pg_write_all_data give on every object.
PrivilegeMask GivenOnAll(ObjectKind kind, const std::set<Oid>& roles) {
  const bool reads = roles.contains(kPgReadAllData);
  const bool writes = roles.contains(kPgWriteAllData);
  PrivilegeMask given = 0;
  if (kind == ObjectKind::kSchema) return reads || writes ? Mask(Privilege::kUsage) : given;
  if (kind != ObjectKind::kTable && kind != ObjectKind::kSequence) return given;
  if (reads) given |= Mask(Privilege::kSelect);
  if (writes) {
    given |= Mask(Privilege::kInsert) | Mask(Privilege::kUpdate) | Mask(Privilege::kDelete);
  }
  return given;
}

bool IsSuperuser(const catalog::Snapshot& snapshot, Oid role) {
  return RoleOrNobody(snapshot, role).superuser;
}

}  // namespace

const catalog::Role& RoleOrNobody(const catalog::Snapshot& snapshot, Oid role) {
  static const catalog::Role* const nobody = new catalog::Role();
  const catalog::Role* found = snapshot.FindRole(role);
  return found != nullptr ? *found : *nobody;
}

bool IsMemberOf(const catalog::Snapshot& snapshot, Oid role, Oid other) {
  return catalog::RolesOf(snapshot, role, /*inherited_only=*/false).contains(other);
}

std::set<Oid> EffectiveRoles(const catalog::Snapshot& snapshot, Oid role) {
  return catalog::RolesOf(snapshot, role, /*inherited_only=*/true);
}

PrivilegeMask AllPrivileges(ObjectKind kind) {
  // Owners have MAINTAIN whatever their acl says.
  return catalog::TraitsOf(kind).privileges |
         (kind == ObjectKind::kTable ? Mask(Privilege::kMaintain) : 0);
}

catalog::Acl DefaultAcl(ObjectKind kind, Oid owner) {
  const catalog::KindTraits& traits = catalog::TraitsOf(kind);
  catalog::Acl acl;  // PUBLIC comes first, as PostgreSQL shows it.
  if (traits.public_privileges != 0) {
    acl.push_back({kInvalidOid, owner, traits.public_privileges, 0});
  }
  acl.push_back({owner, owner, traits.privileges, 0});
  return acl;
}

bool IsOwner(const catalog::Snapshot& snapshot, Oid role, const catalog::Object& object) {
  if (object.kind() == catalog::ObjectKind::kRule)
    return IsOwner(snapshot, role, *snapshot.Find(catalog::TableOf(object)));
  return IsSuperuser(snapshot, role) || EffectiveRoles(snapshot, role).count(object.owner) > 0;
}

bool HasPrivilege(const catalog::Snapshot& snapshot, Oid role, const catalog::Object& object,
                  PrivilegeMask privileges, bool with_grant) {
  if (IsSuperuser(snapshot, role)) return true;
  const std::set<Oid> roles = EffectiveRoles(snapshot, role);
  if (with_grant && roles.count(object.owner) > 0) return true;
  PrivilegeMask granted =
      Granted(object.acl.has_value() ? *object.acl : DefaultAcl(object.kind(), object.owner), roles,
              with_grant);
  if (!with_grant) granted |= GivenOnAll(object.kind(), roles);
  if (!with_grant && (roles.contains(object.owner) || roles.contains(kPgMaintain)))
    granted |= Mask(Privilege::kMaintain);
  return (granted & privileges) == privileges;
}

bool HasColumnPrivilege(const catalog::Snapshot& snapshot, Oid role, const catalog::Table& table,
                        int16_t column, Privilege privilege) {
  if (HasPrivilege(snapshot, role, table, Mask(privilege))) return true;
  const catalog::Column* found = table.FindColumn(column);
  if (found == nullptr || !found->acl.has_value()) return false;
  return (Granted(*found->acl, EffectiveRoles(snapshot, role), false) & Mask(privilege)) != 0;
}

std::string KindName(const catalog::Object& object) {
  switch (object.kind()) {
    case ObjectKind::kRoutine:
      if (static_cast<const catalog::Routine&>(object).is_aggregate()) return "aggregate";
      return static_cast<const catalog::Routine&>(object).is_procedure() ? "procedure" : "function";
    case ObjectKind::kType:
      return static_cast<const catalog::UserType&>(object).type_kind ==
                     catalog::UserType::TypeKind::kDomain
                 ? "domain"
                 : "type";
    case ObjectKind::kTable:
      switch (static_cast<const catalog::Table&>(object).table_kind) {
        case catalog::TableKind::kView:
          return "view";
        case catalog::TableKind::kMaterializedView:
          return "materialized view";
        case catalog::TableKind::kForeign:
          return "foreign table";
        case catalog::TableKind::kTable:
        case catalog::TableKind::kPartitioned:
          break;
      }
      break;
    default:
      break;
  }
  return std::string(catalog::TraitsOf(object.kind()).name);
}

namespace {
// Where rights are refused, a domain is a type like any other.
std::string RefusedKind(const catalog::Object& object) {
  return object.kind() == ObjectKind::kType ? "type" : KindName(object);
}

ErrorReason ReasonOfDenial(const catalog::Object& object) {
  switch (object.kind()) {
    case ObjectKind::kDatabase:
    case ObjectKind::kSchema:
      return ErrorReason::kPlaceDenied;
    case ObjectKind::kTable:
      return ErrorReason::kTableDenied;
    case ObjectKind::kRoutine:
      return ErrorReason::kRoutineDenied;
    default:
      return ErrorReason::kNone;
  }
}
}  // namespace

Status PermissionDenied(const catalog::Object& object) {
  return Error(ErrorCode::kInsufficientPrivilege, ReasonOfDenial(object))
      .Message("permission denied for {1} {0}", object.name, RefusedKind(object));
}

Status MustBeOwner(const catalog::Object& object) {
  return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kNotOwner)
      .Message("must be owner of {1} {0}", object.name, RefusedKind(object));
}

std::string PrivilegeLetters(PrivilegeMask privileges, PrivilegeMask grantable) {
  std::string letters;
  for (const Letter& letter : kLetters) {
    if ((privileges & Mask(letter.privilege)) == 0) continue;
    letters += letter.letter;
    if ((grantable & Mask(letter.privilege)) != 0) letters += '*';
  }
  return letters;
}

}  // namespace helios::compute
