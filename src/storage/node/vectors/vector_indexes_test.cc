// Vector indexes beside a store whose transactions come and go.
#include "storage/node/vectors/vector_indexes.h"

#include <gtest/gtest.h>

#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

// Goal: an index that is opened between a rollback and the sweep of its staged entries does not
// take them for what replaced others.
TEST(VectorIndexesTest, WhatIsRolledBackHidesNoRow) {
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  ASSERT_TRUE(session.Put("aa", 1, "x").ok());
  ASSERT_TRUE(session.writes().Put(kIndexSpace, "aa", TestVector(3), 1).ok());
  ASSERT_TRUE(session.Commit().ok());
  ASSERT_TRUE(session.Put("aa", 2, "x").ok());
  ASSERT_TRUE(session.writes().Put(kIndexSpace, "aa", TestVector(4), 1).ok());
  ASSERT_TRUE(node->StageWrites(session.txn(), &session.writes()).ok());
  session.Abort();
  EXPECT_EQ(CountNearest(*node), 1u);
  node->RunMaintenance();
  EXPECT_EQ(CountNearest(*node), 1u);
}

// Goal: the first search with a filter, which finds no kept columns, does not fetch row after row.
// Its snapshot is an old one, whose rows have changed since.
TEST(VectorIndexesTest, AFilterThatRefusesManyRowsIsAnsweredByAScan) {
  constexpr int32_t kRows = 8'000;
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  // Rows without a name pass.
  const auto put = [&](int32_t id, int32_t place, bool passes) {
    const std::string key = fmt::format("{:08}", id);
    const std::vector<Value> values = {Value::Int4(id),
                                       passes ? Value::Null({type_oid::kText}) : Value::Text("x")};
    std::string row;
    RowEncoder({1, 2}).Encode(values, &row);
    session.txn();
    ASSERT_TRUE(session.writes().Put(kTableSpace, key, row, 1).ok());
    ASSERT_TRUE(
        session.writes().Put(kIndexSpace, key, TestVector(static_cast<float>(place)), 1).ok());
  };
  for (int32_t id = 0; id < kRows; ++id) put(id, id, id == 5 || id >= kRows - 3);
  ASSERT_TRUE(session.Commit().ok());
  const auto snapshot = node->AcquireSnapshot().value();
  ASSERT_GT(CountNearest(*node), 0u);
  put(kRows - 1, /*place=*/-7, /*passes=*/false);
  put(kRows - 9, /*place=*/-9, /*passes=*/true);
  ASSERT_TRUE(session.Commit().ok());

  auto index = std::make_shared<hidb::IndexLayout>(*TestIndex());
  index->vector.emplace();
  index->vector->type = type_oid::kVector;
  index->vector->dimension_count = 2;
  auto filter = std::make_shared<expr::IsNullExpr>(/*negated_in=*/false);
  filter->children.push_back(std::make_unique<expr::ColumnExpr>(1, SqlType{type_oid::kText}));
  hidb::ScanRequest request;
  request.table = TestTable();
  request.index = std::move(index);
  request.columns = {0, 1};
  request.filter = std::move(filter);
  request.nearest.emplace().vector = TestVector(0);
  request.view.timestamp = snapshot->timestamp();
  const uint64_t reads_before = node->GetMetrics().point_reads;
  const auto stream = node->Scan(std::move(request)).value();
  std::vector<int32_t> ids;
  Chunk rows;
  while (stream->Next(&rows).ok() && rows.row_count() > 0) {
    for (size_t row = 0; row < rows.row_count(); ++row)
      ids.push_back(rows.column(0).At<int32_t>(row));
  }
  EXPECT_EQ(ids, (std::vector<int32_t>{5, kRows - 3, kRows - 2, kRows - 1}));
  EXPECT_LT(node->GetMetrics().point_reads - reads_before, kRows / 8);
}

}  // namespace
}  // namespace helios::storage
