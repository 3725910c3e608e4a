#include "common/catalog/row_security.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/catalog/role_members.h"

namespace helios::catalog {

bool IsRestricted(const Snapshot& snapshot, const Table& table, Oid role) {
  if (!table.has_row_security) return false;
  const Role* user = snapshot.FindRole(role);
  if (user != nullptr && (user->superuser || user->bypass_rls)) return false;
  return table.forces_row_security ||
         !RolesOf(snapshot, role, /*inherited_only=*/true).contains(table.owner);
}

bool IsFor(const Policy& policy, const std::set<Oid>& roles) {
  return policy.roles.empty() ||
         std::ranges::any_of(policy.roles, [&roles](Oid role) { return roles.contains(role); });
}

}  // namespace helios::catalog
