// Whose rights a role has.
#pragma once

#include <set>

#include "common/catalog/snapshot.h"

namespace helios::catalog {

// The role itself and those that it is a member of, directly or through others. `inherited_only`:
// without those behind a role that does not inherit. The owner of the database is a member of
// pg_database_owner.
std::set<Oid> RolesOf(const Snapshot& snapshot, Oid role, bool inherited_only);

// Whether the role has the rights of a group that it is a direct member of.
bool InheritsFrom(const Role& role, Oid group);
// Whether memberships WITH SET lead from the one role to the other.
bool MayBecome(const Snapshot& snapshot, Oid role, Oid other);

}  // namespace helios::catalog
