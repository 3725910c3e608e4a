#include "query/ddl/sharding/even_shards.h"

#include <algorithm>
#include <functional>
#include <map>

namespace helios::compute {

std::vector<uint32_t> EvenOut(std::span<const uint32_t> now, size_t count,
                              std::span<const uint32_t> groups) {
  now = now.first(std::min(now.size(), count));
  // Where the shards do not come out even, those groups have one more that have the most now.
  std::vector<uint32_t> fullest(groups.begin(), groups.end());
  std::ranges::stable_sort(fullest, std::greater(),
                           [now](uint32_t group) { return std::ranges::count(now, group); });
  std::map<uint32_t, size_t> room;
  for (size_t i = 0; i < fullest.size(); ++i) {
    room[fullest[i]] = count / groups.size() + (i < count % groups.size() ? 1 : 0);
  }
  std::vector<uint32_t> next(count);
  std::vector<size_t> homeless;
  for (size_t shard = 0; shard < count; ++shard) {
    if (shard < now.size() && room[now[shard]] > 0) {
      next[shard] = now[shard];
      --room[next[shard]];
    } else {
      homeless.push_back(shard);
    }
  }
  for (const size_t shard : homeless) {
    size_t turn = shard;
    while (room[groups[turn % groups.size()]] == 0) ++turn;
    next[shard] = groups[turn % groups.size()];
    --room[next[shard]];
  }
  return next;
}

}  // namespace helios::compute
