#include "cdc/publisher/lag_tracker.h"

#include <gtest/gtest.h>

namespace helios::publisher {
namespace {

TEST(LagTracker, TheNewestTransactionThatAReportCoversCounts) {
  LagTracker tracker;
  tracker.NoteSent(10, 100);
  tracker.NoteSent(20, 200);
  tracker.NoteSent(30, 300);
  EXPECT_EQ(tracker.NoteReport(25, 1000), 800);
  EXPECT_EQ(tracker.NoteReport(30, 1000), 700);
  EXPECT_EQ(tracker.NoteReport(30, 2000), LagTracker::kNoLag);
}

TEST(LagTracker, TheLagOfAClientThatStandsStillGrows) {
  LagTracker tracker;
  for (uint64_t lsn = 1; lsn <= 2 * LagTracker::kSampleCountMax; ++lsn) tracker.NoteSent(lsn, 100);
  tracker.NoteSent(UINT64_MAX, 2500);
  EXPECT_EQ(tracker.NoteReport(0, 1000), 900);
  EXPECT_EQ(tracker.NoteReport(0, 2000), 1900);
  EXPECT_EQ(tracker.NoteReport(UINT64_MAX, 3000), 500);
}

}  // namespace
}  // namespace helios::publisher
