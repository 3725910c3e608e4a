// Who is subject to the policies of a table.
#pragma once

#include <set>

#include "common/catalog/policy.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// Whether the table's policies decide what the role sees and writes. They do not for superusers and
// roles with BYPASSRLS, nor for the owner, unless the table says FORCE. A role that is gone has no
// such rights.
bool IsRestricted(const Snapshot& snapshot, const Table& table, Oid role);

// Whether the policy is for one of the roles, those of one user (RolesOf).
bool IsFor(const Policy& policy, const std::set<Oid>& roles);

}  // namespace helios::catalog
