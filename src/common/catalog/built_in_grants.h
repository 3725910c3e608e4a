#pragma once

#include <span>

#include "common/catalog/acl.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

// Rights on what the server brings and no record describes: functions, languages, tablespaces,
// settings, system tables. Only what GRANT and REVOKE have changed is kept, among the default
// privileges of a database's record, where `role` is then the OID of the thing.
namespace helios::catalog {

// Kinds of things, by the letter of such an entry.
enum class BuiltIn : char { kFunction = 'F', kLanguage = 'L', kTablespace = 'B', kSetting = 'P' };

// The record that keeps them: rights on functions and languages hold in one database, the others in
// all. Null only in snapshots without databases.
const Database* GrantsRecord(const Snapshot& snapshot, BuiltIn kind);
// What was granted on the thing; null: nothing was changed.
const Acl* FindGrants(const Snapshot& snapshot, BuiltIn kind, Oid oid);
// Whether the entry is one of those above, and no default privileges.
bool IsOfBuiltIn(const DefaultPrivileges& entry);
// Whether it holds in all databases.
bool IsOfAllDatabases(const DefaultPrivileges& entry);

// The functions that are not for everybody to begin with, ascending.
std::span<const Oid> ClosedFunctions();
bool IsClosedFunction(Oid function);
// Whether its rows are for superusers and members of pg_read_all_data alone.
bool IsClosed(const SystemTable& table);

}  // namespace helios::catalog
