// What a node shows that follows another one's writes.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/node/data_store.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/test_support.h"
#include "storage/node/record.h"

namespace helios::storage {
namespace {

constexpr Timestamp kGiven = 1'000;  // None at or above it was given by the leader.

class FollowerTest : public testing::Test {
 protected:
  FollowerTest() : data_(DataStore::Over(kv::OpenInMemory())), log_(MakeStoreLog(data_->store())) {
    RecordBatch batch;
    batch.Put(kv::Family::kLocal, kTimestampBoundKey, EncodeNumber(kGiven));
    Receive(batch, {});
  }

  void Open() {
    NodeOptions options = TestOptions("");
    options.data = data_.get();
    options.log = log_.get();
    options.is_follower = true;
    auto node = OpenNode(options);
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(node).value();
  }
  // As a replica does with each record of the shared log. `before_shown` is called when the record
  // is in the store.
  void Receive(const RecordBatch& incoming, const CommitLog::Commit& commit,
               const std::function<void()>& before_shown = nullptr) {
    const std::string bytes = incoming.Encode(commit);
    const auto record = Record::Decode(bytes);
    ASSERT_TRUE(record.ok());
    if (node_ != nullptr) {
      ASSERT_TRUE(node_->NoteIncoming(*record).ok());
    }
    const auto batch = data_->store().NewBatch();
    ASSERT_TRUE(record
                    ->ForEach([&](const Operation& operation) {
                      if (operation.kind == Operation::Kind::kPut) {
                        batch->Put(operation.family, operation.key, operation.value);
                      } else {
                        batch->Delete(operation.family, operation.key);
                      }
                    })
                    .ok());
    if (commit.complete != 0) {
      batch->Put(kv::Family::kLocal, kCompleteKey, EncodeNumber(commit.complete));
    }
    ASSERT_TRUE(data_->store().Write(batch.get(), false).ok());
    if (before_shown != nullptr) before_shown();
    if (node_ != nullptr) {
      ASSERT_TRUE(node_->ShowIncoming(*record).ok());
    }
  }
  static void AddRow(const std::string& key, int32_t id, Timestamp timestamp, RecordBatch* batch,
                     Origin origin = Origin::kCommit) {
    std::string stored = SpacePrefix(kTableSpace) + key;
    AppendVersion(&stored, timestamp);
    std::string value;
    EncodeVersionValue(EncodeRow(id, "x"), origin, &value);
    batch->Put(kv::Family::kRows, stored, value);
  }
  void ReceiveRow(int32_t id, Timestamp timestamp, Timestamp complete) {
    RecordBatch batch;
    AddRow("aa", id, timestamp, &batch);
    Receive(batch, {.timestamp = timestamp, .complete = complete});
  }
  // The row's id, by its key; -1: it is not there.
  int32_t Look() const {
    const auto snapshot = node_->AcquireSnapshot().value();
    hidb::GetRequest request;
    request.table = TestTable();
    request.row_keys = {"aa"};
    request.columns = {0};
    request.view.timestamp = snapshot->timestamp();
    Chunk rows;
    std::vector<bool> found;
    EXPECT_TRUE(node_->Get(request, &rows, &found).ok());
    return rows.row_count() == 0 ? -1 : rows.column(0).At<int32_t>(0);
  }

  std::unique_ptr<DataStore> data_;
  std::unique_ptr<CommitLog> log_;
  std::unique_ptr<Node> node_;
};

TEST_F(FollowerTest, ShowsWhatIsComplete) {
  Open();
  ReceiveRow(1, 10, 5);
  EXPECT_EQ(Look(), -1);
  ReceiveRow(2, 20, 10);
  EXPECT_EQ(Look(), 1);
  node_->ShowUpTo(20);
  EXPECT_EQ(Look(), 2);
}

// The store may know more than is shown when a node begins to follow.
TEST_F(FollowerTest, ANewFollowerDoesNotKeepOldRows) {
  ReceiveRow(1, 10, 10);
  ReceiveRow(2, 20, 10);
  Open();
  EXPECT_EQ(Look(), 1);
  node_->ShowUpTo(20);
  EXPECT_EQ(Look(), 2);
}

TEST_F(FollowerTest, StagedRowsAppearWithTheirCommit) {
  Open();
  RecordBatch staged;
  staged.Put(kv::Family::kLocal, StagedKey(10), "");
  AddRow("aa", 7, 10, &staged, Origin::kStage);
  Receive(staged, {.complete = 15});
  EXPECT_EQ(Look(), -1);
  RecordBatch commit;
  commit.Delete(kv::Family::kLocal, StagedKey(10));
  Receive(commit, {.timestamp = 20, .complete = 15});
  EXPECT_EQ(Look(), -1);
  node_->ShowUpTo(20);
  EXPECT_EQ(Look(), 7);
}

TEST_F(FollowerTest, AStagedCommitLeavesTheCachedRowsOfOtherTables) {
  Open();
  const auto commit_staged = [&](hidb::SpaceId space, Timestamp timestamp) {
    const StagedExtent extent{space, "aa", "aa"};
    RecordBatch staged;
    staged.Put(kv::Family::kLocal, StagedKey(timestamp), EncodeExtents({&extent, 1}));
    if (space == kTableSpace) AddRow("aa", 2, timestamp, &staged, Origin::kStage);
    Receive(staged, {});
    RecordBatch commit;
    commit.Delete(kv::Family::kLocal, StagedKey(timestamp));
    Receive(commit, {.timestamp = timestamp + 1, .complete = timestamp + 1});
    node_->RunMaintenance();  // Readers pass by the cache until the timestamp is settled.
  };
  ReceiveRow(1, 2'000, 2'000);
  EXPECT_EQ(Look(), 1);
  commit_staged(kTableSpace + 7, 2'010);
  const uint64_t hits_before = node_->GetMetrics().row_cache_hits;
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(node_->GetMetrics().row_cache_hits, hits_before + 1);
  commit_staged(kTableSpace, 2'020);
  EXPECT_EQ(Look(), 2);
}

// Goal: a vector index that is opened between the two has them as well.
TEST_F(FollowerTest, StagedVectorsAppearWithTheirCommit) {
  Open();
  RecordBatch staged;
  staged.Put(kv::Family::kLocal, StagedKey(10), "");
  AddRow("aa", 7, 10, &staged, Origin::kStage);
  std::string entry = SpacePrefix(kIndexSpace) + "aa";
  AppendVersion(&entry, 10);
  std::string value;
  EncodeVersionValue(TestVector(3), Origin::kStage, &value);
  staged.Put(kv::Family::kRows, entry, value);
  Receive(staged, {.complete = 15});
  EXPECT_EQ(CountNearest(*node_), 0u);
  RecordBatch commit;
  commit.Delete(kv::Family::kLocal, StagedKey(10));
  Receive(commit, {.timestamp = 20, .complete = 20});
  EXPECT_EQ(CountNearest(*node_), 1u);
}

// Scans read column segments there too, and see what the leader has changed since.
TEST_F(FollowerTest, SegmentsFollow) {
  Open();
  RecordBatch rows;
  const auto key_of = [](int32_t id) { return fmt::format("{:08}", id); };
  constexpr int32_t kRows = 20'000;
  for (int32_t id = 0; id < kRows; ++id) AddRow(key_of(id), id, 2'000, &rows);
  Receive(rows, {.timestamp = 2'000, .complete = 1'500});
  auto table = std::make_shared<hidb::TableLayout>(*TestTable());
  const auto sum = [&](int32_t* count) {
    const auto snapshot = node_->AcquireSnapshot().value();
    hidb::ScanRequest request;
    request.table = table;
    request.columns = {0};
    request.ranges = {{}};
    request.view.timestamp = snapshot->timestamp();
    const auto stream = node_->Scan(std::move(request)).value();
    int64_t total = 0;
    *count = 0;
    Chunk chunk;
    while (stream->Next(&chunk).ok() && chunk.row_count() > 0) {
      *count += static_cast<int32_t>(chunk.row_count());
      for (size_t row = 0; row < chunk.row_count(); ++row)
        total += chunk.column(0).At<int32_t>(row);
    }
    return total;
  };
  // What is in the store and not shown yet would be missing.
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
  node_->ShowUpTo(2'000);
  ASSERT_TRUE(node_->MakeSegments(table).ok());
  ASSERT_EQ(node_->ListSegments(kTableSpace).size(), 1);
  int32_t count = 0;
  const int64_t total = sum(&count);
  EXPECT_EQ(count, kRows);
  RecordBatch changes;
  AddRow(key_of(7), 1'007, 2'100, &changes);
  AddRow(key_of(kRows), 5, 2'100, &changes);
  Receive(changes, {.timestamp = 2'100, .complete = 2'050});
  EXPECT_EQ(sum(&count), total);
  node_->ShowUpTo(2'100);
  EXPECT_EQ(sum(&count), total + 1'005);
  EXPECT_EQ(count, kRows + 1);
  EXPECT_EQ(node_->ListSegments(kTableSpace)[0].changed_count, 1);
}

TEST_F(FollowerTest, TheCatalogComesWithItsRows) {
  Open();
  RecordBatch batch;
  batch.Put(kv::Family::kLocal, kCatalogVersionKey, EncodeNumber(4));
  AddRow("aa", 1, 30, &batch);
  Receive(batch, {.timestamp = 30, .complete = 30});
  EXPECT_EQ(node_->CatalogVersion(), 4u);
  EXPECT_EQ(Look(), 1);
}

// Else they would plan with an index whose entries they do not see.
TEST_F(FollowerTest, ReadersOfANewCatalogWaitForItsRows) {
  Open();
  RecordBatch batch;
  batch.Put(kv::Family::kLocal, kCatalogVersionKey, EncodeNumber(4));
  AddRow("aa", 1, 30, &batch);
  constexpr int32_t kNothingYet = -2;
  int32_t seen = kNothingYet;
  sys::Mutex mutex;
  sys::CondVar has_seen;
  sys::Thread reader;
  Receive(batch, {.timestamp = 30, .complete = 30}, [&] {
    reader = sys::Thread("reader", [&] {
      EXPECT_TRUE(node_->LoadCatalog().ok());
      const int32_t id = Look();
      const sys::MutexLock lock(mutex);
      seen = id;
      has_seen.notify_all();
    });
    // Time for a reader that does not wait.
    const int64_t deadline_us = sys::DeadlineAfter(std::chrono::milliseconds(20));
    sys::MutexLock lock(mutex);
    while (seen == kNothingYet && has_seen.WaitUntil(lock, deadline_us)) {
    }
  });
  reader.Join();
  EXPECT_EQ(seen, 1);
}

TEST_F(FollowerTest, OutcomesAreKnown) {
  Open();
  RecordBatch batch;
  batch.Put(kv::Family::kLocal, OutcomeKey(TxnId(5)), "c");
  batch.Put(kv::Family::kLocal, OutcomeKey(TxnId(6)), "b");
  Receive(batch, {});
  EXPECT_EQ(node_->OutcomeOf(TxnId(5)).value(), hidb::TransactionOutcome::kCommitted);
  EXPECT_EQ(node_->OutcomeOf(TxnId(6)).value(), hidb::TransactionOutcome::kInProgress);
  EXPECT_EQ(node_->OutcomeOf(TxnId(7)).value(), hidb::TransactionOutcome::kUnknown);
}

// Else a follower of a group that began with a single server's data would show nothing before the
// first commit.
TEST_F(FollowerTest, ANewLeaderTellsHowMuchThereIs) {
  SharedLog log(*log_);
  NodeOptions options = TestOptions("");
  options.data = data_.get();
  options.log = &log;
  auto leader = OpenNode(options);
  ASSERT_TRUE(leader.ok()) << leader.status().ToString();
  EXPECT_EQ(log.complete(), kGiven);
}

// Goal: no member keeps the temporary tables of a leader that is gone.
TEST(LeaderTest, HasTheOthersEraseTemporaryTables) {
  const auto count_operations = [](bool has_temporary) {
    const std::unique_ptr<DataStore> data = DataStore::Over(kv::OpenInMemory());
    const std::unique_ptr<CommitLog> store_log = MakeStoreLog(data->store());
    if (has_temporary) {
      const auto batch = data->store().NewBatch();
      batch->Put(kv::Family::kLocal, LocalKey(kDroppedPrefix, kTableSpace), kErasedLater);
      EXPECT_TRUE(data->store().Write(batch.get(), false).ok());
    }
    SharedLog log(*store_log);
    NodeOptions options = TestOptions("");
    options.data = data.get();
    options.log = &log;
    EXPECT_TRUE(OpenNode(options).ok());
    return log.operation_count();
  };
  EXPECT_EQ(count_operations(true), count_operations(false) + 1);
}

}  // namespace
}  // namespace helios::storage
