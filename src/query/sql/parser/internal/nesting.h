// A look at the tokens of a statement before the grammar sees it, so that no text can make the
// recursive code behind the grammar run off the stack.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace helios::sql {

// The grammar's messages that may lie inside one another for each level that is measured.
inline constexpr int kMessagesPerLevel = 6;

struct Nesting {
  // An upper bound of the depth of the syntax tree, in levels. What is past the limit is not exact.
  int depth = 0;
  int byte_offset = 0;  // Where the limit was passed.
  // Where a long text can be cut into pieces of whole statements; mostly empty. The grammar has the
  // last word: a function's body may have semicolons of its own.
  std::vector<size_t> cuts;
};
inline constexpr size_t kPieceBytesMin = 256 << 10;

// Stops as soon as the depth is above `depth_max`.
Nesting MeasureNesting(std::string_view text, int depth_max);

}  // namespace helios::sql
