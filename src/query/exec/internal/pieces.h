#pragma once

#include <algorithm>
#include <cstddef>

#include "common/types/vector.h"

namespace helios::exec {

// Chooses how many rows to work on together, so that the result of each piece stays near
// kPieceBytes. It begins with few rows, and takes more while the results are small.
//
// Thread safety: none.
class PieceSize {
 public:
  size_t rows() const { return rows_; }
  void Note(size_t row_count, size_t byte_count) {
    const size_t fitting = byte_count == 0 ? kVectorRowsMax : kPieceBytes * row_count / byte_count;
    rows_ = std::clamp<size_t>(fitting, 1, std::min(rows_ * kGrowth, kVectorRowsMax));
  }
  // Before rows of which it is known that they are small: they need no pieces.
  void TakeAtLeast(size_t row_count) { rows_ = std::max(rows_, row_count); }
  // After `row_count` rows have turned out too large. Requires: row_count > 1.
  void Halve(size_t row_count) { rows_ = row_count / 2; }

 private:
  static constexpr size_t kPieceBytes = size_t{4} << 20;
  static constexpr size_t kFirstRows = 16;
  static constexpr size_t kGrowth = 8;
  size_t rows_ = kFirstRows;
};

}  // namespace helios::exec
