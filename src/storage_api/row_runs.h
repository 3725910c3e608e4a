#pragma once

#include <cstddef>
#include <span>

#include "common/types/vector.h"

namespace helios::hidb {

// Rows of one chunk that follow each other.
struct RowRun {
  const Chunk* rows = nullptr;
  size_t first = 0;
  size_t count = 0;
};

// The first `column_count` columns of all runs, one run behind the other. Long strings are shared.
// Requires: at least one row and at most kVectorRowsMax, and columns that lie alike in all chunks.
Chunk JoinRuns(std::span<const RowRun> runs, size_t column_count);

}  // namespace helios::hidb
