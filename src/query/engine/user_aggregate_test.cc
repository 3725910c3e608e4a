#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// Aggregates of users, over a node in memory.
namespace helios::compute::test {
namespace {

class UserAggregateTest : public ::testing::Test {
 protected:
  UserAggregateTest() {
    client_.Sql("create table t (a int primary key, g int, b int, s text)");
    client_.Sql(
        "insert into t values (1, 1, 2, 'x'), (2, 1, 3, null), (3, 2, null, 'y'), (4, 2, 5, 'z')");
    client_.Sql("create aggregate product(int) (sfunc = int4mul, stype = int)");
    client_.Sql(
        "create aggregate gather(anycompatible) "
        "(sfunc = array_append, stype = anycompatiblearray, initcond = '{}')");
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient client_{*engine_};
};

TEST_F(UserAggregateTest, AStrictTransitionStartsWithTheFirstValue) {
  EXPECT_EQ(client_.Sql("select product(b) from t"), Rows{"30"});
  EXPECT_EQ(client_.Sql("select g, product(b) from t group by g order by g"), (Rows{"1|6", "2|5"}));
  EXPECT_EQ(client_.Sql("select product(b) from t where false"), Rows{"-"});
}

TEST_F(UserAggregateTest, AnInitialStateAnswersForNoRows) {
  EXPECT_EQ(client_.Sql("select gather(b) from t where false"), Rows{"{}"});
  EXPECT_EQ(client_.Sql("select (select gather(b) from t u where u.a = t.a + 3) from t order by a"),
            (Rows{"{5}", "{}", "{}", "{}"}));
}

TEST_F(UserAggregateTest, StatesAreOfTheTypeOfTheCall) {
  EXPECT_EQ(client_.Sql("select gather(b order by a), gather(s order by a desc) from t"),
            Rows{"{2,3,NULL,5}|{z,y,NULL,x}"});
  EXPECT_EQ(client_.Sql("select pg_typeof(gather(s)), pg_typeof(gather(a)) from t"),
            Rows{"text[]|integer[]"});
}

TEST_F(UserAggregateTest, LongStatesGrowInPlace) {
  client_.Sql("create aggregate glue(text) (sfunc = textcat, stype = text, initcond = '')");
  EXPECT_EQ(client_.Sql("select length(glue(n::text)), right(glue(n::text order by n), 8) "
                        "from generate_series(1, 3000) n"),
            Rows{"10893|29993000"});
  EXPECT_EQ(client_.Sql("select min(length(v)), max(length(v)) from (select glue('abcdefg') as v "
                        "from generate_series(1, 9000) n group by n % 1000) u"),
            Rows{"63|63"});
}

TEST_F(UserAggregateTest, FunctionsOfUsersAreSteps) {
  client_.Sql(
      "create function keep_last(int, int) returns int language plpgsql as "
      "'begin return coalesce($2, $1); end'");
  client_.Sql("create function twice(int) returns int language sql as 'select $1 * 2'");
  client_.Sql(
      "create aggregate last_twice(int) (sfunc = keep_last, stype = int, finalfunc = twice)");
  EXPECT_EQ(client_.Sql("select last_twice(b order by a) from t where a < 4"), Rows{"6"});
  EXPECT_EQ(client_.Sql("select a, last_twice(b) over (order by a) from t"),
            (Rows{"1|4", "2|6", "3|6", "4|10"}));
  EXPECT_EQ(client_.Sql("drop function twice(int)"),
            Rows{"2BP01 cannot drop function twice(integer) because other objects depend on it"});
}

TEST_F(UserAggregateTest, MovingFramesTakeRowsOut) {
  client_.Sql(
      "create function put(text, int) returns text language sql as $$select $1 || '+' || $2$$");
  client_.Sql(
      "create function take(text, int) returns text language sql as $$select $1 || '-' || $2$$");
  client_.Sql(
      "create aggregate tale(int) (sfunc = put, stype = text, initcond = 'p', msfunc = put, "
      "minvfunc = take, mstype = text, minitcond = 'm')");
  EXPECT_EQ(client_.Sql("select tale(a) over (order by a rows 1 preceding) from t"),
            (Rows{"m+1", "m+1+2", "m+1+2-1+3", "m+1+2-1+3-2+4"}));
  EXPECT_EQ(client_.Sql("select tale(a) over (order by a) from t where a < 3"),
            (Rows{"p+1", "p+1+2"}));
}

TEST_F(UserAggregateTest, NamesOfBuiltInAggregatesMeanNothingHere) {
  client_.Sql("create schema s");
  client_.Sql("create aggregate s.max(int) (sfunc = int4pl, stype = int)");
  client_.Sql("create aggregate s.count(int) (sfunc = int4pl, stype = int)");
  EXPECT_EQ(client_.Sql("select s.max(a), max(a), s.count(a), count(a) from t"), Rows{"10|4|10|4"});
  EXPECT_EQ(client_.Sql("select s.max(a) from t"), Rows{"10"});
  EXPECT_EQ(
      client_.Sql("select (select s.count(a) from t u where u.g = t.g + 1) from t order by a"),
      (Rows{"7", "7", "-", "-"}));
}

TEST_F(UserAggregateTest, ErrorsOfStepsEndTheStatement) {
  EXPECT_EQ(client_.Sql("select product(1000000 * b) from t"), Rows{"22003 integer out of range"});
  EXPECT_EQ(client_.Sql("select product(b) from t"), Rows{"30"});
}

}  // namespace
}  // namespace helios::compute::test
