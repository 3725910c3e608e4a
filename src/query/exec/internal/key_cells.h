#pragma once

#include <memory>
#include <span>
#include <vector>

#include "common/base/memory.h"
#include "query/exec/internal/value_codes.h"

namespace helios::exec {

// A cache with a cell for each combination of keys, found without hash or comparison. That works
// while each key has few values, or integers that lie close together. Numerics may be scaled.
//
// - Rows with the same cell have equal keys. Equal keys may have several cells.
// - A cell is null until its user fills it, and any Find may empty all cells.
//
// Thread safety: none.
class KeyCells {
 public:
  explicit KeyCells(MemoryTracker* tracker) : tracker_(tracker), reservation_(tracker) {}

  // Writes the index of each row's cell. False: these rows have none.
  bool Find(std::span<const Vector* const> keys, size_t row_count, uint32_t* indexes);
  char** cells() { return cells_.data(); }
  // Frees the cells. Find fails from then on.
  void GiveUp();
  bool is_given_up() const { return is_given_up_; }

 private:
  struct Key {
    int32_t scale = -1;  // Of scaled numerics.
    // Integers from `least` on have the codes from 1 on, unless there is a table.
    int64_t least = 0;
    uint32_t code_count = 1;
    std::unique_ptr<ValueCodes> table;
  };

  bool FindCodes(const Vector& values, size_t row_count, Key* key, uint32_t* codes);
  template <typename T>
  bool FindInRange(const Vector& values, size_t row_count, Key* key, uint32_t* codes);

  MemoryTracker* const tracker_;
  std::vector<Key> keys_;
  std::vector<char*> cells_;  // Empty: the codes have changed.
  MemoryReservation reservation_;
  uint64_t seen_count_ = 0;
  uint64_t made_cell_count_ = 0;
  bool is_given_up_ = false;
};

}  // namespace helios::exec
