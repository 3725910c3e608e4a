#include "common/catalog/role_members.h"

#include "common/catalog/objects.h"

namespace helios::catalog {

namespace {

void AddRoles(const Snapshot& snapshot, Oid role, bool inherited_only, std::set<Oid>* roles) {
  if (!roles->insert(role).second) return;
  const Role* found = snapshot.FindRole(role);
  if (found == nullptr || (inherited_only && !found->inherit)) return;
  for (const Oid parent : found->member_of) AddRoles(snapshot, parent, inherited_only, roles);
  const Database* database = snapshot.FindDatabase(snapshot.database());
  if (database == nullptr || database->owner != role) return;
  if (const Role* owners = snapshot.FindRole("pg_database_owner")) {
    AddRoles(snapshot, owners->oid, inherited_only, roles);
  }
}

}  // namespace

std::set<Oid> RolesOf(const Snapshot& snapshot, Oid role, bool inherited_only) {
  std::set<Oid> roles;
  AddRoles(snapshot, role, inherited_only, &roles);
  return roles;
}

}  // namespace helios::catalog
