// What operators above a scan tell storage, so that rows which they would drop are left out early.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "common/expr/jsonb_fields.h"
#include "common/types/compare.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios::hidb {

// The keys of a join's other side: rows without any of them are of no use. NULL is never one.
struct KeySummary {
  std::vector<uint32_t> columns;  // Positions in ScanRequest::columns, in the order of the keys.
  // Of a single column whose type has an order. NULL: not known.
  Value least;
  Value greatest;
  // HashVector's of the keys, in one of two forms: all of them, ascending, or a Bloom filter.
  std::vector<uint64_t> hashes;
  std::vector<uint64_t> bloom;
};
// Only the first `row_count` rows of an order are wanted, whose first key is a column.
struct FirstRows {
  uint32_t column = 0;  // Position in ScanRequest::columns.
  SortOrder order;
  uint64_t row_count = 0;
};
// None: there is nothing to tell, all rows are of use.
using RowFilterSummary = std::variant<std::monostate, KeySummary, FirstRows>;

// Tells which rows of a scan may be of use to an operator above it. Storage may ask it, and need
// not: the operator itself drops the others. Who asks does so behind the scan's own filter, before
// it reads columns that nobody has looked at so far.
//
// Thread safety: none; one stream at a time asks.
class RowFilter {
 public:
  virtual ~RowFilter() = default;

  // Positions in ScanRequest::columns of what it looks at; empty: at present it drops nothing.
  virtual std::span<const uint32_t> columns() const = 0;
  // Fills `out` with the rows that may be of use, ascending. `values` are those of columns().
  virtual void Select(std::span<const Vector> values, size_t row_count, Selection* out) = 0;
  // Whether any row may be of use of those whose values in columns()[0] lie between these two. A
  // bound that is NULL is not known.
  virtual bool MaySelect([[maybe_unused]] const Value& least,
                         [[maybe_unused]] const Value& greatest, [[maybe_unused]] bool has_nulls) {
    return true;
  }
  // What travels in its place to storage in another process.
  virtual RowFilterSummary Summarize() const = 0;

  // Rows that were left out, wherever that was.
  void AddDropped(uint64_t row_count) { dropped_count_ += row_count; }
  uint64_t dropped_count() const { return dropped_count_; }

 private:
  uint64_t dropped_count_ = 0;
};

struct PartialWork {
  bool empty() const { return row_filters.empty() && fields.empty() && unused_columns.empty(); }

  std::vector<RowFilter*> row_filters;  // Outlive the stream.
  // Storage may append all of these to a chunk, with numerics in any form. Messages carry none.
  std::vector<expr::FieldRead> fields = {};
  // Positions in ScanRequest::columns. They may be NULL in a chunk that has all `fields`.
  std::vector<uint32_t> unused_columns = {};
};

// Takes out of `*rows`, whose columns are those of the request, what the filters drop. No rows may
// be left.
void DropRows(const PartialWork& work, Chunk* rows);

// Whether a key may lie in both ranges; bounds that are NULL, or of another form, are not known.
bool RangesMeet(const Value& least, const Value& greatest, const Value& other_least,
                const Value& other_greatest);

// Puts the hashes of keys into the summary: as a list if there are few, else as a Bloom filter.
void AddHashes(std::vector<uint64_t> hashes, KeySummary* summary);

}  // namespace helios::hidb
