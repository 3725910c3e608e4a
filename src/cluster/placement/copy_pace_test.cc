#include "cluster/placement/copy_pace.h"

#include <gtest/gtest.h>

namespace helios::placement {
namespace {

constexpr uint64_t kLimit = 8'000;

TEST(CopyPace, AllCopiesShareTheLimit) {
  CopyPace pace;
  pace.SetLimit(kLimit);
  EXPECT_EQ(pace.Take(4'000, 0), 500'000);
  EXPECT_EQ(pace.Take(4'000, 0), 1'000'000);
  // A pause earns no burst.
  EXPECT_EQ(pace.Take(8'000, 9'000'000), 10'000'000);
}

TEST(CopyPace, CopiesYieldToSlowCommitsButGoOn) {
  CopyPace pace;
  pace.SetLimit(kLimit);
  pace.Observe(10, 10'000);
  const auto copy_beside = [&pace](uint64_t commit_us) {
    pace.Take(1, 0);
    pace.Observe(1, commit_us);
    return pace.bytes_per_second();
  };
  EXPECT_EQ(pace.bytes_per_second(), kLimit / 4);
  for (int i = 0; i < 5; ++i) EXPECT_LT(copy_beside(1'200), kLimit);
  EXPECT_EQ(copy_beside(1'200), kLimit);
  EXPECT_EQ(copy_beside(3'000), kLimit / 2);
  for (int i = 0; i < 20; ++i) copy_beside(3'000);
  EXPECT_EQ(pace.bytes_per_second(), kLimit / 8);
  EXPECT_EQ(copy_beside(1'000), kLimit / 4);
}

TEST(CopyPace, SlowCommitsWithoutCopyingBecomeTheUsual) {
  CopyPace pace;
  pace.SetLimit(kLimit);
  pace.Observe(1, 1'000);
  for (int i = 0; i < 100; ++i) pace.Observe(1, 5'000);
  pace.Take(1, 0);
  pace.Observe(1, 5'000);
  EXPECT_GT(pace.bytes_per_second(), kLimit / 4);
}

}  // namespace
}  // namespace helios::placement
