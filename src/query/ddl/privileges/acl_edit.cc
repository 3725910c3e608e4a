#include "query/ddl/privileges/acl_edit.h"

#include <algorithm>
#include <tuple>

#include "common/base/ascii.h"
#include "common/catalog/object_kinds.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/name_resolution.h"
#include "query/session/object_types.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

using ast::ObjectType;
using catalog::Acl;
using catalog::AclEntry;
using catalog::ObjectKind;
using catalog::Privilege;
using catalog::PrivilegeMask;

namespace {

struct PrivilegeWord {
  std::string_view word;
  Privilege privilege;
};
constexpr PrivilegeWord kWords[] = {
    {"insert", Privilege::kInsert},       {"select", Privilege::kSelect},
    {"update", Privilege::kUpdate},       {"delete", Privilege::kDelete},
    {"truncate", Privilege::kTruncate},   {"references", Privilege::kReferences},
    {"trigger", Privilege::kTrigger},     {"execute", Privilege::kExecute},
    {"usage", Privilege::kUsage},         {"create", Privilege::kCreate},
    {"temporary", Privilege::kTemporary}, {"temp", Privilege::kTemporary},
    {"connect", Privilege::kConnect},     {"maintain", Privilege::kMaintain},
};

// What only settings know.
constexpr PrivilegeWord kSettingWords[] = {{"set", Privilege::kUsage},
                                           {"alter system", Privilege::kCreate}};

std::string Upper(std::string_view word) {
  std::string upper(word);
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return upper;
}

// Takes privileges that `grantor` gave to `grantee`; what the grantee passed on by a right that is
// lost goes with CASCADE, else 2BP01.
Status RevokeFrom(Acl& acl, Oid owner, Oid grantee, Oid grantor, PrivilegeMask privileges,
                  const AclRequest& request) {
  for (AclEntry& entry : acl) {
    if (entry.grantee != grantee || entry.grantor != grantor) continue;
    entry.grantable &= static_cast<PrivilegeMask>(~privileges);
    if (!request.grant_option) entry.privileges &= static_cast<PrivilegeMask>(~privileges);
  }
  if (grantee == kInvalidOid || grantee == owner) return Status::Ok();
  const auto lost = static_cast<PrivilegeMask>(privileges & ~GrantableBy(acl, grantee));
  std::vector<std::pair<Oid, PrivilegeMask>> dependent;
  for (const AclEntry& entry : acl) {
    if (entry.grantor != grantee || entry.grantee == grantee) continue;
    const auto gone = static_cast<PrivilegeMask>(entry.privileges & lost);
    if (gone != 0) dependent.emplace_back(entry.grantee, gone);
  }
  if (!dependent.empty() && !request.cascade) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("dependent privileges exist")
        .Hint("Use CASCADE to revoke them too.");
  }
  AclRequest whole = request;
  whole.grant_option = false;
  for (const auto& [other, gone] : dependent) {
    HELIOS_TRY(RevokeFrom(acl, owner, other, grantee, gone, whole));
  }
  return Status::Ok();
}

}  // namespace

Result<AclRequest> ReadAclRequest(SessionCatalog& catalog, const ast::GrantStatement& statement) {
  AclRequest request;
  request.grant = statement.grant;
  request.grant_option = statement.grant_option;
  request.cascade = statement.behavior == ast::DropBehavior::kCascade;
  if (statement.granted_by != nullptr) {
    HELIOS_TRY(const catalog::Role* grantor, FindRoleByName(catalog, *statement.granted_by));
    if (grantor->oid != catalog.role()) {
      return Error(ErrorCode::kFeatureNotSupported).Message("grantor must be current user");
    }
  }
  for (const ast::RoleName& name : statement.grantees) {
    if (name.role == ast::RoleKind::kPublic) {
      if (request.grant && request.grant_option) {
        return Error(ErrorCode::kInvalidGrantOperation)
            .Message("grant options can only be granted to roles");
      }
      request.grantees.push_back(kInvalidOid);
      continue;
    }
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, name));
    request.grantees.push_back(role->oid);
  }
  return request;
}

PrivilegeMask PrivilegesOnTables() {
  return AllPrivileges(ObjectKind::kTable) | AllPrivileges(ObjectKind::kSequence);
}

GrantKind GrantKindOf(ObjectType type) {
  switch (type) {
    case ObjectType::kTable:
      return {"relation", PrivilegesOnTables()};
    case ObjectType::kLanguage:
      return {"language", Mask(Privilege::kUsage)};
    case ObjectType::kTablespace:
      return {"tablespace", Mask(Privilege::kCreate)};
    case ObjectType::kLargeObject:
      return {"large object",
              static_cast<PrivilegeMask>(Mask(Privilege::kSelect) | Mask(Privilege::kUpdate))};
    case ObjectType::kParameter:
      return {"parameter", AllPrivileges(catalog::BuiltIn::kSetting)};
    default:
      break;
  }
  const std::optional<ObjectKind> kind = KindOf(type);
  return {AsciiLower(WordOf(type)), kind.has_value() ? AllPrivileges(*kind) : PrivilegeMask{0}};
}

Result<PrivilegeMask> ParsePrivilege(const ast::Privilege& privilege, PrivilegeMask allowed,
                                     std::string_view what) {
  if (privilege.name.empty()) return allowed;
  const auto invalid = [&]() -> Status {
    return Error(ErrorCode::kInvalidGrantOperation)
        .Message("invalid privilege type {} for {}", Upper(privilege.name), what);
  };
  const bool is_setting = what == "parameter";
  for (const PrivilegeWord& word : kSettingWords) {
    if (word.word != privilege.name) continue;
    if (!is_setting) return invalid();
    return Mask(word.privilege);
  }
  for (const PrivilegeWord& word : kWords) {
    if (word.word != privilege.name) continue;
    if (is_setting || (allowed & Mask(word.privilege)) == 0) return invalid();
    return Mask(word.privilege);
  }
  return Error(ErrorCode::kSyntaxError)
      .Message("unrecognized privilege type \"{}\"", privilege.name);
}

AclEntry& EntryOf(Acl& acl, Oid grantee, Oid grantor) {
  for (AclEntry& entry : acl) {
    if (entry.grantee == grantee && entry.grantor == grantor) return entry;
  }
  acl.push_back({grantee, grantor, 0, 0});
  return acl.back();
}

PrivilegeMask GrantableBy(const Acl& acl, Oid role) {
  PrivilegeMask mask = 0;
  for (const AclEntry& entry : acl) {
    if (entry.grantee == role) mask |= entry.grantable;
  }
  return mask;
}

Status ChangeAcl(Acl& acl, Oid owner, Oid grantor, PrivilegeMask privileges,
                 const AclRequest& request) {
  for (const Oid grantee : request.grantees) {
    if (request.grant) {
      AclEntry& entry = EntryOf(acl, grantee, grantor);
      entry.privileges |= privileges;
      if (request.grant_option && grantee != owner) entry.grantable |= privileges;
    } else {
      HELIOS_TRY(RevokeFrom(acl, owner, grantee, grantor, privileges, request));
    }
  }
  std::erase_if(acl, [](const AclEntry& entry) { return entry.privileges == 0; });
  return Status::Ok();
}

Acl UsualAcl(char object_type, Oid owner) {
  const auto* const kind =
      std::ranges::find(catalog::kObjectKinds, object_type, &catalog::KindTraits::default_acl);
  return kind == catalog::kObjectKinds.end() ? Acl() : DefaultAcl(kind->kind, owner);
}

void SortAcl(Acl* acl) {
  std::sort(acl->begin(), acl->end(), [](const AclEntry& a, const AclEntry& b) {
    return std::tie(a.grantee, a.grantor) < std::tie(b.grantee, b.grantor);
  });
}

bool SameAcl(Acl a, Acl b) {
  SortAcl(&a);
  SortAcl(&b);
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    return std::tie(x.grantee, x.grantor, x.privileges, x.grantable) ==
           std::tie(y.grantee, y.grantor, y.privileges, y.grantable);
  });
}

}  // namespace helios::compute
