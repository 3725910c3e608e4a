#pragma once

#include <array>
#include <optional>

#include "query/exec/internal/expressions.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/row_store.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// A conjunct of a join's condition: `right <= left`, or with `is_reversed`, `right >= left`.
struct Inequality {
  expr::ExprPtr left;
  expr::ExprPtr right;  // Over the columns of the right side alone.
  bool is_reversed = false;
};
using Inequalities = std::array<Inequality, 2>;

// Nothing: the condition lacks two of them between numbers or times.
std::optional<Inequalities> FindInequalities(const plan::JoinNode& join);

// The right side of a join, for the search of rows that may satisfy two inequalities. They are
// sorted by the first, which so holds up to some place. From there a search goes backwards, and
// each entry that fails the second leads to the nearest one that is better.
//
// Thread safety: const calls, from any thread.
class RangeIndex {
 public:
  // Null: memory is short, or a bound cannot be evaluated for some row.
  static std::unique_ptr<const RangeIndex> Make(QueryState& query, const plan::Node& right,
                                                const Inequalities& bounds, ChunkBuffer& rows);

  struct Entry {
    uint64_t first;
    uint64_t second;
    const char* row;
    uint32_t number;  // Of the row in the right side, or as given to Add.
    uint32_t better;  // The place behind the last earlier entry with a lower `second`.
  };
  // How far the search for one left row has come.
  struct Search {
    uint64_t second;
    uint32_t place;
    SelectionIndex row;
    uint32_t begin = 0;  // Of its part.
  };
  // Entries that are sorted and searched by themselves.
  struct Part {
    uint32_t begin = 0;
    uint32_t end = 0;
  };

  // For rows that others keep: Reserve, Add, then Sort each part. False: memory is short.
  explicit RangeIndex(QueryState& query) : reservation_(query.memory()) {}
  bool Reserve(const QueryState& query, size_t row_count);
  // `values`: the right sides of the inequalities. Rows with a NULL there get no entry.
  void Add(const Inequalities& bounds, const Chunk& values, const char* const* rows,
           const uint32_t* numbers);
  void Sort(Part part);
  const std::vector<Entry>& entries() const { return entries_; }

  // Starts one for each row without NULL. `values`: the left sides of the inequalities.
  std::vector<Search> Start(const Inequalities& bounds, const Chunk& values) const;
  // The same within a part for each row.
  std::vector<Search> Start(const Inequalities& bounds, const Chunk& values,
                            const Part* parts) const;
  // Null: there are no more.
  const Entry* Next(Search* search) const {
    while (search->place > search->begin && entries_[search->place - 1].second > search->second)
      search->place = entries_[search->place - 1].better;
    return search->place == search->begin ? nullptr : &entries_[--search->place];
  }
  // Requires: it comes from Make.
  const RowStore& store() const { return *store_; }

 private:
  std::unique_ptr<RowStore> store_;
  MemoryReservation reservation_;
  std::vector<Entry> entries_;
};

}  // namespace helios::exec
