#include "cluster/placement/coordinator.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "cluster/placement/testing/played_cluster.h"
#include "common/sys/randomness.h"

namespace helios::placement {
namespace {

using Kind = Command::Kind;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr int64_t kMinuteUs = 60 * sys::kMicrosPerSecond;

std::vector<uint64_t> CopyCounts(PlayedCluster& cluster) {
  std::vector<uint64_t> counts;
  for (const MachineOverview& machine : cluster.Describe().machines) {
    counts.push_back(machine.copy_count);
  }
  return counts;
}

TEST(Coordinator, GroupsWaitForEnoughMachinesAndThenLieEvenly) {
  PlayedCluster cluster({.group_count = 12});
  cluster.Start({"a", "b"});
  EXPECT_THAT(cluster.Settle(), HasSubstr("wait for 3 machines"));
  EXPECT_TRUE(cluster.map().groups.empty());
  cluster.Start({"c"});
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), ElementsAre(8, 8, 8));
  EXPECT_EQ(cluster.move_count(), 0);
  for (const MachineOverview& machine : cluster.Describe().machines) {
    EXPECT_NEAR(machine.lead_count, 4, 1);
  }
}

TEST(Coordinator, ANewMachineGetsItsShareAndNoMore) {
  PlayedCluster cluster({.group_count = 12});
  cluster.Start({"a", "b", "c"});
  ASSERT_EQ(cluster.Settle(), "");
  cluster.Start({"d"});
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), Each(6));
  // Six copies and three witnesses.
  EXPECT_EQ(cluster.move_count(), 9);
}

TEST(Coordinator, MembersOfAGroupKeepToDifferentZones) {
  PlayedCluster cluster({.group_count = 6});
  cluster.Start({"a1", "a2", "a3"}, "a");
  ASSERT_EQ(cluster.Settle(), "");
  cluster.Start({"b1"}, "b");
  cluster.Start({"c1"}, "c");
  ASSERT_EQ(cluster.Settle(), "");
  for (const Group& group : cluster.map().groups) {
    std::set<char> zones;
    for (const Member& member : group.members) zones.insert(member.machine.front());
    EXPECT_EQ(zones.size(), 3) << group.number;
  }
}

TEST(Coordinator, ABusyOrLargeGroupGetsMoreOfAMachine) {
  for (const bool is_busy : {false, true}) {
    PlayedCluster cluster({.group_count = 6, .copy_count = 1});
    cluster.Start({"a", "b"});
    ASSERT_EQ(cluster.Settle(), "");
    (is_busy ? cluster.group(1).calls_per_second : cluster.group(1).bytes) = uint64_t{1} << 33;
    ASSERT_EQ(cluster.Settle(), "");
    const std::string home = cluster.map().groups[0].members[0].machine;
    EXPECT_EQ(cluster.machine(home).folders.size(), 1);
  }
}

TEST(Coordinator, CopiesLeaveAFullDiskAndDoNotComeBack) {
  PlayedCluster cluster({.group_count = 4, .copy_count = 1});
  cluster.Start({"a", "b"});
  ASSERT_EQ(cluster.Settle(), "");
  cluster.machine("a").free_bytes = 1 << 20;
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), ElementsAre(0, 4));
}

TEST(Coordinator, ADrainedMachineIsEmptyUntilItIsAddedAgain) {
  PlayedCluster cluster({.group_count = 12});
  cluster.Start({"a", "b", "c", "d"});
  ASSERT_EQ(cluster.Settle(), "");
  ASSERT_TRUE(cluster.Obey({Kind::kDrain, "b"}).ok());
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_TRUE(cluster.machine("b").folders.empty());
  EXPECT_EQ(cluster.Describe().machines[1].StateName(), "drained");
  EXPECT_THAT(cluster.Obey({Kind::kDrain, "c"}).info().message, HasSubstr("cannot do without c"));
  ASSERT_TRUE(cluster.Obey({Kind::kAdd, "b"}).ok());
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), Each(6));
}

TEST(Coordinator, ARemovedDirectoryIsRefusedAndANewOneIsNot) {
  PlayedCluster cluster({.group_count = 4});
  cluster.Start({"a", "b", "c", "d"});
  ASSERT_EQ(cluster.Settle(), "");
  ASSERT_TRUE(cluster.Obey({Kind::kRemove, "d"}).ok());
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(cluster.machine("d").refusal, HasSubstr("has been removed"));
  EXPECT_EQ(cluster.Describe().machines.size(), 3);
  cluster.Start({"d"});
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), Each(2));
}

TEST(Coordinator, ASilentMachineIsReplacedOnlyAfterItsTime) {
  PlayedCluster cluster({.group_count = 6, .repair_after_us = 5 * kMinuteUs});
  cluster.Start({"a", "b", "c", "d"});
  ASSERT_EQ(cluster.Settle(), "");
  cluster.machine("a").is_running = false;
  cluster.Run(4 * kMinuteUs);
  EXPECT_EQ(cluster.move_count(), 0);
  EXPECT_THAT(cluster.Describe().pending, HasSubstr("down or behind"));
  cluster.Run(2 * kMinuteUs);
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_EQ(CopyCounts(cluster)[0], 0);
}

TEST(Coordinator, AMachineWithAnEmptyDiskGetsItsCopiesBack) {
  PlayedCluster cluster({.group_count = 6});
  cluster.Start({"a", "b", "c"});
  ASSERT_EQ(cluster.Settle(), "");
  cluster.Start({"a"});
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_EQ(cluster.machine("a").folders.size(), 6);
}

TEST(Coordinator, ARepairGoesOnWhileTheLeaderTakesTheLostCopyForCurrent) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    PlayedCluster cluster({.group_count = 3});
    cluster.Start({"a", "b", "c"});
    ASSERT_EQ(cluster.Settle(), "");
    cluster.DelayOrders(seed);
    cluster.machine("a").folders.clear();
    cluster.machine("a").seems_current = true;
    cluster.Run(30 * sys::kMicrosPerSecond);
    EXPECT_EQ(cluster.machine("a").folders.size(), 3) << seed;
    for (const uint32_t number : {1u, 2u, 3u}) {
      EXPECT_TRUE(std::ranges::all_of(cluster.group(number).members, &MemberReport::votes)) << seed;
    }
  }
}

TEST(Coordinator, GroupsGetAsManyMembersAsAreWanted) {
  PlayedCluster cluster({.group_count = 3, .copy_count = 1});
  cluster.Start({"a", "b", "c"});
  ASSERT_EQ(cluster.Settle(), "");
  cluster.Restart({.group_count = 3, .copy_count = 2});
  ASSERT_EQ(cluster.Settle(), "");
  for (const Group& group : cluster.map().groups) {
    EXPECT_EQ(group.members.size(), 3);
    EXPECT_EQ(std::ranges::count_if(group.members, &Member::is_witness), 1);
  }
  cluster.Restart({.group_count = 3, .copy_count = 1});
  ASSERT_EQ(cluster.Settle(), "");
  EXPECT_THAT(CopyCounts(cluster), Each(1));
}

TEST(Coordinator, AGroupWithKnownDataIsFoundedOnlyFromThem) {
  PlayedCluster cluster({.group_count = 2});
  cluster.known_data().insert(2);
  cluster.Start({"a", "b", "c"});
  EXPECT_THAT(cluster.Settle(), HasSubstr("g2 waits"));
  EXPECT_TRUE(cluster.map().groups.empty());
  cluster.machine("c").seeds.insert(2);
  ASSERT_EQ(cluster.Settle(), "");
  const Member* const founder = cluster.map().FindGroup(2)->Find("c");
  ASSERT_NE(founder, nullptr);
  EXPECT_FALSE(founder->is_witness);
}

// PlayedCluster fails the test when the folder of a voter is erased.
TEST(Coordinator, AnyOrderOfMishapsEndsWithWholeGroups) {
  // With the last one, a late order expels the target of the next move.
  std::vector<uint64_t> seeds(40);
  std::iota(seeds.begin(), seeds.end(), 0);
  seeds.push_back(181);
  for (const uint64_t seed : seeds) {
    SCOPED_TRACE(seed);
    sys::Random random(seed);
    const Settings settings{.group_count = 5,
                            .copy_count = static_cast<uint32_t>(1 + seed % 3),
                            .repair_after_us = 8 * sys::kMicrosPerSecond};
    const std::vector<std::string> names = {"a", "b", "c", "d", "e"};
    PlayedCluster cluster(settings);
    cluster.Start(names);
    ASSERT_EQ(cluster.Settle(), "");
    cluster.DelayOrders(seed);
    for (int round = 0; round < 25; ++round) {
      const std::string& name = names[random.Below(names.size())];
      switch (random.Below(6)) {
        case 0:
          static_cast<void>(cluster.Obey({Kind::kDrain, name}).ok());
          break;
        case 1:
          ASSERT_TRUE(cluster.Obey({Kind::kAdd, name}).ok());
          break;
        case 2:
          cluster.Restart(settings);
          break;
        case 3:
          cluster.machine(name).is_running = false;
          break;
        default:
          cluster.machine(name).is_running = true;
      }
      cluster.Run(static_cast<int64_t>(random.Below(6 * sys::kMicrosPerSecond)));
    }
    for (const std::string& name : names) {
      cluster.machine(name).is_running = true;
      ASSERT_TRUE(cluster.Obey({Kind::kAdd, name}).ok());
    }
    ASSERT_EQ(cluster.Settle(), "");
    size_t folder_count = 0;
    for (const std::string& name : names) folder_count += cluster.machine(name).folders.size();
    EXPECT_EQ(folder_count, 5 * (settings.copy_count == 1 ? 1 : 3));
  }
}

}  // namespace
}  // namespace helios::placement
