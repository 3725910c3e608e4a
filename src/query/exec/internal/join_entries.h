#pragma once

#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "common/base/arena.h"
#include "query/exec/internal/row_store.h"

namespace helios::exec {

// The strings of a join's right side where it has few rows, as dictionaries with an entry for each
// row. What is above the join then works with entries instead of a copy for each pair.
//
// Thread safety: all calls, from any thread. Lifetime: the rows outlive it.
class JoinEntries {
 public:
  // Null: there are many rows, or none, or no strings, or the rows don't lie in one piece.
  static std::unique_ptr<const JoinEntries> Make(const RowLayout& layout,
                                                 std::span<const std::unique_ptr<RowStore>> parts,
                                                 const std::vector<std::shared_ptr<Arena>>& heaps);

  size_t row_count() const { return row_count_; }
  SelectionIndex NumberOf(const char* row) const {
    return static_cast<SelectionIndex>(static_cast<uint32_t>(row - rows_) / layout_.width);
  }
  bool HasStrings(size_t column) const {
    return layout_.columns[column].physical == PhysicalType::kVarlen;
  }
  // Values of a column of the layout for rows with these numbers.
  Vector Show(size_t column, std::shared_ptr<const Selection> numbers) const;

 private:
  struct Column {
    std::once_flag once;
    Vector values;  // By row number.
  };

  JoinEntries(const RowLayout& layout, const RowStore::Block& block,
              const std::vector<std::shared_ptr<Arena>>& heaps);

  const RowLayout& layout_;
  const std::vector<std::shared_ptr<Arena>>& heaps_;
  const char* const rows_;
  const size_t row_count_;
  mutable std::vector<Column> columns_;  // By column of the layout, made when first asked for.
};

}  // namespace helios::exec
