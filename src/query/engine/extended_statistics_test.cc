#include <gtest/gtest.h>

#include <charconv>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// What the planner expects with extended statistics, and that they outlive the engine.
namespace helios::compute::test {
namespace {

class ExtendedStatisticsTest : public ::testing::Test {
 protected:
  ExtendedStatisticsTest() {
    Restart();
    // b follows from a; there are 100 pairs, where 100 * 10 would be possible.
    client_->Sql(
        "create table t(id int primary key, a int, b int, c text);"
        "insert into t select g, g % 100, g % 10, 'c' || g % 7 from generate_series(1, 10000) g;"
        "create index t_ab on t(a, b)");
  }
  void Restart() {
    client_.reset();
    engine_.reset();
    engine_ = CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
    client_ = std::make_unique<TestClient>(*engine_);
  }
  // The rows that the first step of the plan is expected to give.
  int64_t EstimateOf(const std::string& query) {
    const Rows plan = client_->Sql("explain " + query);
    const size_t at = plan.empty() ? std::string::npos : plan[0].find("rows=");
    int64_t rows = -1;
    if (at == std::string::npos) return rows;
    std::from_chars(plan[0].data() + at + 5, plan[0].data() + plan[0].size(), rows);
    return rows;
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<TestClient> client_;
};

TEST_F(ExtendedStatisticsTest, GroupsOfSeveralColumnsAreCounted) {
  client_->Sql("analyze t");
  EXPECT_EQ(EstimateOf("select a, b from t group by a, b"), 1000);
  client_->Sql("create statistics s (ndistinct) on a, b from t; analyze t");
  EXPECT_EQ(EstimateOf("select a, b from t group by a, b"), 100);
  EXPECT_EQ(EstimateOf("select distinct b, a from t"), 100);
  EXPECT_EQ(EstimateOf("select a, b, c from t group by a, b, c"), 700);
}

TEST_F(ExtendedStatisticsTest, DependentColumnsDoNotCountTwice) {
  client_->Sql("analyze t");
  EXPECT_EQ(EstimateOf("select * from t where a = 1 and b = 1"), 10);
  client_->Sql("create statistics s (dependencies) on a, b from t; analyze t");
  EXPECT_EQ(EstimateOf("select * from t where a = 1 and b = 1"), 100);
  client_->Sql("drop statistics s");
  EXPECT_EQ(EstimateOf("select * from t where a = 1 and b = 1"), 10);
}

TEST_F(ExtendedStatisticsTest, CommonCombinationsTellWhichValuesMeet) {
  client_->Sql("create statistics s (mcv) on a, b from t; analyze t");
  EXPECT_EQ(EstimateOf("select * from t where a = 1 and b = 1"), 100);
  EXPECT_EQ(EstimateOf("select * from t where a = 1 and b = 2"), 1);
}

TEST_F(ExtendedStatisticsTest, ExpressionsHaveTheirValuesCounted) {
  client_->Sql("create statistics s on (a % 4) from t; analyze t");
  EXPECT_EQ(EstimateOf("select a % 4 from t group by a % 4"), 4);
  EXPECT_EQ(EstimateOf("select * from t where a % 4 = 1"), 2500);
}

TEST_F(ExtendedStatisticsTest, TheyOutliveTheEngine) {
  client_->Sql(
      "create statistics s on a, b, (c || 'x') from t; alter statistics s set statistics 5;"
      "comment on statistics s is 'kept'; analyze t");
  const std::string all =
      "select pg_get_statisticsobjdef(oid), stxstattarget, obj_description(oid, "
      "'pg_statistic_ext'), n_distinct, dependencies, most_common_vals, most_common_freqs from "
      "pg_statistic_ext, pg_stats_ext where stxname = statistics_name";
  const Rows before = client_->Sql(all);
  ASSERT_EQ(before.size(), 1u);
  EXPECT_TRUE(before[0].starts_with(
      "CREATE STATISTICS public.s ON a, b, (c || 'x'::text) FROM t|5|kept|{\"2, 3\": 100, "))
      << before[0];
  Restart();
  EXPECT_EQ(client_->Sql(all), before);
}

TEST_F(ExtendedStatisticsTest, AnalyzeTellsOfAnExpressionThatFails) {
  client_->Sql("create statistics s on a, (1 / a) from t");
  EXPECT_EQ(client_->Sql("analyze t"), Rows{"22012 division by zero"});
  client_->Sql("drop statistics s");
  EXPECT_EQ(client_->Sql("analyze t"), Rows{});
}

TEST_F(ExtendedStatisticsTest, OfATemporaryTableTheyGoWithTheSession) {
  client_->Sql("create temp table w(a int, b int); create statistics s on a, b from w");
  EXPECT_EQ(client_->Sql("select stxname from pg_statistic_ext"), Rows{"s"});
  TestClient other(*engine_);
  EXPECT_EQ(other.Sql("select stxname from pg_statistic_ext"), Rows{});
  EXPECT_EQ(client_->Sql("discard temp; select count(*) from pg_statistic_ext"), Rows{"0"});
}

TEST_F(ExtendedStatisticsTest, OfALastingTableTheyLast) {
  EXPECT_EQ(client_->Sql("create statistics pg_temp.s on a, b from t"),
            Rows{"0A000 cannot create statistics of a lasting table in a temporary schema"});
}

TEST_F(ExtendedStatisticsTest, TheClusteredIndexIsKept) {
  client_->Sql("cluster t using t_ab");
  const std::string marked = "select indexrelid::regclass from pg_index where indisclustered";
  EXPECT_EQ(client_->Sql(marked), Rows{"t_ab"});
  Restart();
  EXPECT_EQ(client_->Sql(marked), Rows{"t_ab"});
  EXPECT_EQ(client_->Sql("alter table t set without cluster; " + marked), Rows{});
}

}  // namespace
}  // namespace helios::compute::test
