#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "query/exec/internal/join_table.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/range_index.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// How a hash join keeps rows of its right side: the keys, then the columns that are no keys.
struct JoinRows {
  explicit JoinRows(const plan::JoinNode& node);
  // Values of one right column. `rows` are of `table`.
  Vector GatherRight(const JoinTable& table, size_t right_column,
                     std::span<const char* const> rows) const;

  const plan::JoinNode& join;
  size_t left_width, right_width;
  std::vector<bool> null_safe;      // By key.
  std::vector<uint32_t> right_map;  // Where in the layout each right column lies that is read.
  std::vector<uint32_t> rest;       // Right columns that are read and are no keys.
  // By left then right column.
  std::vector<bool> is_in_output, is_in_condition;
  std::vector<Vector> nulls;  // They stand for columns that nobody reads.
  std::shared_ptr<const RowLayout> layout;
};

// Finds the matches of a left chunk in the table of a hash join:
// - hash all rows of the chunk
// - find the first candidate of each
// - compare keys
// - follow the chains of the rows whose candidate did not match, with a shrinking selection
//
// Thread safety: none; each thread that probes a table has a probe of its own.
class JoinProbe {
 public:
  // `shape` outlives the probe.
  JoinProbe(QueryState& query, const JoinRows& shape);

  void Clear();
  // Takes left rows, which it keeps, and finds the first candidate of each. `table` must outlive
  // what is done with them.
  Status Start(Chunk rows, const JoinTable& table);
  // Whether some rows may have more matches.
  bool IsOpen() const { return active_count_ > 0; }
  // Finds more pairs: keys match and the condition holds. There may be none although some are left.
  // Adds to `removed` those for which the condition did not hold.
  Status FindPairs(uint64_t* removed);
  size_t pair_count() const { return pair_count_; }
  SelectionIndex left_row(size_t pair) const { return left_rows_[pair]; }
  const char* right_row(size_t pair) const { return right_rows_[pair]; }

  // Notes in found() which rows have a match. A row that has one is looked at no further.
  Status FindMatched(uint64_t* removed);
  // Marks the right rows that have a match in the table.
  Status MarkMatched(uint64_t* removed);
  // Of a row without a match: whether it has a pair for which keys and condition are not false, but
  // unknown. `saw_rows`, `has_null_key`: of the whole right side.
  Result<bool> MayMatch(size_t row, bool saw_rows, bool has_null_key);

  const Chunk& rows() const { return rows_; }
  std::vector<uint8_t>& found() { return found_; }
  // The pairs that were found last, as rows of left and right columns.
  void EmitPairs(bool takes_scaled, Chunk* out) const {
    ShowPairs(shape_.is_in_output, takes_scaled, out);
  }
  // Values of one right column. `rows` are of `table`.
  Vector GatherRight(const JoinTable& table, size_t right_column, const char* const* rows,
                     size_t count) const {
    return shape_.GatherRight(table, right_column, {rows, count});
  }

 private:
  void StartByRank(const NumberBits& numbers);
  void StartByHash();
  bool HasLongChains() const;
  void StartInRanges();
  const char* NextCandidate(SelectionIndex row);
  void ShowPairs(const std::vector<bool>& is_wanted, bool takes_scaled, Chunk* out) const;
  void CollectMatches();
  Status ApplyCondition(uint64_t* removed);
  Status MarkByKey();
  Status MarkByCondition(uint64_t* removed);
  Result<bool> ConditionMayHold(size_t row, const std::vector<const char*>& candidates);
  template <typename IsDone>
  void DropActive(const IsDone& is_done);

  QueryState& query_;
  const JoinRows& shape_;
  const size_t vector_rows_;
  const RowMatcher matcher_;
  Expressions left_keys_;
  std::optional<expr::Evaluator> condition_;
  const std::optional<Inequalities> bounds_;  // Of the condition.
  Expressions left_bounds_;
  const ChainRanges* ranges_ = nullptr;       // Null: the rows at hand walk their chains.
  std::vector<RangeIndex::Search> searches_;  // By row.
  const JoinTable* table_ = nullptr;
  Chunk rows_;
  Chunk keys_;
  std::vector<const Vector*> key_pointers_;
  std::vector<uint64_t> hashes_;
  std::vector<const char*> current_;  // By row: the candidate at hand.
  std::vector<SelectionIndex> active_, scratch_;
  size_t active_count_ = 0;
  std::vector<uint8_t> found_;
  std::vector<SelectionIndex> left_rows_;
  std::vector<const char*> right_rows_;
  size_t pair_count_ = 0;
  uint64_t all_pair_count_ = 0;  // Since Clear.
};

}  // namespace helios::exec
