// A commit whose deciding group is reached by messages, and has had no call of the transaction.
#include <map>
#include <memory>

#include "cluster/router/testing/cluster.h"
#include "storage_api/local_transport.h"

namespace helios::router {
namespace {

// Before each call of the router, all groups look after the branches that they have.
class ImpatientGroups final : public hidb::Groups {
 public:
  explicit ImpatientGroups(TestCluster& cluster) : cluster_(cluster) {
    for (const hidb::GroupId group : {1u, 2u}) {
      remotes_[group] = hidb::StorageThroughBytes(cluster.node(group), &memory_, group).value();
    }
  }

  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    if (group == 0) return cluster_.Find(0);
    cluster_.RunMaintenance();
    return remotes_.at(group).get();
  }

 private:
  TestCluster& cluster_;
  MemoryTracker memory_{"messages", 0};
  std::map<hidb::GroupId, std::unique_ptr<hidb::StorageService>> remotes_;
};

TEST(RemoteDecider, ABranchIsNotRolledBackBeforeItsDeciderWasAsked) {
  TestCluster cluster(3);
  ImpatientGroups groups(cluster);
  RouterOptions options;
  options.groups = &groups;
  options.spaces = &cluster.spaces();
  options.run_beside = hidb::RunNothingBeside;
  const std::unique_ptr<Router> router = Router::Open(options).value();
  {
    // New rows without a primary key need no locks.
    TestTransaction txn(*router);
    ASSERT_TRUE(txn.Put(1, "a", 1).ok());
    ASSERT_TRUE(txn.Put(2, "a", 2).ok());
    ASSERT_TRUE(txn.Commit().ok());
  }
  TestTransaction reader(*router);
  EXPECT_EQ(reader.Read(1, "a").value(), 1);
  EXPECT_EQ(reader.Read(2, "a").value(), 2);
}

}  // namespace
}  // namespace helios::router
