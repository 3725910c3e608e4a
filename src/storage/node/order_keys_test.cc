// Whatever a scan goes by, the keys that it tells beside its rows sort as the rows do.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "storage/node/internal/test_support.h"
#include "storage_api/inverted_index.h"

namespace helios::storage {
namespace {

using Strings = std::vector<std::string>;

struct Read {
  std::vector<int32_t> ids;
  Strings order_keys;
};

class OrderKeysTest : public testing::Test {
 protected:
  OrderKeysTest() : node_(OpenNode(TestOptions("")).value()), session_(*node_) {
    Put("a", 1, "y");
    Put("b", 2, "x");
    Put("c", 3, "x");
    EXPECT_TRUE(session_.Commit().ok());
    // A write of its own, which is not stored yet.
    Put("bb", 4, "w");
  }

  void Put(const std::string& key, int32_t id, const std::string& name) {
    EXPECT_TRUE(session_.Put(key, id, name).ok());
    EXPECT_TRUE(session_.PutEntry(name, key).ok());
  }

  // Asks for the row keys too, which stand between the columns and the order keys.
  Read ReadRows(hidb::ScanRequest request) {
    request.columns = {0};
    request.with_row_key = true;
    request.with_order_key = true;
    Read read;
    const auto stream = node_->Scan(std::move(request)).value();
    Chunk rows;
    while (stream->Next(&rows).ok() && rows.row_count() > 0) {
      EXPECT_EQ(rows.column_count(), 3u);
      for (size_t row = 0; row < rows.row_count(); ++row) {
        read.ids.push_back(rows.column(0).At<int32_t>(row));
        read.order_keys.emplace_back(rows.column(2).View(row));
      }
    }
    return read;
  }

  const std::unique_ptr<Node> node_;
  TestSession session_;
};

TEST_F(OrderKeysTest, AreTheRowKeysInTheOrderOfRows) {
  const Read all = ReadRows(TableScan(session_.View()));
  EXPECT_EQ(all.ids, (std::vector<int32_t>{1, 2, 4, 3}));
  EXPECT_EQ(all.order_keys, (Strings{"a", "b", "bb", "c"}));
  EXPECT_EQ(ReadRows(TableScan(session_.View(), /*reverse=*/true)).order_keys,
            (Strings{"c", "bb", "b", "a"}));
}

TEST_F(OrderKeysTest, AreTheEntriesInTheOrderOfAnIndex) {
  const Read all = ReadRows(IndexScan(session_.View()));
  EXPECT_EQ(all.ids, (std::vector<int32_t>{4, 2, 3, 1}));
  EXPECT_EQ(all.order_keys, (Strings{"wbb", "xb", "xc", "ya"}));
  EXPECT_EQ(ReadRows(IndexScan(session_.View(), /*reverse=*/true)).order_keys,
            (Strings{"ya", "xc", "xb", "wbb"}));
}

TEST_F(OrderKeysTest, ComeWithoutAnyColumn) {
  for (const bool by_index : {false, true}) {
    hidb::ScanRequest request = by_index ? IndexScan(session_.View()) : TableScan(session_.View());
    request.with_order_key = true;
    const auto stream = node_->Scan(std::move(request)).value();
    Chunk rows;
    ASSERT_TRUE(stream->Next(&rows).ok());
    ASSERT_EQ(rows.row_count(), 4u);
    ASSERT_EQ(rows.column_count(), 1u);
    EXPECT_EQ(rows.column(0).View(0), by_index ? "wbb" : "a");
  }
}

TEST_F(OrderKeysTest, AreTheRowKeysThatAnInvertedIndexLeadsTo) {
  auto index = std::make_shared<hidb::IndexLayout>(*TestIndex());
  index->inverted = true;
  auto word = std::make_shared<hidb::EntryQuery>();
  word->kind = hidb::EntryQuery::Kind::kWord;
  word->word = "x";
  hidb::ScanRequest request = TableScan(session_.View(), /*reverse=*/false, /*ranges=*/{});
  request.index = std::move(index);
  request.entries = std::move(word);
  const Read found = ReadRows(std::move(request));
  EXPECT_EQ(found.ids, (std::vector<int32_t>{2, 3}));
  EXPECT_EQ(found.order_keys, (Strings{"b", "c"}));
}

// With inner products, distances are negative too.
TEST(NearestOrderKeysTest, SortAsTheDistances) {
  for (const ann::Metric metric : {ann::Metric::kL2, ann::Metric::kInnerProduct}) {
    const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
    TestSession session(*node);
    for (int32_t i = 0; i < 50; ++i) {
      const std::string key = "k" + std::to_string(100 + i);
      const auto place = static_cast<float>(i * 7 % 50 - 25);
      ASSERT_TRUE(session.Put(key, i, "").ok());
      ASSERT_TRUE(session.writes().Put(kIndexSpace, key, TestVector(place), 1).ok());
    }
    ASSERT_TRUE(session.Commit().ok());
    auto index = std::make_shared<hidb::IndexLayout>();
    index->space = kIndexSpace;
    index->vector.emplace();
    index->vector->type = type_oid::kVector;
    index->vector->dimension_count = 2;
    index->vector->metric = metric;
    const auto snapshot = node->AcquireSnapshot().value();
    hidb::ScanRequest request = TableScan({snapshot->timestamp()}, /*reverse=*/false, {});
    request.index = std::move(index);
    request.columns = {0};
    request.with_order_key = true;
    request.nearest.emplace().vector = TestVector(3);
    const auto stream = node->Scan(std::move(request)).value();
    Strings keys;
    Chunk rows;
    ASSERT_TRUE(stream->Next(&rows).ok());
    for (size_t row = 0; row < rows.row_count(); ++row) keys.emplace_back(rows.column(1).View(row));
    ASSERT_GE(keys.size(), 10u);
    EXPECT_TRUE(std::ranges::is_sorted(keys));
    EXPECT_NE(keys.front(), keys.back());
  }
}

}  // namespace
}  // namespace helios::storage
