#include "query/session/access/built_ins.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/base/hash.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/known_tablespaces.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

using catalog::BuiltIn;
using catalog::Privilege;
using catalog::PrivilegeMask;

namespace {

constexpr PrivilegeMask Mask(Privilege privilege) { return static_cast<PrivilegeMask>(privilege); }

}  // namespace

catalog::Acl FirstAcl(BuiltIn kind, Oid oid) {
  constexpr Oid kOwner = catalog::kBootstrapRole;
  const PrivilegeMask all = AllPrivileges(kind);
  const bool is_open =
      kind == BuiltIn::kLanguage || (kind == BuiltIn::kFunction && !catalog::IsClosedFunction(oid));
  catalog::Acl acl;
  if (is_open) acl.push_back({kInvalidOid, kOwner, all, 0});
  acl.push_back({kOwner, kOwner, all, 0});
  if (kind != BuiltIn::kFunction) return acl;
  // Directories of the server, and its memory.
  static constexpr Oid kOfMonitors[] = {3353, 3354, 5029, 5030, 5031, 6270, 6271, 6272};
  static constexpr Oid kOfStatistics[] = {2282, 5052};
  if (std::ranges::binary_search(kOfMonitors, oid)) acl.push_back({kPgMonitor, kOwner, all, 0});
  if (std::ranges::binary_search(kOfStatistics, oid)) {
    acl.push_back({kPgReadAllStats, kOwner, all, 0});
  }
  return acl;
}

PrivilegeMask AllPrivileges(BuiltIn kind) {
  switch (kind) {
    case BuiltIn::kFunction:
      return Mask(Privilege::kExecute);
    case BuiltIn::kLanguage:
      return Mask(Privilege::kUsage);
    case BuiltIn::kTablespace:
      return Mask(Privilege::kCreate);
    case BuiltIn::kSetting:
      return Mask(Privilege::kUsage) | Mask(Privilege::kCreate);
  }
  return 0;
}

catalog::Extension AsObject(const catalog::Snapshot& snapshot, BuiltIn kind, Oid oid,
                            std::string name) {
  catalog::Extension object;
  object.oid = oid;
  object.name = std::move(name);
  object.owner = catalog::kBootstrapRole;
  const catalog::Acl* granted = catalog::FindGrants(snapshot, kind, oid);
  object.acl = granted != nullptr ? *granted : FirstAcl(kind, oid);
  return object;
}

bool HasPrivilege(const catalog::Snapshot& snapshot, Oid role, BuiltIn kind, Oid oid,
                  Privilege privilege, bool with_grant) {
  return HasPrivilege(snapshot, role, AsObject(snapshot, kind, oid), Mask(privilege), with_grant);
}

Oid FindBuiltIn(const EngineOptions& options, BuiltIn kind, std::string_view name) {
  if (kind == BuiltIn::kTablespace) {
    const std::optional<Tablespace> tablespace = FindTablespace(options, name);
    return tablespace.has_value() ? tablespace->oid : kInvalidOid;
  }
  struct Known {
    BuiltIn kind;
    std::string_view name;
    Oid oid;
  };
  static constexpr Known kKnown[] = {
      {BuiltIn::kLanguage, "internal", 12},
      {BuiltIn::kLanguage, "c", 13},
      {BuiltIn::kLanguage, "sql", 14},
      {BuiltIn::kLanguage, "plpgsql", 13562},
  };
  for (const Known& known : kKnown) {
    if (known.kind == kind && known.name == name) return known.oid;
  }
  return kInvalidOid;
}

Oid OidOfSetting(std::string_view name) {
  constexpr Oid kFirst = 0x40000000u;
  const SettingDefinition* definition = FindSetting(name);
  const std::string_view known = definition == nullptr ? name : definition->name;
  return kFirst | static_cast<Oid>(HashBytes(known) & 0x0fffffffu);
}

bool MaySetAll(SessionCatalog& catalog, std::string_view setting) {
  return catalog.state().IsSuperuser() ||
         HasPrivilege(*catalog.Current(), catalog.role(), BuiltIn::kSetting, OidOfSetting(setting),
                      Privilege::kUsage);
}

bool MayRead(const catalog::Snapshot& snapshot, Oid role, const catalog::SystemTable& table) {
  return !catalog::IsClosed(table) || HasPredefinedRole(snapshot, role, kPgReadAllData);
}

Status RequireBuiltInCall(const catalog::CatalogTypeLookup& lookup, Oid role, Oid function) {
  if (HasPrivilege(lookup.snapshot(), role, BuiltIn::kFunction, function, Privilege::kExecute)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kRoutineDenied)
      .Message("permission denied for function {}",
               lookup.NameOf(type_oid::kRegproc, function).value_or("?"));
}

Status CheckBuiltIn(SessionCatalog& catalog, Oid role, const sql::plan::PrivilegeNeed& need) {
  if (need.privilege == Privilege::kExecute) {
    return RequireBuiltInCall(catalog.Lookup(), role, need.object);
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::SystemTable* table = snapshot->FindSystemTable(need.object);
  if (table == nullptr || MayRead(*snapshot, role, *table)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kTableDenied)
      .Message("permission denied for {1} {0}", table->name, table->is_view ? "view" : "table");
}

}  // namespace helios::compute
