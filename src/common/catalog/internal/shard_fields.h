// Where a table lies, as its record says it (docs/formats/catalog.md).
#pragma once

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/shards.h"

namespace helios::catalog {

struct Shard {
  uint32_t group = 0;
  uint32_t space = 0;  // Of the table's rows.
};

inline std::vector<Shard> ShardsOf(const Table& table) {
  std::vector<Shard> shards;
  for (const uint32_t group : table.shard_groups) shards.push_back({group, table.storage_id});
  if (shards.empty() && table.group != 0) shards.push_back({table.group, table.storage_id});
  return shards;
}

// A table lists its shards if it is spread over groups, or lies in a data group as a whole.
template <typename Io>
void ShardFields(Io& io, Table& table) {
  std::vector<Shard> shards = ShardsOf(table);
  uint32_t space = shards.empty() ? table.storage_id : 0;
  bool is_spread = !table.shard_groups.empty();
  io.Field("storage_id", space);
  io.Field("spread", is_spread);
  io.List("shards", shards, [](auto& item, Shard& shard) {
    item.Field("group", shard.group);
    item.Field("space", shard.space);
  });
  io.Field("next_groups", table.shard_move.next_groups);
  io.Field("past_groups", table.shard_move.past_groups);
  io.Field("settled_at", table.shard_move.settled_at);
  io.Field("shard_changes", table.shard_move.change_count);
  uint32_t group = 0;
  std::vector<uint32_t> shard_groups;
  if (!shards.empty()) space = shards.front().space;
  if (is_spread) {
    for (const Shard& shard : shards) shard_groups.push_back(shard.group);
  } else if (!shards.empty()) {
    group = shards.front().group;
  }
  // Writing leaves the object alone.
  if (group != table.group) table.group = group;
  if (space != table.storage_id) table.storage_id = space;
  if (shard_groups != table.shard_groups) table.shard_groups = std::move(shard_groups);
}

// A table that is spread has the same space in all of its groups.
inline bool AreShardsSound(const nlohmann::json& record) {
  using nlohmann::json;
  const auto shards = record.find("shards");
  const size_t next_count = record.value("next_groups", json::array()).size();
  const bool has_moved = !record.value("past_groups", json::array()).empty();
  if (has_moved && (shards == record.end() || !record.value("spread", false))) return false;
  if (!has_moved && (next_count > 0 || record.contains("settled_at"))) return false;
  if (next_count > kShardCountMax) return false;
  if (shards == record.end()) return true;
  if (shards->size() > kShardCountMax) return false;
  if (shards->size() > 1 && !record.value("spread", false)) return false;
  const auto space_of = [](const json& shard) { return shard.value("space", uint32_t{0}); };
  for (const json& shard : *shards) {
    if (space_of(shard) != space_of(shards->front())) return false;
  }
  return true;
}

}  // namespace helios::catalog
