#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "common/types/string_ref.h"
#include "storage/column/internal/column_buffer.h"

namespace helios::column {

// The distinct values of a unit, and for each row which one it has.
template <typename T>
struct DistinctValues {
  std::vector<T> entries;
  std::vector<int64_t> codes;
};

// False: there are more than `entries_max`, and `*out` is undefined. Strings and wide values come
// in the order of their first rows. NULLs of strings get the code entries.size().
bool FindDistinct(std::span<const StringRef> strings, std::span<const uint8_t> nulls,
                  size_t entries_max, DistinctValues<StringRef>* out);
bool FindDistinct(std::span<const WideValue> values, size_t entries_max,
                  DistinctValues<WideValue>* out);
// Integers come in ascending order.
bool FindDistinct(std::span<const int64_t> values, size_t entries_max,
                  DistinctValues<int64_t>* out);

}  // namespace helios::column
