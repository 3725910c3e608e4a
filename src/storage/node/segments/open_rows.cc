#include "storage/node/segments/open_rows.h"

#include <algorithm>
#include <utility>

namespace helios::storage {
namespace {

constexpr size_t kBytesMax = size_t{16} << 20;

// What an open unit takes at most: pages of the smaller modes are decoded as a whole, others by
// vector.
size_t BytesOf(const TableSegment& segment) {
  const bool decodes_pages = segment.columns.mode() > CompressionMode::kQueryHigh;
  const size_t row_count = decodes_pages ? segment.columns.unit_rows() : kVectorRowsMax;
  return row_count * segment.columns.column_count() * sizeof(uint64_t);
}

}  // namespace

std::unique_ptr<SegmentRows> OpenRows::Take(const TableSegment& segment, std::string_view key) {
  const uint32_t unit = segment.UnitOf(key);
  const sys::MutexLock lock(mutex_);
  const auto found = std::ranges::find_if(entries_, [&](const Entry& entry) {
    return &entry.rows->segment() == &segment && entry.rows->unit() == unit;
  });
  if (found == entries_.end()) return nullptr;
  std::unique_ptr<SegmentRows> rows = std::move(found->rows);
  entries_.erase(found);
  return rows;
}

void OpenRows::Give(std::unique_ptr<SegmentRows> rows) {
  rows->ForgetSorted();
  std::vector<Entry> closed;  // Without the lock.
  const sys::MutexLock lock(mutex_);
  entries_.push_back({std::move(rows)});
  size_t bytes = 0;
  auto first = entries_.end();
  while (first != entries_.begin()) {
    bytes += BytesOf((first - 1)->rows->segment());
    if (bytes > kBytesMax) break;
    --first;
  }
  closed.assign(std::make_move_iterator(entries_.begin()), std::make_move_iterator(first));
  entries_.erase(entries_.begin(), first);
}

void OpenRows::CloseUnused() {
  std::vector<Entry> closed;
  const sys::MutexLock lock(mutex_);
  const auto stale = std::ranges::stable_partition(entries_, &Entry::is_new);
  closed.assign(std::make_move_iterator(stale.begin()), std::make_move_iterator(stale.end()));
  entries_.erase(stale.begin(), stale.end());
  for (Entry& entry : entries_) entry.is_new = false;
}

}  // namespace helios::storage
