#include "query/session/queries/long_work.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <latch>
#include <string>
#include <vector>

#include "common/sys/priority.h"
#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

TEST(LongWorkTest, RunsWhereItGivesWay) {
  LongWork long_work;
  int run_count = 0;
  const Status status = long_work.Run([&] {
    EXPECT_TRUE(sys::GivesWay());
    // Whoever gives way needs no other thread.
    return long_work.Run([&] {
      ++run_count;
      return Error(ErrorCode::kDivisionByZero).Message("division by zero");
    });
  });
  EXPECT_TRUE(status.Is(ErrorCode::kDivisionByZero));
  EXPECT_EQ(run_count, 1);
  EXPECT_FALSE(sys::GivesWay());
}

// Goal: no work waits for a thread that other work has, for which it may have to wait itself.
TEST(LongWorkTest, EachWorkHasAThread) {
  constexpr int kCount = 100;
  LongWork long_work;
  std::latch all(kCount);
  std::vector<sys::Thread> sessions;
  for (int i = 0; i < kCount; ++i) {
    sessions.emplace_back("session", [&] {
      EXPECT_TRUE(long_work
                      .Run([&] {
                        all.arrive_and_wait();
                        return Status::Ok();
                      })
                      .ok());
    });
  }
  sessions.clear();
}

// Sessions whose queries count as long, however few rows they read.
class LongQueriesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    client_.Sql("create table t(a int primary key, b int)");
    client_.Sql("insert into t select i, i % 10 from generate_series(1, 5000) i");
    while (HasThread()) {
      // Those of the last test are about to end.
    }
  }

  // Threads for long work stay for a while.
  static bool HasThread() {
    for (const auto& entry : std::filesystem::directory_iterator("/proc/self/task")) {
      std::string name;
      std::ifstream(entry.path() / "comm") >> name;
      if (name == "query") return true;
    }
    return false;
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary(), .thread_count = 2})
          .value();
  TestClient client_{*engine_};
};

TEST_F(LongQueriesTest, OnlyLongOnesLeaveTheirSession) {
  const Rows sums = {"0|500", "1|500"};
  const std::string query = "select b, count(*) from t where b < 2 group by b order by b";
  EXPECT_EQ(client_.Sql(query), sums);
  client_.Sql("set parallel_rows_min = 5000");
  EXPECT_EQ(client_.Sql("select * from t where a = 7"), Rows{"7|7"});
  EXPECT_EQ(client_.Sql("select a from t limit 1"), Rows{"1"});
  // Others may wait for its locks.
  client_.Sql("begin; update t set b = b where a = 1");
  EXPECT_EQ(client_.Sql(query), sums);
  client_.Sql("commit");
  EXPECT_FALSE(HasThread());
  EXPECT_EQ(client_.Sql(query), sums);
  EXPECT_TRUE(HasThread());
}

TEST_F(LongQueriesTest, ASearchInAVectorIndexIsShort) {
  client_.Sql("create extension vector");
  client_.Sql("create table v as select a, array[a, 0]::vector(2) as at from t");
  client_.Sql("create index on v using hnsw (at vector_l2_ops)");
  client_.Sql("set parallel_rows_min = 500");
  EXPECT_EQ(client_.Sql("select a from v order by at <-> '[7,0]' limit 1"), Rows{"7"});
  EXPECT_FALSE(HasThread());
}

TEST_F(LongQueriesTest, GiveTheSameAnswers) {
  client_.Sql("create sequence s");
  client_.Sql(
      "create function below(n int) returns bigint language plpgsql stable as "
      "$$ begin return (select count(*) from t where a < n); end $$");
  const std::vector<std::string> queries = {
      "select count(*), sum(b) from t",
      "select a, b from t order by b desc, a limit 3",
      "select count(*) from t x join t y on x.a = y.b",
      "select below(a) from t where a in (1, 100) order by a",
      "select count(nextval('s')) from t",
      "select set_config('application_name', 'x' || max(a), false) from t",
      "select current_setting('application_name'), count(*) from t",
      "select 1 / (a - 5000) from t order by a",
      "with recursive r(n) as (select 1 union all select n + 1 from r where n < 100) "
      "select count(*) from r, t where a = n",
  };
  for (const std::string& query : queries) {
    client_.Sql("set parallel_rows_min to default");
    const Rows expected = client_.Sql(query);
    EXPECT_FALSE(expected.empty()) << query;
    client_.Sql("set parallel_rows_min = 0");
    EXPECT_EQ(client_.Sql(query), expected) << query;
  }
}

TEST_F(LongQueriesTest, ACursorGoesOnWhereItStopped) {
  client_.Sql("set parallel_rows_min = 0");
  client_.Sql("begin; declare c cursor for select a from t order by a");
  EXPECT_EQ(client_.Sql("fetch 2 from c"), (Rows{"1", "2"}));
  client_.Sql("update t set a = -a where a = 4");
  EXPECT_EQ(client_.Sql("fetch 2 from c"), (Rows{"3", "4"}));
  client_.Sql("move 4000 from c");
  EXPECT_EQ(client_.Sql("fetch 1 from c"), (Rows{"4005"}));
  client_.Sql("rollback");
}

}  // namespace
}  // namespace helios::compute::test
