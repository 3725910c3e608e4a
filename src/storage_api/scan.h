#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/types/vector.h"
#include "storage_api/layout.h"
#include "storage_api/read_set.h"
#include "storage_api/shards.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

// What a transaction reads at: everything committed up to `timestamp`, with its own earlier writes
// above.
struct ReadView {
  Timestamp timestamp = 0;  // kTimestampMax: the newest stored state, for checks under a lock.
  const WriteSet* writes = nullptr;  // Null: no writes of its own.
  CommandId before_command = 0;      // Own writes of earlier commands are visible.
  ReadSet* reads = nullptr;          // Where to note what is read; null: nowhere.
  // Nothing else is read at `timestamp`: a newer state will do, if it saves a wait. Whoever makes
  // several calls of one takes it back.
  bool takes_newer = false;
  // Of the own writes to a sharded table, those in the group that is asked. A scan that comes to
  // the router with a part reads that group alone.
  GroupPart part = {};
};

// The rows whose vectors are nearest to this one.
struct Nearest {
  // As the index's column has it, with the index's dimensions. BM25: a textsearch::WeightedQuery.
  std::string vector;
  NearestOptions options;
  // BM25: each group gives one row, with its textsearch::CorpusCounts in place of the row key.
  // Requires: `with_row_key`, no columns.
  bool wants_counts = false;
};

struct EntryQuery;   // Which entries of an inverted index a row must have: inverted_index.h.
struct PartialWork;  // What is done to rows behind the filter: partial_work.h.
struct ScanSteps;    // What becomes of the rows where they lie: scan_steps.h.

// A fragment that runs where the data lies: read, filter, project, limit.
struct ScanRequest {
  std::shared_ptr<const TableLayout> table;
  std::shared_ptr<const IndexLayout>
      index;                     // Null: by row key. Rows then come in that key's order.
  std::vector<KeyRange> ranges;  // Of that key space, disjoint, ascending.
  // Of a sharded table: only rows of this slot are wanted, and others may be left out.
  std::optional<Slot> slot;
  bool reverse = false;  // Ranges from last to first, each backwards.
  // Rows may come in any order, which is faster where segments have a sort key.
  bool any_order = false;
  // Of a vector index: rows come from near to far. Requires: `index` is one, no ranges.
  std::optional<Nearest> nearest;
  // Of an inverted index: each row that has these entries comes once, in the order of row keys.
  // Requires: `index` is one, no ranges.
  std::shared_ptr<const EntryQuery> entries;
  // Positions in table->columns, or kWriterColumn: the output, in order.
  std::vector<uint32_t> columns;
  // Those of `columns`, varlen ones, whose values nobody looks at: they come in stored form
  // (common/types/codec/row_codec.h), and what lies outside the row is not read.
  std::vector<uint32_t> unread_columns;
  // Numerics may come in scaled form (common/types/numeric/scaled.h).
  bool takes_scaled = false;
  bool with_row_key = false;  // Appends the row key as a last column (bytea).
  // Appends the timestamp of each row's version as a last column (int8), for FillIndex. Requires:
  // rows by row key, forwards, without own writes.
  bool with_version = false;
  // Appends the key that rows are ordered by, so that the rows of several scans can be merged. It
  // is the last column (bytea), and sorts as bytes: the row key, the entry of the index or, of a
  // search in a vector index, the distance. Requires: `any_order` is not set.
  bool with_order_key = false;
  std::shared_ptr<const expr::Expr> filter;  // Over the output columns; null: none.
  uint64_t limit = 0;                        // Rows after the filter; 0: all.
  // The caller may stop after so many rows, so the first chunk need have no more. 0: unknown.
  uint64_t first_rows = 0;
  // What storage may do besides: leave out rows that operators above would drop. Null: nothing.
  std::shared_ptr<const PartialWork> work;
  // What is done to the rows behind all that: the stream has the columns of the last step. It is
  // null where storage cannot do that, and the caller has to. Null: nothing. Requires: a context,
  // neither `nearest` nor `unread_columns`.
  std::shared_ptr<const ScanSteps> steps;
  ReadView view;
  expr::EvalContext* context = nullptr;  // For the filter and the steps. Outlives the stream.
};

// Rows that a scan found in column segments: those that it read, and those that it passed over,
// because the bounds of their values ruled them out.
struct SegmentReport {
  uint64_t read_count = 0;
  uint64_t skipped_count = 0;
  uint64_t fetched_count = 0;  // Rows that were read one by one instead.
  uint64_t removed_count = 0;  // By the filter, of both kinds.

  // Adds what has been counted since `before`.
  void Add(const SegmentReport& now, const SegmentReport& before) {
    read_count += now.read_count - before.read_count;
    skipped_count += now.skipped_count - before.skipped_count;
    fetched_count += now.fetched_count - before.fetched_count;
    removed_count += now.removed_count - before.removed_count;
  }
};

// What one group has sent for a scan that asked several.
struct GroupReport {
  uint32_t group = 0;  // GroupId
  uint64_t row_count = 0;
  uint64_t byte_count = 0;  // As the rows lie in memory.
  int64_t call_us = 0;      // How long the calls took, all together.
  // Not 0: these are the rows that the group got from others, by this exchange (scan_steps.h).
  uint32_t exchange = 0;
};

class ScanStream {
 public:
  virtual ~ScanStream() = default;
  // Fills `out` with up to kVectorRowsMax rows; no rows: the end, or an error that ends the stream.
  virtual Status Next(Chunk* out) = 0;
  // Of a search in a vector index.
  virtual std::optional<NearestReport> nearest_report() const { return std::nullopt; }
  virtual SegmentReport segment_report() const { return {}; }
  // By group; empty if one group alone was asked.
  virtual std::vector<GroupReport> group_reports() const { return {}; }
};

}  // namespace helios::hidb
