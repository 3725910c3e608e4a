#include "storage/node/internal/gaps.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "storage/node/internal/key_format.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

constexpr hidb::SpaceId kSpace = 7;

std::string Key(std::string_view key, hidb::SpaceId space = kSpace) {
  return SpacePrefix(space).append(key);
}

class GapsTest : public testing::Test {
 protected:
  void Add(std::string_view begin, std::string_view end, Timestamp timestamp) {
    Gaps::Look look(gaps_, SpacePrefix(kSpace));
    look.Add(Key(begin), Key(end), timestamp);
  }
  // Where a reader goes on that begins, or ends, at `key`.
  std::string Begin(std::string_view key, Timestamp snapshot = 100) {
    std::string begin = Key(key);
    gaps_.MoveBegin(snapshot, &begin);
    return begin.substr(kSpacePrefixBytes);
  }
  std::string End(std::string_view key, Timestamp snapshot = 100) {
    std::string end = Key(key);
    gaps_.MoveEnd(snapshot, &end);
    return end.substr(kSpacePrefixBytes);
  }
  void Put(std::string_view first, std::string_view last) { gaps_.NotePut(Key(first), Key(last)); }

  Gaps gaps_;
};

TEST_F(GapsTest, IsJumpedOverByLaterReaders) {
  EXPECT_TRUE(gaps_.IsEmpty(SpacePrefix(kSpace)));
  Add("d", "m", 50);
  EXPECT_FALSE(gaps_.IsEmpty(SpacePrefix(kSpace)));
  EXPECT_EQ(Begin("c"), "c");
  EXPECT_EQ(Begin("d"), "m");
  EXPECT_EQ(Begin("k"), "m");
  EXPECT_EQ(Begin("m"), "m");
  EXPECT_EQ(End("d"), "d");
  EXPECT_EQ(End("e"), "d");
  EXPECT_EQ(End("m"), "d");
  EXPECT_EQ(End("n"), "n");
  EXPECT_EQ(Begin("k", 49), "k");
  EXPECT_EQ(End("k", 49), "k");
}

TEST_F(GapsTest, GapsThatTouchAreOne) {
  Add("d", "f", 50);
  Add("h", "k", 60);
  Add("f", "h", 40);
  EXPECT_EQ(Begin("d"), "k");
  EXPECT_EQ(End("k"), "d");
  EXPECT_EQ(Begin("d", 59), "d");
}

TEST_F(GapsTest, ARowEndsAGap) {
  Add("d", "m", 50);
  Put("n", "n");
  Put("c", "c");
  EXPECT_EQ(Begin("d"), "m");
  Put("g", "g");
  EXPECT_EQ(Begin("d"), "g");
  EXPECT_EQ(End("m"), "m");
  Put("a", "z");
  EXPECT_EQ(Begin("d"), "d");
  EXPECT_TRUE(gaps_.IsEmpty(SpacePrefix(kSpace)));
}

TEST_F(GapsTest, ALookKnowsWhatIsPutMeanwhile) {
  Gaps::Look look(gaps_, SpacePrefix(kSpace));
  Put("k", "k");
  gaps_.NotePut(Key("e", kSpace + 1), Key("e", kSpace + 1));
  look.Add(Key("d"), Key("m"), 50);
  EXPECT_EQ(Begin("d"), "k");
  Put("d", "d");
  look.Add(Key("d"), Key("m"), 50);
  EXPECT_EQ(Begin("d"), "d");
}

TEST_F(GapsTest, GoesWithItsSpace) {
  Add("d", "m", 50);
  gaps_.Forget(kSpace + 1);
  EXPECT_EQ(Begin("d"), "m");
  gaps_.Forget(kSpace);
  EXPECT_EQ(Begin("d"), "d");
}

// Goal: readers see the same whether or not they jump over a gap.
// Method: delete most of a table; read it forwards and backwards, twice each, while rows come back.
TEST(GapsOfNode, ReadersMissNothing) {
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  const auto key = [](int number) { return fmt::format("{:05}", number); };
  const auto put = [&](int number) { ASSERT_TRUE(session.Put(key(number), number, "row").ok()); };
  constexpr int kRowCount = 6000;
  constexpr int kKept = 10;
  for (int number = 0; number < kRowCount; ++number) put(number);
  ASSERT_TRUE(session.Commit().ok());
  const auto before = node->AcquireSnapshot().value();
  for (int number = kKept; number < kRowCount; ++number) {
    ASSERT_TRUE(session.Delete(key(number)).ok());
  }
  ASSERT_TRUE(session.Commit().ok());
  const auto expect_rows = [&](Timestamp timestamp, size_t count, const std::string& last) {
    for (int round = 0; round < 2; ++round) {
      std::vector<std::string> rows = ScanAll(*node, TableScan({timestamp}, /*reverse=*/true));
      EXPECT_EQ(rows.size(), count);
      EXPECT_EQ(rows.front().substr(0, 5), last);
      std::ranges::reverse(rows);
      EXPECT_EQ(ScanAll(*node, TableScan({timestamp})), rows);
    }
  };
  expect_rows(kTimestampMax, kKept, key(kKept - 1));
  expect_rows(before->timestamp(), kRowCount, key(kRowCount - 1));
  put(3000);
  ASSERT_TRUE(session.Commit().ok());
  expect_rows(kTimestampMax, kKept + 1, key(3000));
  put(kRowCount);
  expect_rows(kTimestampMax, kKept + 1, key(3000));
  ASSERT_TRUE(session.Commit().ok());
  expect_rows(kTimestampMax, kKept + 2, key(kRowCount));
  ASSERT_TRUE(node->CollectGarbage(kTableSpace).ok());
  expect_rows(before->timestamp(), kRowCount, key(kRowCount - 1));
  expect_rows(kTimestampMax, kKept + 2, key(kRowCount));
}

}  // namespace
}  // namespace helios::storage
