#include "query/engine/analyze/table_sketch.h"

#include <gtest/gtest.h>

#include <functional>

namespace helios::compute {
namespace {

const SqlType kInt8{type_oid::kInt8};

// One column of int8; `value` gives none for NULL.
catalog::ColumnStatistics Describe(int64_t count,
                                   const std::function<std::optional<int64_t>(int64_t)>& value,
                                   uint64_t expected_rows = 0) {
  TableSketch sketch({KeyColumn(kInt8)}, 1, expected_rows);
  for (int64_t begin = 0; begin < count; begin += kVectorRowsMax) {
    const SqlType types[] = {kInt8};
    Chunk rows(types);
    const int64_t size = std::min<int64_t>(kVectorRowsMax, count - begin);
    for (int64_t row = 0; row < size; ++row) {
      const std::optional<int64_t> number = value(begin + row);
      if (number.has_value()) {
        rows.column(0).Set<int64_t>(static_cast<size_t>(row), *number);
      } else {
        rows.column(0).SetNull(static_cast<size_t>(row));
      }
    }
    rows.SetRowCount(static_cast<size_t>(size));
    sketch.Add(rows);
  }
  return sketch.Summarize(0);
}

std::string KeyOf(int64_t number) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn(kInt8), Value::Int8(number), &key).ok());
  return key;
}

TEST(TableSketchTest, AnEmptyTableHasNothingToTell) {
  EXPECT_EQ(Describe(0, [](int64_t row) { return row; }), catalog::ColumnStatistics());
}

TEST(TableSketchTest, KeysAreAsManyAsRows) {
  const auto found = Describe(100'000, [](int64_t row) { return row; });
  EXPECT_EQ(found.distinct, -1);
  EXPECT_TRUE(found.common_values.empty());
  ASSERT_EQ(found.bounds.size(), 101u);
  EXPECT_LT(found.bounds.front(), KeyOf(100));
  EXPECT_GT(found.bounds.back(), KeyOf(99'900));
  // Each bound has as many rows below it as its place says, but for what a sample leaves open.
  EXPECT_GT(found.bounds[50], KeyOf(48'000));
  EXPECT_LT(found.bounds[50], KeyOf(52'000));
  EXPECT_NEAR(found.correlation, 1, 0.001);
}

// Whether the table has half as many rows as expected, or many more, its whole is in the sample.
TEST(TableSketchTest, TheExpectedNumberOfRowsNeedNotBeRight) {
  for (const uint64_t expected_rows : {50'000, 100'000, 200'000}) {
    const auto found = Describe(
        100'000, [](int64_t row) { return row; }, expected_rows);
    EXPECT_EQ(found.distinct, -1);
    ASSERT_EQ(found.bounds.size(), 101u);
    for (const int64_t bound : {10, 50, 90}) {
      const std::string& key = found.bounds[static_cast<size_t>(bound)];
      EXPECT_GT(key, KeyOf(bound * 1000 - 2000)) << expected_rows;
      EXPECT_LT(key, KeyOf(bound * 1000 + 2000)) << expected_rows;
    }
  }
}

TEST(TableSketchTest, FewValuesAreAllCommon) {
  const auto found = Describe(100'000, [](int64_t row) -> std::optional<int64_t> {
    if (row % 10 == 0) return std::nullopt;
    return row % 10 < 7 ? 1 : 2;
  });
  EXPECT_DOUBLE_EQ(found.null_fraction, 0.1);
  EXPECT_NEAR(found.distinct, 2, 0.1);
  ASSERT_EQ(found.common_values, (std::vector<std::string>{KeyOf(1), KeyOf(2)}));
  EXPECT_NEAR(found.common_fractions[0], 0.6, 0.02);
  EXPECT_NEAR(found.common_fractions[1], 0.3, 0.02);
  EXPECT_TRUE(found.bounds.empty());
}

TEST(TableSketchTest, AFrequentValueAmongManyIsTold) {
  const auto found = Describe(200'000, [](int64_t row) { return row % 4 == 0 ? -5 : row / 20; });
  ASSERT_FALSE(found.common_values.empty());
  EXPECT_EQ(found.common_values[0], KeyOf(-5));
  EXPECT_NEAR(found.common_fractions[0], 0.25, 0.02);
  EXPECT_NEAR(found.distinct, 10'001, 600);
  EXPECT_GE(found.bounds.front(), KeyOf(0));
}

TEST(TableSketchTest, DescendingRowsCorrelateBackwards) {
  EXPECT_NEAR(Describe(5'000, [](int64_t row) { return -row; }).correlation, -1, 1e-9);
}

}  // namespace
}  // namespace helios::compute
