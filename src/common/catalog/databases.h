// Databases with fixed OIDs, and what all databases have in common.
#pragma once

#include "common/catalog/object_kinds.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// As in PostgreSQL. The first database of a data directory is kHeliosDatabase.
inline constexpr Oid kTemplate1Database = 1;
inline constexpr Oid kTemplate0Database = 4;  // Always there: it cannot be dropped.
inline constexpr Oid kPostgresDatabase = 5;

// Roles and databases: the same objects stand in the snapshots of all databases.
inline bool IsShared(const Object& object) { return TraitsOf(object.kind()).is_shared; }

// The record that holds what is said for all databases: settings of all roles, and rights on
// tablespaces and parameters. Null only in snapshots without databases.
inline const Database* CommonRecord(const Snapshot& snapshot) {
  const Database* const common = snapshot.FindDatabase(kTemplate0Database);
  // A follower may show a directory of a release with one database.
  return common != nullptr ? common : snapshot.FindDatabase(snapshot.database());
}

}  // namespace helios::catalog
