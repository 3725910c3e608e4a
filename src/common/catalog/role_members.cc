#include "common/catalog/role_members.h"

#include <algorithm>

#include "common/catalog/objects.h"

namespace helios::catalog {

namespace {

void AddRoles(const Snapshot& snapshot, Oid role, bool inherited_only, std::set<Oid>* roles) {
  if (!roles->insert(role).second) return;
  const Role* found = snapshot.FindRole(role);
  if (found == nullptr) return;
  for (const Oid parent : found->member_of) {
    if (!inherited_only || InheritsFrom(*found, parent))
      AddRoles(snapshot, parent, inherited_only, roles);
  }
  if (inherited_only && !found->inherit) return;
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

bool InheritsFrom(const Role& role, Oid group) {
  const auto said = role.inherits_from.find(group);
  return said == role.inherits_from.end() ? role.inherit : said->second;
}

bool MayBecome(const Snapshot& snapshot, Oid role, Oid other) {
  const Role* const owners = snapshot.FindRole("pg_database_owner");
  const Database* const database = snapshot.FindDatabase(snapshot.database());
  if (role != other && owners != nullptr && other == owners->oid && database != nullptr)
    other = database->owner;
  std::set<Oid> seen = {role};
  for (std::vector<Oid> open = {role}; !open.empty();) {
    const Role* const found = snapshot.FindRole(open.back());
    open.pop_back();
    if (found == nullptr) continue;
    for (const Oid group : found->member_of) {
      if (std::ranges::count(found->cannot_set, group) == 0 && seen.insert(group).second)
        open.push_back(group);
    }
  }
  return seen.contains(other);
}

}  // namespace helios::catalog
