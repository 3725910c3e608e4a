#pragma once

#include <memory>
#include <string>

#include "common/catalog/built_in_grants.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"

// Rights on functions, languages, tablespaces and settings that the server brings
// (common/catalog/built_in_grants.h), and on system tables.
namespace helios::compute {

// The privileges that such a thing knows. Of a setting, SET is kept as USAGE and ALTER SYSTEM as
// CREATE.
catalog::PrivilegeMask AllPrivileges(catalog::BuiltIn kind);
// What it begins with, before anybody grants or revokes.
catalog::Acl FirstAcl(catalog::BuiltIn kind, Oid oid);
// The thing as an object with its acl, for those who ask about rights.
catalog::Extension AsObject(const catalog::Snapshot& snapshot, catalog::BuiltIn kind, Oid oid,
                            std::string name = "");
bool HasPrivilege(const catalog::Snapshot& snapshot, Oid role, catalog::BuiltIn kind, Oid oid,
                  catalog::Privilege privilege, bool with_grant = false);

// The language or tablespace of this name; kInvalidOid: there is none.
Oid FindBuiltIn(const EngineOptions& options, catalog::BuiltIn kind, std::string_view name);
// Settings have no OIDs but these, made from their names.
Oid OidOfSetting(std::string_view name);
// Whether the current role may change a setting that only superusers may change otherwise.
bool MaySetAll(SessionCatalog& catalog, std::string_view setting);

bool MayRead(const catalog::Snapshot& snapshot, Oid role, const catalog::SystemTable& table);
// 42501 unless `role` may call the function.
Status RequireBuiltInCall(const catalog::CatalogTypeLookup& lookup, Oid role, Oid function);
// 42501 unless `role` has a privilege that a plan needs on what has no record.
Status CheckBuiltIn(SessionCatalog& catalog, Oid role, const sql::plan::PrivilegeNeed& need);

}  // namespace helios::compute
