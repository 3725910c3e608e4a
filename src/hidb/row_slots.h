// The slots of many rows at once (shards.h).
#pragma once

#include <span>

#include "base/status.h"
#include "hidb/shards.h"
#include "types/codec/key_codec.h"
#include "types/vector.h"

namespace helios::hidb {

// Writes to `slots` what SlotOfKey gives for each row of `keys`. Requires: `columns` describe the
// columns of `keys`, and ascend.
Status FindSlots(std::span<const KeyColumn> columns, const Chunk& keys, Slot* slots);

}  // namespace helios::hidb
