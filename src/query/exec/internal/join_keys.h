#pragma once

#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "query/exec/internal/hash_bits.h"
#include "query/exec/internal/hash_join.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/partial_work.h"

namespace helios::exec {

// What a hash join above tells a scan: rows without any of these keys will be dropped there. The
// keys are those of the join's build side, which is complete before the scan opens.
//
// Thread safety: none; each copy of a scan has its own. They may read one build side together.
class JoinKeyFilter final : public hidb::RowFilter {
 public:
  // What a key that is looked up takes in memory, roughly.
  static constexpr size_t kRangeBytes = sizeof(hidb::KeyRange) + 32;

  // With `only`, a place in `keys.columns`, it looks at the integers of that column alone. That is
  // quicker than hashing several keys, and leaves fewer rows for it.
  JoinKeyFilter(QueryState& query, const plan::ScanNode& scan, const plan::ScanNode::JoinKeys& keys,
                std::shared_ptr<JoinBuild> build, std::optional<size_t> only = std::nullopt);

  const plan::ScanNode::JoinKeys& keys() const { return keys_; }

  // Fills `ranges` with those of the index or primary key in which all wanted rows lie, ascending
  // and disjoint: one for each different key. False: there are too many, or the build side is on
  // disk.
  Result<bool> FindRanges(std::vector<hidb::KeyRange>* ranges) const;

  // Before the scan opens.
  void Start();
  // Of the build side; 0: it is on disk. Filters with few keys are quick, and drop many rows.
  uint64_t build_row_count() const;

  std::span<const uint32_t> columns() const override;
  // It pauses when most rows match, and tries again later: a table may be in the order of the key.
  void Select(std::span<const Vector> values, size_t row_count, Selection* out) override;
  bool MaySelect(const Value& least, const Value& greatest, bool has_nulls) override;
  hidb::RowFilterSummary Summarize() const override;

 private:
  bool HasMoreKeys(const JoinTable& table, std::span<const uint32_t> looked_up) const;
  const HashBits& FindSomeKeys() const;
  // The build side's numbers of the one key that it looks at; null: that would not be quicker.
  const NumberBits* FindNumbers() const;
  size_t SelectByHash(std::span<const Vector> values, size_t row_count, SelectionIndex* out) const;
  // The least and the greatest key, of one column; NULL where that is not known.
  std::pair<Value, Value> FindBounds() const;

  QueryState& query_;
  const plan::ScanNode& scan_;
  const plan::ScanNode::JoinKeys& keys_;
  const std::shared_ptr<JoinBuild> build_;  // Shared with the join.
  const bool has_one_of_several_;
  std::vector<uint32_t> key_numbers_;    // Those of the join's keys that it looks at.
  std::vector<uint32_t> columns_;        // Of the scan's output, for each of them.
  const JoinTable* table_ = nullptr;     // Null: drops nothing.
  const HashBits* some_keys_ = nullptr;  // Of build_, if it looks at some of the keys only.
  const NumberBits* numbers_ = nullptr;  // Of build_. Null: not known, or of no use.
  bool has_asked_numbers_ = false;
  std::optional<std::pair<Value, Value>> bounds_;    // Found when first asked for.
  mutable std::optional<hidb::KeySummary> summary_;  // The same. Each morsel's request has it.
  uint64_t seen_rows_ = 0;                           // Of the present trial.
  uint64_t passed_rows_ = 0;
  uint64_t paused_rows_ = 0;  // That still pass unseen.
};

}  // namespace helios::exec
