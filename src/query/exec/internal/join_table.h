#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "query/exec/internal/join_entries.h"
#include "query/exec/internal/number_bits.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/row_store.h"

namespace helios::exec {

class ChainRanges;

// The build side of a hash join. Each thread that builds puts its rows into a row store of its own.
//
// The rows of one slot form a chain. The slot keeps the address of the first one, and 16 tag bits:
// the hashes in its chain, OR-ed. So most probes without a match end in the slot.
//
// A single key of integers that lie close together is not hashed. Each number then has a slot of
// its own, by its rank in `numbers`, and no key has to be compared.
//
// Row: next row (8 bytes), hash (8 bytes), keys, other columns; the tail's first byte says
// "matched", and its last four are for JoinEntries.
//
// Thread safety: each thread appends to its own part. After Allocate, Insert may run for several
// parts at the same time. Any thread may read a finished table, and call SetMatched.
class JoinTable {
 public:
  // Columns: `key_count` keys, then the rest.
  JoinTable(QueryState& query, std::shared_ptr<const RowLayout> layout, size_t key_count,
            std::vector<bool> null_safe, size_t part_count);

  // Adds rows whose key columns come first; `keep_null_keys`: rows that can match nothing stay for
  // RIGHT and FULL. Remembers that there were NULL keys.
  Status Append(size_t part, const Chunk& rows, bool keep_null_keys);
  size_t bytes() const;
  size_t row_count() const;
  bool has_null_key() const { return has_null_key_.load(std::memory_order_relaxed); }
  bool saw_rows() const { return saw_rows_.load(std::memory_order_relaxed); }

  // After the last Append: makes the slots, then each part is inserted, by any thread.
  Status Allocate();
  Status Insert(size_t part);
  size_t part_count() const { return parts_.size(); }

  size_t key_count() const { return key_count_; }
  // Null: the keys are hashed. Requires: Allocate.
  const NumberBits* numbers() const { return numbers_.get(); }
  // For each rank, the address of the first row with its number.
  const uint64_t* rows_by_rank() const { return slots_.data(); }
  // Whether it is known that no two rows have the same key.
  bool is_unique() const { return is_unique_; }
  // The first row that may match a hash, or null. Requires: the keys are hashed.
  const char* Find(uint64_t hash) const {
    const uint64_t slot = slots_[hash >> shift_];
    if ((slot & Tag(hash)) == 0) return nullptr;
    return reinterpret_cast<const char*>(slot & kPointerMask);
  }
  // The first row of each.
  std::vector<const char*> ListChains() const;
  // The first caller makes them for all.
  const ChainRanges* ShareRanges(
      const std::function<std::shared_ptr<const ChainRanges>()>& make) const {
    std::call_once(ranges_made_, [&] { ranges_ = make(); });
    return ranges_.get();
  }
  void Prefetch(uint64_t hash) const { __builtin_prefetch(&slots_[hash >> shift_]); }
  static const char* NextOf(const char* row) {
    const char* next;
    std::memcpy(&next, row, 8);
    return next;
  }
  static uint64_t HashOf(const char* row) {
    uint64_t hash;
    std::memcpy(&hash, row + 8, 8);
    return hash;
  }
  bool IsMatched(const char* row) const {
    std::atomic_ref<char> flag(*(const_cast<char*>(row) + layout_->tail_offset));
    return flag.load(std::memory_order_relaxed) != 0;
  }
  // Gives what it was before. Of several threads that mark a row, one is told that it was not.
  bool SetMatched(const char* row) const {
    std::atomic_ref<char> flag(*(const_cast<char*>(row) + layout_->tail_offset));
    return flag.load(std::memory_order_relaxed) != 0 ||
           flag.exchange(1, std::memory_order_relaxed) != 0;
  }

  const RowLayout& layout() const { return *layout_; }
  const std::vector<std::shared_ptr<Arena>>& heaps() const { return heaps_; }
  RowStore& part(size_t index) { return *parts_[index]; }
  const RowStore& part(size_t index) const { return *parts_[index]; }
  const std::vector<bool>& null_safe() const { return null_safe_; }
  // Null: strings of this table are copied. Requires: Allocate.
  const JoinEntries* entries() const { return entries_.get(); }

  // Calls `visit` with up to kVectorRowsMax rows at a time: of one part, or of all.
  using VisitRows = std::function<void(std::span<char* const> rows)>;
  void ForEachBatch(size_t part, const VisitRows& visit) const;
  void ForEachBatch(const VisitRows& visit) const;
  // A column of such rows.
  Vector Gather(size_t column, std::span<char* const> rows) const {
    return GatherColumn(*layout_, column, rows.data(), rows.size(), heaps_);
  }

 private:
  static constexpr uint64_t kPointerMask = (uint64_t{1} << 48) - 1;
  static uint64_t Tag(uint64_t hash) { return uint64_t{1} << (48 + (hash & 15)); }

  void FindNumbers();
  void InsertByRank(std::span<char* const> rows);
  void InsertByHash(std::span<char* const> rows);
  // Makes the row the first one of the slot's chain.
  void Link(char* row, uint64_t tag, uint64_t* slot) const;

  const std::shared_ptr<const RowLayout> layout_;
  const size_t key_count_;
  const std::vector<bool> null_safe_;
  MemoryReservation reservation_;
  std::vector<std::unique_ptr<RowStore>> parts_;
  std::vector<std::shared_ptr<Arena>> heaps_;
  std::unique_ptr<const JoinEntries> entries_;
  // By part, where the key is one integer; else empty. Such rows are hashed late, if at all.
  std::vector<NumberBits::Bounds> bounds_;
  std::unique_ptr<NumberBits> numbers_;
  bool is_unique_ = false;
  std::vector<uint64_t> slots_;
  mutable std::once_flag ranges_made_;
  mutable std::shared_ptr<const ChainRanges> ranges_;  // Shared with nobody.
  int shift_ = 63;
  std::atomic<bool> has_null_key_{false};
  std::atomic<bool> saw_rows_{false};
};

}  // namespace helios::exec
