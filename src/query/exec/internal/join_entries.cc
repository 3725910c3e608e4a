#include "query/exec/internal/join_entries.h"

namespace helios::exec {
namespace {

constexpr size_t kRowsMax = 4096;

}  // namespace

JoinEntries::JoinEntries(const RowLayout& layout, const RowStore::Block& block,
                         const std::vector<std::shared_ptr<Arena>>& heaps)
    : layout_(layout),
      heaps_(heaps),
      rows_(block.bytes.get()),
      row_count_(block.row_count),
      columns_(layout.columns.size()) {}

std::unique_ptr<const JoinEntries> JoinEntries::Make(
    const RowLayout& layout, std::span<const std::unique_ptr<RowStore>> parts,
    const std::vector<std::shared_ptr<Arena>>& heaps) {
  if (!layout.has_varlen) return nullptr;
  const RowStore::Block* only = nullptr;
  for (const std::unique_ptr<RowStore>& part : parts) {
    for (const RowStore::Block& block : part->blocks()) {
      if (block.row_count == 0) continue;
      if (only != nullptr) return nullptr;
      only = &block;
    }
  }
  if (only == nullptr || only->row_count > kRowsMax) return nullptr;
  return std::unique_ptr<const JoinEntries>(new JoinEntries(layout, *only, heaps));
}

Vector JoinEntries::Show(size_t column, std::shared_ptr<const Selection> numbers) const {
  Column& shown = columns_[column];
  std::call_once(shown.once, [&] {
    std::vector<const char*> rows(row_count_);
    for (size_t row = 0; row < row_count_; ++row) rows[row] = rows_ + row * layout_.width;
    shown.values = GatherColumn(layout_, column, rows.data(), row_count_, heaps_);
  });
  return Vector::OfEntries(shown.values, static_cast<uint32_t>(row_count_), std::move(numbers));
}

}  // namespace helios::exec
