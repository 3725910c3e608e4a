#pragma once

#include <memory>
#include <span>
#include <vector>

#include "common/types/vector.h"

namespace helios::exec {

// Finds rows of a chunk that have the same keys, without comparing each with each. If all key
// columns have dictionaries, it compares their entries. Otherwise it compares neighbours. What
// holds for one row of a combination then holds for all of its rows.
//
// Thread safety: none.
class RepeatedKeys {
 public:
  // Looks at the keys of a chunk. False: no repetition is found, or it is not worth the look.
  bool Find(std::span<const Vector* const> keys, size_t row_count);

  // The first row of each combination. Different ones may have equal keys.
  const std::shared_ptr<const Selection>& first_rows() const { return first_rows_; }
  // For each row the place of its combination in first_rows().
  std::span<const SelectionIndex> places() const { return places_; }
  // The rows of each combination, in their order. Empty where that would be many small lists.
  std::vector<std::shared_ptr<const Selection>> SplitRows() const;

 private:
  bool FindEntries(std::span<const Vector* const> keys, size_t row_count);
  bool FindRuns(std::span<const Vector* const> keys, size_t row_count);
  size_t CountBegins(size_t first, size_t end) const;

  std::vector<uint32_t> combinations_;           // By row.
  std::vector<uint8_t> begins_;                  // By row: whether its keys differ from the last's.
  std::vector<SelectionIndex> places_;           // By row.
  std::vector<SelectionIndex> place_of_;         // By combination; kNoPlace between calls.
  std::shared_ptr<const Selection> first_rows_;  // By place.
};

}  // namespace helios::exec
