#include "storage/node/internal/row_keys.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

hidb::KeyRange RangeOf(std::string_view key) { return {std::string(key), KeyPrefixEnd(key)}; }

std::string KeyOf(int32_t number, std::string_view text) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn(SqlType{type_oid::kInt4}), Value::Int4(number), &key).ok());
  EXPECT_TRUE(
      AppendKey(KeyColumn(SqlType{type_oid::kText}), Value::Text(std::string(text)), &key).ok());
  return key;
}

TEST(AreRowKeys, TellsWholeKeysFromTheirPrefixes) {
  hidb::TableLayout table = *TestTable();
  table.key_columns = {0, 1};
  const std::string one = KeyOf(1, "a");
  const std::string other = KeyOf(2, std::string("\0\xff", 2));
  EXPECT_TRUE(AreRowKeys(table, std::vector{RangeOf(one)}));
  EXPECT_TRUE(AreRowKeys(table, std::vector{RangeOf(one), RangeOf(other)}));
  std::string prefix;
  ASSERT_TRUE(AppendKey(KeyColumn(SqlType{type_oid::kInt4}), Value::Int4(1), &prefix).ok());
  EXPECT_FALSE(AreRowKeys(table, std::vector{RangeOf(prefix)}));
  EXPECT_FALSE(AreRowKeys(table, std::vector{RangeOf(one), RangeOf(prefix)}));
  EXPECT_FALSE(AreRowKeys(table, std::vector{RangeOf(one + "x")}));
  EXPECT_FALSE(AreRowKeys(table, std::vector{hidb::KeyRange{one, KeyPrefixEnd(other)}}));
  EXPECT_FALSE(AreRowKeys(table, std::vector{hidb::KeyRange{one, ""}}));
  EXPECT_FALSE(AreRowKeys(table, std::vector{hidb::KeyRange{}}));
  EXPECT_FALSE(AreRowKeys(table, {}));
}

TEST(AreRowKeys, KnowsRowIdsByTheirLength) {
  EXPECT_TRUE(AreRowKeys(*TestTable(), std::vector{RangeOf("row id 1")}));
  EXPECT_FALSE(AreRowKeys(*TestTable(), std::vector{RangeOf("row id")}));
}

// Looked up one by one, rows are the same as a walk shows them.
TEST(ScanByKeys, ShowsCommittedRowsAndOwnWrites) {
  using Strings = std::vector<std::string>;
  const sys::TemporaryDirectory directory;
  auto node = OpenNode(TestOptions(directory.path()));
  ASSERT_TRUE(node.ok()) << node.status().ToString();
  TestSession session(**node);
  for (const char* key : {"row id 1", "row id 2", "row id 3"}) {
    ASSERT_TRUE(session.Put(key, 1, "old").ok());
  }
  ASSERT_TRUE(session.Commit().ok());
  const std::vector<hidb::KeyRange> keys = {RangeOf("row id 0"), RangeOf("row id 1"),
                                            RangeOf("row id 2"), RangeOf("row id 3")};
  const auto before = (*node)->AcquireSnapshot();
  ASSERT_TRUE(before.ok());
  const auto scan = [&](const hidb::ReadView& view, bool reverse = false) {
    return ScanAll(**node, TableScan(view, reverse, keys));
  };
  const Strings old = {"row id 1:1:old", "row id 2:1:old", "row id 3:1:old"};
  EXPECT_EQ(scan({kTimestampMax}), old);
  const uint64_t hits_before = (*node)->GetMetrics().row_cache_hits;
  EXPECT_EQ(scan({kTimestampMax}), old);
  EXPECT_EQ((*node)->GetMetrics().row_cache_hits, hits_before + 3);

  ASSERT_TRUE(session.Put("row id 0", 0, "own").ok());
  ASSERT_TRUE(session.Put("row id 1", 2, "own").ok());
  ASSERT_TRUE(session.Delete("row id 2").ok());
  EXPECT_EQ(scan({kTimestampMax}), old);
  EXPECT_EQ(scan(session.View()), (Strings{"row id 0:0:own", "row id 1:2:own", "row id 3:1:old"}));
  EXPECT_EQ(scan(session.View(), true),
            (Strings{"row id 3:1:old", "row id 1:2:own", "row id 0:0:own"}));
  ASSERT_TRUE(session.Commit().ok());
  EXPECT_EQ(scan({kTimestampMax}), (Strings{"row id 0:0:own", "row id 1:2:own", "row id 3:1:old"}));
  EXPECT_EQ(scan({(*before)->timestamp()}), old);

  hidb::ScanRequest limited = TableScan({kTimestampMax}, /*reverse=*/true, keys);
  limited.limit = 2;
  EXPECT_EQ(ScanAll(**node, std::move(limited)), (Strings{"row id 3:1:old", "row id 1:2:own"}));
}

TEST(ScanByKeys, ALargeCommitLeavesTheCachedRowsOfOtherTables) {
  using Strings = std::vector<std::string>;
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  const auto commit_staged = [&](hidb::SpaceId space, int32_t id) {
    ASSERT_TRUE(session.writes().Put(space, "row id 1", EncodeRow(id, "x"), 1).ok());
    ASSERT_TRUE(node->StageWrites(session.txn(), &session.writes()).ok());
    ASSERT_TRUE(session.Commit().ok());
    // Until its timestamp is settled, readers of the table pass by the cache.
    if (space == kTableSpace) node->RunMaintenance();
  };
  const auto read = [&] {
    return ScanAll(*node, TableScan({kTimestampMax}, false, {RangeOf("row id 1")}));
  };
  commit_staged(kTableSpace, 1);
  EXPECT_EQ(read(), Strings{"row id 1:1:x"});
  commit_staged(kTableSpace + 7, 2);
  const uint64_t hits_before = node->GetMetrics().row_cache_hits;
  EXPECT_EQ(read(), Strings{"row id 1:1:x"});
  EXPECT_EQ(node->GetMetrics().row_cache_hits, hits_before + 1);
  commit_staged(kTableSpace, 3);
  EXPECT_EQ(read(), Strings{"row id 1:3:x"});
}

}  // namespace
}  // namespace helios::storage
