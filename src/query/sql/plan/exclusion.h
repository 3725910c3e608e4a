#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

// The index of an exclusion constraint. Its first parts are compared with =, the last one perhaps
// with another operator. Rows that are there exclude none of each other. So of all entries that
// share the first parts, the last one in front of a place is the only one that can reach over it.
struct ExclusionLayout : hidb::IndexLayout {
  enum class Last : uint8_t {
    kEqual,     // = as well: one row for each key.
    kOverlaps,  // && of ranges
    kDiffers,   // <>: all rows with the same first parts have the same last one.
  };
  Last last = Last::kEqual;
  bool refuses_empty = false;  // WITHOUT OVERLAPS: the range must not be empty.

  size_t equal_count() const { return parts.size() - (last == Last::kEqual ? 0 : 1); }
};

// `operators`: of the constraint, one for each part.
inline std::shared_ptr<const hidb::IndexLayout> MakeExclusionLayout(
    const hidb::IndexLayout& layout, const std::vector<std::string>& operators,
    bool refuses_empty = false) {
  auto exclusion = std::make_shared<ExclusionLayout>();
  static_cast<hidb::IndexLayout&>(*exclusion) = layout;
  exclusion->refuses_empty = refuses_empty;
  if (operators.back() == "&&") exclusion->last = ExclusionLayout::Last::kOverlaps;
  if (operators.back() == "<>") exclusion->last = ExclusionLayout::Last::kDiffers;
  return exclusion;
}

// Null: the index is of no exclusion constraint. Every other constraint's index is unique.
inline const ExclusionLayout* ExclusionOf(const IndexTarget& index) {
  const bool excludes = index.is_constraint && !index.layout->unique;
  return excludes ? static_cast<const ExclusionLayout*>(index.layout.get()) : nullptr;
}

}  // namespace helios::sql::plan
