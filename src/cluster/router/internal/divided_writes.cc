#include "cluster/router/internal/divided_writes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage_api/outside_values.h"

namespace helios::router {
namespace {

// Says in which groups the writes of one transaction lie. It looks at the map once for each space.
class Places {
 public:
  explicit Places(const SpaceMap& spaces) : spaces_(spaces) {}

  hidb::GroupId Find(hidb::SpaceId space, hidb::Slot slot) {
    const SpaceMap::Home& home = Locate(space);
    return home.shards == nullptr ? home.group : home.shards->shards->NextGroupOfSlot(slot);
  }

  // Adds the write to the part of its group. In a group that its slot leaves, it deletes the key.
  Status Add(hidb::SpaceId space, hidb::Slot slot, std::string_view key,
             const std::optional<std::string>& value, hidb::CommandId command, WriteParts* parts) {
    const hidb::GroupId group = Find(space, slot);
    hidb::WriteSet& to = *parts->at(group);
    HELIOS_TRY(value.has_value() ? to.Put(space, key, *value, command)
                                 : to.Delete(space, key, command));
    const ShardedSpace* const sharded = Locate(space).shards.get();
    if (sharded == nullptr || !sharded->shards->is_moving()) return Status::Ok();
    const hidb::GroupId left = sharded->shards->GroupOfSlot(slot);
    return left == group ? Status::Ok() : parts->at(left)->Delete(space, key, command);
  }

 private:
  const SpaceMap::Home& Locate(hidb::SpaceId space) {
    if (home_ == nullptr || space != space_) {
      const auto [found, is_new] = homes_.try_emplace(space);
      if (is_new) found->second = spaces_.Locate(space);
      home_ = &found->second;
      space_ = space;
    }
    return *home_;
  }

  const SpaceMap& spaces_;
  std::map<hidb::SpaceId, SpaceMap::Home> homes_;
  hidb::SpaceId space_ = 0;
  const SpaceMap::Home* home_ = nullptr;  // Of `space_`.
};

// Each group gets a part of the change that is as large as its part of the writes. The parts add up
// to the whole.
void ShareRowCount(hidb::SpaceId table, int64_t delta, std::map<hidb::GroupId, uint64_t> counts,
                   hidb::CommandId command, WriteParts* parts) {
  // A savepoint may have taken back all that was staged in a group.
  std::erase_if(counts, [parts](const auto& entry) { return !parts->contains(entry.first); });
  uint64_t count_left = 0;
  for (const auto& [group, count] : counts) count_left += count;
  for (const auto& [group, count] : counts) {
    const auto part = static_cast<int64_t>(static_cast<__int128>(delta) * count / count_left);
    parts->at(group)->AddRowCount(table, part, command);
    delta -= part;
    count_left -= count;
  }
}

}  // namespace

std::set<hidb::GroupId> WrittenGroups(const hidb::WriteSet& writes, const SpaceMap& spaces,
                                      WriteCounts* counts) {
  std::set<hidb::GroupId> groups;
  for (const hidb::SpaceId space : writes.Spaces()) {
    const SpaceMap::Home home = spaces.Locate(space);
    if (home.shards == nullptr) {
      groups.insert(home.group);
      continue;
    }
    const hidb::ShardMap& shards = *home.shards->shards;
    if (shards.is_moving()) {
      writes.ForEachSlot(space, [&](hidb::Slot slot) { groups.insert(shards.GroupOfSlot(slot)); });
    }
    const std::vector<hidb::GroupId>& group_of_shard =
        shards.is_moving() ? shards.next_groups : shards.groups;
    std::vector<uint64_t> by_shard(group_of_shard.size(), 0);
    writes.ForEachSlot(space, [&by_shard](hidb::Slot slot) {
      ++by_shard[hidb::ShardOfSlot(slot, static_cast<uint32_t>(by_shard.size()))];
    });
    const bool are_rows = home.shards->has_rows && !hidb::IsOutsideSpace(space);
    for (size_t shard = 0; shard < by_shard.size(); ++shard) {
      if (by_shard[shard] == 0) continue;
      groups.insert(group_of_shard[shard]);
      if (are_rows) (*counts)[space][group_of_shard[shard]] += by_shard[shard];
    }
  }
  return groups;
}

Status DivideFinal(const hidb::WriteSet& writes, const SpaceMap& spaces, const WriteCounts& counts,
                   WriteParts* parts) {
  // A group that prepares may stage its part, which must come behind all that it has staged.
  hidb::CommandId command = 1;
  if (const auto staged = writes.staged(); staged != nullptr) {
    for (const hidb::WriteSet::Staged& one : *staged) command = std::max(command, one.command + 1);
  }
  Places places(spaces);
  Status status;
  writes.ForEachWithSlot([&](hidb::SpaceId space, hidb::Slot slot, std::string_view key,
                             const std::optional<std::string>& value) {
    if (!status.ok()) return;
    status = places.Add(space, slot, key, value, command, parts);
  });
  HELIOS_TRY(std::move(status));
  for (const auto& [table, delta] : writes.RowCountDeltas()) {
    if (const auto shared = counts.find(table); shared != counts.end()) {
      ShareRowCount(table, delta, shared->second, command, parts);
    } else if (const auto part = parts->find(places.Find(table, 0)); part != parts->end()) {
      part->second->AddRowCount(table, delta, command);
    }
  }
  return Status::Ok();
}

Status DivideBuffered(const hidb::WriteSet& writes, const SpaceMap& spaces, WriteParts* parts) {
  Places places(spaces);
  Status status;
  for (const hidb::WriteSet::CommandWrites& command : writes.ByCommand()) {
    command.ForEachWithSlot([&](hidb::SpaceId space, hidb::Slot slot, std::string_view key,
                                const std::optional<std::string>& value) {
      if (!status.ok()) return;
      status = places.Add(space, slot, key, value, command.command(), parts);
    });
  }
  return status;
}

}  // namespace helios::router
