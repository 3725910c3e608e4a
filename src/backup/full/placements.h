// Where a catalog says that the data lie, and where they lie once groups are merged.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "common/base/status.h"
#include "storage/node/backups/part_merger.h"
#include "storage_api/storage_service.h"

namespace helios::backup {

// Which groups of a backup become a part of others. No group is on both sides, and group 0 is not
// on the left.
using Merges = std::map<uint32_t, uint32_t>;

inline uint32_t TargetOf(const Merges& merges, uint32_t group) {
  const auto found = merges.find(group);
  return found == merges.end() ? group : found->second;
}

struct Placements {
  // Of tables, indexes and large objects, with the groups that have them before the merges.
  std::map<hidb::SpaceId, storage::MergedSpace> spaces;
  // The catalog after the merges, and what group 0 counts then. It has no names of data yet.
  storage::FirstGroupRecords first;

  // Those that have any of the spaces, and group 0.
  std::set<uint32_t> Groups() const;
};

// XX001: a record cannot be read.
Result<Placements> FindPlacements(const std::vector<hidb::CatalogRecord>& catalog,
                                  const Merges& merges = {});
// Merges all groups that the catalog names into group 0.
Result<Merges> MergesIntoOne(const std::vector<hidb::CatalogRecord>& catalog);

}  // namespace helios::backup
