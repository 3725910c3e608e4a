#include "cluster/router/gather_merge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/sys/randomness.h"

namespace helios::router {
namespace {

using Strings = std::vector<std::string>;

// (number int8, text, key bytea): what a row says follows from its key. Every fifth number is NULL.
HeldRows Rows(const Strings& keys) {
  Chunk rows;
  rows.AddColumn(Vector({type_oid::kInt8}));
  rows.AddColumn(Vector({type_oid::kText}));
  rows.AddColumn(Vector({type_oid::kBytea}));
  for (size_t row = 0; row < keys.size(); ++row) {
    const size_t number = std::hash<std::string>()(keys[row]) % 100;
    rows.column(0).Set(row, static_cast<int64_t>(number));
    if (number % 5 == 0) rows.column(0).SetNull(row);
    rows.column(1).SetString(row, "what belongs to " + keys[row]);
    rows.column(2).SetString(row, keys[row]);
  }
  rows.SetRowCount(keys.size());
  return {std::move(rows), std::nullopt};
}

std::string Show(const Chunk& rows, size_t row) {
  const Vector& numbers = rows.column(0);
  return (numbers.IsNull(row) ? "NULL" : std::to_string(numbers.At<int64_t>(row))) + " " +
         std::string(rows.column(1).View(row));
}

Strings ShowAll(const Chunk& rows) {
  Strings shown;
  for (size_t row = 0; row < rows.row_count(); ++row) shown.push_back(Show(rows, row));
  return shown;
}

// Shows the rows through a selection, as filters leave them.
void Reselect(HeldRows* held) {
  const size_t row_count = held->rows.row_count();
  auto all = std::make_shared<Selection>();
  for (size_t row = 0; row < row_count; ++row) all->push_back(static_cast<SelectionIndex>(row));
  held->rows.Slice(std::move(all));
}

// Merges lists of keys that are in order, in chunks of random sizes.
Strings Merge(sys::Random& random, const std::vector<Strings>& sources, bool reverse) {
  RowMerger merger({.source_count = sources.size(), .key_column = 2, .reverse = reverse});
  std::vector<size_t> next(sources.size());
  Strings merged;
  while (true) {
    if (const std::optional<size_t> missing = merger.missing()) {
      const Strings& keys = sources[*missing];
      size_t& from = next[*missing];
      const size_t count = std::min<size_t>(1 + random.Below(50), keys.size() - from);
      const auto first = keys.begin() + static_cast<ptrdiff_t>(from);
      HeldRows rows = Rows(Strings(first, first + static_cast<ptrdiff_t>(count)));
      if (count > 0 && random.Below(2) == 0) Reselect(&rows);
      merger.Add(*missing, std::move(rows));
      from += count;
      continue;
    }
    const size_t before = merger.row_count();
    merger.Merge(std::max<size_t>(before, 1 + random.Below(80)));
    const bool has_ended = merger.row_count() == before && !merger.missing().has_value();
    if (!has_ended && random.Below(3) != 0) continue;
    const Chunk taken = merger.Take(2);
    for (std::string& row : ShowAll(taken)) merged.push_back(std::move(row));
    if (has_ended && taken.row_count() == 0) return merged;
  }
}

TEST(RowMergerTest, GivesWhatOneSourceWouldGive) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    sys::Random random(seed);
    std::vector<Strings> sources(1 + random.Below(5));
    Strings all;
    // Of some, many rows follow each other.
    const uint64_t run_max = 1 + random.Below(60);
    for (uint64_t number = 0; number < 400;) {
      Strings& source = sources[random.Below(sources.size())];
      for (uint64_t left = 1 + random.Below(run_max); left > 0; --left, ++number) {
        // Short keys, long keys, and some that begin with others.
        std::string key = std::to_string(10'000 + number / 3) + std::string(number % 3 * 4, 'x');
        source.push_back(key);
        all.push_back(std::move(key));
      }
    }
    const bool reverse = random.Below(2) == 1;
    if (reverse) {
      for (Strings& source : sources) std::ranges::reverse(source);
      std::ranges::reverse(all);
    }
    Strings expected;
    for (const std::string& key : all) expected.push_back(Show(Rows({key}).rows, 0));
    ASSERT_EQ(Merge(random, sources, reverse), expected);
  }
}

TEST(RowMergerTest, TakesEqualKeysFromTheFirstSourceFirst) {
  for (const bool reverse : {false, true}) {
    RowMerger merger({.source_count = 3, .key_column = 0, .reverse = reverse});
    for (int64_t source = 0; source < 3; ++source) {
      HeldRows rows;
      rows.rows.AddColumn(Vector({type_oid::kBytea}));
      rows.rows.AddColumn(Vector({type_oid::kInt8}));
      for (size_t row = 0; row < 2; ++row) {
        rows.rows.column(0).SetString(row, "same");
        rows.rows.column(1).Set(row, source);
      }
      rows.rows.SetRowCount(2);
      merger.Add(*merger.missing(), std::move(rows));
    }
    std::vector<int64_t> order;
    while (order.size() < 6) {
      while (merger.missing().has_value()) merger.Add(*merger.missing(), {});
      merger.Merge(kVectorRowsMax);
      const Chunk taken = merger.Take(2);
      for (size_t row = 0; row < taken.row_count(); ++row) {
        order.push_back(taken.column(1).At<int64_t>(row));
      }
    }
    EXPECT_EQ(order, (std::vector<int64_t>{0, 0, 1, 1, 2, 2}));
  }
}

TEST(RowMergerTest, HandsOnAChunkThatNoOtherRowsComeBetween) {
  RowMerger merger({.source_count = 2, .key_column = 2, .reverse = false});
  HeldRows first = Rows({"a", "b", "c"});
  const char* const values = first.rows.column(0).RawData();
  merger.Add(0, std::move(first));
  merger.Add(1, Rows({"d"}));
  merger.Merge(kVectorRowsMax);
  EXPECT_EQ(merger.missing(), 0u);
  const Chunk taken = merger.Take(2);
  ASSERT_EQ(taken.row_count(), 3u);
  EXPECT_EQ(taken.column_count(), 2u);
  EXPECT_EQ(taken.column(0).RawData(), values);
}

TEST(JoinRunsTest, StringsOutliveTheirChunks) {
  Chunk joined;
  {
    const HeldRows left = Rows({"left"});
    const HeldRows right = Rows({"right one", "right two"});
    const std::vector<hidb::RowRun> runs = {
        {&right.rows, 1, 1}, {&left.rows, 0, 1}, {&right.rows, 0, 1}};
    joined = hidb::JoinRuns(runs, 2);
  }
  ASSERT_EQ(joined.row_count(), 3u);
  EXPECT_EQ(joined.column(1).View(0), "what belongs to right two");
  EXPECT_EQ(joined.column(1).View(1), "what belongs to left");
  EXPECT_EQ(joined.column(1).View(2), "what belongs to right one");
}

TEST(JoinRunsTest, OneValueMayStandForAllRowsOfAChunk) {
  Chunk same;
  same.AddColumn(Vector::ConstantNull({type_oid::kInt8}));
  same.SetRowCount(5);
  Chunk others;
  others.AddColumn(Vector({type_oid::kInt8}));
  others.column(0).Set<int64_t>(0, 7);
  others.SetRowCount(1);
  const std::vector<hidb::RowRun> runs = {{&others, 0, 1}, {&same, 1, 3}};
  const Chunk joined = hidb::JoinRuns(runs, 1);
  ASSERT_EQ(joined.row_count(), 4u);
  EXPECT_EQ(joined.column(0).At<int64_t>(0), 7);
  for (size_t row = 1; row < 4; ++row) EXPECT_TRUE(joined.column(0).IsNull(row));
}

}  // namespace
}  // namespace helios::router
