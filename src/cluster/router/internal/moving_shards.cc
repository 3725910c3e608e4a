#include "cluster/router/internal/moving_shards.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>
#include <variant>

#include "common/types/codec/key_codec.h"
#include "storage_api/outside_values.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

// `is_joined`: the rows must lie beside those of another table.
bool LieAsPlanned(const hidb::ScanRequest& scan, Timestamp snapshot, bool is_joined,
                  const SpaceMap& spaces) {
  if (scan.steps != nullptr) {
    for (const hidb::ScanStep& step : scan.steps->list) {
      const auto* const join = std::get_if<hidb::JoinStep>(&step);
      if (join == nullptr || join->right == nullptr || join->right->table == nullptr) continue;
      is_joined = true;
      if (!LieAsPlanned(*join->right, snapshot, /*is_joined=*/true, spaces)) return false;
    }
  }
  const std::shared_ptr<const ShardedSpace> space = spaces.FindShards(scan.table->space);
  if (space == nullptr) return true;
  return is_joined ? space->shards->IsSettledAt(snapshot) : snapshot >= space->shards->settled_at;
}

int64_t CountFound(hidb::StorageService& group, std::span<const hidb::KeySearch> searches) {
  int64_t count = 0;
  while (!searches.empty()) {
    const auto some = searches.first(std::min<size_t>(searches.size(), kVectorRowsMax));
    searches = searches.subspan(some.size());
    const auto found = group.FindFirst(some, {.timestamp = kTimestampMax});
    if (!found.ok()) break;
    count += std::ranges::count_if(*found, [](const auto& key) { return key.has_value(); });
  }
  return count;
}

}  // namespace

std::vector<hidb::GroupId> GroupsWithRows(const SpaceMap& spaces, hidb::SpaceId space) {
  const SpaceMap::Home home = spaces.Locate(space);
  return home.shards == nullptr ? std::vector{home.group} : home.shards->shards->Groups();
}

bool AreSettled(const hidb::ShardMap& shards, std::span<const std::string> row_keys,
                Timestamp snapshot) {
  if (snapshot < shards.settled_at) return false;
  return !shards.is_moving() || std::ranges::all_of(row_keys, [&shards](const std::string& key) {
    const hidb::Slot slot = shards.SlotOfRow(key);
    return shards.GroupOfSlot(slot) == shards.NextGroupOfSlot(slot);
  });
}

bool MayRunSteps(const hidb::ScanRequest& request, const SpaceMap& spaces) {
  return LieAsPlanned(request, request.view.timestamp, /*is_joined=*/false, spaces);
}

void CountMovedRows(const hidb::WriteSet& writes, const SpaceMap& spaces,
                    const std::function<Result<hidb::StorageService*>(hidb::GroupId)>& find,
                    WriteParts* parts) {
  std::map<hidb::SpaceId, std::shared_ptr<const hidb::ShardMap>> moving;
  for (const hidb::SpaceId space : writes.Spaces()) {
    const std::shared_ptr<const ShardedSpace> sharded = spaces.FindShards(space);
    if (sharded == nullptr || !sharded->has_rows || hidb::IsOutsideSpace(space)) continue;
    if (sharded->shards->is_moving()) moving.emplace(space, sharded->shards);
  }
  if (moving.empty()) return;
  // By table, and by the groups from which and to which rows may go.
  std::map<std::tuple<hidb::SpaceId, hidb::GroupId, hidb::GroupId>, std::vector<hidb::KeySearch>>
      ways;
  writes.ForEachWithSlot([&](hidb::SpaceId space, hidb::Slot slot, std::string_view key,
                             const std::optional<std::string>&) {
    const auto table = moving.find(space);
    if (table == moving.end()) return;
    const hidb::GroupId from = table->second->GroupOfSlot(slot);
    const hidb::GroupId to = table->second->NextGroupOfSlot(slot);
    if (from == to) return;
    ways[{space, from, to}].push_back({space, {std::string(key), KeyPrefixEnd(key)}});
  });
  for (const auto& [way, searches] : ways) {
    const auto& [table, from, to] = way;
    const Result<hidb::StorageService*> service = find(from);
    if (!service.ok()) continue;
    const int64_t count = CountFound(**service, searches);
    parts->at(from)->AddRowCount(table, -count, /*command=*/1);
    parts->at(to)->AddRowCount(table, count, /*command=*/1);
  }
}

}  // namespace helios::router
