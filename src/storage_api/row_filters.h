// Row filters that work by what is told in a message.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "storage_api/partial_work.h"

namespace helios::hidb {

// Looks rows up among the keys of a join. It stops when most rows have one.
class KeyFilter final : public RowFilter {
 public:
  explicit KeyFilter(KeySummary summary) : summary_(std::move(summary)) {}

  std::span<const uint32_t> columns() const override;
  void Select(std::span<const Vector> values, size_t row_count, Selection* out) override;
  bool MaySelect(const Value& least, const Value& greatest, bool has_nulls) override;
  RowFilterSummary Summarize() const override { return summary_; }

 private:
  bool Has(uint64_t hash) const;

  const KeySummary summary_;
  uint64_t seen_count_ = 0;
  uint64_t passed_count_ = 0;
};

// Remembers the first keys of an order among those that it has let pass, and drops rows that come
// behind all of them. So whatever it lets pass has to reach the sort.
class FirstRowsFilter final : public RowFilter {
 public:
  // More rows than this are not worth remembering.
  static constexpr uint64_t kRowCountMax = 1000;

  FirstRowsFilter(uint32_t column, SortOrder order) : column_(column), order_(order) {}

  // Begins anew. A count of 0, or one that is too large: drops nothing.
  void Start(uint64_t row_count);

  std::span<const uint32_t> columns() const override;
  void Select(std::span<const Vector> values, size_t row_count, Selection* out) override;
  bool MaySelect(const Value& least, const Value& greatest, bool has_nulls) override;
  RowFilterSummary Summarize() const override;

 private:
  int Compare(const Vector& left, size_t left_row, const Vector& right, size_t right_row) const;
  // Fills `left` with the rows that do not come behind the last key. False: it did not.
  bool DropPlain(const Vector& keys, size_t row_count, Selection* left) const;
  // Keeps the first row_count_ of the keys; the last of them is the limit from now on.
  void Cut();

  const uint32_t column_;
  const SortOrder order_;
  uint64_t row_count_ = 0;
  CompareFunction compare_ = nullptr;
  Vector keys_;  // Flat.
  size_t key_count_ = 0;
  size_t key_count_max_ = 0;
  Vector last_;  // One row: no row behind it is wanted.
  bool has_last_ = false;
};

// For what came in a message. Null for a summary that tells nothing.
std::unique_ptr<RowFilter> MakeRowFilter(const RowFilterSummary& summary);

}  // namespace helios::hidb
