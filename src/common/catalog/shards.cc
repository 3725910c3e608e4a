#include "common/catalog/shards.h"

#include <algorithm>

namespace helios::catalog {

std::optional<uint32_t> OnlyGroupOf(const Table& table) {
  if (table.shard_groups.empty()) return table.group;
  if (!table.shard_move.past_groups.empty()) return std::nullopt;
  const uint32_t first = table.shard_groups.front();
  const bool is_alone =
      std::ranges::all_of(table.shard_groups, [first](uint32_t group) { return group == first; });
  return is_alone ? std::optional(first) : std::nullopt;
}

}  // namespace helios::catalog
