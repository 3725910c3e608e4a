#include "cluster/router/router.h"

#include <thread>

#include "cluster/router/testing/cluster.h"
#include "storage_api/prepared.h"

namespace helios::router {
namespace {

using Rows = std::map<std::string, int64_t>;

// The newest state of a table.
Rows Newest(hidb::StorageService& storage, hidb::GroupId group) {
  const auto rows = ReadAll(storage, group, kTimestampMax);
  EXPECT_TRUE(rows.ok()) << rows.status().ToString();
  return rows.ok() ? *rows : Rows();
}

TEST(RouterTest, PutsRowsIntoTheGroupOfTheirTable) {
  TestCluster cluster(2);
  TestTransaction txn(cluster.router());
  ASSERT_TRUE(txn.Add(1, "a", 5).ok());
  ASSERT_TRUE(txn.Commit().ok());
  EXPECT_EQ(Newest(cluster.router(), 1), (Rows{{"a", 5}}));
  EXPECT_EQ(Newest(cluster.node(1), 1), (Rows{{"a", 5}}));
  EXPECT_EQ(Newest(cluster.node(0), 1), Rows());
}

TEST(RouterTest, CommitsInSeveralGroupsAtOnce) {
  TestCluster cluster(3);
  const auto before = cluster.router().AcquireSnapshot().value();
  TestTransaction txn(cluster.router());
  for (hidb::GroupId group = 0; group < 3; ++group) ASSERT_TRUE(txn.Add(group, "a", 1).ok());
  EXPECT_EQ(SumOf(cluster.router(), 3).value(), 0);
  const Result<Timestamp> timestamp = txn.Commit();
  ASSERT_TRUE(timestamp.ok()) << timestamp.status().ToString();
  EXPECT_EQ(SumOf(cluster.router(), 3).value(), 3);
  for (hidb::GroupId group = 0; group < 3; ++group) {
    EXPECT_EQ(ReadAll(cluster.router(), group, before->timestamp()).value(), Rows());
    EXPECT_EQ(ReadAll(cluster.router(), group, *timestamp).value(), (Rows{{"a", 1}}));
  }
}

// Goal: a statement of one call need not wait for commits that are under way elsewhere.
TEST(RouterTest, OneReadMayTakeTheNewestState) {
  TestCluster cluster(3);
  for (const hidb::GroupId group : {1u, 2u}) {
    TestTransaction txn(cluster.router());
    ASSERT_TRUE(txn.Add(group, "a", 5).ok());
    ASSERT_TRUE(txn.Commit().ok());
  }
  const auto snapshot = cluster.router().AcquireSnapshot().value();
  hidb::GetRequest request;
  request.table = LayoutOf(1);
  request.row_keys = {"a"};
  request.columns = {0};
  request.view.timestamp = snapshot->timestamp();
  const auto read = [&] {
    Chunk rows;
    std::vector<bool> found;
    EXPECT_TRUE(cluster.router().Get(request, &rows, &found).ok());
    return rows.row_count() == 1 ? rows.column(0).At<int64_t>(0) : 0;
  };
  request.view.takes_newer = true;
  EXPECT_EQ(read(), 5);
  EXPECT_LT(cluster.node(1).shown(), snapshot->timestamp());
  request.view.takes_newer = false;
  EXPECT_EQ(read(), 5);
  EXPECT_GE(cluster.node(1).shown(), snapshot->timestamp());
}

// Goal: no reader ever sees half of a transfer, while groups commit by themselves too.
TEST(RouterTest, ReadersAlwaysSeeTheSum) {
  constexpr size_t kGroupCount = 3;
  constexpr int kKeyCount = 6;
  constexpr int kWriterCount = 3;
  constexpr int kTransferCount = 150;
  constexpr int64_t kTotal = 100 * kKeyCount * kGroupCount;
  TestCluster cluster(kGroupCount);
  Router& router = cluster.router();
  const auto key_of = [](uint64_t number) { return "k" + std::to_string(number % kKeyCount); };
  {
    TestTransaction txn(router);
    for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
      for (int key = 0; key < kKeyCount; ++key) ASSERT_TRUE(txn.Add(group, key_of(key), 100).ok());
    }
    ASSERT_TRUE(txn.Commit().ok());
  }
  std::atomic<int> open_count = kWriterCount;
  std::vector<std::thread> threads;
  threads.reserve(kWriterCount);
  for (int writer = 0; writer < kWriterCount; ++writer) {
    threads.emplace_back([&, writer] {
      uint64_t state = 0x9e3779b97f4a7c15 * (writer + 1);
      const auto draw = [&state] {
        state = state * 6364136223846793005 + 1442695040888963407;
        return state >> 33;
      };
      for (int done = 0; done < kTransferCount;) {
        const auto from = static_cast<hidb::GroupId>(draw() % kGroupCount);
        const auto to = static_cast<hidb::GroupId>(draw() % kGroupCount);
        TestTransaction txn(router);
        Status status = txn.Add(from, key_of(draw()), -1);
        txn.NextCommand();
        if (status.ok()) status = txn.Add(to, key_of(draw()), 1);
        if (status.ok()) status = txn.Commit().status();
        EXPECT_TRUE(status.ok() || status.Is(ErrorCode::kDeadlockDetected)) << status.ToString();
        done += status.ok() ? 1 : 0;
      }
      --open_count;
    });
  }
  for (int reader = 0; reader < 2; ++reader) {
    threads.emplace_back([&] {
      while (open_count > 0) {
        const Result<int64_t> sum = SumOf(router, kGroupCount);
        ASSERT_TRUE(sum.ok()) << sum.status().ToString();
        ASSERT_EQ(*sum, kTotal);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(SumOf(router, kGroupCount).value(), kTotal);
}

TEST(RouterTest, SavepointsReleaseTheLocksOfEachGroup) {
  TestCluster cluster(3);
  Router& router = cluster.router();
  TestTransaction txn(router);
  const auto is_locked = [&](hidb::GroupId group, const std::string& key) {
    TestTransaction other(router);
    return other.Lock(group, key, hidb::LockWait::kNoWait).Is(ErrorCode::kLockNotAvailable);
  };
  ASSERT_TRUE(txn.Lock(0, "a").ok());
  const uint64_t first = router.LockMark(txn.id());
  ASSERT_TRUE(txn.Lock(1, "a").ok());
  const uint64_t second = router.LockMark(txn.id());
  ASSERT_TRUE(txn.Lock(0, "b").ok());
  ASSERT_TRUE(txn.Lock(1, "b").ok());
  ASSERT_TRUE(txn.Lock(2, "b").ok());
  router.ReleaseLocks(txn.id(), second);
  for (hidb::GroupId group = 0; group < 3; ++group) EXPECT_FALSE(is_locked(group, "b"));
  EXPECT_TRUE(is_locked(0, "a"));
  EXPECT_TRUE(is_locked(1, "a"));
  router.ReleaseLocks(txn.id(), first);
  EXPECT_TRUE(is_locked(0, "a"));
  EXPECT_FALSE(is_locked(1, "a"));
}

TEST(RouterTest, ADeadlockOverTwoGroupsEnds) {
  TestCluster cluster(3);
  TestTransaction older(cluster.router());
  TestTransaction younger(cluster.router());
  ASSERT_TRUE(older.Lock(1, "a").ok());
  ASSERT_TRUE(younger.Lock(2, "a").ok());
  Status status;
  std::thread waiter([&] { status = older.Lock(2, "a"); });
  EXPECT_TRUE(younger.Lock(1, "a").Is(ErrorCode::kDeadlockDetected));
  cluster.router().ReleaseLocks(younger.id(), 0);
  waiter.join();
  EXPECT_TRUE(status.ok()) << status.ToString();
}

TEST(RouterTest, StagedWritesOfSeveralGroupsAppearTogether) {
  TestCluster cluster(3, /*is_on_disk=*/true);
  Router& router = cluster.router();
  TestTransaction txn(router);
  for (int part = 1; part <= 3; ++part) {
    for (hidb::GroupId group = 0; group < 3; ++group) {
      ASSERT_TRUE(txn.Lock(group, "k" + std::to_string(part)).ok());
      ASSERT_TRUE(txn.Put(group, "k" + std::to_string(part), part).ok());
    }
    // Two commands for each call.
    if (part != 1) {
      ASSERT_TRUE(router.StageWrites(txn.id(), &txn.writes()).ok());
    }
    txn.NextCommand();
  }
  EXPECT_EQ(txn.writes().bytes(), 0u);
  // Later than the timestamps of the staged writes, and earlier than that of their commit.
  const auto before = router.AcquireSnapshot().value();
  EXPECT_EQ(txn.Read(1, "k3").value(), 3);
  EXPECT_EQ(SumOf(router, 3).value(), 0);
  txn.writes().RollbackTo(3);
  EXPECT_EQ(txn.Read(1, "k3").value(), std::nullopt);
  EXPECT_EQ(txn.Read(2, "k2").value(), 2);
  ASSERT_TRUE(txn.Put(2, "k4", 4).ok());
  ASSERT_TRUE(txn.Commit().ok());
  EXPECT_EQ(SumOf(router, 3).value(), 3 * (1 + 2) + 4);
  // A snapshot outlives the leader of a data group.
  cluster.CloseRouter();
  cluster.Replace(1);
  cluster.OpenRouter();
  for (hidb::GroupId group = 0; group < 3; ++group) {
    EXPECT_EQ(ReadAll(cluster.router(), group, before->timestamp()).value(), Rows());
  }
  EXPECT_EQ(SumOf(cluster.router(), 3).value(), 3 * (1 + 2) + 4);
}

TEST(RouterTest, RefusesWriteSkewBetweenAnyTwoGroups) {
  TestCluster cluster(3);
  Router& router = cluster.router();
  for (const auto& [one, other] : {std::pair(0, 1), std::pair(1, 0), std::pair(1, 2)}) {
    const auto snapshot = router.AcquireSnapshot().value();
    const auto commit = [&](hidb::GroupId read, hidb::GroupId written) {
      TestTransaction txn(router);
      EXPECT_TRUE(txn.Add(written, "b", 1).ok());
      hidb::ReadSet reads;
      reads.AddKey(TestCluster::TableOf(read), "b");
      return router
          .Commit({.txn = txn.id(),
                   .writes = &txn.writes(),
                   .reads = &reads,
                   .snapshot = snapshot->timestamp()})
          .status();
    };
    EXPECT_TRUE(commit(one, other).ok());
    EXPECT_TRUE(commit(other, one).Is(ErrorCode::kSerializationFailure));
  }
}

}  // namespace
}  // namespace helios::router
