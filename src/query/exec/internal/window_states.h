#pragma once

#include <vector>

#include "query/exec/internal/window.h"

namespace helios::exec {

// For each row, the state of an aggregate over that row alone. A page's states are made in one call
// of the function. Combining them costs a fraction of adding rows one by one.
//
// Thread safety: none. Lifetime: what the constructor gets outlives it.
class RowStates {
 public:
  // Whether the function gives the same by combining such states, and they are small.
  static bool Suits(const plan::WindowNode::Call& call);

  RowStates(QueryState& query, const plan::WindowNode::Call& call, const WindowShape::Call& shape,
            WindowRows& rows);
  ~RowStates() { Clear(); }

  // Makes sure of the states of [first, end), and forgets earlier ones. Requires: `first` does not
  // fall until Clear.
  Status Cover(size_t first, size_t end) { return end <= end_ ? Status::Ok() : Extend(first, end); }
  // The caller may change it. Requires: it is covered.
  uint8_t* At(size_t row) {
    return reinterpret_cast<uint8_t*>(words_.data() + (row - first_) * state_words_);
  }
  // For what states keep beside them.
  Arena& arena() { return arena_; }
  void Clear();

 private:
  Status Extend(size_t first, size_t end);
  Status AddPage();
  void DropBefore(size_t row);

  QueryState& query_;
  const plan::WindowNode::Call& call_;
  const WindowShape::Call& shape_;
  WindowRows& rows_;
  const size_t state_words_;
  size_t first_ = 0, end_ = 0;
  std::vector<uint64_t> words_;
  Arena arena_;
  MemoryReservation reservation_;
};

}  // namespace helios::exec
