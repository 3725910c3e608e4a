#include "cdc/subscriber/progress.h"

#include <gtest/gtest.h>

namespace helios::subscriber {
namespace {

constexpr catalog::SubscribedTable kReady = {.table = 1, .number = 1};
constexpr catalog::SubscribedTable kBehind = {.table = 2, .number = 2};
constexpr catalog::SubscribedTable kAhead = {.table = 3, .number = 3};
constexpr catalog::SubscribedTable kUncopied = {.table = 4, .number = 4};
constexpr catalog::SubscribedTable kWithoutCopy = {.table = 5, .number = 5, .copies = false};

Progress StreamAt100() {
  return Progress({{0, {100, false}}, {1, {10, true}}, {2, {50, false}}, {3, {150, false}}});
}

TEST(Progress, EachTableTakesWhatItLacks) {
  const Progress progress = StreamAt100();
  EXPECT_EQ(progress.start_lsn(), 50u);
  for (const auto& [table, first] : {std::pair(kReady, 100u), std::pair(kBehind, 50u),
                                     std::pair(kAhead, 150u), std::pair(kWithoutCopy, 100u)}) {
    EXPECT_FALSE(progress.NeedsCopy(table));
    EXPECT_FALSE(progress.Lacks(table, first - 1));
    EXPECT_TRUE(progress.Lacks(table, first));
  }
  EXPECT_TRUE(progress.NeedsCopy(kUncopied));
  EXPECT_FALSE(progress.Lacks(kUncopied, 1000));
}

TEST(Progress, ATableIsReadyBehindBothPositions) {
  Progress progress = StreamAt100();
  EXPECT_FALSE(progress.ReadiesTable(70));
  progress.Take(progress.MovesTo(70));
  EXPECT_EQ(progress.start_lsn(), 70u);
  EXPECT_FALSE(progress.Lacks(kReady, 80));  // The stream has not moved back.

  EXPECT_TRUE(progress.ReadiesTable(120));
  progress.Take(progress.MovesTo(120));
  EXPECT_EQ(progress.start_lsn(), 120u);
  EXPECT_FALSE(progress.ReadiesTable(149));
  EXPECT_FALSE(progress.Lacks(kAhead, 149));

  progress.Take(progress.MovesTo(150));
  EXPECT_EQ(progress.MovesTo(160).size(), 1u);  // From here on, a batch writes one position.
}

}  // namespace
}  // namespace helios::subscriber
