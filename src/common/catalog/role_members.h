// Whose rights a role has.
#pragma once

#include <set>

#include "common/catalog/snapshot.h"

namespace helios::catalog {

// The role itself and those that it is a member of, directly or through others. `inherited_only`:
// without those behind a role that does not inherit. The owner of the database is a member of
// pg_database_owner.
std::set<Oid> RolesOf(const Snapshot& snapshot, Oid role, bool inherited_only);

}  // namespace helios::catalog
