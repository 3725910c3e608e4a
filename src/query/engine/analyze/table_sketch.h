#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/distinct_counter.h"
#include "common/base/status.h"
#include "common/catalog/column_statistics.h"
#include "common/sys/randomness.h"
#include "common/types/codec/key_codec.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios::compute {

// What ANALYZE keeps while it reads a table: counts over all rows, and a sample of some, drawn
// evenly (Li 1994, algorithm L). From these come the statistics of each column.
//
// Thread safety: none.
class TableSketch {
 public:
  // Columns without an order, like json, are only counted; `type` is below every domain. Of a table
  // of roughly `expected_rows`, no more rows are looked at than need be. 0: nobody knows.
  TableSketch(std::vector<KeyColumn> columns, uint64_t seed, uint64_t expected_rows = 0);

  // Requires: a vector for each column, in order.
  void Add(const Chunk& rows);

  uint64_t row_count() const { return row_count_; }
  // `target`: so many common values are kept at most, and as many steps of the histogram.
  static constexpr size_t kDefaultTarget = 100;
  catalog::ColumnStatistics Summarize(size_t column, size_t target = kDefaultTarget) const;
  // The column's values of the sampled rows as keys, in the same order for each column. An empty
  // key is NULL; none: the value is too wide, or cannot be a key.
  std::vector<std::optional<std::string>> SampledKeys(size_t column) const;

 private:
  struct Column {
    KeyColumn key;
    bool has_order = false;
    uint64_t null_count = 0;
    DistinctCounter<12> distinct;
    std::shared_ptr<const void> dictionary;  // The last one whose entries were counted.
    std::vector<StringRef> recent;           // Counted already, by their hashes.
    std::vector<Value> sample;  // By sampled row; NULL where the value is too wide to keep.
    std::vector<bool> is_wide;  // The same rows.
  };
  // A value of the sample, and the place of its row in the table.
  struct Item {
    std::string key;
    uint64_t place = 0;
  };
  // Equal values that are neighbours in the sorted sample.
  struct Run {
    size_t begin = 0;
    size_t count = 0;
  };

  static void AddValues(const Vector& values, size_t row_count, Column* column);
  void Keep(const Chunk& rows);
  void Lower();
  void DrawNext();
  std::vector<Item> SortedSample(const Column& column) const;
  static double AverageWidth(const Column& column);
  static std::vector<Run> FindCommon(const std::vector<Run>& runs, bool has_all,
                                     double average_count, size_t target);
  static std::vector<std::string> FindBounds(const std::vector<Item>& items,
                                             const std::vector<Run>& common, size_t count);
  double CountDistinct(const Column& column, size_t item_count, size_t run_count) const;

  std::vector<Column> columns_;
  std::vector<uint64_t> places_;  // By sampled row.
  // A row of the chunk at hand, and the sampled row that it becomes.
  struct Pick {
    size_t row = 0;
    size_t slot = 0;
  };
  std::vector<Pick> picks_;
  uint64_t row_count_ = 0;
  uint64_t next_place_ = 0;  // Of the next row that is kept.
  double threshold_ = 1;     // The chance of a row to be kept.
  sys::Random random_;
};

}  // namespace helios::compute
