#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// Who ends a transaction, and how much an error undoes, under the policies of other dialects.
namespace helios::compute::test {
namespace {

using End = SessionPolicy::ImplicitEnd;
using Scope = SessionPolicy::ErrorScope;

const char* const kDivision = "22012 division by zero";

class SessionPolicyTest : public ::testing::Test {
 protected:
  SessionPolicyTest() { other_.Sql("create table t(a int primary key)"); }

  SessionOptions Options(End end, Scope scope) const {
    return {.user = "helios",
            .database = "helios",
            .policy = {.implicit_end = end, .error_scope = scope}};
  }
  // What is committed.
  std::string Stored() {
    const Rows rows = other_.Sql("select string_agg(a::text, ' ' order by a) from t");
    return rows.front();
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient other_{*engine_};
};

TEST_F(SessionPolicyTest, PostgreSqlTakesATextAsOneAndUndoesAllOfIt) {
  TestClient client(*engine_, Options(End::kMessage, Scope::kTransaction));
  EXPECT_EQ(client.Sql("insert into t values (1); select 1/0"), Rows{kDivision});
  EXPECT_EQ(Stored(), "-");
  client.Sql("begin; insert into t values (1)");
  client.Sql("select 1/0");
  EXPECT_EQ(client.state(), 'E');
  client.Sql("commit");
  EXPECT_EQ(Stored(), "-");
}

TEST_F(SessionPolicyTest, EachStatementIsCommittedByItself) {
  TestClient client(*engine_, Options(End::kStatement, Scope::kStatement));
  EXPECT_EQ(client.Sql("insert into t values (1); insert into t values (2); select 1/0; "
                       "insert into t values (3)"),
            Rows{kDivision});
  EXPECT_EQ(Stored(), "1 2");
  EXPECT_EQ(client.state(), 'I');
  // Prepared statements too, before their message ends.
  const PreparedPtr insert = client.session().Prepare("insert into t values (4)", {}).value();
  PortalPtr portal;
  ASSERT_TRUE(client.session().Bind(insert, {}, &portal).ok());
  EXPECT_EQ(client.Fetch(*portal, 0), Rows{});
  EXPECT_FALSE(portal->is_open());
  EXPECT_EQ(Stored(), "1 2 4");
  client.EndMessage();
}

TEST_F(SessionPolicyTest, AnErrorInABlockUndoesItsStatementAlone) {
  TestClient client(*engine_, Options(End::kStatement, Scope::kStatement));
  client.Sql("begin");
  client.Sql("insert into t values (1)");
  // The first row goes with the second.
  EXPECT_EQ(client.Sql("insert into t values (5), (1)"),
            Rows{"23505 duplicate key value violates unique constraint \"t_pkey\""});
  EXPECT_EQ(client.state(), 'T');
  EXPECT_EQ(client.Sql("select * from t"), Rows{"1"});
  EXPECT_EQ(client.Sql("select nothing"), Rows{"42703 column \"nothing\" does not exist"});
  EXPECT_EQ(client.Sql("selec"), Rows{"42601 syntax error at or near \"selec\""});
  client.Sql("create table u(a int); savepoint s; insert into t values (2)");
  EXPECT_EQ(client.Sql("drop table u; select 1/0"), Rows{kDivision});
  EXPECT_EQ(client.Sql("select count(*) from u"), Rows{"42P01 relation \"u\" does not exist"});
  client.Sql("rollback to s; insert into t values (3)");
  EXPECT_EQ(client.Prepare("", "insert into t values (4), (4)"), Rows{});
  EXPECT_EQ(client.Run(""),
            Rows{"23505 duplicate key value violates unique constraint \"t_pkey\""});
  EXPECT_EQ(client.Sql("commit"), Rows{});
  EXPECT_EQ(client.done(), "COMMIT");
  EXPECT_EQ(Stored(), "1 3");
  EXPECT_EQ(client.Sql("select count(*) from u"), Rows{"0"});
}

TEST_F(SessionPolicyTest, AStatementMayChangeItsTransaction) {
  TestClient client(*engine_, Options(End::kStatement, Scope::kStatement));
  client.Sql("begin");
  EXPECT_EQ(client.Sql("set transaction isolation level repeatable read"), Rows{});
  EXPECT_EQ(client.Sql("show transaction_isolation"), Rows{"repeatable read"});
  EXPECT_EQ(client.Sql("set transaction read only"), Rows{});
  EXPECT_EQ(client.Sql("insert into t values (1)"),
            Rows{"25006 cannot execute INSERT in a read-only transaction"});
  client.Sql("commit");
  EXPECT_EQ(client.Sql("insert into t values (1)"), Rows{});
}

TEST_F(SessionPolicyTest, ATextMayKeepWhatCameBeforeAnError) {
  TestClient client(*engine_, Options(End::kMessage, Scope::kStatement));
  EXPECT_EQ(client.Sql("insert into t values (1); insert into t values (2), (1)"),
            Rows{"23505 duplicate key value violates unique constraint \"t_pkey\""});
  EXPECT_EQ(client.state(), 'I');
  EXPECT_EQ(Stored(), "1");
}

TEST_F(SessionPolicyTest, OnlyCommitAndRollbackEndATransaction) {
  TestClient client(*engine_, Options(End::kCommit, Scope::kStatement));
  EXPECT_EQ(client.state(), 'I');
  client.Sql("insert into t values (1)");
  EXPECT_EQ(client.state(), 'T');
  EXPECT_EQ(Stored(), "-");
  EXPECT_EQ(client.Sql("select 1/0"), Rows{kDivision});
  client.Sql("savepoint s");
  client.Sql("insert into t values (2)");
  client.Sql("rollback to s");
  // It would commit the rows.
  EXPECT_EQ(client.Sql("create database d"),
            Rows{"25001 CREATE DATABASE cannot run inside a transaction block"});
  EXPECT_EQ(client.Sql("commit"), Rows{});
  EXPECT_EQ(client.TakeNotices(), Rows{});
  EXPECT_EQ(client.state(), 'I');
  EXPECT_EQ(Stored(), "1");
  client.Sql("insert into t values (3)");
  client.Sql("rollback");
  EXPECT_EQ(Stored(), "1");
  // Nothing is open any more, so that this one may begin and end transactions of its own.
  EXPECT_EQ(client.Sql("create database d"), Rows{});
  client.Sql("rollback");
}

TEST_F(SessionPolicyTest, ASettingOpensNoTransactionThatOnlyCommitEnds) {
  TestClient client(*engine_, Options(End::kCommit, Scope::kStatement));
  client.Sql("set default_transaction_isolation = 'repeatable read'");
  EXPECT_EQ(client.state(), 'I');
  client.Sql("select * from t");
  EXPECT_EQ(client.state(), 'T');
  other_.Sql("insert into t values (1)");
  EXPECT_EQ(client.Sql("select count(*) from t"), Rows{"0"});
  client.Sql("rollback");
}

TEST_F(SessionPolicyTest, ADialectMayUndoAllOfATransactionThatOnlyCommitEnds) {
  TestClient client(*engine_, Options(End::kCommit, Scope::kTransaction));
  client.Sql("insert into t values (1)");
  EXPECT_EQ(client.Sql("select 1/0"), Rows{kDivision});
  EXPECT_EQ(client.state(), 'E');
  client.Sql("rollback");
  EXPECT_EQ(Stored(), "-");
}

// SET autocommit = 0, and back.
TEST_F(SessionPolicyTest, ThePolicyMayChange) {
  TestClient client(*engine_, Options(End::kStatement, Scope::kStatement));
  client.Sql("insert into t values (1)");
  client.session().SetPolicy({.implicit_end = End::kCommit, .error_scope = Scope::kStatement});
  client.Sql("insert into t values (2)");
  EXPECT_EQ(Stored(), "1");
  client.Sql("commit");
  client.session().SetPolicy({.implicit_end = End::kStatement, .error_scope = Scope::kStatement});
  client.Sql("insert into t values (3)");
  EXPECT_EQ(Stored(), "1 2 3");
}

// As MySQL, unless its client has asked for several.
TEST_F(SessionPolicyTest, ATextMayHaveToBeOneStatement) {
  TestClient client(*engine_, Options(End::kStatement, Scope::kStatement));
  client.session().SetPolicy({.implicit_end = End::kStatement,
                              .error_scope = Scope::kStatement,
                              .takes_several_statements = false});
  EXPECT_EQ(client.Sql("insert into t values (1); delete from t"),
            Rows{"42601 several statements in one text are not allowed"});
  EXPECT_EQ(Stored(), "-");
  EXPECT_EQ(client.Sql("insert into t values (1);"), Rows{});
  EXPECT_EQ(Stored(), "1");
}

TEST_F(SessionPolicyTest, ASessionMayHaveAnIdThatWasGivenBefore) {
  const int32_t process_id = engine_->NewProcessId();
  SessionOptions options = Options(End::kStatement, Scope::kStatement);
  options.process_id = process_id;
  TestClient client(*engine_, options);
  EXPECT_EQ(client.session().process_id(), process_id);
  // It is taken now, and others get their own.
  EXPECT_NE(TestClient(*engine_, options).session().process_id(), process_id);
  EXPECT_NE(TestClient(*engine_).session().process_id(), process_id);
}

}  // namespace
}  // namespace helios::compute::test
