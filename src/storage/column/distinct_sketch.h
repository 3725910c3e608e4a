#pragma once

#include <string>

#include "common/base/codec.h"
#include "common/base/distinct_counter.h"
#include "common/base/status.h"

namespace helios::column {

// Counts a column's different values, and is kept with its segment. Sketches of several segments
// merge into that of all their rows. The hashes are those of common/types/compare.h, by which equal
// values are equal everywhere.
//
// Thread safety: as a value type.
class DistinctSketch : public DistinctCounter<10> {
 public:
  // Add changes nothing for a hash that has one of these bits.
  uint64_t MaskOfLowRanks() const;
  void AppendTo(std::string* out) const;
  static Result<DistinctSketch> Read(ByteReader* from);
};

}  // namespace helios::column
