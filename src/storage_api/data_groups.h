#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage_api/layout.h"

namespace helios::hidb {

// Servers that hold rows for the one that runs SQL, as CREATE TABLE … TABLESPACE names them.
struct DataGroup {
  // Belongs to the name for ever, so that the catalog may store it. Never 0: that is the group
  // which runs SQL.
  uint32_t id = 0;
  std::string name;  // "g2"
};

// What each group of a sharded table has of it.
struct ShardedSpaces {
  SpaceId rows = 0;
  std::vector<SpaceId> indexes;
  std::shared_ptr<const ShardMap> shards;
  // Of `indexes`, unique ones that have the whole shard key among their parts. The map leads from
  // the parts to the shard, as if they were a row key. So one group alone keeps them unique.
  std::map<SpaceId, std::shared_ptr<const ShardMap>> values = {};
};

// The data groups of the cluster, and what lies in them.
//
// Thread safety: all calls, from any thread.
class DataGroups {
 public:
  virtual ~DataGroups() = default;
  // By id, also those that cannot be reached now. A later call may return a longer list.
  virtual const std::vector<DataGroup>& List() const = 0;
  // Where a new table lies that nobody has placed. For statements, a group that is not listed
  // belongs to `pg_default`, as group 0 does.
  virtual uint32_t ForNewTable() { return 0; }
  // The groups that the shards of a new table go round. Empty: all lie in group 0.
  virtual std::vector<uint32_t> ForNewShards() {
    std::vector<uint32_t> groups;
    for (const DataGroup& group : List()) groups.push_back(group.id);
    return groups;
  }
  // How many shards a new table has that says nothing of them. 0: it has none.
  virtual uint32_t UsualShardCount() const { return 0; }

  // The rows or entries of these spaces lie in the group. It need not be listed: calls for them
  // then fail with its name. What nobody has placed lies in group 0. Requires: nobody uses them
  // yet.
  virtual void Place(std::span<const SpaceId> spaces, uint32_t group) = 0;
  // The same for sharded tables, whose rows and entries lie in all groups of their maps.
  virtual void PlaceShards(std::span<const ShardedSpaces> tables) = 0;
  // The group that Place has named for the space, or 0. Requires: it has no shards.
  virtual uint32_t Find(SpaceId space) const = 0;
  // All groups that have a part of the space, ascending. One that nobody has placed lies in group
  // 0.
  virtual std::vector<uint32_t> GroupsOf(SpaceId space) const = 0;
  // After the spaces were dropped.
  virtual void Remove(std::span<const SpaceId> spaces) = 0;
};

}  // namespace helios::hidb
