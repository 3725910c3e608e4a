#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "query/exec/internal/join_table.h"
#include "query/exec/internal/range_index.h"

namespace helios::exec {

struct JoinRows;

// For a hash join with two inequalities besides its keys, as by currency and period of validity:
// a RangeIndex with a part for each chain of the table. Long chains are searched, not walked.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the table's.
class ChainRanges {
 public:
  // Null: memory is short, or a bound cannot be evaluated for some row.
  static std::unique_ptr<const ChainRanges> Make(QueryState& query, const JoinRows& shape,
                                                 const Inequalities& bounds,
                                                 const JoinTable& table);

  const RangeIndex& index() const { return index_; }
  // Requires: the first row of a chain.
  RangeIndex::Part PartOf(const char* first_row) const;

 private:
  explicit ChainRanges(QueryState& query) : index_(query) {}

  RangeIndex index_;
  std::vector<const char*> first_rows_;  // Ascending.
  std::vector<uint32_t> begins_;         // Of their parts, and behind the last one.
};

}  // namespace helios::exec
