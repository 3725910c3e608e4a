// Transactions and snapshots that group 0 has given up while their server goes on.
#include <memory>
#include <optional>
#include <string>

#include "cluster/router/testing/cluster.h"
#include "storage_api/local_transport.h"

namespace helios::router {
namespace {

constexpr hidb::SpaceId kTable = 77;

class ComputeNodesTest : public testing::Test {
 protected:
  static Status LockTable(hidb::StorageService& storage, TxnId txn) {
    return storage.LockTable(txn, kTable, hidb::TableLockMode::kExclusive,
                             {.wait = hidb::LockWait::kNoWait});
  }
  bool IsTableFree() {
    const TestTransaction txn(cluster_.router());
    return LockTable(cluster_.router(), txn.id()).ok();
  }
  std::optional<int64_t> Read(hidb::GroupId group) {
    return TestTransaction(cluster_.router()).Read(group, "a").value();
  }

  TestCluster cluster_{3};
};

TEST_F(ComputeNodesTest, ATransactionWithoutItsLocksOnTablesCommitsNowhere) {
  for (const bool is_in_both : {false, true}) {
    {
      TestTransaction txn(cluster_.router());
      ASSERT_TRUE(txn.Add(1, "a", 1).ok());
      ASSERT_TRUE(!is_in_both || txn.Add(2, "a", 1).ok());
      cluster_.node(0).Abort(txn.id());
      EXPECT_TRUE(txn.Commit().status().Is(ErrorCode::kSerializationFailure));
    }
    EXPECT_EQ(Read(1), std::nullopt);
    EXPECT_EQ(Read(2), std::nullopt);
  }
}

TEST_F(ComputeNodesTest, ACommitThatComesAloneIsRefusedToo) {
  TestTransaction txn(cluster_.router());
  ASSERT_TRUE(txn.Add(1, "a", 1).ok());
  cluster_.node(0).Abort(txn.id());
  const Status status = cluster_.router()
                            .Commit({.txn = txn.id(), .writes = &txn.writes(), .durable = false})
                            .status();
  EXPECT_TRUE(status.Is(ErrorCode::kSerializationFailure));
  EXPECT_EQ(Read(1), std::nullopt);
}

TEST_F(ComputeNodesTest, LocksOnTablesStayUntilTheGroupThatCommitsHasAnswered) {
  hidb::StorageService& first = cluster_.node(0);
  const TxnId txn = first.BeginTransaction(0);
  ASSERT_TRUE(LockTable(first, txn).ok());
  const hidb::TimestampRequest draw{.group = 1, .commits = {txn}};
  EXPECT_TRUE(first.across_groups().DrawTimestamps(draw).value().lost.empty());
  cluster_.Cut(1);
  first.Abort(txn);
  cluster_.RunMaintenance();
  EXPECT_FALSE(IsTableFree());
  EXPECT_EQ(first.across_groups().DrawTimestamps(draw).value().lost.size(), 1u);
  cluster_.Heal();
  cluster_.RunMaintenance();
  EXPECT_TRUE(IsTableFree());
}

TEST_F(ComputeNodesTest, ADataGroupRefusesASnapshotThatWasReleased) {
  MemoryTracker memory("test", 0);
  const auto remote = hidb::StorageThroughBytes(cluster_.node(1), &memory, /*group=*/1).value();
  std::unique_ptr<hidb::SnapshotLease> snapshot = cluster_.router().AcquireSnapshot().value();
  const Timestamp timestamp = snapshot->timestamp();
  const auto go_on = [&] {
    TestTransaction txn(cluster_.router());
    ASSERT_TRUE(txn.Add(0, "a", 1).ok());
    ASSERT_TRUE(txn.Commit().ok());
    cluster_.RunMaintenance();
  };
  go_on();
  EXPECT_TRUE(ReadAll(*remote, 1, timestamp).ok());
  snapshot.reset();
  go_on();
  EXPECT_TRUE(ReadAll(*remote, 1, timestamp).status().Is(ErrorCode::kSerializationFailure));
  EXPECT_TRUE(remote->Exists(TestCluster::TableOf(1), {}, {.timestamp = timestamp}, nullptr)
                  .status()
                  .Is(ErrorCode::kSerializationFailure));
}

TEST_F(ComputeNodesTest, RowsDoNotCountOnceTheLeaseHasEnded) {
  Status lease;
  const std::unique_ptr<Router> router = Router::Open({.groups = &cluster_,
                                                       .spaces = &cluster_.spaces(),
                                                       .check_lease = [&lease] { return lease; }})
                                             .value();
  TestTransaction txn(*router);
  const hidb::KeySearch search{TestCluster::TableOf(1), {}};
  const hidb::ReadView newest{.timestamp = kTimestampMax};
  for (const bool has_lease : {true, false}) {
    if (!has_lease) lease = Error(ErrorCode::kConnectionFailure).Message("it has ended");
    EXPECT_EQ(txn.Read(1, "a").ok(), has_lease);
    EXPECT_EQ(ReadAll(*router, 1, kTimestampMax).ok(), has_lease);
    EXPECT_EQ(router->Exists(search.space, {}, newest, nullptr).ok(), has_lease);
    EXPECT_EQ(router->FindFirst({&search, 1}, newest).ok(), has_lease);
  }
}

TEST_F(ComputeNodesTest, TemporaryTablesGoWithTheirServer) {
  MemoryTracker memory("test", 0);
  auto remote = hidb::StorageThroughBytes(cluster_.node(0), &memory).value();
  {
    TestTransaction txn(*remote);
    ASSERT_TRUE(txn.Put(0, "a", 1).ok());
    const hidb::CommitRequest request{
        .txn = txn.id(), .writes = &txn.writes(), .temporary_spaces = {TestCluster::TableOf(0)}};
    ASSERT_TRUE(remote->Commit(request).ok());
  }
  EXPECT_EQ(ReadAll(cluster_.router(), 0, kTimestampMax).value().size(), 1u);
  remote.reset();
  EXPECT_EQ(ReadAll(cluster_.router(), 0, kTimestampMax).value().size(), 0u);
}

TEST_F(ComputeNodesTest, GroupZeroTellsTheCommitsToItsCatalogThatItStillHas) {
  hidb::StorageService& first = cluster_.node(0);
  const auto commit = [&](const std::string& key, size_t byte_count) {
    return first
        .Commit({.txn = first.BeginTransaction(0),
                 .catalog = {{key, std::string(byte_count, 'v')}},
                 .base_catalog_version = first.CatalogVersion()})
        .value();
  };
  commit("a", 1);
  const Timestamp second = commit("b", 1);
  const hidb::CatalogNews news = first.across_groups().ReadCatalog(1).value();
  EXPECT_FALSE(news.is_whole);
  ASSERT_EQ(news.commits.size(), 1u);
  EXPECT_EQ(news.commits[0].timestamp, second);
  EXPECT_EQ(news.commits[0].records.at(0).key, "b");
  const Timestamp third = commit("c", 5 << 20);
  const hidb::CatalogNews whole = first.across_groups().ReadCatalog(1).value();
  EXPECT_TRUE(whole.is_whole);
  EXPECT_EQ(whole.version, 3u);
  EXPECT_GE(whole.commits.at(0).timestamp, third);
  EXPECT_EQ(whole.commits.at(0).records.size(), 3u);
}

}  // namespace
}  // namespace helios::router
