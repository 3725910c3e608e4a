// Snapshots that are older than the leader of a data group, who has not seen the commits since.
#include <memory>

#include "cluster/router/testing/cluster.h"
#include "storage_api/read_set.h"

namespace helios::router {
namespace {

class OldSnapshotTest : public testing::Test {
 protected:
  OldSnapshotTest() : cluster_(2, /*is_on_disk=*/true) {
    AddOne();
    snapshot_ = cluster_.router().AcquireSnapshot(hidb::SnapshotHorizon::kDurable).value();
    AddOne();
    cluster_.Replace(1);
  }
  void AddOne() {
    TestTransaction txn(cluster_.router());
    EXPECT_TRUE(txn.Add(1, "a", 1).ok());
    EXPECT_TRUE(txn.Commit().ok());
  }
  // Has read "a" at the snapshot, and writes another row.
  Status CommitSerializable(Timestamp snapshot) {
    TestTransaction txn(cluster_.router());
    HELIOS_TRY(txn.Add(1, "b", 1));
    hidb::ReadSet reads;
    reads.AddKey(TestCluster::TableOf(1), "a");
    hidb::CommitRequest request;
    request.txn = txn.id();
    request.writes = &txn.writes();
    request.reads = &reads;
    request.snapshot = snapshot;
    return cluster_.router().Commit(request).status();
  }

  TestCluster cluster_;
  std::unique_ptr<hidb::SnapshotLease> snapshot_;
};

TEST_F(OldSnapshotTest, WhatItReadsDoesNotPassForTheNewestRow) {
  TestTransaction txn(cluster_.router());
  EXPECT_EQ(txn.Read(1, "a", snapshot_->timestamp()).value(), 1);
  EXPECT_EQ(txn.Read(1, "a").value(), 2);
}

TEST_F(OldSnapshotTest, ItsSerializableWritesAreRefused) {
  EXPECT_TRUE(CommitSerializable(snapshot_->timestamp()).Is(ErrorCode::kSerializationFailure));
  const auto fresh = cluster_.router().AcquireSnapshot(hidb::SnapshotHorizon::kDurable).value();
  EXPECT_TRUE(CommitSerializable(fresh->timestamp()).ok());
}

}  // namespace
}  // namespace helios::router
