// What is done with the rows of group tables once the input has ended.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "query/exec/internal/aggregate_shape.h"

namespace helios::exec {

// Rows of one grouping set, of one table or of several with the same layout.
struct GroupRows {
  size_t set = 0;
  const RowLayout* layout = nullptr;
  std::vector<char*> rows;
  std::vector<std::shared_ptr<Arena>> heaps;  // Of their keys.
  Arena* arena = nullptr;                     // For what their states need from now on.
  // By call, expr::AggregateCall::kept.
  std::vector<std::shared_ptr<void>> kept;
};

// Adds the states of the row `from` to those of `to`. The caller bounds the work.
Status CombineStates(QueryState& query, const AggregateShape& shape, const RowLayout& layout,
                     const char* from, char* to, Arena& arena);

// Leaves one row of each group in `groups->rows`, with the states of all rows of that group.
Status MergeEqualGroups(QueryState& query, const AggregateShape& shape, GroupRows* groups);

// Replaces `out` by the output of the aggregate for `count` rows from `first` on.
Status EmitGroups(QueryState& query, const AggregateShape& shape, GroupRows& groups, size_t first,
                  size_t count, Chunk* out);

}  // namespace helios::exec
