#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "query/sql/parser/parser.h"
#include "storage/node/node.h"

// Sessions over a node in memory: what a client sees, without a server or a wire.
namespace helios::compute::test {
namespace {

class SessionTest : public ::testing::Test {
 protected:
  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient client_{*engine_};
};

TEST_F(SessionTest, GivesRowsAndTags) {
  EXPECT_EQ(client_.Sql("create table t(a int primary key, b text)"), Rows{});
  EXPECT_EQ(client_.done(), "CREATE TABLE");
  EXPECT_EQ(client_.Sql("insert into t values (1, 'x'), (2, null)"), Rows{});
  EXPECT_EQ(client_.done(), "INSERT 2");
  EXPECT_EQ(client_.Sql("select * from t order by a"), (Rows{"1|x", "2|-"}));
  EXPECT_EQ(client_.done(), "SELECT 2");
  EXPECT_EQ(client_.Sql("update t set b = b || 'y' returning a, b"), (Rows{"1|xy", "2|-"}));
  EXPECT_EQ(client_.done(), "UPDATE 2");
  EXPECT_EQ(client_.Sql("delete from t where b is null"), Rows{});
  EXPECT_EQ(client_.done(), "DELETE 1");
  EXPECT_EQ(client_.Sql(""), Rows{});
  EXPECT_EQ(client_.Sql("select 1; select 2"), (Rows{"1", "2"}));
}

// Clients that keep no statement prepare the same text each time, and it is planned once.
TEST_F(SessionTest, TextsThatArePreparedAgainAreLikeAllOthers) {
  client_.Sql("create table t(a int primary key, b text)");
  client_.Sql("insert into t values (1, 'one'), (2, 'two')");
  const std::string text = "select b from t where a = $1";
  const auto find = [&](std::string_view name, int32_t a) {
    Rows rows = client_.Prepare(name, text);
    return rows.empty() ? client_.Run(name, {Value::Int4(a)}) : rows;
  };
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(find("", 1), Rows{"one"});
    EXPECT_EQ(find("", 2), Rows{"two"});
    EXPECT_EQ(find(fmt::format("s{}", round), 2), Rows{"two"});
  }
  EXPECT_EQ(client_.Run("s0", {Value::Int4(1)}), Rows{"one"});
  EXPECT_EQ(find("s0", 1), Rows{"42P05 prepared statement \"s0\" already exists"});
  // The plan follows the table, and what it returns.
  client_.Sql("alter table t alter column b type int using a * 10");
  EXPECT_EQ(find("", 1), Rows{"10"});
  EXPECT_EQ(find("", 2), Rows{"20"});
  EXPECT_EQ(client_.Run("s0", {Value::Int4(1)}),
            Rows{"0A000 cached plan must not change result type"});
  client_.Sql("alter table t rename column b to c");
  EXPECT_EQ(find("", 1), Rows{"42703 column \"b\" does not exist"});
  EXPECT_EQ(find("", 1), Rows{"42703 column \"b\" does not exist"});
  client_.Sql("alter table t rename column c to b");
  EXPECT_EQ(find("", 2), Rows{"20"});
  // In a transaction that has failed nothing is prepared.
  client_.Sql("begin");
  EXPECT_EQ(find("", 1), Rows{"10"});
  client_.Sql("select 1/0");
  EXPECT_EQ(client_.Prepare("", text),
            Rows{"25P02 current transaction is aborted, commands ignored until end of transaction "
                 "block"});
  client_.Sql("rollback");
  EXPECT_EQ(find("", 1), Rows{"10"});
  // Statements that are not planned, and texts without one.
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(client_.Prepare("", "begin"), Rows{});
    EXPECT_EQ(client_.Run(""), Rows{});
    EXPECT_EQ(client_.state(), 'T');
    EXPECT_EQ(find("", 1), Rows{"10"});
    EXPECT_EQ(client_.Prepare("", "commit"), Rows{});
    EXPECT_EQ(client_.Run(""), Rows{});
    EXPECT_EQ(client_.done(), "COMMIT");
    EXPECT_EQ(client_.state(), 'I');
    EXPECT_EQ(client_.Prepare("", ""), Rows{});
    EXPECT_EQ(client_.Prepare("", "select a into u from t where a = 1"), Rows{});
    EXPECT_EQ(client_.Prepare("", "select"), Rows{});
  }
}

TEST_F(SessionTest, TransactionsEndHoweverOftenTheyDidBefore) {
  client_.Sql("create table t(a int)");
  for (int round = 0; round < 4; ++round) {
    for (const char* end : {"commit", "ROLLBACK;", "end", "rollback"}) {
      client_.Sql("begin");
      EXPECT_EQ(client_.state(), 'T');
      client_.Sql("insert into t values (1)");
      client_.Sql(end);
      EXPECT_EQ(client_.state(), 'I');
    }
    EXPECT_EQ(client_.Sql("commit"), Rows{});
    EXPECT_EQ(client_.TakeNotices(), Rows{"there is no transaction in progress"});
    client_.Sql("begin");
    client_.Sql("select 1/0");
    EXPECT_EQ(client_.state(), 'E');
    client_.Sql("commit");
    EXPECT_EQ(client_.done(), "ROLLBACK");
    EXPECT_EQ(client_.Sql("begin; select 1"), Rows{"1"});
    client_.Sql("begin isolation level serializable");
    EXPECT_EQ(client_.TakeNotices(), Rows{"there is already a transaction in progress"});
    client_.Sql("rollback");
    EXPECT_EQ(client_.Sql("begin nothing"), Rows{"42601 syntax error at or near \"nothing\""});
  }
  EXPECT_EQ(client_.Sql("select count(*) from t"), Rows{"8"});
}

// Texts that differ in their constants share a plan; nobody should see a difference.
TEST_F(SessionTest, RepeatedTextsAreLikeAllOthers) {
  client_.Sql("create table t(a int primary key, b varchar(3), c smallint, d date)");
  for (int a = 1; a <= 4; ++a) {
    EXPECT_EQ(client_.Sql(fmt::format("insert into t values ({}, 'x{}', {}, '2020-01-0{}')", a, a,
                                      10 * a, a)),
              Rows{});
    EXPECT_EQ(client_.done(), "INSERT 1");
  }
  const auto find = [&](std::string_view a) {
    return client_.Sql(fmt::format("select b, d from t where a = {}", a));
  };
  EXPECT_EQ(find("1"), Rows{"x1|2020-01-01"});
  EXPECT_EQ(find("2"), Rows{"x2|2020-01-02"});
  EXPECT_EQ(find("3"), Rows{"x3|2020-01-03"});
  // Numbers of another type, and texts that are none.
  EXPECT_EQ(find("3000000000"), Rows{});
  EXPECT_EQ(find("4.0"), Rows{"x4|2020-01-04"});
  EXPECT_EQ(find("'2'"), Rows{"x2|2020-01-02"});
  EXPECT_EQ(find("'3'"), Rows{"x3|2020-01-03"});
  EXPECT_EQ(find("'q'"), Rows{"22P02 invalid input syntax for type integer: \"q\""});
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(client_.Sql("insert into t values (9, 'long', 1, '2020-01-01')"),
              Rows{"22001 value too long for type character varying(3)"});
    EXPECT_EQ(client_.Sql("insert into t values (9, 'x', 100000, '2020-01-01')"),
              Rows{"22003 smallint out of range"});
    EXPECT_EQ(client_.Sql("insert into t values (1, 'x', 1, '2020-01-01')"),
              Rows{"23505 duplicate key value violates unique constraint \"t_pkey\""});
  }
  // The plan follows the table.
  client_.Sql("alter table t alter column b type int using 7");
  EXPECT_EQ(find("2"), Rows{"7|2020-01-02"});
  client_.Sql("alter table t rename column d to e");
  EXPECT_EQ(find("2"), Rows{"42703 column \"d\" does not exist"});
  // In a transaction that has failed nothing runs.
  client_.Sql("begin");
  EXPECT_EQ(client_.Sql("select a from t where a = 1"), Rows{"1"});
  EXPECT_EQ(client_.Sql("select a from t where a = 2"), Rows{"2"});
  client_.Sql("select 1/0");
  EXPECT_EQ(client_.Sql("select a from t where a = 3"),
            Rows{"25P02 current transaction is aborted, commands ignored until end of transaction "
                 "block"});
  client_.Sql("rollback");
}

// One row by its key takes a path of its own below the session; nobody should see a difference.
TEST_F(SessionTest, PointStatementsAreLikeAllOthers) {
  client_.Sql("create table t(a int primary key, b int)");
  EXPECT_EQ(client_.Sql("insert into t values (1, 10)"), Rows{});
  EXPECT_EQ(client_.done(), "INSERT 1");
  EXPECT_EQ(client_.Sql("insert into t values (2, 20) returning b"), Rows{"20"});
  EXPECT_EQ(client_.Sql("insert into t values (2, 20)"),
            Rows{"23505 duplicate key value violates unique constraint \"t_pkey\""});
  EXPECT_EQ(client_.Sql("select b from t where a = 2"), Rows{"20"});
  EXPECT_EQ(client_.done(), "SELECT 1");
  EXPECT_EQ(client_.Sql("select b from t where a = 3"), Rows{});
  EXPECT_EQ(client_.done(), "SELECT 0");
  EXPECT_EQ(client_.Sql("select b from t where a = 2 for update"), Rows{"20"});
  EXPECT_EQ(client_.Sql("update t set b = 21 where a = 2 returning a, b"), Rows{"2|21"});
  EXPECT_EQ(client_.done(), "UPDATE 1");
  EXPECT_EQ(client_.Sql("update t set b = 0 where a = 3"), Rows{});
  EXPECT_EQ(client_.done(), "UPDATE 0");
  EXPECT_EQ(client_.Sql("create table u as select * from t where a = 2"), Rows{});
  EXPECT_EQ(client_.Sql("copy (select * from t where a = 2) to stdout"), Rows{"2\t21"});
  EXPECT_EQ(client_.Sql("select * from u"), Rows{"2|21"});
  EXPECT_EQ(client_.Sql("delete from t where a = 2"), Rows{});
  EXPECT_EQ(client_.done(), "DELETE 1");
  // Measured, it runs by operators.
  const Rows explained = client_.Sql(
      "explain (analyze, timing off, summary off) "
      "select * from t where a = 1");
  ASSERT_FALSE(explained.empty());
  EXPECT_NE(explained[0].find("rows=1 loops=1"), std::string::npos) << explained[0];
}

TEST_F(SessionTest, AnErrorLeavesTheSessionUsable) {
  EXPECT_EQ(client_.Sql("select 1/0"), Rows{"22012 division by zero"});
  EXPECT_EQ(client_.Sql("select * from nothing"),
            Rows{"42P01 relation \"nothing\" does not exist"});
  EXPECT_EQ(client_.Sql("selec"), Rows{"42601 syntax error at or near \"selec\""});
  EXPECT_EQ(client_.Sql("select $1"), Rows{"42P02 there is no parameter $1"});
  EXPECT_EQ(client_.Sql("select 1; select 1/0; select 2"), (Rows{"1", "22012 division by zero"}));
  EXPECT_EQ(client_.state(), 'I');
  EXPECT_EQ(client_.Sql("select 1"), Rows{"1"});
}

TEST_F(SessionTest, UnknownUsersAndDatabasesGetNoSession) {
  const auto code = [this](SessionOptions options) {
    return engine_->OpenSession(options, client_).status().code();
  };
  EXPECT_EQ(code({.user = "nobody", .database = "helios"}), ErrorCode::kInvalidAuthorization);
  EXPECT_EQ(code({.user = "helios", .database = "nothing"}), ErrorCode::kInvalidCatalogName);
  EXPECT_EQ(code({.user = "helios", .database = "helios", .settings = {{"work_mem", "much"}}}),
            ErrorCode::kInvalidParameterValue);
}

TEST_F(SessionTest, PreparedStatementsTakeParameters) {
  client_.Sql("create table t(a int primary key, b text)");
  EXPECT_EQ(client_.Prepare("add", "insert into t values ($1, $2)"), Rows{});
  EXPECT_EQ(client_.Run("add", {Value::Int4(1), Value::Text("x")}), Rows{});
  EXPECT_EQ(client_.done(), "INSERT 1");
  EXPECT_EQ(client_.Run("add", {Value::Int4(2), Value::Null({type_oid::kText})}), Rows{});
  EXPECT_EQ(client_.Run("add", {Value::Int4(1)}),
            Rows{"08P01 1 parameters are bound, but the prepared statement requires 2"});
  EXPECT_EQ(client_.Prepare("add", "select 1"),
            Rows{"42P05 prepared statement \"add\" already exists"});
  client_.Prepare("get", "select b from t where a = $1");
  EXPECT_EQ(client_.Run("get", {Value::Int4(1)}), Rows{"x"});
  EXPECT_EQ(client_.Run("get", {Value::Int4(2)}), Rows{"-"});
  EXPECT_EQ(client_.Sql("prepare twice as select $1 * 2; execute twice(21)"), Rows{"42"});
}

TEST_F(SessionTest, ACursorKnowsItsNamesWhileOthersChangeTheCatalog) {
  client_.Sql("create table t(a regclass); insert into t select 't' from generate_series(1, 5000)");
  client_.Sql("begin; declare c cursor for select a::text from t");
  EXPECT_EQ(client_.Sql("fetch c"), Rows{"t"});
  TestClient other(*engine_);
  other.Sql("create table u(a int)");
  EXPECT_EQ(client_.Sql("select 'u'::regclass"), Rows{"u"});
  client_.Sql("move 4000 in c");
  EXPECT_EQ(client_.Sql("fetch c"), Rows{"t"});
}

TEST_F(SessionTest, PreparedStatementsFollowDdl) {
  client_.Sql("create table t(a int, b int); insert into t values (1, 2)");
  client_.Prepare("all", "select * from t");
  client_.Prepare("one", "select b from t");
  EXPECT_EQ(client_.Run("all"), Rows{"1|2"});
  client_.Sql("alter table t add column c int default 3");
  EXPECT_EQ(client_.Run("one"), Rows{"2"});
  EXPECT_EQ(client_.Run("all"), Rows{"0A000 cached plan must not change result type"});
  client_.Sql("alter table t drop column c");
  EXPECT_EQ(client_.Run("all"), Rows{"1|2"});
  TestClient other(*engine_);
  other.Sql("drop table t");
  EXPECT_EQ(client_.Run("one"), Rows{"42P01 relation \"t\" does not exist"});
}

TEST_F(SessionTest, APortalStopsAtItsLimitAndGoesOn) {
  Session& session = client_.session();
  const PreparedPtr prepared = session.Prepare("select * from generate_series(1, 5)", {}).value();
  PortalPtr portal;
  ASSERT_TRUE(session.Bind(prepared, {}, &portal).ok());
  EXPECT_EQ(client_.Fetch(*portal, 2), (Rows{"1", "2"}));
  EXPECT_EQ(client_.Fetch(*portal, 2), (Rows{"3", "4"}));
  EXPECT_EQ(client_.Fetch(*portal, 2), Rows{"5"});
  EXPECT_EQ(client_.EndMessage(), Rows{});
  EXPECT_FALSE(portal->is_open());
}

// As MySQL's numbered statements and an HTTP API run them.
TEST_F(SessionTest, StatementsAndPortalsNeedNoNames) {
  client_.Sql("create table t(a int primary key); insert into t values (1), (2), (3)");
  Session& session = client_.session();
  // A tree may come from anywhere.
  std::vector<sql::RawStatement> parsed = sql::Parse("select a from t where a >= $1").value();
  const PreparedPtr prepared =
      session.Prepare(std::move(parsed[0].statement), "a tree", {}).value();
  EXPECT_EQ(prepared->text, "a tree");
  EXPECT_EQ(prepared->description.parameter_types, std::vector<Oid>{type_oid::kInt4});
  PortalPtr one, other;
  ASSERT_TRUE(session.Bind(prepared, {Value::Int4(2)}, &one).ok());
  ASSERT_TRUE(session.Bind(prepared, {Value::Int4(1)}, &other).ok());
  EXPECT_EQ(client_.Fetch(*one, 1), Rows{"2"});
  EXPECT_EQ(client_.Fetch(*other, 1), Rows{"1"});
  EXPECT_EQ(client_.Fetch(*one, 0), Rows{"3"});
  other.reset();
  ASSERT_TRUE(session.Bind(prepared, {Value::Int4(3)}, &one).ok());
  EXPECT_EQ(client_.Fetch(*one, 0), Rows{"3"});
  EXPECT_EQ(client_.EndMessage(), Rows{});
  EXPECT_FALSE(one->is_open());
  EXPECT_EQ(client_.Sql("select count(*) from pg_prepared_statements"), Rows{"0"});
  EXPECT_EQ(session.Bind(prepared, {}, &one).code(), ErrorCode::kProtocolViolation);
}

TEST_F(SessionTest, AnEmptyTextMayBePreparedAndNamed) {
  EXPECT_EQ(client_.Prepare("empty", ""), Rows{});
  EXPECT_EQ(client_.Run("empty"), Rows{});
  EXPECT_EQ(client_.Sql("execute empty"), Rows{});
  EXPECT_EQ(client_.done(), "EXECUTE");
  const Rows refused{"42809 prepared statement is not a SELECT"};
  EXPECT_EQ(client_.Sql("explain execute empty"), refused);
  EXPECT_EQ(client_.Sql("create table t as execute empty"), refused);
}

TEST_F(SessionTest, SqlSeesTheNamesThatAProtocolGives) {
  Session& session = client_.session();
  client_.Prepare("p", "select 7");
  EXPECT_EQ(client_.Sql("execute p"), Rows{"7"});
  EXPECT_EQ(client_.Prepare("p", "select 8"),
            Rows{"42P05 prepared statement \"p\" already exists"});
  EXPECT_EQ(client_.Sql("prepare p as select 8"),
            Rows{"42P05 prepared statement \"p\" already exists"});
  client_.Sql("deallocate p");
  EXPECT_EQ(session.FindStatement("p"), nullptr);
  client_.Sql("begin");
  PortalPtr portal;
  const PreparedPtr series = session.Prepare("select generate_series(1, 3)", {}).value();
  ASSERT_TRUE(session.Bind(series, {}, &portal).ok());
  ASSERT_TRUE(session.NamePortal("c", std::move(portal)).ok());
  EXPECT_EQ(client_.Fetch(*session.FindPortal("c"), 1), Rows{"1"});
  EXPECT_EQ(client_.Sql("fetch c"), Rows{"2"});
  ASSERT_TRUE(session.Bind(series, {}, &portal).ok());
  EXPECT_EQ(session.NamePortal("c", std::move(portal)).code(), ErrorCode::kDuplicateCursor);
  client_.Sql("rollback");
  EXPECT_EQ(session.FindPortal("c"), nullptr);
}

TEST_F(SessionTest, CursorsMoveBothWays) {
  EXPECT_EQ(client_.Sql("declare c cursor for select 1"),
            Rows{"25P01 DECLARE CURSOR can only be used in transaction blocks"});
  client_.Sql("begin; declare c scroll cursor for select * from generate_series(1, 4)");
  EXPECT_EQ(client_.Sql("fetch 2 from c"), (Rows{"1", "2"}));
  EXPECT_EQ(client_.done(), "FETCH 2");
  EXPECT_EQ(client_.Sql("fetch last from c"), Rows{"4"});
  EXPECT_EQ(client_.Sql("fetch backward 2 from c"), (Rows{"3", "2"}));
  client_.Sql("declare held cursor with hold for select * from generate_series(5, 6)");
  client_.Sql("commit");
  EXPECT_EQ(client_.Sql("fetch c"), Rows{"34000 cursor \"c\" does not exist"});
  EXPECT_EQ(client_.Sql("fetch all from held"), (Rows{"5", "6"}));
  EXPECT_EQ(client_.Sql("close held"), Rows{});
}

TEST_F(SessionTest, ACursorChangesTheRowItIsOn) {
  client_.Sql("create table t(a int, b int); insert into t values (1, 1), (2, 2), (3, 3)");
  client_.Sql("begin; declare c cursor for select * from t for update");
  EXPECT_EQ(client_.Sql("fetch 2 from c"), (Rows{"1|1", "2|2"}));
  EXPECT_EQ(client_.Sql("update t set b = 20 where current of c"), Rows{});
  EXPECT_EQ(client_.Sql("commit; select * from t order by a"), (Rows{"1|1", "2|20", "3|3"}));
}

TEST_F(SessionTest, TemporaryTablesAreTheSessionsOwn) {
  client_.Sql("create table t(a int); insert into t values (1)");
  {
    TestClient other(*engine_);
    EXPECT_EQ(other.Sql("create temporary table t(a int); insert into t values (2), (3)"), Rows{});
    EXPECT_EQ(other.Sql("select a from t order by a"), (Rows{"2", "3"}));
    EXPECT_EQ(other.Sql("select a from public.t"), Rows{"1"});
    EXPECT_EQ(client_.Sql("select a from t"), Rows{"1"});
    other.Sql("discard temp");
    EXPECT_EQ(other.Sql("select a from t"), Rows{"1"});
  }
  EXPECT_EQ(client_.Sql("select count(*) from pg_class where relname = 't'"), Rows{"1"});
}

TEST_F(SessionTest, TemporaryTablesMayEndWithTheTransaction) {
  client_.Sql(
      "begin; create temporary table rows_go(a int) on commit delete rows; "
      "create temporary table all_goes(a int) on commit drop; "
      "insert into rows_go values (1); insert into all_goes values (1)");
  EXPECT_EQ(client_.Sql("select * from rows_go, all_goes"), Rows{"1|1"});
  client_.Sql("commit");
  EXPECT_EQ(client_.Sql("select count(*) from rows_go"), Rows{"0"});
  EXPECT_EQ(client_.Sql("select * from all_goes"),
            Rows{"42P01 relation \"all_goes\" does not exist"});
}

TEST_F(SessionTest, CopyReadsAndWrites) {
  client_.Sql("create table t(a int, b text)");
  client_.set_copy_data("1\tx\n2\t\\N\n");
  EXPECT_EQ(client_.Sql("copy t from stdin"), Rows{});
  EXPECT_EQ(client_.done(), "COPY 2");
  EXPECT_EQ(client_.Sql("copy t to stdout"), (Rows{"1\tx", "2\t\\N"}));
  EXPECT_EQ(client_.Sql("copy (delete from t returning a) to stdout"), (Rows{"1", "2"}));
  EXPECT_EQ(client_.Sql("select count(*) from t"), Rows{"0"});
}

TEST_F(SessionTest, RightsAreThoseOfTheCurrentRole) {
  client_.Sql(
      "create role ann login; create table t(a int, b int); create schema closed; "
      "create table closed.t(a int); grant select (a) on t to ann");
  TestClient ann(*engine_, "ann");
  EXPECT_EQ(ann.Sql("select a from t"), Rows{});
  EXPECT_EQ(ann.Sql("select b from t"), Rows{"42501 permission denied for table t"});
  EXPECT_EQ(ann.Sql("select a from closed.t"), Rows{"42501 permission denied for schema closed"});
  EXPECT_EQ(ann.Sql("explain select a from closed.t"),
            Rows{"42501 permission denied for schema closed"});
  EXPECT_EQ(client_.Sql("set role ann; select current_user, session_user"), Rows{"ann|helios"});
  EXPECT_EQ(client_.Sql("select b from t"), Rows{"42501 permission denied for table t"});
  EXPECT_EQ(client_.Sql("reset role; select current_user"), Rows{"helios"});
}

// Goal: setseed() of one session leaves the random numbers of others alone.
TEST_F(SessionTest, RandomNumbersAreTheSessionsOwn) {
  TestClient other(*engine_);
  const Rows first = client_.Sql("select setseed(0.5); select random()");
  other.Sql("select random()");
  const Rows second = client_.Sql("select random()");
  EXPECT_EQ(client_.Sql("select setseed(0.5); select random()"), first);
  EXPECT_EQ(client_.Sql("select random()"), second);
}

TEST_F(SessionTest, SystemTablesShowTheSession) {
  client_.Sql("prepare p as select 1; begin; declare c cursor for select 2");
  EXPECT_EQ(client_.Sql("select name, from_sql from pg_prepared_statements"), Rows{"p|t"});
  EXPECT_EQ(client_.Sql("select name from pg_cursors"), Rows{"c"});
  EXPECT_EQ(client_.Sql("select state from pg_stat_activity where pid = pg_backend_pid()"),
            Rows{"active"});
}

}  // namespace
}  // namespace helios::compute::test
