// Finds values of a list by rank or by frequency. Both read the list a few times, and keep only a
// small part of it in memory. `out` is a flat vector of the values' type.
#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/status.h"
#include "common/expr/internal/value_list.h"
#include "common/types/vector.h"

namespace helios::expr {

enum class ListOrder : uint8_t { kAsAdded, kAscending, kDescending };

// Writes the values with the index `first` and, if `count` is 2, `first + 1` to the first rows.
// Requires: the list has them.
Status SelectByRank(const ValueList& values, ListOrder order, size_t first, size_t count,
                    Vector* out);

// Writes the most frequent value to a row. Of several, it is the first in the order.
// Requires: a list that is not empty, of a type with an equality.
Status SelectMostFrequent(const ValueList& values, ListOrder order, size_t row, Vector* out);

}  // namespace helios::expr
