#pragma once

#include <cstdint>
#include <vector>

namespace helios::catalog {

// What a table knows of the online moves of its shards (docs/adr/0070-rows-move-by-writes.md).
// Empty as long as none has moved.
struct ShardMove {
  // The group of each shard once the move under way has ended. Empty: none is under way.
  std::vector<uint32_t> next_groups;
  // All groups that have had rows of the table, or are getting some. Ascending.
  std::vector<uint32_t> past_groups;
  // Snapshots before this timestamp may find any row in any of those.
  uint64_t settled_at = 0;
  // Rises when a move begins, and when it ends.
  uint32_t change_count = 0;

  bool is_under_way() const { return !next_groups.empty(); }
  bool operator==(const ShardMove&) const = default;
};

}  // namespace helios::catalog
