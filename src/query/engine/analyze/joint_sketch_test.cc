#include "query/engine/analyze/joint_sketch.h"

#include <gtest/gtest.h>

#include <functional>

namespace helios::compute {
namespace {

const SqlType kInt8{type_oid::kInt8};

// Two columns of int8, made from the number of the row.
catalog::JointStatistics Describe(int64_t count, const std::function<int64_t(int64_t)>& first,
                                  const std::function<int64_t(int64_t)>& second) {
  catalog::StatisticsObject object;
  object.columns = {1, 2};
  object.kinds = "dfm";
  TableSketch sketch({KeyColumn(kInt8), KeyColumn(kInt8)}, 1);
  JointSketch joint(object, {0, 1});
  for (int64_t begin = 0; begin < count; begin += kVectorRowsMax) {
    const SqlType types[] = {kInt8, kInt8};
    Chunk rows(types);
    const int64_t size = std::min<int64_t>(kVectorRowsMax, count - begin);
    for (int64_t row = 0; row < size; ++row) {
      rows.column(0).Set<int64_t>(static_cast<size_t>(row), first(begin + row));
      rows.column(1).Set<int64_t>(static_cast<size_t>(row), second(begin + row));
    }
    rows.SetRowCount(static_cast<size_t>(size));
    sketch.Add(rows);
    joint.Add(rows);
  }
  return joint.Summarize(sketch);
}

TEST(JointSketchTest, ASmallTableIsDescribedExactly) {
  const auto found = Describe(
      1'000, [](int64_t row) { return row % 10; }, [](int64_t row) { return row % 5; });
  ASSERT_EQ(found.distinct.size(), 1u);
  EXPECT_EQ(found.distinct[0].members, 3u);
  EXPECT_EQ(found.distinct[0].count, 10);
  // The second follows from the first, and never the other way round.
  ASSERT_EQ(found.dependencies.size(), 1u);
  EXPECT_EQ(found.dependencies[0].from, 1u);
  EXPECT_EQ(found.dependencies[0].to, 1u);
  EXPECT_EQ(found.dependencies[0].degree, 1);
  ASSERT_EQ(found.common.size(), 10u);
  EXPECT_DOUBLE_EQ(found.common[0].fraction, 0.1);
  EXPECT_DOUBLE_EQ(found.common[0].base_fraction, 0.02);
}

TEST(JointSketchTest, CombinationsOfALargeTableAreCountedOverAllRows) {
  const auto found = Describe(
      200'000, [](int64_t row) { return row / 2; }, [](int64_t row) { return row % 2; });
  ASSERT_EQ(found.distinct.size(), 1u);
  EXPECT_NEAR(found.distinct[0].count, 200'000, 10'000);
  // Nothing comes often enough in the sample.
  EXPECT_TRUE(found.common.empty());
}

}  // namespace
}  // namespace helios::compute
