// How many calls at a data group statements take, one after the other. Each costs a round trip.
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>

#include "cluster/router/router.h"
#include "cluster/router/space_map.h"
#include "cluster/router/testing/counted_groups.h"
#include "common/sys/clock.h"
#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "query/exec/step_executor.h"
#include "storage/node/node.h"

namespace helios::server {
namespace {

using compute::test::Rows;
using compute::test::TestClient;

// Group 0, and the data group g1, where all tables lie.
class RemoteCallsTest : public ::testing::Test, public hidb::Groups {
 protected:
  RemoteCallsTest() {
    for (hidb::GroupId group = 0; group < nodes_.size(); ++group) {
      nodes_[group] =
          storage::OpenNode(
              {.background_maintenance = false, .groups = this, .group = group, .steps = &steps_})
              .value();
    }
    // The clock stands still: the sizes of tables are asked for once.
    router_ = router::Router::Open({.groups = &counted_,
                                    .spaces = &spaces_,
                                    .clock = &clock_,
                                    .run_beside =
                                        [this](const std::function<void()>& task) {
                                          return counted_.RunBeside(task);
                                        }})
                  .value();
    engine_ = compute::CreateEngine({.storage = router_.get(),
                                     .data_groups = &spaces_,
                                     .library = &compute::PostgreSqlLibrary()})
                  .value();
    client_ = std::make_unique<TestClient>(*engine_);
    Run("create table t (id int primary key, v int) tablespace g1");
    Run("insert into t select i, i from generate_series(1, 10) i");
  }

  Result<hidb::StorageService*> Find(hidb::GroupId group) override { return nodes_[group].get(); }

  void Run(const std::string& sql) { EXPECT_EQ(client_->Sql(sql), Rows{}) << sql; }
  // The calls of a statement, for which another one of its kind has asked what is kept.
  std::string CallsOf(const std::string& other, const std::string& sql) {
    client_->Sql(other);
    counted_.Take();
    const Rows rows = client_->Sql(sql);
    for (const std::string& row : rows) EXPECT_LT(row.size(), 10u) << sql << ": " << row;
    return counted_.Take();
  }

  exec::StepExecutor steps_{{}};
  // The data group is closed first: it asks group 0 for the time.
  struct Nodes : std::array<std::unique_ptr<storage::Node>, 2> {
    ~Nodes() { back().reset(); }
  } nodes_;
  sys::ManualClock clock_;
  router::SpaceMap spaces_{{{1, "g1"}}};
  router::CountedGroups counted_{*this};
  std::unique_ptr<router::Router> router_;
  std::unique_ptr<compute::Engine> engine_;
  std::unique_ptr<TestClient> client_;
};

TEST_F(RemoteCallsTest, ReadsByKeyTakeOneCall) {
  EXPECT_EQ(CallsOf("select v from t where id = 1", "select v from t where id = 2"), "1: get");
}

// Group 0 gives all timestamps. To read at one, a data group has to hear what was given before.
TEST_F(RemoteCallsTest, AStatementOfOneCallReadsTheNewestState) {
  Run("create table here (id int primary key)");
  Run("insert into here values (1)");
  const Timestamp shown = nodes_[1]->shown();
  EXPECT_EQ(client_->Sql("select v from t where id = 1"), Rows{"1"});
  EXPECT_EQ(client_->Sql("select count(*) from t where v > 5"), Rows{"5"});
  EXPECT_EQ(nodes_[1]->shown(), shown);
  Run("begin isolation level repeatable read");
  EXPECT_EQ(client_->Sql("select v from t where id = 1"), Rows{"1"});
  EXPECT_GT(nodes_[1]->shown(), shown);
}

TEST_F(RemoteCallsTest, AnAggregateTakesOneCall) {
  Run("insert into t select i, i % 100 from generate_series(11, 10000) i");
  const std::string sql = "select v, count(*) from t group by v";
  EXPECT_EQ(CallsOf(sql, sql), "1: scan");
}

TEST_F(RemoteCallsTest, AnAggregateRunsInTheGroupThatHasAllShards) {
  Run("create table spread (id int primary key) with (shards = 4)");
  Run("insert into spread select * from generate_series(1, 10000)");
  const std::string sql = "select sum(id) from spread";
  EXPECT_EQ(CallsOf(sql, sql), "1: scan");
}

TEST_F(RemoteCallsTest, WritesByKeyTakeTwo) {
  EXPECT_EQ(CallsOf("update t set v = 0 where id = 1", "update t set v = 0 where id = 2"),
            "2: lock_and_get decide");
  EXPECT_EQ(CallsOf("delete from t where id = 1", "delete from t where id = 2"),
            "2: lock_and_get decide");
}

TEST_F(RemoteCallsTest, RowsAreLockedAsTheyAreRead) {
  Run("begin");
  EXPECT_EQ(
      CallsOf("select v from t where id = 1 for update", "select v from t where id = 2 for update"),
      "1: lock_and_get");
}

TEST_F(RemoteCallsTest, InsertsOfShortRowsTakeTwo) {
  EXPECT_EQ(CallsOf("insert into t values (11, 11)", "insert into t values (12, 12)"),
            "2: claim_keys decide");
  Run("create unique index on t (v)");
  EXPECT_EQ(CallsOf("insert into t values (13, 13)", "insert into t values (14, 14)"),
            "2: claim_keys decide");
  EXPECT_EQ(CallsOf("insert into t select i, i from generate_series(1001, 2000) i",
                    "insert into t select i, i from generate_series(2001, 3000) i"),
            "2: claim_keys decide");
}

// A projection that makes strings begins with small chunks.
TEST_F(RemoteCallsTest, SmallChunksOfShortRowsAreJoined) {
  Run("create table named (id int primary key, name text unique) tablespace g1");
  EXPECT_EQ(CallsOf("insert into named values (0, '')",
                    "insert into named select i, 'name ' || i from generate_series(1, 1000) i"),
            "2: claim_keys decide");
  EXPECT_EQ(client_->Sql("select count(*) from named where name = 'name ' || id"), Rows{"1000"});
}

// They are written piece by piece, which bounds the memory that a piece takes.
TEST_F(RemoteCallsTest, InsertsOfLongRowsTakeMore) {
  Run("create table wide (id int primary key, v text) tablespace g1");
  EXPECT_EQ(CallsOf("insert into wide values (0, '')",
                    "insert into wide select i, repeat('x', 500) from generate_series(1, 1000) i"),
            "4: claim_keys claim_keys claim_keys decide");
}

// Whoever wants a key that a row gives up has to wait for the row's transaction.
TEST_F(RemoteCallsTest, ADeleteLocksTheKeysOfAllIndexesInOneCall) {
  Run("create unique index on t (v)");
  Run("create unique index on t ((v + 1))");
  EXPECT_EQ(CallsOf("delete from t where id = 1", "delete from t where id = 2"),
            "3: lock_and_get claim_keys decide");
}

TEST_F(RemoteCallsTest, ARowThatNeedsAParentTakesThree) {
  Run("create table child (id int primary key, t int references t) tablespace g1");
  EXPECT_EQ(CallsOf("insert into child values (1, 1)", "insert into child values (2, 2)"),
            "3: claim_keys lock_and_get decide");
}

}  // namespace
}  // namespace helios::server
