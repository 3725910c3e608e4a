#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// Statements that run inside others: functions of users, over a node in memory. Two clients take
// turns on one thread, so that no test may wait for a lock.
namespace helios::compute::test {
namespace {

class RoutineTest : public ::testing::Test {
 protected:
  RoutineTest() {
    client_.Sql("create table t (a int primary key, b int)");
    client_.Sql("insert into t values (1, 10), (2, 20), (3, 30)");
    client_.Sql("create table log (n int)");
    client_.Sql(
        "create function note(int) returns int language sql as "
        "'insert into log values ($1) returning n'");
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient client_{*engine_};
  TestClient other_{*engine_};
};

TEST_F(RoutineTest, WritesInsideWritesStay) {
  EXPECT_EQ(client_.Sql("update t set b = note(b) + 1 returning b"), (Rows{"11", "21", "31"}));
  EXPECT_EQ(client_.Sql("select n from log order by n"), (Rows{"10", "20", "30"}));
  EXPECT_EQ(client_.Sql("insert into t select a + 10, note(a) from t where a < 3 returning a"),
            (Rows{"11", "12"}));
  EXPECT_EQ(client_.Sql("delete from t where note(a) > 10 returning a"), (Rows{"11", "12"}));
  EXPECT_EQ(client_.Sql("select count(*) from log"), Rows{"10"});
  EXPECT_EQ(client_.Sql("select a, b from t order by a"), (Rows{"1|11", "2|21", "3|31"}));
}

TEST_F(RoutineTest, ASavepointTakesBackWhatBothHaveWritten) {
  client_.Sql("begin; update t set b = 0 where a = 1; savepoint s");
  client_.Sql("update t set b = note(b)");
  client_.Sql("rollback to s");
  EXPECT_EQ(client_.Sql("select b from t order by a"), (Rows{"0", "20", "30"}));
  EXPECT_EQ(client_.Sql("select count(*) from log"), Rows{"0"});
  client_.Sql("commit");
  EXPECT_EQ(other_.Sql("select b from t order by a"), (Rows{"0", "20", "30"}));
}

TEST_F(RoutineTest, AStatementReadsOnAtItsSnapshot) {
  client_.Sql(
      "create function stir(int) returns int language sql as "
      "'insert into t values ($1 + 100, 0); select $1'");
  EXPECT_EQ(client_.Sql("select stir(a) from t"), (Rows{"1", "2", "3"}));
  EXPECT_EQ(client_.Sql("select count(*) from t"), Rows{"6"});
}

TEST_F(RoutineTest, OnlyVolatileFunctionsSeeTheStatementsWrites) {
  client_.Sql(
      "create function now_sum() returns bigint language sql volatile as 'select sum(b) from t';"
      "create function then_sum() returns bigint language sql stable as 'select sum(b) from t'");
  EXPECT_EQ(client_.Sql("begin; update t set b = then_sum() returning b; rollback"),
            (Rows{"60", "60", "60"}));
  EXPECT_EQ(
      client_.Sql("begin; insert into t select a + 10, now_sum() from generate_series(1, 1) a "
                  "returning b; rollback"),
      Rows{"60"});
}

TEST_F(RoutineTest, FunctionsThatPromiseSoChangeNothing) {
  client_.Sql(
      "create function lies() returns int language sql stable as "
      "'insert into log values (1) returning n'");
  EXPECT_EQ(client_.Sql("select lies()"),
            Rows{"0A000 INSERT is not allowed in a non-volatile function"});
}

TEST_F(RoutineTest, ATableInUseKeepsItsShape) {
  client_.Sql(
      "create function alters() returns int language sql as "
      "'alter table t add c int; select 1'");
  const Rows refused = {
      "55006 cannot change \"t\" because it is being used by active queries in this session"};
  EXPECT_EQ(client_.Sql("select alters() from t"), refused);
  EXPECT_EQ(client_.Sql("select alters()"), Rows{"1"});
  EXPECT_EQ(client_.Sql("select count(c) from t"), Rows{"0"});
}

TEST_F(RoutineTest, RowsThatAFunctionChangedAreNotOverwritten) {
  client_.Sql(
      "create function take(int) returns int language sql as "
      "'update t set b = 7 where a = $1 returning b'");
  const Rows rows = client_.Sql("update t set b = take(a) + 1 where a = 1");
  ASSERT_EQ(rows.size(), 1u);
  EXPECT_TRUE(rows[0].starts_with("27000 ")) << rows[0];
  EXPECT_EQ(client_.Sql("select b from t where a = 1"), Rows{"10"});
}

TEST_F(RoutineTest, ErrorsLeaveTheSessionUsable) {
  client_.Sql(
      "create function fails() returns int language sql as "
      "'insert into log values (1); select 1 / 0'");
  EXPECT_EQ(client_.Sql("select fails() from t"), Rows{"22012 division by zero"});
  EXPECT_EQ(client_.Sql("select count(*) from log"), Rows{"0"});
  client_.Sql("begin; declare c cursor for select note(a) from t order by a");
  EXPECT_EQ(client_.Sql("fetch 1 from c"), Rows{"1"});
  EXPECT_EQ(client_.Sql("select count(*) from log"), Rows{"1"});
  EXPECT_EQ(client_.Sql("fetch 1 from c"), Rows{"2"});
  client_.Sql("commit");
  EXPECT_EQ(other_.Sql("select count(*) from log"), Rows{"2"});
}

TEST_F(RoutineTest, FunctionsOfIndexesLeaveNothingToTheCommit) {
  client_.Sql("create role ann; grant all on schema public to ann");
  client_.Sql("set role ann");
  client_.Sql("create table own (a int); create table queue (a int); create table seen (who text)");
  client_.Sql("insert into own values (1)");
  client_.Sql(
      "create function tell() returns trigger language plpgsql as "
      "'begin insert into seen values (current_user); return null; end'");
  client_.Sql(
      "create constraint trigger late after insert on queue deferrable initially deferred "
      "for each row execute function tell()");
  client_.Sql(
      "create function enqueue(int) returns int language sql as "
      "'insert into queue values ($1) returning a'");
  client_.Sql(
      "create function pure(int) returns int language plpgsql immutable as "
      "'begin return enqueue($1); end'");
  client_.Sql("reset role");
  EXPECT_EQ(client_.Sql("create index on own (pure(a))"),
            Rows{"42501 cannot fire deferred trigger within security-restricted operation"});
  EXPECT_EQ(client_.Sql("select distinct who from seen"), Rows{});
}

// The statement that calls the function has a memory limit of its own, which ends with it.
TEST_F(RoutineTest, ACursorOutlivesTheStatementThatOpensIt) {
  client_.Sql("set query_memory_limit = '16MB'");
  client_.Sql(
      "create function opens() returns refcursor language plpgsql as "
      "'declare c refcursor := ''handed''; begin open c for select a from t order by a; "
      "return c; end'");
  EXPECT_EQ(client_.Sql("begin; select opens()"), Rows{"handed"});
  EXPECT_EQ(client_.Sql("fetch 2 from handed"), (Rows{"1", "2"}));
  EXPECT_EQ(client_.Sql("fetch all from handed"), Rows{"3"});
  client_.Sql("commit");
  EXPECT_EQ(client_.Sql("select count(*) from t"), Rows{"3"});
}

// The commit reads the rows of cursors WITH HOLD, and functions in their queries go on writing.
TEST_F(RoutineTest, ACommitChecksWhatItsCursorsWrite) {
  client_.Sql(
      "create table child (a int references t deferrable initially deferred);"
      "create function orphan() returns int language sql as "
      "'insert into child values (9) returning a'");
  client_.Sql("begin; declare c cursor with hold for select orphan()");
  EXPECT_TRUE(client_.Sql("commit").at(0).starts_with("23503"));
  EXPECT_EQ(client_.Sql("select count(*) from child"), Rows{"0"});
}

TEST_F(RoutineTest, ACommitReadsCursorsThatOthersOpenMeanwhile) {
  client_.Sql(
      "create function opens() returns int language plpgsql as "
      "'begin execute ''declare a cursor with hold for select a from t order by a''; return 1; "
      "end'");
  client_.Sql("begin; declare b cursor with hold for select opens()");
  client_.Sql("commit");
  client_.Sql("delete from t");
  EXPECT_EQ(client_.Sql("fetch all from a"), (Rows{"1", "2", "3"}));
}

TEST_F(RoutineTest, FunctionsMadeLaterChangeNoView) {
  client_.Sql("create table word (w varchar); insert into word values ('Abc')");
  client_.Sql("create view low as select lower(w), w = 'Abc' from word");
  client_.Sql(
      "create function lower(varchar) returns text language sql as 'select ''never''';"
      "create function never(varchar, varchar) returns bool language sql as 'select false';"
      "create operator = (leftarg = varchar, rightarg = varchar, function = never)");
  EXPECT_EQ(client_.Sql("select * from low"), Rows{"abc|t"});
  EXPECT_EQ(client_.Sql("select lower(w), w = 'Abc' from word"), Rows{"never|f"});
}

TEST_F(RoutineTest, ViewsFindTheirFunctionsWithoutASearchPath) {
  client_.Sql("create function ones() returns int[] language sql as 'select array[1, 1]'");
  client_.Sql("create view spread as select * from unnest(ones(), ones()) as u (a, b)");
  client_.Sql("set search_path = ''");
  EXPECT_EQ(client_.Sql("select * from public.spread"), (Rows{"1|1", "1|1"}));
}

// Other sessions could not use them, and nobody could once the session has ended.
TEST_F(RoutineTest, WhatStaysUsesNothingTemporary) {
  client_.Sql("create function pg_temp.one() returns int language sql as 'select 1'");
  client_.Sql("create temp table pair (a int, b int)");
  for (const char* const sql :
       {"alter table t alter b set default pg_temp.one()", "create table u (p pair)",
        "create view one as select pg_temp.one()"}) {
    EXPECT_TRUE(client_.Sql(sql).at(0).starts_with("0A000")) << sql;
  }
  EXPECT_EQ(client_.Sql("create function first(pair) returns int language sql as 'select $1.a'"),
            Rows());
  EXPECT_EQ(other_.Sql("insert into t (a) values (4) returning b"), Rows{"-"});
}

}  // namespace
}  // namespace helios::compute::test
