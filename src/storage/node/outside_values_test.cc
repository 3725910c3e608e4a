// Values outside their rows, as compute writes them: in the same command as the row.
#include "storage_api/outside_values.h"

#include <gtest/gtest.h>

#include "storage/node/internal/key_format.h"
#include "storage/node/internal/test_support.h"
#include "storage/node/internal/test_versions.h"

namespace helios::storage {
namespace {

using Strings = std::vector<std::string>;
constexpr hidb::SpaceId kOutsideSpace = hidb::OutsideSpace(kTableSpace);
constexpr uint16_t kName = 2;  // The column that has large values.

std::string Large(char letter) { return std::string(5000, letter); }

std::string EncodeOutside(int32_t id, size_t byte_count) {
  RowEncoder encoder({1, kName});
  encoder.PlaceOutside(1, static_cast<uint32_t>(byte_count));
  const std::vector<Value> values = {Value::Int4(id), Value::Text("")};
  std::string row;
  encoder.Encode(values, &row);
  return row;
}

std::shared_ptr<const expr::Expr> IsNull(uint32_t column, Oid type) {
  auto filter = std::make_shared<expr::IsNullExpr>(/*negated_in=*/false);
  filter->children.push_back(std::make_unique<expr::ColumnExpr>(column, SqlType{type}));
  return filter;
}

// Both engines, one behaviour.
class OutsideValuesTest : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override { Reopen(); }
  void Reopen() {
    node_.reset();
    auto node = OpenNode(TestOptions(GetParam() ? directory_.path() : ""));
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(*node);
  }

  static void Put(TestSession* session, const std::string& key, int32_t id,
                  const std::string& value, hidb::CommandId command = 1) {
    session->txn();
    ASSERT_TRUE(
        session->writes().Put(kOutsideSpace, hidb::OutsideKey(kName, key), value, command).ok());
    PutBeside(session, key, id, value.size(), command);
  }
  // A new version of the row, which shares the value.
  static void PutBeside(TestSession* session, const std::string& key, int32_t id, size_t byte_count,
                        hidb::CommandId command = 1) {
    session->txn();
    ASSERT_TRUE(
        session->writes().Put(kTableSpace, key, EncodeOutside(id, byte_count), command).ok());
  }
  static void Remove(TestSession* session, const std::string& key, hidb::CommandId command = 1) {
    ASSERT_TRUE(session->Delete(key, command).ok());
    ASSERT_TRUE(
        session->writes().Delete(kOutsideSpace, hidb::OutsideKey(kName, key), command).ok());
  }

  // "key:id:letter and size" of each row, by a scan; by look-ups the same.
  Strings Rows(const hidb::ReadView& view, bool reverse = false) {
    Strings rows = ScanAll(*node_, TableScan(view, reverse));
    for (std::string& row : rows) {
      const size_t value = row.rfind(':') + 1;
      const size_t byte_count = row.size() - value;
      if (byte_count > 1) row = row.substr(0, value + 1) + std::to_string(byte_count);
    }
    return rows;
  }
  // Versions in the store, of whatever age. Closes the node.
  size_t CountStored() {
    node_.reset();
    return CountVersions(directory_.path(), kOutsideSpace);
  }

  sys::TemporaryDirectory directory_;
  std::unique_ptr<Node> node_;
};

TEST_P(OutsideValuesTest, VersionsOfARowShareThem) {
  TestSession session(*node_);
  Put(&session, "a", 1, Large('x'));
  Put(&session, "b", 1, Large('y'));
  ASSERT_TRUE(session.Commit().ok());
  const auto first = node_->AcquireSnapshot().value();
  PutBeside(&session, "a", 2, 5000);
  ASSERT_TRUE(session.Commit().ok());
  const auto second = node_->AcquireSnapshot().value();
  Put(&session, "a", 3, Large('z'));
  ASSERT_TRUE(session.Put("b", 3, "s").ok());  // Small now.
  ASSERT_TRUE(session.writes().Delete(kOutsideSpace, hidb::OutsideKey(kName, "b"), 1).ok());
  ASSERT_TRUE(session.Commit().ok());
  const auto third = node_->AcquireSnapshot().value();
  Remove(&session, "a");
  ASSERT_TRUE(session.Commit().ok());
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(Rows({first->timestamp()}), (Strings{"a:1:x5000", "b:1:y5000"}));
    EXPECT_EQ(Rows({second->timestamp()}), (Strings{"a:2:x5000", "b:1:y5000"}));
    EXPECT_EQ(Rows({second->timestamp()}, true), (Strings{"b:1:y5000", "a:2:x5000"}));
    EXPECT_EQ(Rows({third->timestamp()}), (Strings{"a:3:z5000", "b:3:s"}));
    EXPECT_EQ(Rows({kTimestampMax}), Strings{"b:3:s"});
    // Again, when all is gone that can go.
    ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  }
}

TEST_P(OutsideValuesTest, OwnWritesStagedOrNot) {
  TestSession session(*node_);
  Put(&session, "a", 1, Large('x'));
  Put(&session, "c", 1, Large('y'));
  ASSERT_TRUE(session.Commit().ok());
  Put(&session, "a", 2, Large('z'), 1);
  PutBeside(&session, "c", 2, 5000, 1);
  Put(&session, "b", 2, Large('n'), 2);
  PutBeside(&session, "a", 3, 5000, 2);
  Remove(&session, "c", 3);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(Rows(session.View(kTimestampMax, 1)), (Strings{"a:1:x5000", "c:1:y5000"}));
    EXPECT_EQ(Rows(session.View(kTimestampMax, 2)), (Strings{"a:2:z5000", "c:2:y5000"}));
    EXPECT_EQ(Rows(session.View(kTimestampMax, 3)),
              (Strings{"a:3:z5000", "b:2:n5000", "c:2:y5000"}));
    EXPECT_EQ(Rows(session.View(), true), (Strings{"b:2:n5000", "a:3:z5000"}));
    EXPECT_EQ(Rows({kTimestampMax}), (Strings{"a:1:x5000", "c:1:y5000"}));
    if (round > 0) break;
    ASSERT_TRUE(node_->StageWrites(session.txn(), &session.writes()).ok());
  }
  // To a savepoint before the second command, after it was staged.
  session.writes().RollbackTo(2);
  EXPECT_EQ(Rows(session.View()), (Strings{"a:2:z5000", "c:2:y5000"}));
  ASSERT_TRUE(session.Commit().ok());
  EXPECT_EQ(Rows({kTimestampMax}), (Strings{"a:2:z5000", "c:2:y5000"}));
  node_->RunMaintenance();
  EXPECT_EQ(Rows({kTimestampMax}), (Strings{"a:2:z5000", "c:2:y5000"}));
}

TEST_P(OutsideValuesTest, AreReadOnlyWhenAskedFor) {
  TestSession session(*node_);
  for (int id = 0; id < 100; ++id) {
    Put(&session, std::to_string(1000 + id), id, Large('x'));
  }
  ASSERT_TRUE(session.Commit().ok());
  const auto reads = [&](hidb::ScanRequest request) {
    const uint64_t before = node_->GetMetrics().outside_reads;
    const auto stream = node_->Scan(std::move(request));
    EXPECT_TRUE(stream.ok());
    Chunk chunk;
    do {
      EXPECT_TRUE((*stream)->Next(&chunk).ok());
    } while (chunk.row_count() > 0);
    return node_->GetMetrics().outside_reads - before;
  };
  hidb::ScanRequest request = TableScan({kTimestampMax});
  request.columns = {0};
  EXPECT_EQ(reads(request), 0u);
  request.columns = {0, 1};
  EXPECT_EQ(reads(request), 100u);
  request.unread_columns = {1};
  EXPECT_EQ(reads(request), 0u);
  request.unread_columns.clear();
  // A filter comes first, unless it looks at the value.
  request.filter = IsNull(0, type_oid::kInt4);
  EXPECT_EQ(reads(request), 0u);
  request.filter = IsNull(1, type_oid::kText);
  EXPECT_EQ(reads(request), 100u);
}

TEST_P(OutsideValuesTest, NothingIsLeftBehind) {
  if (!GetParam()) GTEST_SKIP() << "counts what is on disk";
  TestSession session(*node_);
  for (const char* key : {"a", "b", "c", "d"}) Put(&session, key, 1, Large('x'));
  ASSERT_TRUE(session.Commit().ok());
  Put(&session, "a", 2, Large('y'));
  Put(&session, "b", 2, Large('y'));
  ASSERT_TRUE(session.Commit().ok());
  Remove(&session, "a");
  ASSERT_TRUE(session.Commit().ok());
  // What was staged and undone, also what a crash interrupts: here, the end of the node.
  Put(&session, "b", 3, Large('z'));
  Put(&session, "n", 3, Large('z'));
  ASSERT_TRUE(node_->StageWrites(session.txn(), &session.writes()).ok());
  session.Abort();
  node_->RunMaintenance();
  Put(&session, "m", 3, Large('z'));
  ASSERT_TRUE(node_->StageWrites(session.txn(), &session.writes()).ok());
  Reopen();
  node_->RunMaintenance();
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  EXPECT_EQ(CountStored(), 3u);  // b, c, d
  Reopen();
  EXPECT_EQ(Rows({kTimestampMax}), (Strings{"b:2:y5000", "c:1:x5000", "d:1:x5000"}));
}

TEST_P(OutsideValuesTest, GoWithTheirColumnAndTheirTable) {
  for (const bool drops_table : {false, true}) {
    TestSession session(*node_);
    Put(&session, "a", 1, Large('x'));
    ASSERT_TRUE(
        session.writes().Put(kOutsideSpace, hidb::OutsideKey(kName + 1, "a"), Large('o'), 1).ok());
    ASSERT_TRUE(session.Commit().ok());
    hidb::CommitRequest request;
    request.txn = node_->BeginTransaction(0);
    if (drops_table) {
      request.dropped_spaces = {kTableSpace};
    } else {
      request.dropped_columns = {{kTableSpace, kName + 1}};
    }
    ASSERT_TRUE(node_->Commit(request).ok());
    if (!drops_table) {
      EXPECT_EQ(Rows({kTimestampMax}), Strings{"a:1:x5000"});
    }
    if (!GetParam()) continue;
    EXPECT_EQ(CountStored(), drops_table ? 0u : 1u);
    Reopen();
  }
}

TEST_P(OutsideValuesTest, AMissingOneIsDamage) {
  TestSession session(*node_);
  PutBeside(&session, "a", 1, 5000);
  ASSERT_TRUE(session.Commit().ok());
  const Strings rows = ScanAll(*node_, TableScan({kTimestampMax}));
  ASSERT_EQ(rows.size(), 1u);
  EXPECT_NE(rows[0].find("a value of 5000 bytes in column 2"), std::string::npos) << rows[0];
}

INSTANTIATE_TEST_SUITE_P(Engines, OutsideValuesTest, testing::Bool());

}  // namespace
}  // namespace helios::storage
