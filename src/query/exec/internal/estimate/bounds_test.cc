#include "query/exec/internal/estimate/bounds.h"

#include <gtest/gtest.h>

#include <functional>
#include <numeric>
#include <utility>
#include <vector>

#include "common/sys/randomness.h"

namespace helios::exec {
namespace {

TEST(BoundsTest, QuantilesAreThoseOfTheTables) {
  BoundsMaker bounds(0.95);
  EXPECT_NEAR(bounds.Quantile(1), 12.706, 0.001);
  EXPECT_NEAR(bounds.Quantile(2), 4.303, 0.001);
  EXPECT_NEAR(bounds.Quantile(15.9), 2.131, 0.001);
  EXPECT_NEAR(bounds.Quantile(120), 1.980, 0.001);
  EXPECT_NEAR(BoundsMaker(0.99).Quantile(30), 2.750, 0.001);
}

TEST(BoundsTest, MomentsOfThreadsAddUp) {
  UnitMoments one;
  UnitMoments other;
  one.Add(1e9 + 1, 2);
  other.Add(1e9 + 2, 4);
  other.Add(1e9 + 6, 6);
  one.Merge(other);
  EXPECT_EQ(one.count, 3);
  EXPECT_DOUBLE_EQ(one.mean_y, 1e9 + 3);
  EXPECT_NEAR(one.yy, 14, 1e-5);
  EXPECT_NEAR(one.xy, 10, 1e-5);
  EXPECT_NEAR(one.xx, 8, 1e-5);
}

// In how many of 1,000 runs bounds are given, and miss the total of 700 units.
int CountMissedTotals(size_t read_count, const std::function<double(size_t unit)>& value_of) {
  std::vector<double> units(700);
  for (size_t unit = 0; unit < units.size(); ++unit) units[unit] = value_of(unit);
  const double total = std::accumulate(units.begin(), units.end(), 0.0);
  sys::Random random(/*seed=*/1);
  BoundsMaker bounds(0.95);
  int missed_count = 0;
  for (int run = 0; run < 1000; ++run) {
    Tally tally;
    for (size_t i = 0; i < read_count; ++i) {
      std::swap(units[i], units[i + random.Below(units.size() - i)]);
      tally.y += units[i];
      if (units[i] != 0) tally.units.Add(units[i], 0);
    }
    const auto found = bounds.Total(tally, {read_count, units.size()}).bounds;
    if (found.has_value() && (total < found->low || total > found->high)) ++missed_count;
  }
  return missed_count;
}

TEST(BoundsTest, TheyHoldWhereUnitsDifferMuch) {
  for (const size_t read_count : {16, 54, 400}) {
    SCOPED_TRACE(read_count);
    const auto trend = [](size_t unit) { return static_cast<double>(unit) - 200; };
    EXPECT_LE(CountMissedTotals(read_count, trend), 70);
    for (const size_t filled_count : {7, 100, 690}) {
      const auto some = [&](size_t unit) { return unit < filled_count ? 8192 : 0; };
      EXPECT_LE(CountMissedTotals(read_count, some), 70) << filled_count;
    }
  }
}

}  // namespace
}  // namespace helios::exec
