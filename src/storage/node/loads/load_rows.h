#pragma once

#include <cstddef>
#include <memory>
#include <numeric>
#include <string_view>

#include "common/base/memory.h"
#include "common/types/vector.h"

namespace helios::storage {

// Rows of a bulk load on their way to its threads. Copies share the values.
struct LoadRows {
  size_t count() const { return values.row_count(); }
  std::string_view key(size_t row) const { return keys.View(row); }

  // Requires: an ascending selection.
  LoadRows Select(Selection rows) const {
    if (rows.size() == count()) return *this;
    const auto selection = std::make_shared<const Selection>(std::move(rows));
    LoadRows part{values, Vector::Dictionary(keys, selection), byte_count, memory};
    part.values.Slice(selection);
    return part;
  }
  LoadRows Slice(size_t begin, size_t end) const {
    if (end - begin == count()) return *this;
    Selection rows(end - begin);
    std::iota(rows.begin(), rows.end(), static_cast<SelectionIndex>(begin));
    return Select(std::move(rows));
  }

  Chunk values;  // Deleted rows have no columns.
  Vector keys;   // Ascending.
  size_t byte_count = 0;
  std::shared_ptr<MemoryReservation> memory = nullptr;  // Shared by all that show these values.
};

}  // namespace helios::storage
