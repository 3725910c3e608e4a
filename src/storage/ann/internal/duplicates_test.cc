#include "storage/ann/internal/duplicates.h"

#include <gtest/gtest.h>

#include <utility>

namespace helios::ann::internal {
namespace {

constexpr auto kNobody = [](uint32_t) { return false; };

TEST(DuplicatesTest, AreShownAWordAtATimeUntilThereAreEnough) {
  Duplicates duplicates;
  for (uint32_t ordinal = 1000; ordinal-- > 1;) ASSERT_TRUE(duplicates.Add(0, ordinal, kNobody));
  std::vector<std::pair<uint32_t, uint64_t>> seen;
  EXPECT_TRUE(duplicates.AnyWord(0, [&](uint32_t word, uint64_t bits) {
    seen.push_back({word, bits});
    return word == 2;
  }));
  EXPECT_EQ(seen, (std::vector<std::pair<uint32_t, uint64_t>>{
                      {0, ~uint64_t{1}}, {1, ~uint64_t{0}}, {2, ~uint64_t{0}}}));
  EXPECT_FALSE(duplicates.AnyWord(1, [](uint32_t, uint64_t) { return true; }));
}

TEST(DuplicatesTest, ANodeIsAbandonedWithTheLastOfThem) {
  Duplicates duplicates;
  for (const uint32_t ordinal : {7u, 200u, 8u}) ASSERT_TRUE(duplicates.Add(5, ordinal, kNobody));
  EXPECT_EQ(duplicates.NodeOf(200), 5u);
  std::vector<uint32_t> dead;
  const auto mark_dead = [&](uint32_t node) { dead.push_back(node); };
  EXPECT_FALSE(duplicates.Delete(5, mark_dead));
  EXPECT_TRUE(duplicates.Delete(7, mark_dead));
  EXPECT_TRUE(duplicates.Delete(200, mark_dead));
  EXPECT_EQ(duplicates.NodeOf(200), 200u);
  uint32_t word_count = 0;
  duplicates.AnyWord(5, [&](uint32_t word, uint64_t bits) {
    ++word_count;
    EXPECT_EQ(word, 0u);
    EXPECT_EQ(bits, uint64_t{1} << 8);
    return false;
  });
  EXPECT_EQ(word_count, 1u);
  EXPECT_TRUE(dead.empty());
  EXPECT_TRUE(duplicates.Delete(8, mark_dead));
  EXPECT_EQ(dead, std::vector<uint32_t>{5});
  EXPECT_EQ(duplicates.count(), 0u);
}

}  // namespace
}  // namespace helios::ann::internal
