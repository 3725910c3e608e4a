// Statements about tables in a data group, over two groups in memory.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "cluster/router/router.h"
#include "cluster/router/space_map.h"
#include "common/sys/mutex.h"
#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

namespace helios::server {
namespace {

using compute::test::Rows;
using compute::test::TestClient;

// The places of tables. A test can wait until one is removed. An empty map does not tell that:
// spaces have no place while they are being erased in group 0.
class WatchedPlaces final : public hidb::DataGroups {
 public:
  explicit WatchedPlaces(router::SpaceMap& spaces) : spaces_(spaces) {}

  const std::vector<hidb::DataGroup>& List() const override { return spaces_.List(); }
  void Place(std::span<const hidb::SpaceId> spaces, uint32_t group) override {
    spaces_.Place(spaces, group);
  }
  void PlaceShards(std::span<const hidb::ShardedSpaces> tables) override {
    spaces_.PlaceShards(tables);
  }
  uint32_t Find(hidb::SpaceId space) const override { return spaces_.Find(space); }
  std::vector<uint32_t> GroupsOf(hidb::SpaceId space) const override {
    return spaces_.GroupsOf(space);
  }
  void Remove(std::span<const hidb::SpaceId> spaces) override {
    spaces_.Remove(spaces);
    const sys::MutexLock lock(mutex_);
    removed_.insert(spaces.begin(), spaces.end());
    changed_.notify_all();
  }
  void AwaitRemoval(hidb::SpaceId space) {
    sys::MutexLock lock(mutex_);
    while (!removed_.contains(space)) changed_.Wait(lock);
  }

 private:
  router::SpaceMap& spaces_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::set<hidb::SpaceId> removed_ HELIOS_GUARDED_BY(mutex_);
};

// Group 0, and the data groups g1 and g2, which may be away.
class DataGroupsTest : public ::testing::Test, public hidb::Groups {
 protected:
  DataGroupsTest() {
    for (hidb::GroupId group = 0; group < nodes_.size(); ++group) {
      nodes_[group] =
          storage::OpenNode({.background_maintenance = false, .groups = this, .group = group})
              .value();
    }
    router_ =
        router::Router::Open({.groups = this, .spaces = &spaces_, .outcome_patience_us = 50'000})
            .value();
    engine_ = compute::CreateEngine({.storage = router_.get(),
                                     .data_groups = &places_,
                                     .library = &compute::PostgreSqlLibrary()})
                  .value();
  }
  ~DataGroupsTest() override {
    engine_.reset();
    router_.reset();
    // They ask the first one for the time.
    nodes_[2].reset();
    nodes_[1].reset();
  }

  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    if (group != 0 && is_away_) {
      return Error(ErrorCode::kConnectionFailure).Message("group {} does not answer", group);
    }
    return nodes_[group].get();
  }

  bool HasRows(hidb::SpaceId space, const std::vector<uint32_t>& groups) {
    return std::ranges::any_of(groups, [&](uint32_t group) {
      return *nodes_[group]->Exists(space, {}, {kTimestampMax}, nullptr);
    });
  }
  // `options` place the table in these groups.
  void DropWhileAway(const std::string& options, const std::vector<uint32_t>& groups) {
    TestClient client(*engine_);
    EXPECT_EQ(client.Sql("create table t (a int primary key) " + options), Rows{});
    client.Sql("insert into t select * from generate_series(1, 100)");
    EXPECT_EQ(client.Sql("select sum(a) from t"), Rows{"5050"});
    const Rows space = client.Sql("select relfilenode from pg_class where relname = 't'");
    const auto number = static_cast<hidb::SpaceId>(std::stoul(space.at(0)));
    EXPECT_EQ(spaces_.GroupsOf(number), groups);
    for (const uint32_t group : groups) EXPECT_TRUE(HasRows(number, {group}));

    is_away_ = true;
    EXPECT_THAT(client.Sql("select * from t").at(0), testing::StartsWith("08006 group"));
    EXPECT_EQ(client.Sql("drop table t"), Rows{});
    EXPECT_TRUE(HasRows(number, groups));

    is_away_ = false;
    places_.AwaitRemoval(number);
    EXPECT_TRUE(spaces_.empty());
    for (const uint32_t group : groups) nodes_[group]->RunMaintenance();
    EXPECT_FALSE(HasRows(number, groups));
  }

  std::atomic<bool> is_away_{false};
  std::array<std::unique_ptr<storage::Node>, 3> nodes_;
  router::SpaceMap spaces_{{{1, "g1"}, {2, "g2"}}};
  WatchedPlaces places_{spaces_};
  std::unique_ptr<router::Router> router_;
  std::unique_ptr<compute::Engine> engine_;
};

TEST_F(DataGroupsTest, ATableIsDroppedWhileItsGroupIsAwayAndErasedWhenItIsBack) {
  DropWhileAway("tablespace g1", {1});
}

TEST_F(DataGroupsTest, AShardedTableIsErasedInEachOfItsGroups) {
  DropWhileAway("with (shards = 4)", {1, 2});
}

TEST_F(DataGroupsTest, ATableThatWasRolledBackLeavesNoPlace) {
  TestClient client(*engine_);
  client.Sql("begin");
  EXPECT_EQ(client.Sql("create table t (a int) tablespace g1"), Rows{});
  client.Sql("insert into t values (1)");
  EXPECT_FALSE(spaces_.empty());
  client.Sql("rollback");
  EXPECT_TRUE(spaces_.empty());
}

}  // namespace
}  // namespace helios::server
