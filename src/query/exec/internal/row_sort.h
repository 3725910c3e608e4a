#pragma once

#include <span>

#include "query/exec/internal/row_store.h"
#include "query/exec/worker_pool.h"

namespace helios::exec {

struct SortColumn {
  uint32_t column = 0;  // Of the rows.
  SortOrder order;
};

struct SortItem {
  uint64_t code;  // For SortRows alone.
  const char* row;
};

// A stable sort. It takes memory for a second copy of the items. `workers` may be null.
void SortRows(const RowLayout& layout, std::span<const SortColumn> keys, std::span<SortItem> items,
              WorkerPool* workers);

}  // namespace helios::exec
