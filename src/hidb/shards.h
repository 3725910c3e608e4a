// Tables whose rows lie in several groups (docs/adr/0050-shards-by-key.md).
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "types/codec/key_codec.h"

namespace helios::hidb {

// What decides in which shard a row lies: a number that follows from the row's shard key
// (docs/formats/shards.md). A table's rows and their index entries have the same slot.
using Slot = uint16_t;

// Of the shard key's values, each encoded by AppendKey as a column of a row key, in the order of
// the shard key. Integers have the slot of their number, whatever their width. Types without keys
// (IsKeyType) cannot be a shard key. Nor can texts with a nondeterministic collation: equal ones
// have different bytes.
Slot SlotOfKey(std::span<const KeyColumn> columns, std::string_view encoded);
// The shard, below `shard_count`, of a slot. With one more shard, only the rows move that the new
// one gets.
uint32_t ShardOfSlot(Slot slot, uint32_t shard_count);

// The rows of one table, by shard. All groups name them by the same space, and so do the entries of
// each index, which lie with their rows. Immutable and shared by all who name the table's catalog
// version.
struct ShardMap {
  // The columns of row keys. Empty: rows have row ids, whose lower 16 bits are the slot.
  std::vector<KeyColumn> row_key;
  // Positions in `row_key` of the shard key, in its order. Empty with row ids.
  std::vector<uint32_t> slot_columns;
  std::vector<uint32_t> groups;  // GroupId by number of the shard; never empty.

  // Of a whole row key.
  Slot SlotOfRow(std::string_view row_key_bytes) const;
  uint32_t GroupOfSlot(Slot slot) const {
    return groups[ShardOfSlot(slot, static_cast<uint32_t>(groups.size()))];
  }
  // Each group once, ascending.
  std::vector<uint32_t> Groups() const;
};

// For writes to a table that may have no shards. Then it is 0, and means nothing.
inline Slot SlotOfRow(const std::shared_ptr<const ShardMap>& shards, std::string_view row_key) {
  return shards == nullptr ? Slot{0} : shards->SlotOfRow(row_key);
}

}  // namespace helios::hidb
