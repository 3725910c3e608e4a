// What the router heeds of tables whose shards move, or have moved since a snapshot
// (docs/adr/0070-rows-move-by-writes.md).
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "cluster/router/internal/divided_writes.h"
#include "cluster/router/space_map.h"
#include "common/base/status.h"
#include "storage_api/groups.h"
#include "storage_api/scan.h"
#include "storage_api/storage_service.h"

namespace helios::router {

// The groups that may have rows of the space now, ascending. SpaceMap::GroupsOf adds those that
// have only old versions.
std::vector<hidb::GroupId> GroupsWithRows(const SpaceMap& spaces, hidb::SpaceId space);

// Whether the snapshot finds each of these rows in the group that has its lock, if anywhere.
bool AreSettled(const hidb::ShardMap& shards, std::span<const std::string> row_keys,
                Timestamp snapshot);

// Whether the rows lie as the planner of the request's steps has assumed. It knows of a move that
// is under way, but not of the age of the snapshot.
bool MayRunSteps(const hidb::ScanRequest& request, const SpaceMap& spaces);

// The rows that a commit takes along to another group count there from now on. Asks the groups that
// they leave. Counts are estimates, so errors are passed over. Requires: `parts` has all groups
// that `writes` reach.
void CountMovedRows(const hidb::WriteSet& writes, const SpaceMap& spaces,
                    const std::function<Result<hidb::StorageService*>(hidb::GroupId)>& find,
                    WriteParts* parts);

}  // namespace helios::router
