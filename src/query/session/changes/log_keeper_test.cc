#include "query/session/changes/log_keeper.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace helios::compute {
namespace {

constexpr uint64_t kLimit = 800;

LogState LogWithSlots(Lsn floor, Lsn end, std::initializer_list<Lsn> confirmed) {
  LogState log{.floor = floor, .end = end, .slots = {}};
  for (const Lsn position : confirmed) {
    StoredSlot& stored = log.slots.emplace_back();
    stored.slot.confirmed = position;
    stored.slot.is_lost = position < floor;
  }
  return log;
}

TEST(LogFloorTest, FollowsTheSlowestSlotInSteps) {
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1500, {1099, 1500}), kLimit), 1000);
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1500, {1100, 1500}), kLimit), 1100);
}

TEST(LogFloorTest, PassesOnlyASlotBeyondTheLimit) {
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1800, {1000, 1010}), kLimit), 1000);
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1801, {1000, 1010}), kLimit), 1010);
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, Lsn{1} << 50, {1000}), UINT64_MAX), 1000);
}

TEST(LogFloorTest, KeepsNothingForLostSlots) {
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1001, {}), kLimit), 1001);
  EXPECT_EQ(NextLogFloor(LogWithSlots(1000, 1001, {999}), kLimit), 1001);
}

}  // namespace
}  // namespace helios::compute
