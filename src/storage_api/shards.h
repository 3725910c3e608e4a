// Tables whose rows lie in several groups (docs/adr/0050-shards-by-key.md).
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/types/codec/key_codec.h"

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

  // Of tables whose shards move, or have moved (docs/adr/0070-rows-move-by-writes.md). While they
  // move, a row lies where `groups` or where `next_groups` says. Its locks are in the first place,
  // and whoever writes it takes it to the second one.
  std::vector<uint32_t> next_groups = {};  // Empty: no move is under way.
  // Snapshots before `settled_at` may find any row in any of these groups. Ascending.
  std::vector<uint32_t> past_groups = {};
  Timestamp settled_at = 0;
  uint32_t change_count = 0;  // Of two maps of a space, the newer one has the higher count.

  bool is_moving() const { return !next_groups.empty(); }
  // Whether a snapshot finds each row in the group that GroupOfSlot names.
  bool IsSettledAt(Timestamp snapshot) const { return !is_moving() && snapshot >= settled_at; }
  // Of a whole row key.
  Slot SlotOfRow(std::string_view row_key_bytes) const;
  uint32_t GroupOfSlot(Slot slot) const {
    return groups[ShardOfSlot(slot, static_cast<uint32_t>(groups.size()))];
  }
  // Where writes go.
  uint32_t NextGroupOfSlot(Slot slot) const {
    if (!is_moving()) return GroupOfSlot(slot);
    return next_groups[ShardOfSlot(slot, static_cast<uint32_t>(next_groups.size()))];
  }
  // Those that may have rows now. Each group once, ascending.
  std::vector<uint32_t> Groups() const;
  // Those in which a snapshot may find rows, or the rows of one slot. Ascending.
  std::vector<uint32_t> GroupsAt(Timestamp snapshot) const;
  std::vector<uint32_t> GroupsAt(Timestamp snapshot, Slot slot) const;
};

// For writes to a table that may have no shards. Then it is 0, and means nothing.
inline Slot SlotOfRow(const std::shared_ptr<const ShardMap>& shards, std::string_view row_key) {
  return shards == nullptr ? Slot{0} : shards->SlotOfRow(row_key);
}

}  // namespace helios::hidb
