// Versions in column segments behave as those in the row store do.
#include "storage/node/columnar/columnar_versions.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "common/sys/testing/temporary_directory.h"
#include "storage/node/data_store.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/test_support.h"
#include "storage/node/segments/segment_record.h"
#include "storage_api/bulk_load.h"

namespace helios::storage {
namespace {

class ColumnarVersionsTest : public testing::Test {
 protected:
  using Rows = std::map<uint64_t, std::string>;  // Names by row id.
  using Kind = hidb::LoadKind;
  // More than one segment has.
  static constexpr uint64_t kRowCount = 140'000;

  void SetUp() override {
    data_ = DataStore::Open({.directory = directory_.path() + "/data", .reserved_disk_bytes = 0})
                .value();
    Restart();
    Commit(Kind::kInsert, 1, "first");
  }
  void Restart() {
    node_.reset();
    NodeOptions options = TestOptions("");
    options.data = data_.get();
    node_ = OpenNode(options).value();
  }
  static std::string RowKey(uint64_t id) {
    std::string key;
    AppendBigEndian<uint64_t>(&key, id);
    return key;
  }

  // Writes every `step`-th row, and returns the table as it is then.
  Rows Load(TestSession& session, Kind kind, uint64_t step, const std::string& name) {
    const auto load = node_
                          ->BeginBulkLoad({.txn = session.txn(),
                                           .writes = &session.writes(),
                                           .space = kTableSpace,
                                           .table = TestTable(),
                                           .first_key = RowKey(step),
                                           .memory = &memory_,
                                           .kind = kind,
                                           .has_indexes = false})
                          .value();
    Rows after = rows_;
    for (uint64_t id = step; id <= kRowCount;) {
      const SqlType types[] = {{type_oid::kInt4}, {type_oid::kText}};
      Chunk chunk(types);
      std::vector<std::string> keys;
      for (; id <= kRowCount && keys.size() < 1500; id += step) {
        if (kind != Kind::kInsert && !rows_.contains(id)) continue;
        chunk.column(0).Set(keys.size(), static_cast<int32_t>(id));
        chunk.column(1).SetString(keys.size(), after[id] = name + std::to_string(id % 7));
        keys.push_back(RowKey(id));
        if (kind == Kind::kDelete) after.erase(id);
      }
      chunk.SetRowCount(keys.size());
      EXPECT_TRUE(load->AddRows(std::move(chunk), keys).ok());
    }
    EXPECT_TRUE(load->Finish().ok());
    return after;
  }
  void Commit(Kind kind, uint64_t step, const std::string& name = "") {
    TestSession session(*node_);
    rows_ = Load(session, kind, step, name);
    ASSERT_TRUE(session.Commit().ok());
  }

  // Backwards, a scan reads versions and no copies.
  Result<Rows> Read(Timestamp snapshot, bool reverse) {
    hidb::ScanRequest request = TableScan({snapshot}, reverse);
    request.columns = {0, 1};
    HELIOS_TRY(const auto stream, node_->Scan(std::move(request)));
    Rows rows;
    for (Chunk chunk;;) {
      HELIOS_TRY(stream->Next(&chunk));
      if (chunk.row_count() == 0) return rows;
      for (size_t row = 0; row < chunk.row_count(); ++row) {
        EXPECT_TRUE(
            rows.emplace(chunk.column(0).At<int32_t>(row), chunk.column(1).View(row)).second);
      }
    }
  }
  bool HasAllRows() {
    const auto lease = node_->AcquireSnapshot().value();
    return Read(lease->timestamp(), false).value() == rows_ &&
           Read(lease->timestamp(), true).value() == rows_;
  }
  void Collect() {
    node_->RunMaintenance();
    ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
    node_->RunMaintenance();
  }

  static kv::ReadOptions WholeTable() {
    return {.lower = SpacePrefix(kTableSpace), .upper = SpaceEnd(kTableSpace)};
  }
  size_t CountInRowStore() {
    size_t count = 0;
    const auto versions = data_->store().NewIterator(kv::Family::kRows, WholeTable());
    for (versions->SeekToFirst(); versions->Valid(); versions->Next()) ++count;
    return count;
  }
  VersionSegmentList StoredSegments() {
    const auto table = ColumnarVersions::Open(data_->store()).value()->Find(kTableSpace);
    return table == nullptr ? VersionSegmentList() : table->segments();
  }
  void Overwrite(const std::string& key, std::string_view value) {
    const auto batch = data_->store().NewBatch();
    batch->Put(kv::Family::kSegment, key, value);
    ASSERT_TRUE(data_->store().Write(batch.get(), false).ok());
  }

  MemoryTracker memory_{"test", 0};
  sys::TemporaryDirectory directory_;
  std::unique_ptr<DataStore> data_;
  std::unique_ptr<Node> node_;
  Rows rows_;
};

TEST_F(ColumnarVersionsTest, AnUpdateOfAllRowsReplacesTheSegmentsOnceNobodyReadsThem) {
  auto lease = node_->AcquireSnapshot().value();
  const Rows before = rows_;
  Commit(Kind::kUpdate, 1, "second");
  Collect();
  EXPECT_TRUE(Read(lease->timestamp(), false).value() == before);
  EXPECT_EQ(StoredSegments().size(), 4U);
  lease.reset();
  node_->RunMaintenance();
  EXPECT_EQ(StoredSegments().size(), 2U);
  EXPECT_EQ(CountInRowStore(), 0U);
  Restart();
  EXPECT_TRUE(HasAllRows());
}

TEST_F(ColumnarVersionsTest, TombstonesStayAsLongAsTheSegmentsBelowThem) {
  Commit(Kind::kDelete, 2);
  Collect();
  EXPECT_EQ(CountInRowStore(), kRowCount / 2);
  Restart();
  Collect();
  EXPECT_TRUE(HasAllRows());
  for (const uint64_t step : {3, 5, 7}) Commit(Kind::kDelete, step);
  Collect();
  EXPECT_TRUE(StoredSegments().empty());
  EXPECT_EQ(CountInRowStore(), rows_.size());
  EXPECT_TRUE(HasAllRows());
}

TEST_F(ColumnarVersionsTest, ALoadThatIsNotCommittedLeavesNothing) {
  for (const bool is_materialized : {false, true}) {
    {
      TestSession session(*node_);
      Load(session, Kind::kUpdate, 2, "undone");
      EXPECT_EQ(StoredSegments().size(), 4U);
      ASSERT_TRUE(!is_materialized ||
                  node_->MaterializeRows(kTableSpace, [] { return false; }).ok());
      session.Abort();
    }
    Restart();
    EXPECT_TRUE(HasAllRows());
    Collect();
    EXPECT_TRUE(HasAllRows());
    EXPECT_EQ(StoredSegments().size(), is_materialized ? 0U : 2U);
    ASSERT_TRUE(node_->MakeSegments(TestTable()).ok());
  }
}

// Also while both have the versions, as after a crash in the middle of the move.
TEST_F(ColumnarVersionsTest, IteratorsMoveAsThoseOfTheRowStore) {
  Commit(Kind::kUpdate, 3, "second");
  Commit(Kind::kDelete, 50);
  Commit(Kind::kUpdate, 5, "third");
  node_.reset();
  const auto versions = ColumnarVersions::Open(data_->store()).value();
  const std::string prefix = SpacePrefix(kTableSpace);
  const kv::ReadOptions bounds{.lower = prefix + RowKey(129'000),
                               .upper = prefix + RowKey(133'200)};
  std::vector<std::unique_ptr<kv::Iterator>> all;
  all.push_back(versions->NewIterator(bounds));
  ASSERT_TRUE(ColumnarVersions::Open(data_->store())
                  .value()
                  ->Materialize(kTableSpace, kTimestampMax, 0, [] { return false; })
                  .ok());
  all.push_back(versions->NewIterator(bounds));
  const kv::Iterator& expected =
      *all.emplace_back(data_->store().NewIterator(kv::Family::kRows, bounds));
  std::mt19937 random(1);
  for (int round = 0; round < 30'000; ++round) {
    const auto move = random() % (expected.Valid() ? 24 : 4);
    const std::string key = expected.Valid() && random() % 2 == 0
                                ? std::string(expected.key())
                                : prefix + RowKey(128'900 + random() % 4400);
    for (const auto& iterator : all) {
      if (move < 2) {
        move == 0 ? iterator->Seek(key) : iterator->SeekForPrev(key);
      } else if (move < 4) {
        move == 2 ? iterator->SeekToFirst() : iterator->SeekToLast();
      } else {
        move % 2 == 0 ? iterator->Next() : iterator->Prev();
      }
    }
    for (const auto& iterator : all) {
      ASSERT_EQ(iterator->Valid(), expected.Valid()) << round;
      if (!expected.Valid()) continue;
      ASSERT_EQ(iterator->key(), expected.key()) << round;
      ASSERT_EQ(iterator->value(), expected.value()) << round;
    }
  }
}

TEST_F(ColumnarVersionsTest, DamageIsAnErrorAndNeverFewerRows) {
  const auto segment = StoredSegments().front();
  for (const std::string& key :
       {SegmentBlockKey(kTableSpace, segment->id, segment->columns.block_of(1, 0)),
        segment->RecordKey()}) {
    Overwrite(key, "damaged");
    Restart();
    EXPECT_TRUE(Read(kTimestampMax, false).status().Is(ErrorCode::kDataCorrupted));
    EXPECT_TRUE(
        node_->MaterializeRows(kTableSpace, [] { return false; }).Is(ErrorCode::kDataCorrupted));
    EXPECT_EQ(CountInRowStore(), 0U);
  }
}

}  // namespace
}  // namespace helios::storage
