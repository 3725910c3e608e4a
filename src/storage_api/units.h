// Units: parts of a table with about equally many rows, each of which can be read at little cost.
#pragma once

#include <cstddef>

namespace helios::hidb {

// With this `part_count`, StorageService::SplitRange gives the units that lie in the range. They
// are ascending and disjoint, but leave gaps: rows that make no whole unit lie there.
inline constexpr size_t kSplitIntoUnits = size_t{1} << 16;

}  // namespace helios::hidb
