#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/types/vector.h"
#include "storage_api/row_runs.h"

namespace helios::router {

// A chunk that waits to be read, and the memory that it is counted by.
struct HeldRows {
  Chunk rows;
  std::optional<MemoryReservation> memory;
};

// Merges the rows of several sources by a column of keys, which sort as bytes. Each source gives
// its rows in that order, chunk by chunk. Of equal keys, that of the first source comes first.
//
// Thread safety: none.
class RowMerger {
 public:
  struct Options {
    size_t source_count = 0;
    size_t key_column = 0;  // Of type bytea.
    bool reverse = false;
  };
  explicit RowMerger(const Options& options);

  // A source whose next rows are needed before the merge can go on. None: it can.
  std::optional<size_t> missing() const;
  // Gives the next rows of the source that is missing; no rows: it has ended.
  void Add(size_t source, HeldRows rows);
  // Merges rows until there are `row_count_max`, or a source is missing, or all have ended.
  // Requires: none is missing.
  void Merge(size_t row_count_max);

  // Of the rows that were merged and not taken.
  size_t row_count() const { return row_count_; }
  // Takes them, with their first `column_count` columns.
  Chunk Take(size_t column_count);

 private:
  struct Source {
    std::unique_ptr<HeldRows> input;  // Null: it is missing, or has ended.
    size_t next = 0;                  // Row of the input.
  };
  // The next row of a source.
  struct Head {
    uint64_t prefix = 0;  // Of the key, so that most comparisons are those of numbers.
    std::string_view key;
    size_t source = 0;
  };

  Head HeadOf(size_t source, size_t row) const;
  bool IsBefore(const Head& left, const Head& right) const;
  void Insert(const Head& head);
  // How many rows of the first head's source come before the second head.
  size_t CountRun(size_t count_max) const;

  const Options options_;
  std::vector<Source> sources_;
  std::vector<size_t> missing_;
  std::vector<Head> heads_;  // In the order of the merge; of all sources that have an input.
  std::vector<hidb::RowRun> runs_;
  size_t row_count_ = 0;
  // Inputs without further rows, which `runs_` point into.
  std::vector<std::unique_ptr<HeldRows>> finished_;
};

}  // namespace helios::router
