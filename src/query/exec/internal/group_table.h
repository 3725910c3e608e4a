#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <unordered_set>
#include <vector>

#include "common/expr/function.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/row_store.h"

namespace helios::exec {

// The states of one group for several aggregate calls, side by side in one block of memory.
struct StateLayout {
  struct Item {
    const expr::AggregateFunction* function;
    uint32_t offset;
  };
  std::vector<Item> items;
  uint32_t bytes = 0;
  bool has_destroy = false;

  void Add(const expr::AggregateFunction* function) {
    items.push_back({function, bytes});
    bytes += (function->state_bytes + 7) & ~uint32_t{7};
    has_destroy |= function->destroy != nullptr;
  }
  void Init(uint8_t* states) const {
    for (const Item& item : items) {
      if (item.function->init != nullptr) item.function->init(states + item.offset);
    }
  }
  void Destroy(uint8_t* states) const {
    for (const Item& item : items) {
      if (item.function->destroy != nullptr) item.function->destroy(states + item.offset);
    }
  }
};

// A hash table of groups, with linear probing. An entry has 8 bytes: 16 bits of the hash, and 48 of
// the row's address. A search compares these bits before it touches the row. The lowest bits of the
// hash choose the slot, the highest go into the entry, and those between choose the partition. Row:
// hash (8 bytes), keys, states.
//
// Thread safety: none.
class GroupTable {
 public:
  // The first `key_count` columns tell the groups apart; the others are kept with them.
  GroupTable(QueryState& query, std::span<const SqlType> types,
             std::span<const PhysicalType> physicals, const StateLayout* states, size_t key_count);
  GroupTable(QueryState& query, std::span<const SqlType> types,
             std::span<const PhysicalType> physicals, const StateLayout* states)
      : GroupTable(query, types, physicals, states, types.size()) {}
  ~GroupTable();

  static constexpr size_t kPartitionCount = 16;
  // It takes no bits of the hash itself: these choose the entry, and the rows of one partition
  // would crowd in a sixteenth of a large table.
  static size_t PartitionOf(uint64_t hash, int depth) {
    constexpr uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
    return hash * kGoldenRatio >> (60 - 4 * depth) & 15;
  }

  // Hashes of `count` rows of keys.
  static void Hash(std::span<const Vector* const> keys, size_t count, uint64_t* hashes);

  struct Found {
    std::vector<char*> rows;              // Of each input row; null when missed.
    std::vector<SelectionIndex> created;  // Input rows that made a group.
    std::vector<SelectionIndex> missed;   // Input rows of unknown groups, once frozen.
  };
  void FindOrCreate(std::span<const Vector* const> columns, const uint64_t* hashes, size_t count,
                    Found* found);
  // Makes a group of each of the rows `chosen`, without hash and search. Such a table takes no
  // FindOrCreate.
  void Append(std::span<const Vector* const> columns, std::span<const SelectionIndex> chosen,
              char** rows);
  // Lets a group have several rows, which the owner merges. While hardly any key comes twice, the
  // table then forgets its entries whenever they outgrow the cache.
  void AllowRepeats() { allows_repeats_ = true; }
  // Gives back the memory of the entries. The table takes no FindOrCreate after that.
  void DropEntries() { entries_ = std::vector<uint64_t>(); }
  // From now on the table makes no new groups: rows that would need one are left to the caller.
  void Freeze() { frozen_ = true; }
  bool frozen() const { return frozen_; }
  // The one group of a table without keys, made when first asked for.
  char* OnlyGroup();

  size_t group_count() const { return store_->row_count(); }
  // Whether it is time to freeze: `count` more groups would exceed the operator's share of memory
  // or a limit, and the table has groups to give already.
  bool ShouldFreeze(const QueryState& query, size_t count) const;
  size_t bytes() const { return store_->bytes() + entries_.size() * 8 + arena_.allocated_bytes(); }
  Status Account();

  uint8_t* StatesOf(char* row) const {
    return reinterpret_cast<uint8_t*>(row) + layout_->tail_offset;
  }
  static uint64_t HashOf(const char* row) {
    uint64_t hash;
    std::memcpy(&hash, row, 8);
    return hash;
  }
  const RowLayout& layout() const { return *layout_; }
  RowStore& store() { return *store_; }
  Arena& arena() { return arena_; }

 private:
  size_t entry_count() const { return store_->row_count() - forgotten_count_; }
  void Grow(size_t groups);
  void ForgetEntries();
  void DestroyStates();

  const std::shared_ptr<const RowLayout> layout_;
  const StateLayout* const states_;
  std::unique_ptr<RowStore> store_;
  RowMatcher matcher_;
  Arena arena_;
  MemoryReservation reservation_;
  std::vector<uint64_t> entries_;
  size_t mask_ = 0;
  bool frozen_ = false;
  bool allows_repeats_ = false;
  size_t forgotten_count_ = 0;  // The first so many rows have no entry.
  // A sample of their hashes, and how often one came again.
  std::unordered_set<uint64_t> sampled_hashes_;
  size_t repeated_count_ = 0;
  std::vector<size_t> slots_;
  std::vector<SelectionIndex> remaining_, compare_, rejected_;
  std::vector<char*> created_rows_;
};

// At this depth partitions are not split any more: the hash has no bits left for it.
inline constexpr int kSpillDepthMax = 8;

// Splits the chosen rows by hash and appends each to the buffer of its partition. Creates the
// buffers on first use.
Status SpillByHash(QueryState& query, const Chunk& chunk, const uint64_t* hashes,
                   std::span<const SelectionIndex> rows, int depth,
                   std::vector<std::unique_ptr<ChunkBuffer>>* parts);

}  // namespace helios::exec
