#include "cluster/router/space_map.h"

#include <set>
#include <utility>

#include "storage_api/outside_values.h"

namespace helios::router {

void SpaceMap::SetList(std::vector<hidb::DataGroup> groups) {
  const sys::MutexLock lock(mutex_);
  if (!lists_.empty() && groups.size() <= lists_.back().size()) return;
  list_.store(&lists_.emplace_back(std::move(groups)));
}

SpaceMap::Home SpaceMap::Locate(hidb::SpaceId space) const {
  if (empty()) return {};
  const std::shared_ptr<const Homes> homes = homes_.load();
  // Values outside their rows lie with them.
  const auto found = homes->find(space & ~hidb::kOutsideBit);
  return found == homes->end() ? Home() : found->second;
}

hidb::GroupId SpaceMap::Find(hidb::SpaceId space) const { return Locate(space).group; }

std::vector<uint32_t> SpaceMap::GroupsOf(hidb::SpaceId space) const {
  const Home home = Locate(space);
  if (home.shards == nullptr) return {home.group};
  const hidb::ShardMap& shards = *home.shards->shards;
  return shards.past_groups.empty() ? shards.Groups() : shards.past_groups;
}

std::vector<hidb::GroupId> SpaceMap::ListUsed() const {
  std::set<hidb::GroupId> used;
  const std::shared_ptr<const Homes> homes = homes_.load();
  for (const auto& [space, home] : *homes) {
    if (home.shards == nullptr) {
      used.insert(home.group);
    } else if (home.shards->has_rows) {
      for (const hidb::GroupId group : home.shards->shards->Groups()) used.insert(group);
    }
  }
  return {used.begin(), used.end()};
}

std::shared_ptr<const ShardedSpace> SpaceMap::FindShards(hidb::SpaceId space) const {
  return Locate(space).shards;
}

template <typename Change>
void SpaceMap::Update(Change change) {
  const sys::MutexLock lock(mutex_);
  auto homes = std::make_shared<Homes>(*homes_.load());
  change(*homes);
  const size_t count = homes->size();
  homes_.store(std::move(homes));
  count_.store(count, std::memory_order_release);
}

void SpaceMap::Place(std::span<const hidb::SpaceId> spaces, hidb::GroupId group) {
  Update([&](Homes& homes) {
    for (const hidb::SpaceId space : spaces) {
      if (group == 0) {
        homes.erase(space);
      } else {
        homes[space] = {group, nullptr};
      }
    }
  });
}

void SpaceMap::PlaceShards(std::span<const hidb::ShardedSpaces> tables) {
  Update([&](Homes& homes) {
    for (const hidb::ShardedSpaces& table : tables) {
      const auto known = homes.find(table.rows);
      const bool is_outdated =
          known != homes.end() && known->second.shards != nullptr &&
          known->second.shards->shards->change_count > table.shards->change_count;
      if (is_outdated) continue;
      const auto make = [&table](bool has_rows, std::shared_ptr<const hidb::ShardMap> values) {
        return std::make_shared<const ShardedSpace>(
            ShardedSpace{table.shards, has_rows, std::move(values)});
      };
      const std::shared_ptr<const ShardedSpace> entries = make(/*has_rows=*/false, nullptr);
      homes[table.rows] = {0, make(/*has_rows=*/true, nullptr)};
      for (const hidb::SpaceId index : table.indexes) homes[index] = {0, entries};
      for (const auto& [index, values] : table.values) {
        homes[index] = {0, make(/*has_rows=*/false, values)};
      }
    }
  });
}

void SpaceMap::PlaceShards(hidb::SpaceId rows, std::span<const hidb::SpaceId> indexes,
                           std::shared_ptr<const hidb::ShardMap> shards) {
  const hidb::ShardedSpaces table{rows, {indexes.begin(), indexes.end()}, std::move(shards), {}};
  PlaceShards({&table, 1});
}

void SpaceMap::Remove(std::span<const hidb::SpaceId> spaces) { Place(spaces, 0); }

}  // namespace helios::router
