#include "common/base/distinct_counter.h"

#include <gtest/gtest.h>

#include "common/base/hash.h"

namespace helios {
namespace {

double CountNumbers(uint64_t count, int repeats) {
  DistinctCounter<12> counter;
  for (int repeat = 0; repeat < repeats; ++repeat) {
    for (uint64_t number = 0; number < count; ++number) {
      counter.Add(HashBytes({reinterpret_cast<const char*>(&number), sizeof(number)}));
    }
  }
  return counter.Estimate();
}

TEST(DistinctCounterTest, IsCloseAtEverySize) {
  EXPECT_EQ(DistinctCounter<12>().Estimate(), 0);
  for (const uint64_t count : {1, 10, 1'000, 10'000, 100'000, 1'000'000}) {
    const auto truth = static_cast<double>(count);
    EXPECT_NEAR(CountNumbers(count, 1), truth, truth * 0.06 + 0.5) << count;
  }
}

TEST(DistinctCounterTest, RepeatedValuesCountOnce) {
  EXPECT_EQ(CountNumbers(5'000, 3), CountNumbers(5'000, 1));
}

}  // namespace
}  // namespace helios
