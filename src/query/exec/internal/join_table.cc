#include "query/exec/internal/join_table.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "common/types/compare.h"
#include "common/types/selection.h"

namespace helios::exec {
namespace {

// Numbers have ranks where they span at most so many for each row, or few in all.
constexpr uint64_t kSpanOfRowMax = 256;
constexpr uint64_t kShortSpan = uint64_t{1} << 16;
constexpr uint64_t kSpanMax = uint64_t{1} << 31;

}  // namespace

JoinTable::JoinTable(QueryState& query, std::shared_ptr<const RowLayout> layout, size_t key_count,
                     std::vector<bool> null_safe, size_t part_count)
    : layout_(std::move(layout)),
      key_count_(key_count),
      null_safe_(std::move(null_safe)),
      reservation_(query.memory()) {
  for (size_t i = 0; i < part_count; ++i) {
    parts_.push_back(std::make_unique<RowStore>(layout_, query.memory()));
  }
  if (key_count_ == 1 && !null_safe_[0] && NumberBits::CanHold(layout_->columns[0].type.oid)) {
    bounds_.resize(part_count);
  }
}

Status JoinTable::Append(size_t part, const Chunk& rows, bool keep_null_keys) {
  const size_t count = rows.row_count();
  if (count == 0) return Status::Ok();
  if (!saw_rows_.load(std::memory_order_relaxed)) saw_rows_.store(true);
  SelectionIndex selection[kVectorRowsMax];
  std::iota(selection, selection + count, 0);
  size_t kept = count;
  for (size_t i = 0; i < key_count_; ++i) {
    if (!null_safe_[i]) kept = DropNulls(rows.column(i), selection, kept);
  }
  if (kept < count) has_null_key_.store(true, std::memory_order_relaxed);
  if (keep_null_keys) kept = count;
  char* to[kVectorRowsMax];
  parts_[part]->Append(ColumnPointers(rows), kept == count ? nullptr : selection, kept, to);
  if (!bounds_.empty()) {
    bounds_[part].Include(rows.column(0), count);
    return parts_[part]->Account();
  }
  uint64_t hashes[kVectorRowsMax];
  for (size_t i = 0; i < key_count_; ++i) HashVector(rows.column(i), count, hashes, i > 0);
  for (size_t i = 0; i < kept; ++i) {
    std::memcpy(to[i] + 8, &hashes[kept == count ? i : selection[i]], 8);
  }
  return parts_[part]->Account();
}

std::vector<const char*> JoinTable::ListChains() const {
  std::vector<const char*> chains;
  for (const uint64_t slot : slots_) {
    if (slot != 0) chains.push_back(reinterpret_cast<const char*>(slot & kPointerMask));
  }
  return chains;
}

size_t JoinTable::bytes() const {
  size_t bytes = slots_.size() * sizeof(uint64_t);
  for (const auto& part : parts_) bytes += part->bytes();
  return bytes;
}

size_t JoinTable::row_count() const {
  size_t rows = 0;
  for (const auto& part : parts_) rows += part->row_count();
  return rows;
}

void JoinTable::ForEachBatch(size_t part, const VisitRows& visit) const {
  char* rows[kVectorRowsMax];
  for (const RowStore::Block& block : parts_[part]->blocks()) {
    for (size_t first = 0; first < block.row_count; first += kVectorRowsMax) {
      const size_t count = std::min(kVectorRowsMax, block.row_count - first);
      for (size_t i = 0; i < count; ++i) rows[i] = block.bytes.get() + (first + i) * layout_->width;
      visit({rows, count});
    }
  }
}

void JoinTable::ForEachBatch(const VisitRows& visit) const {
  for (size_t part = 0; part < parts_.size(); ++part) ForEachBatch(part, visit);
}

void JoinTable::FindNumbers() {
  NumberBits::Bounds all;
  for (const NumberBits::Bounds& some : bounds_) {
    all = {std::min(all.least, some.least), std::max(all.greatest, some.greatest)};
  }
  if (all.are_empty() ||
      all.span() > std::clamp(row_count() * kSpanOfRowMax, kShortSpan, kSpanMax)) {
    return;
  }
  numbers_ = std::make_unique<NumberBits>(layout_->columns[0].physical, all);
  ForEachBatch([this](std::span<char* const> rows) {
    const Vector keys = Gather(0, rows);
    // Rows with a NULL match nothing.
    auto filled = std::make_shared<Selection>(rows.size());
    std::iota(filled->begin(), filled->end(), 0);
    filled->resize(DropNulls(keys, filled->data(), rows.size()));
    numbers_->Add(filled->size() == rows.size() ? keys : Vector::Dictionary(keys, filled),
                  filled->size());
  });
  numbers_->Finish();
  is_unique_ = numbers_->count() == row_count();
}

Status JoinTable::Allocate() {
  FindNumbers();
  const size_t slots = numbers_ != nullptr ? numbers_->count()
                                           : std::bit_ceil(std::max<size_t>(row_count() * 2, 64));
  HELIOS_TRY(reservation_.Resize(slots * sizeof(uint64_t) +
                                 (numbers_ != nullptr ? numbers_->bytes() : 0)));
  slots_.assign(slots, 0);
  if (numbers_ == nullptr) shift_ = 64 - std::countr_zero(slots);
  heaps_.clear();
  for (const auto& part : parts_) {
    heaps_.insert(heaps_.end(), part->heaps().begin(), part->heaps().end());
  }
  entries_ = JoinEntries::Make(*this);
  return Status::Ok();
}

void JoinTable::Link(char* row, uint64_t tag, uint64_t* slot) const {
  const auto link_before = [&](uint64_t first) {
    const uint64_t next = first & kPointerMask;
    std::memcpy(row, &next, 8);
    return reinterpret_cast<uint64_t>(row) | (first & ~kPointerMask) | tag;
  };
  if (parts_.size() == 1) {
    *slot = link_before(*slot);
    return;
  }
  const std::atomic_ref<uint64_t> shared(*slot);
  uint64_t first = shared.load(std::memory_order_relaxed);
  while (!shared.compare_exchange_weak(first, link_before(first), std::memory_order_release,
                                       std::memory_order_relaxed)) {
  }
}

void JoinTable::InsertByRank(std::span<char* const> rows) {
  const Vector keys = Gather(0, rows);
  SelectionIndex filled[kVectorRowsMax];
  std::iota(filled, filled + rows.size(), 0);
  const size_t count = DropNulls(keys, filled, rows.size());
  uint32_t ranks[kVectorRowsMax];
  numbers_->Rank(keys, filled, count, ranks);
  if (is_unique_) {
    for (size_t i = 0; i < count; ++i)
      slots_[ranks[i]] = reinterpret_cast<uint64_t>(rows[filled[i]]);
    return;
  }
  for (size_t i = 0; i < count; ++i) __builtin_prefetch(&slots_[ranks[i]]);
  for (size_t i = 0; i < count; ++i) Link(rows[filled[i]], /*tag=*/0, &slots_[ranks[i]]);
}

void JoinTable::InsertByHash(std::span<char* const> rows) {
  if (!bounds_.empty()) {
    uint64_t hashes[kVectorRowsMax];
    HashVector(Gather(0, rows), rows.size(), hashes, /*combine=*/false);
    for (size_t i = 0; i < rows.size(); ++i) std::memcpy(rows[i] + 8, &hashes[i], 8);
  }
  for (const char* row : rows) Prefetch(HashOf(row));
  const bool may_have_null = has_null_key();
  for (char* row : rows) {
    bool is_null = false;
    for (size_t k = 0; may_have_null && k < key_count_; ++k) {
      is_null |= !null_safe_[k] && layout_->IsNull(row, k);
    }
    if (!is_null) Link(row, Tag(HashOf(row)), &slots_[HashOf(row) >> shift_]);
  }
}

Status JoinTable::Insert(size_t part) {
  ForEachBatch(part, [this](std::span<char* const> rows) {
    numbers_ != nullptr ? InsertByRank(rows) : InsertByHash(rows);
  });
  return Status::Ok();
}

}  // namespace helios::exec
