// Whatever happens to a table after its segments were made, a scan that reads them shows what a
// scan of the rows shows.

#include <gtest/gtest.h>

#include <filesystem>

#include "common/expr/function_registry.h"
#include "common/sys/randomness.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/codec/key_codec.h"
#include "common/types/numeric/numeric.h"
#include "storage/node/backup.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

constexpr int32_t kRows = 40'000;

// (id int4 primary key, name text, price numeric, note text added later).
std::shared_ptr<const hidb::TableLayout> Table(bool with_note) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = kTableSpace;
  table->columns.push_back({1, {type_oid::kInt4}, PhysicalType::kInt32, std::nullopt});
  table->columns.push_back({2, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
  table->columns.push_back({3, {type_oid::kNumeric}, PhysicalType::kVarlen, std::nullopt});
  if (with_note) {
    table->columns.push_back({4, {type_oid::kText}, PhysicalType::kVarlen, Value::Text("none")});
  }
  table->key_columns = {0};
  return table;
}

std::string KeyOf(int32_t id) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn({type_oid::kInt4}), Value::Int4(id), &key).ok());
  return key;
}

class SegmentsTest : public testing::Test {
 protected:
  void SetUp() override {
    Start();
    // Even ids, so that others fit between them.
    for (int32_t row = 0; row < kRows; ++row) Put(2 * row, row % 100);
    ASSERT_TRUE(session_->Commit().ok());
    ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  }

  // Empty: in memory.
  virtual std::string directory() const { return ""; }
  void Start() {
    auto node = OpenNode(TestOptions(directory()));
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(*node);
    session_ = std::make_unique<TestSession>(*node_);
  }

  void Put(int32_t id, int32_t value) {
    RowEncoder encoder({1, 2, 3});
    const std::vector<Value> values = {
        Value::Int4(id), Value::Text(value % 7 == 0 ? fmt::format("a long name {}", value) : "x"),
        value % 11 == 0
            ? Value::Null({type_oid::kNumeric})
            : Value::Bytes({type_oid::kNumeric}, Numeric::FromParts(value, 2).Encode())};
    std::string row;
    encoder.Encode(values, &row);
    session_->txn();
    ASSERT_TRUE(session_->writes().Put(kTableSpace, KeyOf(id), row, 1).ok());
  }
  void Delete(int32_t id) {
    session_->txn();
    ASSERT_TRUE(session_->writes().Delete(kTableSpace, KeyOf(id), 1).ok());
  }

  // Changes all rows of the segments, and puts others between them.
  void WearOut() {
    for (int32_t id = 0; id < 2 * kRows; ++id) Put(id, id + 1);
    ASSERT_TRUE(session_->Commit().ok());
  }
  // The rows of segments that scans may read.
  uint64_t CountReadable() {
    uint64_t count = 0;
    for (const hidb::SegmentState& segment : node_->ListSegments(kTableSpace)) {
      if (segment.is_read) count += segment.row_count;
    }
    return count;
  }
  std::vector<std::string> ReadNewest() {
    const auto lease = node_->AcquireSnapshot().value();
    hidb::ScanRequest request;
    request.table = Table(false);
    request.columns = {0, 1, 2};
    request.ranges = {{}};
    request.view = {lease->timestamp(), nullptr, 0};
    return Read(std::move(request), /*from_rows=*/true);
  }

  // How many rows the last Read found in segments.
  uint64_t segment_rows_ = 0;

  // All values as text, with the row's key.
  std::vector<std::string> Read(hidb::ScanRequest request, bool from_rows) {
    if (from_rows) {
      auto table = std::make_shared<hidb::TableLayout>(*request.table);
      table->has_segments = false;
      request.table = std::move(table);
    }
    request.with_row_key = true;
    auto stream = node_->Scan(std::move(request));
    if (!stream.ok()) return {stream.status().ToString()};
    std::vector<std::string> rows;
    while (true) {
      Chunk chunk;
      if (Status status = (*stream)->Next(&chunk); !status.ok()) return {status.ToString()};
      segment_rows_ = (*stream)->segment_report().read_count;
      if (chunk.row_count() == 0) return rows;
      for (size_t row = 0; row < chunk.row_count(); ++row) {
        std::string text;
        for (size_t c = 0; c < chunk.column_count(); ++c) {
          const Vector& column = chunk.column(c);
          if (column.IsNull(row)) {
            text += "|-";
          } else if (column.physical() == PhysicalType::kInt32) {
            text += fmt::format("|{}", column.At<int32_t>(row));
          } else if (column.type().oid == type_oid::kNumeric) {
            text += "|" + Numeric::Decode(column.View(row)).ToString();
          } else {
            text += fmt::format("|{}", column.View(row));
          }
        }
        rows.push_back(std::move(text));
      }
    }
  }
  void Compare(const hidb::ReadView& view, const hidb::KeyRange& range, bool with_filter = false) {
    for (const bool with_note : {false, true}) {
      hidb::ScanRequest request;
      request.table = Table(with_note);
      request.columns = with_note ? std::vector<uint32_t>{3, 0, 2} : std::vector<uint32_t>{0, 1, 2};
      request.ranges = {range};
      request.view = view;
      if (with_filter) request.filter = Filter(with_note ? 1 : 0);
      request.with_order_key = with_note;
      const std::vector<std::string> expected = Read(request, /*from_rows=*/true);
      ASSERT_EQ(Read(request, /*from_rows=*/false), expected);
      if (!with_filter) continue;
      // As an UPDATE reads them: whole, with their keys.
      request.with_row_key = true;
      request.unread_columns = {1};
      const std::vector<std::string> rows = Read(request, /*from_rows=*/true);
      ASSERT_EQ(rows.size(), expected.size());
      ASSERT_EQ(Read(request, /*from_rows=*/false), rows);
    }
  }
  // id < 3000
  static std::shared_ptr<const expr::Expr> Filter(uint32_t column) {
    constexpr Oid kInts[] = {type_oid::kInt4, type_oid::kInt4};
    auto call = std::make_shared<expr::FunctionExpr>(expr::FindFunction("int4lt", kInts),
                                                     SqlType{type_oid::kBool});
    call->operator_name = "<";
    call->children.push_back(std::make_unique<expr::ColumnExpr>(column, SqlType{type_oid::kInt4}));
    call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(3000)));
    return call;
  }
  hidb::KeyRange RandomRange() {
    hidb::KeyRange range;
    const auto id = [this] { return static_cast<int32_t>(random_.Below(2 * kRows + 100)); };
    if (random_.Below(3) != 0) range.begin = KeyOf(id());
    if (random_.Below(3) != 0) range.end = KeyOf(id());
    if (!range.end.empty() && range.end < range.begin) std::swap(range.begin, range.end);
    return range;
  }

  std::unique_ptr<Node> node_;
  std::unique_ptr<TestSession> session_;
  sys::Random random_{7};
};

TEST_F(SegmentsTest, ShowWhatTheRowsShow) {
  const auto lease = node_->AcquireSnapshot().value();
  Compare(session_->View(lease->timestamp()), {});
  EXPECT_EQ(segment_rows_, kRows);
  Compare(session_->View(lease->timestamp()), {}, /*with_filter=*/true);
  // Bounds of values rule the other rows out.
  EXPECT_GT(segment_rows_, 0);
  EXPECT_LT(segment_rows_, kRows / 2);
  Compare(session_->View(lease->timestamp()), {KeyOf(5000), KeyOf(5001)});
}

TEST_F(SegmentsTest, FollowEveryChangeAtEverySnapshot) {
  std::vector<std::unique_ptr<hidb::SnapshotLease>> leases;
  for (int round = 0; round < 30; ++round) {
    const uint64_t change_count = random_.Below(20);
    // Some of them close together, and some behind the last row.
    const auto center = static_cast<int32_t>(random_.Below(2 * kRows + 20));
    for (uint64_t change = 0; change < change_count; ++change) {
      const int32_t id = random_.Below(2) == 0
                             ? center + static_cast<int32_t>(random_.Below(10))
                             : static_cast<int32_t>(random_.Below(2 * kRows + 20));
      random_.Below(3) == 0 ? Delete(id) : Put(id, static_cast<int32_t>(random_.Below(1000)));
    }
    // Its own writes, before they are committed.
    leases.push_back(node_->AcquireSnapshot().value());
    Compare(session_->View(leases.back()->timestamp()), RandomRange());
    if (random_.Below(4) == 0) {
      session_->Abort();
    } else {
      ASSERT_TRUE(session_->Commit().ok());
    }
    leases.push_back(node_->AcquireSnapshot().value());
    const auto& lease = leases[random_.Below(leases.size())];
    Compare(session_->View(lease->timestamp()), RandomRange(), random_.Below(2) == 0);
    if (round == 15) {
      ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
    }
  }
}

TEST_F(SegmentsTest, StagedWritesShowWithTheirCommit) {
  for (int32_t id = 1; id < 2000; id += 2) Put(id, id);
  ASSERT_TRUE(node_->StageWrites(session_->txn(), &session_->writes()).ok());
  const auto before = node_->AcquireSnapshot().value();
  const hidb::ReadView others{before->timestamp(), nullptr, 0};
  Compare(others, {});
  Compare(session_->View(before->timestamp()), {});  // Its own.
  // No segment is made that could lack them.
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  ASSERT_TRUE(session_->Commit().ok());
  const auto after = node_->AcquireSnapshot().value();
  Compare({after->timestamp(), nullptr, 0}, {});
  Compare(others, {});
}

TEST_F(SegmentsTest, ALargeLoadHasThemAtOnce) {
  const size_t before = node_->ListSegments(kTableSpace).size();
  for (int32_t row = 0; row < kRows; ++row) Put(3 * kRows + row, row);
  ASSERT_TRUE(node_->StageWrites(session_->txn(), &session_->writes()).ok());
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  EXPECT_GT(node_->ListSegments(kTableSpace).size(), before);
}

TEST_F(SegmentsTest, AWornSegmentIsMadeAnew) {
  for (int32_t id = 0; id < kRows; ++id) Put(id, id + 1);
  ASSERT_TRUE(session_->Commit().ok());
  const auto old = node_->AcquireSnapshot().value();
  Compare({old->timestamp(), nullptr, 0}, {});
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  Put(3, 77);
  ASSERT_TRUE(session_->Commit().ok());
  const auto lease = node_->AcquireSnapshot().value();
  Compare({lease->timestamp(), nullptr, 0}, {});
  Compare({old->timestamp(), nullptr, 0}, {});
}

// On disk, where segments outlive a restart.
class KeptSegmentsTest : public SegmentsTest {
 protected:
  std::string directory() const override { return directory_.path() + "/data"; }

  void Restart() {
    session_.reset();
    node_.reset();
    Start();
  }
  // As a crash leaves the node: with what is stored, and without what it does when it stops.
  void Crash() {
    const std::string backups = directory_.path() + "/backups";
    ASSERT_TRUE(node_->TakeBackup({.directory = backups}).ok());
    session_.reset();
    node_.reset();
    std::filesystem::remove_all(directory());
    ASSERT_TRUE(RestoreDataDirectory(backups, 0, directory()).ok());
    Start();
  }
  // Segments answer, and as the rows do.
  void Check() {
    const auto lease = node_->AcquireSnapshot().value();
    Compare(session_->View(lease->timestamp()), {});
    EXPECT_GT(segment_rows_, 0);
  }

 private:
  const sys::TemporaryDirectory directory_;
};

TEST_F(KeptSegmentsTest, AStopKeepsThemWithWhatChanged) {
  Put(4, 77);
  Delete(6);
  ASSERT_TRUE(session_->Commit().ok());
  // Nothing is left of the deleted row but what the segment knows.
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  Restart();
  EXPECT_EQ(node_->ListSegments(kTableSpace).at(0).changed_count, 2);
  Check();
  Delete(8);
  ASSERT_TRUE(session_->Commit().ok());
  Restart();
  Check();
}

TEST_F(KeptSegmentsTest, ACrashLeavesItToTheVersions) {
  Put(4, 77);
  Delete(6);
  ASSERT_TRUE(session_->Commit().ok());
  Crash();
  EXPECT_EQ(node_->ListSegments(kTableSpace).at(0).changed_count, 2);
  Check();
  Delete(8);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  Put(10, 99);
  ASSERT_TRUE(session_->Commit().ok());
  Crash();
  EXPECT_EQ(node_->ListSegments(kTableSpace).at(0).changed_count, 4);
  Check();
}

TEST_F(KeptSegmentsTest, WhatTookTheirPlaceIsFoundInstead) {
  for (int32_t id = 0; id < kRows; ++id) Put(id, id + 1);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  Delete(3);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  Crash();
  Check();
  // A worn one is not: its changes are forgotten.
  for (int32_t id = 0; id < kRows; ++id) Put(id, id + 2);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  Crash();
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
}

TEST_F(KeptSegmentsTest, ATableMayHaveNone) {
  auto table = std::make_shared<hidb::TableLayout>(*Table(false));
  table->has_segments = false;
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
  Restart();
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
}

TEST_F(SegmentsTest, AGrowingTableHasOneSmallSegmentAtMost) {
  constexpr int32_t kMore = 1500;
  for (int32_t round = 0; round < 3; ++round) {
    for (int32_t row = 0; row < kMore; ++row) Put(2 * kRows + round * kMore + row, row);
    session_->writes().AddRowCount(kTableSpace, round == 0 ? kRows + kMore : kMore, 1);
    ASSERT_TRUE(session_->Commit().ok());
    ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
    EXPECT_EQ(CountReadable(), static_cast<uint64_t>(kRows + (round + 1) * kMore));
    EXPECT_EQ(node_->ListSegments(kTableSpace).size(), 2u);
  }
}

TEST_F(SegmentsTest, AnotherCompressionMakesThemAnew) {
  auto table = std::make_shared<hidb::TableLayout>(*Table(false));
  table->compression = CompressionMode::kArchiveLow;
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  for (const hidb::SegmentState& segment : node_->ListSegments(kTableSpace)) {
    EXPECT_EQ(segment.compression, CompressionMode::kArchiveLow);
  }
  const auto lease = node_->AcquireSnapshot().value();
  Compare(session_->View(lease->timestamp()), {});
  EXPECT_EQ(segment_rows_, kRows);
}

TEST_F(SegmentsTest, ASortKeyChangesNothingButTheOrder) {
  auto table = std::make_shared<hidb::TableLayout>(*Table(false));
  table->sort_key = {{.column = 3, .descending = true}, {.column = 2}};
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  for (int round = 0; round < 30; ++round) {
    SCOPED_TRACE(round);
    for (uint64_t change = random_.Below(40); change > 0; --change) {
      const auto id = static_cast<int32_t>(random_.Below(2 * kRows + 20));
      random_.Below(3) == 0 ? Delete(id) : Put(id, static_cast<int32_t>(random_.Below(1000)));
    }
    const auto lease = node_->AcquireSnapshot().value();
    hidb::ScanRequest request;
    request.table = table;
    request.columns = {0, 1, 2};
    request.ranges = {round % 3 == 0 ? hidb::KeyRange() : RandomRange()};
    // With the writes from above, which are not committed yet.
    request.view = session_->View(lease->timestamp());
    if (round % 2 == 0) request.filter = Filter(0);
    // As an UPDATE reads them.
    if (round % 4 == 0) request.unread_columns = {1};
    const std::vector<std::string> expected = Read(request, /*from_rows=*/true);
    EXPECT_EQ(Read(request, /*from_rows=*/false), expected);
    request.any_order = true;
    std::vector<std::string> rows = Read(request, /*from_rows=*/false);
    if (round == 3) {
      EXPECT_GT(segment_rows_, 0);
    }
    std::vector<std::string> sorted = expected;
    std::ranges::sort(sorted);
    std::ranges::sort(rows);
    ASSERT_EQ(rows, sorted);
    ASSERT_TRUE(session_->Commit().ok());
  }
}

TEST_F(SegmentsTest, ASortKeyHasUnitsSkipped) {
  auto table = std::make_shared<hidb::TableLayout>(*Table(false));
  table->sort_key = {{.column = 3, .descending = true}};
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  // By the price, the ids of each unit are anywhere: by the id, few units have the least ones.
  hidb::ScanRequest request;
  request.table = table;
  request.columns = {0};
  request.ranges = {{}};
  request.any_order = true;
  request.filter = Filter(0);
  const auto lease = node_->AcquireSnapshot().value();
  request.view = {lease->timestamp(), nullptr, 0};
  const size_t row_count = Read(request, /*from_rows=*/false).size();
  const uint64_t unsorted_count = segment_rows_;
  auto by_id = std::make_shared<hidb::TableLayout>(*table);
  by_id->sort_key = {{.column = 1, .descending = true}};
  ASSERT_TRUE(node_->MakeSegments(by_id).ok());
  const auto later = node_->AcquireSnapshot().value();
  request.view = {later->timestamp(), nullptr, 0};
  request.table = by_id;
  EXPECT_EQ(Read(request, /*from_rows=*/false).size(), row_count);
  EXPECT_LT(segment_rows_, unsorted_count / 2);
}

TEST_F(SegmentsTest, ASortedSegmentIsLeftToOneThread) {
  EXPECT_GT(node_->SplitRange(kTableSpace, {}, 8).value().size(), 4u);
  auto table = std::make_shared<hidb::TableLayout>(*Table(false));
  table->sort_key = {{.column = 3}};
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  // The segment, and what comes behind it.
  EXPECT_EQ(node_->SplitRange(kTableSpace, {}, 8).value().size(), 2u);
}

// A transaction that adds or drops a column may read the table, and then roll back.
TEST_F(SegmentsTest, ColumnsThatWereRolledBackLeaveNoTrace) {
  auto added = std::make_shared<hidb::TableLayout>(*Table(/*with_note=*/true));
  added->columns.back().missing = Value::Text("never");
  added->compression = CompressionMode::kQueryHigh;
  ASSERT_TRUE(node_->MakeSegments(added).ok());
  const auto after_adding = node_->AcquireSnapshot().value();
  Compare(session_->View(after_adding->timestamp()), {});
  EXPECT_EQ(segment_rows_, kRows);

  auto dropped = std::make_shared<hidb::TableLayout>(*Table(/*with_note=*/false));
  dropped->columns.pop_back();
  dropped->compression = CompressionMode::kArchiveLow;
  ASSERT_TRUE(node_->MakeSegments(dropped).ok());
  const auto after_dropping = node_->AcquireSnapshot().value();
  Compare(session_->View(after_dropping->timestamp()), {});
}

TEST_F(SegmentsTest, ALimitCountsRowsThatPass) {
  const auto lease = node_->AcquireSnapshot().value();
  hidb::ScanRequest request;
  request.table = Table(false);
  request.columns = {0};
  request.ranges = {{KeyOf(100), {}}};
  request.view = {lease->timestamp(), nullptr, 0};
  request.filter = Filter(0);
  request.limit = 17;
  const std::vector<std::string> rows = Read(request, /*from_rows=*/false);
  EXPECT_EQ(rows.size(), 17);
  EXPECT_EQ(rows, Read(request, /*from_rows=*/true));
}

// Large transactions of others, while segments are made.
constexpr hidb::SpaceId kOtherSpace = kTableSpace + 10;

TEST_F(SegmentsTest, LargeWritesToOtherTablesDoNotMatter) {
  TestSession other(*node_);
  for (int32_t id = 0; id < 1000; ++id) {
    ASSERT_TRUE(other.writes().Put(kOtherSpace, KeyOf(id), "a row", 1).ok());
  }
  ASSERT_TRUE(node_->StageWrites(other.txn(), &other.writes()).ok());
  WearOut();
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  EXPECT_EQ(CountReadable(), 2 * kRows);
  ASSERT_TRUE(other.Commit().ok());
  const auto lease = node_->AcquireSnapshot().value();
  Compare({lease->timestamp(), nullptr, 0}, {});
  EXPECT_EQ(segment_rows_, 2 * kRows);
}

// An old reader keeps their timestamps from becoming ordinary ones.
TEST_F(SegmentsTest, LargeWritesThatAreCommittedAreInThem) {
  const auto before = node_->AcquireSnapshot().value();
  for (int32_t id = 0; id < 2 * kRows; ++id) Put(id, id + 1);
  ASSERT_TRUE(node_->StageWrites(session_->txn(), &session_->writes()).ok());
  Put(5, 6);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  EXPECT_EQ(CountReadable(), 2 * kRows);
  Compare({before->timestamp(), nullptr, 0}, {});
  const auto after = node_->AcquireSnapshot().value();
  Compare({after->timestamp(), nullptr, 0}, {});
  EXPECT_EQ(segment_rows_, 2 * kRows);
}

TEST_F(SegmentsTest, TheyEndBeforeLargeWritesToTheirTable) {
  // Some between the rows, and some above them.
  TestSession other(*node_);
  const auto put = [&](int32_t id) {
    std::string row;
    RowEncoder({1, 2}).Encode(std::vector<Value>{Value::Int4(id), Value::Text("late")}, &row);
    ASSERT_TRUE(other.writes().Put(kTableSpace, KeyOf(id), row, 1).ok());
  };
  for (int32_t id = kRows; id < 4 * kRows; id += 7) put(id);
  ASSERT_TRUE(node_->StageWrites(other.txn(), &other.writes()).ok());
  for (int32_t id = 0; id < kRows; ++id) Put(id, id + 1);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  EXPECT_EQ(CountReadable(), kRows);
  const auto before = node_->AcquireSnapshot().value();
  Compare({before->timestamp(), nullptr, 0}, {});
  EXPECT_EQ(segment_rows_, kRows);
  ASSERT_TRUE(other.Commit().ok());
  const auto after = node_->AcquireSnapshot().value();
  for (int round = 0; round < 2; ++round) {
    Compare({before->timestamp(), nullptr, 0}, {});
    Compare({after->timestamp(), nullptr, 0}, {});
    ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  }
  EXPECT_GT(CountReadable(), kRows);
}

TEST_F(KeptSegmentsTest, ACrashForgetsNoChangeBesideLargeWrites) {
  TestSession other(*node_);
  ASSERT_TRUE(other.writes().Put(kOtherSpace, KeyOf(1), "a row", 1).ok());
  ASSERT_TRUE(other.writes().Put(kTableSpace, KeyOf(9 * kRows), "no row", 1).ok());
  ASSERT_TRUE(node_->StageWrites(other.txn(), &other.writes()).ok());
  WearOut();
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  Put(4, 77);
  Delete(6);
  ASSERT_TRUE(session_->Commit().ok());
  Crash();
  EXPECT_EQ(node_->ListSegments(kTableSpace).at(0).changed_count, 2);
  Check();
  // What the crash has undone is not swept yet.
  WearOut();
  ASSERT_TRUE(node_->MakeSegments(Table(false)).ok());
  EXPECT_EQ(CountReadable(), 2 * kRows);
  Check();
}

// Goal: no row is lost whose segment is newer than an update that was rolled back.
TEST_F(KeptSegmentsTest, RowsStayInThemBelowUndoneUpdates) {
  auto moved = std::make_shared<hidb::TableLayout>(*Table(false));
  moved->keeps_rows = false;
  ASSERT_TRUE(node_->MakeSegments(moved).ok());
  for (int32_t id = 0; id < kRows / 2; ++id) Put(id, id + 1);
  ASSERT_TRUE(session_->Commit().ok());
  const std::vector<std::string> expected = ReadNewest();
  EXPECT_GT(expected.size(), kRows);
  for (int32_t id = kRows; id < 2 * kRows; ++id) Put(id, 0);
  ASSERT_TRUE(node_->StageWrites(session_->txn(), &session_->writes()).ok());
  session_->Abort();
  for (const auto& table : {std::shared_ptr<const hidb::TableLayout>(moved), Table(false)}) {
    ASSERT_TRUE(node_->MakeSegments(table).ok());
    EXPECT_EQ(ReadNewest(), expected);
    node_->RunMaintenance();
    EXPECT_EQ(ReadNewest(), expected);
    ASSERT_TRUE(node_->MakeSegments(table).ok());
    EXPECT_EQ(ReadNewest(), expected);
  }
  Check();
}

}  // namespace
}  // namespace helios::storage
