#pragma once

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "common/sys/mutex.h"
#include "storage_api/data_groups.h"
#include "storage_api/groups.h"
#include "storage_api/layout.h"
#include "storage_api/shards.h"

namespace helios::router {

// A space of a sharded table. All groups of the map have one with this number.
struct ShardedSpace {
  std::shared_ptr<const hidb::ShardMap> shards;
  bool has_rows = false;  // Else the entries of an index.
  // Of a unique index that has the whole shard key among its parts: from the parts to the shard, as
  // if they were a row key. Null: rows with equal parts may lie in any group.
  std::shared_ptr<const hidb::ShardMap> values = nullptr;

  // Leads from a key, or from the parts of an entry, to the only shard that can have it. Null: any
  // may.
  const hidb::ShardMap* keys() const { return has_rows ? shards.get() : values.get(); }
};

// Says which group, or which groups, have the rows of a table, or the entries of an index. What
// nobody has placed lies in group 0.
//
// Thread safety: all calls, from any thread.
class SpaceMap final : public hidb::DataGroups {
 public:
  struct Home {
    hidb::GroupId group = 0;
    std::shared_ptr<const ShardedSpace> shards;  // Null: all lies in `group`.
  };

  explicit SpaceMap(std::vector<hidb::DataGroup> groups = {}) { SetList(std::move(groups)); }

  const std::vector<hidb::DataGroup>& List() const override { return *list_.load(); }
  // Nothing unless it is longer than the list so far: no group ever goes.
  void SetList(std::vector<hidb::DataGroup> groups);
  hidb::GroupId Find(hidb::SpaceId space) const override;
  std::vector<uint32_t> GroupsOf(hidb::SpaceId space) const override;
  // Whether all lies in group 0.
  bool empty() const { return count_.load(std::memory_order_acquire) == 0; }

  // All groups that have a part of a space, ascending. It looks at each space.
  std::vector<hidb::GroupId> ListUsed() const;

  // Both answers with one look.
  Home Locate(hidb::SpaceId space) const;
  // Null: the space has no shards.
  std::shared_ptr<const ShardedSpace> FindShards(hidb::SpaceId space) const;

  void Place(std::span<const hidb::SpaceId> spaces, hidb::GroupId group) override;
  void PlaceShards(std::span<const hidb::ShardedSpaces> tables) override;
  // The same for one table.
  void PlaceShards(hidb::SpaceId rows, std::span<const hidb::SpaceId> indexes,
                   std::shared_ptr<const hidb::ShardMap> shards);
  void Remove(std::span<const hidb::SpaceId> spaces) override;

 private:
  using Homes = std::map<hidb::SpaceId, Home>;
  template <typename Change>
  void Update(Change change);

  std::list<std::vector<hidb::DataGroup>> lists_;  // Each stays for its readers. Under the mutex.
  std::atomic<const std::vector<hidb::DataGroup>*> list_{nullptr};  // The last of them.
  sys::Mutex mutex_;  // Held by the one who makes the next map.
  // Readers share the map that they find: a change makes a new one.
  std::atomic<std::shared_ptr<const Homes>> homes_{std::make_shared<const Homes>()};
  std::atomic<size_t> count_{0};  // Of the entries.
};

}  // namespace helios::router
