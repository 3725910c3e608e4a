#pragma once

#include <string_view>

#include "cluster/router/space_map.h"
#include "common/base/crc32c.h"

namespace helios::router {

// The group that has the lock on a key of a sharded table. If any group may have the key, its lock
// is where its own bytes say, so that all who want it meet there.
inline hidb::GroupId GroupOfLock(const ShardedSpace& space, std::string_view key) {
  const hidb::ShardMap* const keys = space.keys();
  return space.shards->GroupOfSlot(keys != nullptr ? keys->SlotOfRow(key)
                                                   : static_cast<hidb::Slot>(Crc32c(key)));
}

}  // namespace helios::router
