#include "common/sys/priority.h"

#include <gtest/gtest.h>
#include <sched.h>

#include <algorithm>

#include "common/sys/internal/thread_scheduling.h"
#include "common/sys/thread.h"

namespace helios::sys {
namespace {

TEST(PriorityTest, AThreadThatGivesWayIsNicerAndHasLongerSlices) {
  internal::ThreadScheduling before, after, others;
  if (!before.Read()) GTEST_SKIP() << "the system does not tell how it schedules";
  Thread("long work", [&after] {
    GiveWay();
    GiveWay();
    EXPECT_TRUE(after.Read());
  }).Join();
  EXPECT_EQ(after.policy, before.policy);
  EXPECT_EQ(after.niceness, std::min(before.niceness + 5, 19));
  if (before.policy == SCHED_OTHER && before.slice_ns != 0) {
    EXPECT_GT(after.slice_ns, before.slice_ns);
  }
  ASSERT_TRUE(others.Read());
  EXPECT_EQ(others.niceness, before.niceness);
  EXPECT_EQ(others.slice_ns, before.slice_ns);
}

}  // namespace
}  // namespace helios::sys
