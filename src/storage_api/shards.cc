// From a row's key to its shard (docs/formats/shards.md):
// 1. The shard key's values, as bytes that are the same for equal values.
// 2. Their CRC-32C, of which the lower half is the slot.
// 3. Jump consistent hashing (Lamping and Veach, 2014) from the slot to the shard. It works with
//    whole numbers here, so that no rounding of a machine or compiler moves a row.
#include "storage_api/shards.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/base/crc32c.h"

namespace helios::hidb {
namespace {

constexpr size_t kRowIdBytes = 8;

// Adds one column of a key to the checksum. Integers count with 8 bytes, whatever their type has.
uint32_t AddColumn(const KeyColumn& column, std::string_view bytes, uint32_t crc) {
  if (!IsIntegerType(column.type.oid) || bytes.size() == 1) return Crc32c(bytes, crc);
  int64_t value = 0;
  if (column.physical == PhysicalType::kInt16 && bytes.size() == 3) {
    value = static_cast<int16_t>(LoadBigEndian<uint16_t>(bytes.data() + 1) ^ 0x8000);
  } else if (column.physical == PhysicalType::kInt32 && bytes.size() == 5) {
    value = static_cast<int32_t>(LoadBigEndian<uint32_t>(bytes.data() + 1) ^ 0x8000'0000);
  } else {
    return Crc32c(bytes, crc);
  }
  char wide[9] = {bytes[0]};
  StoreBigEndian(wide + 1, static_cast<uint64_t>(value) ^ uint64_t{1} << 63);
  return Crc32c({wide, sizeof(wide)}, crc);
}

Slot SlotOfChecksum(uint32_t crc) { return static_cast<Slot>(crc); }

}  // namespace

Slot SlotOfKey(std::span<const KeyColumn> columns, std::string_view encoded) {
  uint32_t crc = 0;
  for (const KeyColumn& column : columns) {
    const size_t byte_count = KeyColumnBytes(column, encoded);
    crc = AddColumn(column, encoded.substr(0, byte_count), crc);
    encoded.remove_prefix(byte_count);
  }
  return SlotOfChecksum(crc);
}

uint32_t ShardOfSlot(Slot slot, uint32_t shard_count) {
  HELIOS_DCHECK(shard_count > 0);
  uint64_t state = slot;
  uint64_t shard = 0;
  for (uint64_t next = 0; next < shard_count;) {
    shard = next;
    state = state * 2862933555777941757u + 1;
    next = ((shard + 1) << 31) / ((state >> 33) + 1);
  }
  return static_cast<uint32_t>(shard);
}

Slot ShardMap::SlotOfRow(std::string_view row_key_bytes) const {
  if (row_key.empty()) {
    HELIOS_CHECK(row_key_bytes.size() == kRowIdBytes);
    return LoadBigEndian<Slot>(row_key_bytes.data() + kRowIdBytes - sizeof(Slot));
  }
  uint32_t crc = 0;
  std::string_view rest = row_key_bytes;
  size_t next = 0;  // The column that `rest` begins with.
  for (const uint32_t wanted : slot_columns) {
    if (wanted < next) {
      next = 0;
      rest = row_key_bytes;
    }
    for (; next < wanted; ++next) rest.remove_prefix(KeyColumnBytes(row_key[next], rest));
    const size_t byte_count = KeyColumnBytes(row_key[next], rest);
    crc = AddColumn(row_key[next++], rest.substr(0, byte_count), crc);
    rest.remove_prefix(byte_count);
  }
  return SlotOfChecksum(crc);
}

std::vector<uint32_t> ShardMap::Groups() const {
  std::vector<uint32_t> all = groups;
  all.insert(all.end(), next_groups.begin(), next_groups.end());
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

std::vector<uint32_t> ShardMap::GroupsAt(Timestamp snapshot) const {
  return snapshot < settled_at ? past_groups : Groups();
}

std::vector<uint32_t> ShardMap::GroupsAt(Timestamp snapshot, Slot slot) const {
  if (snapshot < settled_at) return past_groups;
  const uint32_t now = GroupOfSlot(slot);
  const uint32_t next = NextGroupOfSlot(slot);
  if (now == next) return {now};
  return {std::min(now, next), std::max(now, next)};
}

}  // namespace helios::hidb
