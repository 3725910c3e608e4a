#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/scan.h"
#include "storage_api/shards.h"

namespace helios::router {

// What a scan reads in one group.
struct GroupRanges {
  hidb::GroupId group = 0;
  std::vector<hidb::KeyRange> ranges;  // Those of the request that the group may have rows of.
};

// The groups that can have rows which the request wants, ascending: at least one. Where all keys of
// a range share the shard key, only one group gets the range.
std::vector<GroupRanges> ReachOf(const hidb::ScanRequest& request, const hidb::ShardMap& shards);

// The only group that can have rows with keys in the range. None: any group may.
std::optional<hidb::GroupId> GroupOfRows(const hidb::KeyRange& range, const hidb::ShardMap& shards);

}  // namespace helios::router
