#include "storage_api/posting_list.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "common/base/codec.h"
#include "common/sys/randomness.h"

namespace helios::hidb {
namespace {

std::vector<std::string> RowsOf(std::string_view value) {
  PostingReader reader;
  EXPECT_TRUE(reader.Open(value));
  std::vector<std::string> rows;
  while (reader.Next()) rows.emplace_back(reader.row_key());
  EXPECT_FALSE(reader.is_malformed());
  EXPECT_EQ(reader.row_count(), rows.size());
  return rows;
}

struct List {
  std::string key;
  std::string value;
};

List Make(const std::set<std::string>& rows) {
  PostingWriter writer;
  for (const std::string& row : rows) writer.Add(row);
  List list;
  writer.MakeEntry("word", &list.key, &list.value);
  return list;
}

TEST(PostingList, GivesBackItsRows) {
  sys::Random random(1);
  for (int round = 0; round < 200; ++round) {
    // Row ids, or keys of any length that often begin alike.
    const bool is_number = round % 2 == 0;
    std::set<std::string> rows;
    for (uint64_t i = random.Below(50) + 1; i > 0; --i) {
      std::string row(is_number ? 0 : random.Below(40), 'a');
      AppendBigEndian<uint64_t>(&row, random.Below(100'000));
      rows.insert(std::move(row));
    }
    const List list = Make(rows);
    EXPECT_EQ(RowsOf(list.value), std::vector<std::string>(rows.begin(), rows.end()));
    EXPECT_EQ(WordOfPostings(list.key, list.value), "word");
    EXPECT_EQ(list.key, PostingPrefix("word") + *rows.rbegin());
  }
}

TEST(PostingList, SkipsToTheFirstRowThatIsNotBelow) {
  sys::Random random(2);
  for (int round = 0; round < 200; ++round) {
    // Keys that differ in their first bytes, behind many equal ones, or in their length alone.
    const std::string_view alphabet = round % 2 == 0 ? std::string_view("\0\1", 2) : "ab";
    const std::string common(round % 3 == 0 ? 20 : 0, 'a');
    const auto make_row = [&] {
      std::string row = common;
      for (uint64_t i = random.Below(12) + 1; i > 0; --i) {
        row.push_back(alphabet[random.Below(alphabet.size())]);
      }
      return row;
    };
    std::set<std::string> rows;
    while (rows.size() < 40) rows.insert(make_row());
    const List list = Make(rows);
    PostingReader reader;
    ASSERT_TRUE(reader.Open(list.value) && reader.Next());
    for (int skip = 0; skip < 20; ++skip) {
      const std::string target = make_row();
      const auto expected = rows.lower_bound(std::max(target, std::string(reader.row_key())));
      if (expected == rows.end()) {
        EXPECT_FALSE(reader.SkipTo(target));
        break;
      }
      ASSERT_TRUE(reader.SkipTo(target));
      ASSERT_EQ(reader.row_key(), *expected);
    }
    EXPECT_FALSE(reader.is_malformed());
  }
}

TEST(PostingList, ARowOfManyTakesTwoBytes) {
  PostingWriter writer;
  for (uint64_t id = 0; id < 200; ++id) {
    std::string row;
    AppendBigEndian(&row, id);
    writer.Add(row);
    writer.Add(row);  // Counts once.
  }
  EXPECT_LT(writer.byte_count(), 2 * 200 + 10);
}

TEST(PostingList, ShortNeighboursBecomeOne) {
  List joined = Make({"a", "b"});
  ASSERT_TRUE(JoinPostings("word", Make({"c", "cd1"}).value, &joined.key, &joined.value));
  EXPECT_EQ(RowsOf(joined.value), (std::vector<std::string>{"a", "b", "c", "cd1"}));
  EXPECT_EQ(joined.key, PostingPrefix("word") + "cd1");
  std::set<std::string> many;
  for (uint64_t id = 0; id < 1'000; ++id) many.insert(fmt::format("d{:08}", id));
  const List before = joined;
  EXPECT_FALSE(JoinPostings("word", Make(many).value, &joined.key, &joined.value));
  EXPECT_EQ(joined.value, before.value);
}

TEST(PostingList, RefusesMalformedBytes) {
  const std::string value = Make({"row1", "row2", "row3"}).value;
  PostingReader reader;
  EXPECT_FALSE(reader.Open(""));
  EXPECT_TRUE(reader.is_malformed());
  // The first row shares nothing, since there is none before it.
  ASSERT_TRUE(reader.Open(std::string_view("\4\1\x11z", 4)));
  EXPECT_FALSE(reader.Next());
  EXPECT_TRUE(reader.is_malformed());
  ASSERT_TRUE(reader.Open(std::string_view(value).substr(0, value.size() - 1)));
  while (reader.Next()) {
  }
  EXPECT_TRUE(reader.is_malformed());
}

}  // namespace
}  // namespace helios::hidb
