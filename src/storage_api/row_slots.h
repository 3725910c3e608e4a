// The slots of many rows at once (shards.h).
#pragma once

#include <span>

#include "common/base/status.h"
#include "common/types/codec/key_codec.h"
#include "common/types/vector.h"
#include "storage_api/shards.h"

namespace helios::hidb {

// Writes to `slots` what SlotOfKey gives for each row of `keys`. Requires: `columns` describe the
// columns of `keys`, and ascend.
Status FindSlots(std::span<const KeyColumn> columns, const Chunk& keys, Slot* slots);

}  // namespace helios::hidb
