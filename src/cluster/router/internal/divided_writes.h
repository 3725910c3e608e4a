#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>

#include "cluster/router/space_map.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "storage_api/groups.h"
#include "storage_api/write_set.h"

namespace helios::router {

// Of each sharded table, how many writes to its rows lie in each group.
using WriteCounts = std::map<hidb::SpaceId, std::map<hidb::GroupId, uint64_t>>;
// Write sets by group.
using WriteParts = std::map<hidb::GroupId, std::unique_ptr<hidb::WriteSet>>;

// Those with buffered writes, which are added to `counts`. Requires, as the others: no concurrent
// writer.
std::set<hidb::GroupId> WrittenGroups(const hidb::WriteSet& writes, const SpaceMap& spaces,
                                      WriteCounts* counts);

// Adds the final writes to the parts of their groups, for a commit. The groups of a sharded table
// share its change of the row count in proportion to `counts`. 53200 from a tracker. Requires: each
// of WrittenGroups has a part.
Status DivideFinal(const hidb::WriteSet& writes, const SpaceMap& spaces, const WriteCounts& counts,
                   WriteParts* parts);
// The same for the buffered writes with their commands, for staging.
Status DivideBuffered(const hidb::WriteSet& writes, const SpaceMap& spaces, WriteParts* parts);

}  // namespace helios::router
