#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/ids.h"

namespace helios {

// The key of a row as a partitioned table has it: which partition holds the row and where that
// keeps its rows, then the row's key there. It is never stored.
struct PartitionRowKey {
  Oid table = kInvalidOid;
  uint32_t space = 0;  // hidb::SpaceId
  std::string_view key;
};

inline constexpr size_t kPartitionPrefixBytes = 8;

// What the keys of all rows of a partition begin with.
inline std::string PartitionPrefix(Oid table, uint32_t space) {
  std::string prefix;
  AppendBigEndian<uint32_t>(&prefix, table);
  AppendBigEndian<uint32_t>(&prefix, space);
  return prefix;
}

// Requires: a key that begins with a prefix. The result refers to it.
inline PartitionRowKey SplitPartitionRowKey(std::string_view bytes) {
  return {LoadBigEndian<uint32_t>(bytes.data()), LoadBigEndian<uint32_t>(bytes.data() + 4),
          bytes.substr(kPartitionPrefixBytes)};
}

}  // namespace helios
