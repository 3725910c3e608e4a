// What a load brings is there with its commit, column segments included, and gone with a rollback
// or a crash.

#include "storage_api/bulk_load.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "common/sys/testing/temporary_directory.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/backup.h"
#include "storage/node/data_store.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

constexpr int32_t kChunkRows = 2000;

// (id int4 primary key, name text).
std::shared_ptr<const hidb::TableLayout> Table() {
  auto table = std::make_shared<hidb::TableLayout>(*TestTable());
  table->key_columns = {0};
  return table;
}

std::string KeyOf(int32_t id) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn({type_oid::kInt4}), Value::Int4(id), &key).ok());
  return key;
}

std::string NameOf(int32_t id) { return fmt::format("the name of {}", id % 1000); }

class BulkLoadTest : public testing::Test {
 protected:
  void SetUp() override { Start(); }

  void Start() {
    auto node = OpenNode(TestOptions(directory()));
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(*node);
    session_ = std::make_unique<TestSession>(*node_);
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

  std::unique_ptr<hidb::BulkLoad> Begin(int32_t first_id, hidb::CommandId command = 1) {
    auto load = node_->BeginBulkLoad({.txn = session_->txn(),
                                      .writes = &session_->writes(),
                                      .command = command,
                                      .space = kTableSpace,
                                      .table = Table(),
                                      .first_key = KeyOf(first_id),
                                      .memory = &tracker_});
    EXPECT_TRUE(load.ok()) << load.status().ToString();
    return std::move(*load);
  }
  static void AddRows(hidb::BulkLoad& load, int32_t first_id, int32_t row_count) {
    for (int32_t done = 0; done < row_count; done += kChunkRows) {
      const int32_t count = std::min(kChunkRows, row_count - done);
      const SqlType types[] = {{type_oid::kInt4}, {type_oid::kText}};
      Chunk rows(types);
      std::vector<std::string> keys;
      for (int32_t row = 0; row < count; ++row) {
        const int32_t id = first_id + done + row;
        rows.column(0).Set<int32_t>(row, id);
        rows.column(1).SetString(row, NameOf(id));
        keys.push_back(KeyOf(id));
      }
      rows.SetRowCount(count);
      ASSERT_TRUE(load.AddRows(std::move(rows), std::move(keys)).ok());
    }
  }
  // Ids from `first_id` on, in a load of their own.
  void Load(int32_t first_id, int32_t row_count, hidb::CommandId command = 1) {
    const std::unique_ptr<hidb::BulkLoad> load = Begin(first_id, command);
    ASSERT_NE(load, nullptr);
    AddRows(*load, first_id, row_count);
    const Status finished = load->Finish();
    ASSERT_TRUE(finished.ok()) << finished.ToString();
  }

  // The ids of a scan, checked against their names.
  std::vector<int32_t> Read(const hidb::ReadView& view) {
    hidb::ScanRequest request;
    request.table = Table();
    request.ranges = {{}};
    request.columns = {0, 1};
    request.view = view;
    std::vector<int32_t> ids;
    auto stream = node_->Scan(std::move(request));
    EXPECT_TRUE(stream.ok());
    Chunk rows;
    while (true) {
      const Status status = (*stream)->Next(&rows);
      EXPECT_TRUE(status.ok()) << status.ToString();
      segment_rows_ = (*stream)->segment_report().read_count;
      if (!status.ok() || rows.row_count() == 0) return ids;
      for (size_t row = 0; row < rows.row_count(); ++row) {
        ids.push_back(rows.column(0).At<int32_t>(row));
        if (!changed_.contains(ids.back())) {
          EXPECT_EQ(rows.column(1).View(row), NameOf(ids.back()));
        }
      }
    }
  }
  // What everybody sees now.
  std::vector<int32_t> Read() {
    const auto lease = node_->AcquireSnapshot().value();
    return Read({lease->timestamp(), nullptr, 0});
  }
  static std::vector<int32_t> Ids(int32_t first, int32_t count) {
    std::vector<int32_t> ids(count);
    for (int32_t i = 0; i < count; ++i) ids[i] = first + i;
    return ids;
  }

  std::string directory() const { return directory_.path() + "/data"; }

  const sys::TemporaryDirectory directory_;
  MemoryTracker tracker_{"load", 0};
  std::unique_ptr<Node> node_;
  std::unique_ptr<TestSession> session_;
  uint64_t segment_rows_ = 0;  // Of the last Read.
  std::set<int32_t> changed_;  // Ids with another name.
};

TEST_F(BulkLoadTest, ShowsWithItsCommitAndHasSegmentsAtOnce) {
  Load(0, 150'000);
  EXPECT_TRUE(Read().empty());
  auto before = node_->AcquireSnapshot().value();
  EXPECT_EQ(Read(session_->View(before->timestamp())), Ids(0, 150'000));
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_TRUE(Read({before->timestamp(), nullptr, 0}).empty());
  EXPECT_EQ(Read(), Ids(0, 150'000));
  EXPECT_EQ(segment_rows_, 150'000);
  EXPECT_EQ(node_->ListSegments(kTableSpace).size(), 2);
  before.reset();
  Crash();
  EXPECT_EQ(Read(), Ids(0, 150'000));
  EXPECT_EQ(segment_rows_, 150'000);
}

TEST_F(BulkLoadTest, ARollbackLeavesNothing) {
  Load(0, 20'000);
  session_->Abort();
  EXPECT_TRUE(Read().empty());
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
  node_->RunMaintenance();
  // The same keys are free.
  Load(10'000, 20'000);
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read(), Ids(10'000, 20'000));
}

TEST_F(BulkLoadTest, ACrashBeforeTheCommitLeavesNothing) {
  Load(0, 20'000);
  Crash();
  EXPECT_TRUE(Read().empty());
  node_->RunMaintenance();
  EXPECT_TRUE(Read().empty());
}

TEST_F(BulkLoadTest, WithoutItsEndTheCommandIsTakenBack) {
  Load(0, 20'000);
  {
    const std::unique_ptr<hidb::BulkLoad> load = Begin(20'000, 2);
    ASSERT_NE(load, nullptr);
    AddRows(*load, 20'000, 20'000);
  }
  session_->writes().RollbackTo(2);
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read(), Ids(0, 20'000));
}

TEST_F(BulkLoadTest, ASavepointTakesBackWhatCameAfterIt) {
  Load(0, 20'000);
  Load(20'000, 20'000, 2);
  session_->writes().RollbackTo(2);
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read(), Ids(0, 20'000));
  EXPECT_EQ(node_->ListSegments(kTableSpace).size(), 1);
}

TEST_F(BulkLoadTest, LaterWritesOfTheTransactionWin) {
  Load(0, 20'000);
  ASSERT_TRUE(session_->Delete(KeyOf(7), 2).ok());
  ASSERT_TRUE(session_->Put(KeyOf(8), 8, "another name", 2).ok());
  ASSERT_TRUE(session_->Commit().ok());
  changed_ = {8};
  std::vector<int32_t> expected = Ids(0, 20'000);
  expected.erase(expected.begin() + 7);
  EXPECT_EQ(Read(), expected);
  // The same, staged.
  Load(20'000, 20'000);
  ASSERT_TRUE(session_->Delete(KeyOf(20'007), 2).ok());
  ASSERT_TRUE(node_->StageWrites(session_->txn(), &session_->writes()).ok());
  ASSERT_TRUE(session_->Commit().ok());
  for (int32_t id = 20'000; id < 40'000; ++id) {
    if (id != 20'007) expected.push_back(id);
  }
  EXPECT_EQ(Read(), expected);
}

TEST_F(BulkLoadTest, ChangesAfterTheCommitShow) {
  Load(0, 20'000);
  ASSERT_TRUE(session_->Commit().ok());
  ASSERT_TRUE(session_->Delete(KeyOf(7)).ok());
  ASSERT_TRUE(session_->Put(KeyOf(20'000), 20'000, NameOf(20'000)).ok());
  ASSERT_TRUE(session_->Commit().ok());
  std::vector<int32_t> expected = Ids(0, 20'001);
  expected.erase(expected.begin() + 7);
  EXPECT_EQ(Read(), expected);
  EXPECT_GT(segment_rows_, 0);
  Crash();
  EXPECT_EQ(Read(), expected);
  EXPECT_GT(segment_rows_, 0);
}

TEST_F(BulkLoadTest, TakesThePlaceOfRowsThatItsTransactionDeleted) {
  Load(0, 40'000);
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Begin(39'999), nullptr);
  session_->Abort();
  for (int32_t id = 10'000; id < 40'000; ++id) ASSERT_TRUE(session_->Delete(KeyOf(id)).ok());
  const auto before = node_->AcquireSnapshot().value();
  Load(15'000, 20'000, 2);
  EXPECT_EQ(Read({before->timestamp(), nullptr, 0}), Ids(0, 40'000));
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read({before->timestamp(), nullptr, 0}), Ids(0, 40'000));
  std::vector<int32_t> expected = Ids(0, 10'000);
  for (int32_t id = 15'000; id < 35'000; ++id) expected.push_back(id);
  EXPECT_EQ(Read(), expected);
}

// The segment whose place it takes may hold rows besides (ADR 38).
TEST_F(BulkLoadTest, LeavesTheRowsOfASegmentThatItReplaces) {
  Load(0, 40'000);
  ASSERT_TRUE(session_->Commit().ok());
  const auto moving = std::make_shared<hidb::TableLayout>(*Table());
  moving->keeps_rows = false;
  ASSERT_TRUE(node_->MakeSegments(moving).ok());
  for (int32_t id = 20'000; id < 40'000; ++id) ASSERT_TRUE(session_->Delete(KeyOf(id)).ok());
  ASSERT_TRUE(session_->Commit().ok());
  Load(20'000, 20'000);
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read(), Ids(0, 40'000));
  Crash();
  EXPECT_EQ(Read(), Ids(0, 40'000));
  ASSERT_TRUE(node_->MakeSegments(Table()).ok());
  Crash();
  EXPECT_EQ(Read(), Ids(0, 40'000));
}

TEST_F(BulkLoadTest, FillsAnIndex) {
  auto load = node_->BeginBulkLoad({.txn = session_->txn(),
                                    .writes = &session_->writes(),
                                    .space = kIndexSpace,
                                    .first_key = KeyOf(0),
                                    .memory = &tracker_});
  ASSERT_TRUE(load.ok() && *load != nullptr);
  for (int32_t id = 0; id < 50'000; ++id) ASSERT_TRUE((*load)->AddEntry(KeyOf(id), "x").ok());
  ASSERT_TRUE((*load)->Finish().ok());
  ASSERT_TRUE(session_->Commit().ok());
  const auto lease = node_->AcquireSnapshot().value();
  const hidb::ReadView view{lease->timestamp(), nullptr, 0};
  std::string key;
  EXPECT_TRUE(node_->Exists(kIndexSpace, {KeyOf(49'999), {}}, view, &key).value());
  EXPECT_EQ(key, KeyOf(49'999));
  EXPECT_FALSE(node_->Exists(kIndexSpace, {KeyOf(50'000), {}}, view, &key).value());
}

// In a group the versions pass the shared log, and are in the store before the load ends.
class LoggedLoadTest : public BulkLoadTest {
 protected:
  static constexpr int32_t kRows = 100'000;
  // Entries that fill one piece of the log and begin another.
  static constexpr int32_t kEntries = 12'000;

  void SetUp() override { Lead(); }
  void TearDown() override { Resign(); }

  void Lead() {
    NodeOptions options = TestOptions("");
    options.data = data_.get();
    options.log = &log_;
    node_ = OpenNode(options).value();
    session_ = std::make_unique<TestSession>(*node_);
  }
  void Resign() {
    session_.reset();
    node_.reset();
  }
  size_t CountStored() const {
    const auto versions = data_->store().NewIterator(
        kv::Family::kRows, {.lower = SpacePrefix(kIndexSpace), .upper = SpaceEnd(kIndexSpace)});
    size_t count = 0;
    for (versions->SeekToFirst(); versions->Valid(); versions->Next()) ++count;
    return count;
  }
  // Returns a load that has stored some of its entries.
  std::unique_ptr<hidb::BulkLoad> BeginAndStore() {
    std::unique_ptr<hidb::BulkLoad> load = node_
                                               ->BeginBulkLoad({.txn = session_->txn(),
                                                                .writes = &session_->writes(),
                                                                .space = kIndexSpace,
                                                                .first_key = KeyOf(0),
                                                                .memory = &tracker_})
                                               .value();
    const std::string value(1000, 'x');
    // Keys that begin with 0xff: the extent of the load must reach behind them.
    for (int32_t id = INT32_MAX - kEntries; id < INT32_MAX; ++id) {
      EXPECT_TRUE(load->AddEntry("\xff" + KeyOf(id), value).ok());
    }
    while (CountStored() == 0) {
    }
    return load;
  }

  const std::unique_ptr<DataStore> data_ = DataStore::Over(kv::OpenInMemory());
  const std::unique_ptr<CommitLog> store_log_ = MakeStoreLog(data_->store());
  SharedLog log_{*store_log_};
};

TEST_F(LoggedLoadTest, PassesTheLogAndShowsWithItsCommit) {
  ASSERT_TRUE(node_->takes_loads());
  Load(0, kRows);
  EXPECT_GT(log_.operation_count(), kRows);
  EXPECT_TRUE(Read().empty());
  ASSERT_TRUE(session_->Commit().ok());
  EXPECT_EQ(Read(), Ids(0, kRows));
  Resign();
  Lead();
  EXPECT_EQ(Read(), Ids(0, kRows));
}

TEST_F(LoggedLoadTest, TheNextLeaderSweepsHalfALoad) {
  BeginAndStore().reset();
  Resign();
  Lead();
  EXPECT_FALSE(node_->Exists(kIndexSpace, {}, {kTimestampMax}, /*key=*/nullptr).value());
  node_->RunMaintenance();
  EXPECT_EQ(CountStored(), 0u);
}

TEST_F(LoggedLoadTest, StoresNothingAfterTheEndOfItsTransaction) {
  const std::unique_ptr<hidb::BulkLoad> load = BeginAndStore();
  node_->Abort(session_->txn());
  node_->RunMaintenance();
  EXPECT_TRUE(load->Finish().Is(ErrorCode::kQueryCanceled));
  EXPECT_EQ(CountStored(), 0u);
}

}  // namespace
}  // namespace helios::storage
