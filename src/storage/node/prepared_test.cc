// Transactions between the two phases of their commit, over restarts.
#include "storage_api/prepared.h"

#include <gtest/gtest.h>

#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

using Strings = std::vector<std::string>;

constexpr uint64_t kOwner = uint64_t{16'000} << 32;  // A database without a process.

class PreparedTest : public testing::Test {
 protected:
  PreparedTest() { Restart(); }

  void Restart() {
    node_.reset();
    Result<std::unique_ptr<Node>> node = OpenNode(TestOptions(directory_.path()));
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(*node);
  }
  // A transaction that holds the locks of a row and of the table.
  TxnId Begin(const std::string& key) {
    const TxnId txn = node_->BeginTransaction(kOwner | 1'000);
    EXPECT_TRUE(node_->LockTable(txn, kTableSpace, hidb::TableLockMode::kRowExclusive, {}).ok());
    EXPECT_TRUE(Lock(txn, key).ok());
    return txn;
  }
  Status Lock(TxnId txn, const std::string& key) {
    hidb::RowLockRequest request;
    request.txn = txn;
    request.space = kTableSpace;
    const Strings keys = {key};
    request.keys = keys;
    request.options.wait = hidb::LockWait::kNoWait;
    request.snapshot = kTimestampMax;
    return node_->LockRows(request).status();
  }
  bool IsLocked(const std::string& key) {
    const TxnId txn = node_->BeginTransaction(kOwner | 1'001);
    const Status status = Lock(txn, key);
    node_->Abort(txn);
    return status.Is(ErrorCode::kLockNotAvailable);
  }
  Status Prepare(TxnId txn, const std::string& gid, hidb::WriteSet* writes,
                 const hidb::ReadSet* reads = nullptr) {
    hidb::PrepareRequest request;
    request.txn = txn;
    request.owner = kOwner;
    request.gid = gid;
    request.note = "note of " + gid;
    request.writes = writes;
    request.reads = reads;
    request.count_max = 2;
    Status status = node_->prepared().Prepare(request);
    if (!status.ok()) node_->Abort(txn);
    return status;
  }
  Strings Listed() {
    Strings listed;
    for (const hidb::PreparedTransaction& one : node_->prepared().List().value()) {
      listed.push_back(one.gid + ": " + one.note);
    }
    return listed;
  }
  Strings Rows() { return ScanAll(*node_, TableScan({kTimestampMax})); }

  sys::TemporaryDirectory directory_;
  MemoryTracker tracker_{"test", 0};
  std::unique_ptr<Node> node_;
};

TEST_F(PreparedTest, KeepsItsWritesAndLocksOverRestarts) {
  const TxnId txn = Begin("a");
  {
    hidb::WriteSet writes(&tracker_);
    ASSERT_TRUE(writes.Put(kTableSpace, "a", EncodeRow(1, "one"), 1).ok());
    writes.AddRowCount(kTableSpace, 1, 1);
    ASSERT_TRUE(Prepare(txn, "g", &writes).ok());
  }
  for (int start = 0; start < 3; ++start) {
    EXPECT_EQ(Listed(), Strings{"g: note of g"});
    EXPECT_EQ(Rows(), Strings{});
    EXPECT_TRUE(IsLocked("a"));
    EXPECT_FALSE(IsLocked("b"));
    const TxnId other = node_->BeginTransaction(kOwner | 1'002);
    EXPECT_GT(other, txn);
    hidb::LockOptions no_wait;
    no_wait.wait = hidb::LockWait::kNoWait;
    EXPECT_TRUE(node_->LockTable(other, kTableSpace, hidb::TableLockMode::kAccessExclusive, no_wait)
                    .Is(ErrorCode::kLockNotAvailable));
    node_->Abort(other);
    Restart();
  }
  ASSERT_TRUE(node_->prepared().Commit(txn).ok());
  EXPECT_TRUE(node_->prepared().Commit(txn).Is(ErrorCode::kUndefinedObject));
  EXPECT_FALSE(IsLocked("a"));
  EXPECT_EQ(node_->Statistics(kTableSpace).row_count, 1u);
  Restart();
  EXPECT_EQ(Listed(), Strings{});
  EXPECT_EQ(Rows(), Strings{"a:1:one"});
}

TEST_F(PreparedTest, RollsBackAfterARestart) {
  const TxnId txn = Begin("a");
  hidb::WriteSet writes(&tracker_);
  ASSERT_TRUE(writes.Put(kTableSpace, "a", EncodeRow(1, "one"), 1).ok());
  ASSERT_TRUE(Prepare(txn, "g", &writes).ok());
  Restart();
  ASSERT_TRUE(node_->prepared().Rollback(txn).ok());
  EXPECT_FALSE(IsLocked("a"));
  Restart();
  EXPECT_EQ(Listed(), Strings{});
  EXPECT_EQ(Rows(), Strings{});
}

// Goal: no start takes staged writes of a prepared transaction for those of one that has vanished,
// and maintenance does not collect them.
TEST_F(PreparedTest, KeepsStagedWrites) {
  const TxnId txn = Begin("a");
  const TxnId undone = Begin("c");
  hidb::WriteSet writes(&tracker_);
  hidb::WriteSet undone_writes(&tracker_);
  ASSERT_TRUE(writes.Put(kTableSpace, "a", EncodeRow(1, "staged"), 1).ok());
  ASSERT_TRUE(undone_writes.Put(kTableSpace, "c", EncodeRow(3, "undone"), 1).ok());
  ASSERT_TRUE(node_->StageWrites(txn, &writes).ok());
  ASSERT_TRUE(node_->StageWrites(undone, &undone_writes).ok());
  ASSERT_TRUE(writes.Put(kTableSpace, "b", EncodeRow(2, "buffered"), 2).ok());
  ASSERT_TRUE(Prepare(txn, "g", &writes).ok());
  Restart();
  node_->RunMaintenance();
  ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
  EXPECT_EQ(Rows(), Strings{});
  ASSERT_TRUE(node_->prepared().Commit(txn).ok());
  EXPECT_EQ(Rows(), (Strings{"a:1:staged", "b:2:buffered"}));
  Restart();
  node_->RunMaintenance();
  EXPECT_EQ(Rows(), (Strings{"a:1:staged", "b:2:buffered"}));
}

TEST_F(PreparedTest, HasADifferentNameForEach) {
  hidb::WriteSet writes(&tracker_);
  ASSERT_TRUE(Prepare(Begin("a"), "g", &writes).ok());
  EXPECT_TRUE(Prepare(Begin("b"), "g", &writes).Is(ErrorCode::kDuplicateObject));
  EXPECT_FALSE(IsLocked("b"));
  ASSERT_TRUE(Prepare(Begin("b"), "h", &writes).ok());
  EXPECT_TRUE(Prepare(Begin("c"), "i", &writes).Is(ErrorCode::kOutOfMemory));
  EXPECT_EQ(Listed(), (Strings{"g: note of g", "h: note of h"}));
}

// Goal: nothing refuses the commit of a prepared serializable transaction, and yet it is
// serializable. So whoever writes what it has read is refused.
TEST_F(PreparedTest, RefusesOthersWhoWriteWhatItHasRead) {
  const TxnId txn = Begin("a");
  hidb::WriteSet writes(&tracker_);
  hidb::ReadSet reads;
  reads.AddRange(kTableSpace, {"b", "d"});
  ASSERT_TRUE(writes.Put(kTableSpace, "a", EncodeRow(1, "one"), 1).ok());
  ASSERT_TRUE(Prepare(txn, "g", &writes, &reads).ok());
  const auto commit = [this](const std::string& key) {
    hidb::WriteSet others(&tracker_);
    const hidb::ReadSet nothing;
    EXPECT_TRUE(others.Put(kTableSpace, key, EncodeRow(2, "two"), 1).ok());
    hidb::CommitRequest request;
    request.txn = Begin(key);
    request.writes = &others;
    request.reads = &nothing;
    request.snapshot = kTimestampMax;
    const Status status = node_->Commit(request).status();
    if (!status.ok()) node_->Abort(request.txn);
    return status;
  };
  EXPECT_TRUE(commit("c").Is(ErrorCode::kSerializationFailure));
  Restart();
  EXPECT_TRUE(commit("c").Is(ErrorCode::kSerializationFailure));
  EXPECT_TRUE(commit("e").ok());
  ASSERT_TRUE(node_->prepared().Commit(txn).ok());
  EXPECT_TRUE(commit("c").ok());
  EXPECT_EQ(Rows(), (Strings{"a:1:one", "c:2:two", "e:2:two"}));
}

}  // namespace
}  // namespace helios::storage
