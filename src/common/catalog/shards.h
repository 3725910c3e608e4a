// Where the rows of a table lie (docs/adr/0050-shards-by-key.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "common/catalog/objects.h"

namespace helios::catalog {

inline constexpr size_t kShardCountMax = 1024;

// The group that has all rows of the table, and the entries of its indexes. Nothing: they lie in
// several groups, or have done so.
std::optional<uint32_t> OnlyGroupOf(const Table& table);

// Whether some of them lie outside of the group that runs SQL.
inline bool LiesElsewhere(const Table& table) { return OnlyGroupOf(table) != 0; }

}  // namespace helios::catalog
