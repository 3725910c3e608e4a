#include <gtest/gtest.h>

#include "common/sys/thread.h"
#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// Transactions of sessions over a node in memory. Two clients take turns on one thread, so that
// neither may wait for a lock.
namespace helios::compute::test {
namespace {

class TransactionTest : public ::testing::Test {
 protected:
  TransactionTest() { client_.Sql("create table t(a int primary key, b int)"); }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient client_{*engine_};
  TestClient other_{*engine_};
};

TEST_F(TransactionTest, HasThreeStates) {
  EXPECT_EQ(client_.state(), 'I');
  client_.Sql("begin");
  EXPECT_EQ(client_.state(), 'T');
  EXPECT_EQ(client_.Sql("select 1/0"), Rows{"22012 division by zero"});
  EXPECT_EQ(client_.state(), 'E');
  EXPECT_EQ(client_.Sql("select 1"),
            Rows{"25P02 current transaction is aborted, commands ignored until end of transaction "
                 "block"});
  EXPECT_EQ(client_.Sql("commit"), Rows{});
  EXPECT_EQ(client_.done(), "ROLLBACK");
  EXPECT_EQ(client_.state(), 'I');
}

TEST_F(TransactionTest, TellsOfBlocksThatAreNotThere) {
  client_.Sql("commit");
  client_.Sql("rollback");
  EXPECT_EQ(client_.TakeNotices(),
            (Rows{"there is no transaction in progress", "there is no transaction in progress"}));
  client_.Sql("begin; begin");
  EXPECT_EQ(client_.TakeNotices(), Rows{"there is already a transaction in progress"});
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql("commit and chain"),
            Rows{"25P01 COMMIT AND CHAIN can only be used in transaction blocks"});
  EXPECT_EQ(client_.Sql("savepoint s"),
            Rows{"25P01 SAVEPOINT can only be used in transaction blocks"});
}

TEST_F(TransactionTest, OneSimpleQueryIsOneTransaction) {
  EXPECT_EQ(client_.Sql("insert into t values (1, 1); select 1/0"), Rows{"22012 division by zero"});
  EXPECT_EQ(client_.Sql("select count(*) from t"), Rows{"0"});
  // A COMMIT between its statements ends what they have done so far.
  client_.Sql("insert into t values (1, 1); commit; insert into t values (2, 2); select 1/0");
  EXPECT_EQ(client_.Sql("select a from t"), Rows{"1"});
}

TEST_F(TransactionTest, AnalyzeCommitsNothingThatCameBefore) {
  client_.Sql(
      "create table noted(a int);"
      "create function note() returns int language plpgsql as "
      "'begin insert into noted values (1); analyze; return 1 / 0; end'");
  EXPECT_EQ(client_.Sql("select note()"), Rows{"22012 division by zero"});
  EXPECT_EQ(client_.Sql("insert into noted values (1); analyze; select 1 / 0"),
            Rows{"22012 division by zero"});
  EXPECT_EQ(client_.Sql("select count(*) from noted"), Rows{"0"});
}

TEST_F(TransactionTest, OthersSeeItWhenItHasCommitted) {
  client_.Sql("begin; insert into t values (1, 1)");
  EXPECT_EQ(client_.Sql("select a from t"), Rows{"1"});
  EXPECT_EQ(other_.Sql("select a from t"), Rows{});
  client_.Sql("commit");
  EXPECT_EQ(other_.Sql("select a from t"), Rows{"1"});
}

TEST_F(TransactionTest, SavepointsTakeBackWhatFollowed) {
  client_.Sql(
      "begin; insert into t values (1, 1); savepoint s; insert into t values (2, 2); "
      "savepoint inner_one; insert into t values (3, 3)");
  EXPECT_EQ(client_.Sql("rollback to s; select a from t"), Rows{"1"});
  // It stays; those after it are gone.
  EXPECT_EQ(client_.Sql("rollback to inner_one"),
            Rows{"3B001 savepoint \"inner_one\" does not exist"});
  EXPECT_EQ(client_.state(), 'E');
  EXPECT_EQ(client_.Sql("rollback to s"), Rows{});
  EXPECT_EQ(client_.state(), 'T');
  EXPECT_EQ(client_.Sql("insert into t values (4, 4); release s"), Rows{});
  EXPECT_EQ(client_.Sql("commit; select a from t order by a"), (Rows{"1", "4"}));
}

TEST_F(TransactionTest, SavepointsTakeBackSettingsRolesAndCursors) {
  client_.Sql("create role ann");
  client_.Sql(
      "begin; set local work_mem = '1MB'; declare outer_one cursor for select 1; "
      "savepoint s; set work_mem = '2MB'; set role ann; "
      "declare inner_one cursor for select 2");
  EXPECT_EQ(client_.Sql("select current_user; show work_mem"), (Rows{"ann", "2MB"}));
  client_.Sql("rollback to s");
  EXPECT_EQ(client_.Sql("select current_user; show work_mem"), (Rows{"helios", "1MB"}));
  EXPECT_EQ(client_.Sql("fetch outer_one"), Rows{"1"});
  EXPECT_EQ(client_.Sql("fetch inner_one"), Rows{"34000 cursor \"inner_one\" does not exist"});
  client_.Sql("rollback");
}

TEST_F(TransactionTest, DdlIsPartOfIt) {
  client_.Sql(
      "begin; create table u(a int); insert into u values (1); alter table t add c int; "
      "create index t_b on t(b)");
  EXPECT_EQ(client_.Sql("select a from u; select count(c) from t"), (Rows{"1", "0"}));
  EXPECT_EQ(other_.Sql("select a from u"), Rows{"42P01 relation \"u\" does not exist"});
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql("select a from u"), Rows{"42P01 relation \"u\" does not exist"});
  EXPECT_EQ(client_.Sql("select c from t"), Rows{"42703 column \"c\" does not exist"});
  client_.Sql(
      "begin; create table u(a int); savepoint s; drop table u; create table v(a int); "
      "rollback to s; insert into u values (2); commit");
  EXPECT_EQ(other_.Sql("select a from u"), Rows{"2"});
  EXPECT_EQ(other_.Sql("select a from v"), Rows{"42P01 relation \"v\" does not exist"});
}

TEST_F(TransactionTest, DdlOfTwoSessionsMeets) {
  client_.Sql("begin; create table mine(a int)");
  other_.Sql("create table theirs(a int)");
  // Its own catalog goes on from what was committed since.
  EXPECT_EQ(client_.Sql("insert into theirs values (1); insert into mine select a from theirs"),
            Rows{});
  EXPECT_EQ(client_.Sql("commit"), Rows{});
  EXPECT_EQ(other_.Sql("select a from mine"), Rows{"1"});
}

TEST_F(TransactionTest, SetLocalEndsWithIt) {
  client_.Sql("set work_mem = '1MB'");
  client_.Sql("begin; set local work_mem = '2MB'");
  EXPECT_EQ(client_.Sql("show work_mem"), Rows{"2MB"});
  client_.Sql("commit");
  EXPECT_EQ(client_.Sql("show work_mem"), Rows{"1MB"});
  client_.Sql("begin; set work_mem = '3MB'; rollback");
  EXPECT_EQ(client_.Sql("show work_mem"), Rows{"1MB"});
  client_.Sql("begin; set work_mem = '3MB'; set local work_mem = '4MB'; commit");
  EXPECT_EQ(client_.Sql("show work_mem"), Rows{"3MB"});
  client_.Sql("set local work_mem = '5MB'");
  EXPECT_EQ(client_.TakeNotices(), Rows{"SET LOCAL can only be used in transaction blocks"});
  EXPECT_EQ(client_.Sql("show work_mem"), Rows{"3MB"});
}

TEST_F(TransactionTest, SeveralStatementsInOneTextObeySetTransaction) {
  EXPECT_EQ(client_.Sql("set transaction read only; insert into t values (1, 1)"),
            Rows{"25006 cannot execute INSERT in a read-only transaction"});
  EXPECT_EQ(client_.Sql("set transaction isolation level serializable; show transaction_isolation"),
            Rows{"serializable"});
  EXPECT_EQ(client_.Sql("show transaction_isolation"), Rows{"read committed"});
  client_.Sql("set default_transaction_isolation = 'repeatable read'");
  EXPECT_EQ(client_.Sql("set local work_mem = '2MB'; show transaction_isolation"),
            Rows{"repeatable read"});
  EXPECT_EQ(client_.Sql("set transaction isolation level serializable; begin; "
                        "show transaction_isolation; commit"),
            Rows{"serializable"});
  EXPECT_EQ(client_.TakeNotices(), Rows{});
}

TEST_F(TransactionTest, SeveralStatementsInOneTextTakeLocksCursorsAndDeferredConstraints) {
  client_.Sql("create table u(a int references t deferrable)");
  EXPECT_EQ(client_.Sql("set constraints all deferred; insert into u values (1); "
                        "insert into t values (1, 1)"),
            Rows{});
  EXPECT_EQ(client_.Sql("lock table t; declare c cursor for select a from u; fetch all from c"),
            Rows{"1"});
  EXPECT_EQ(client_.TakeNotices(), Rows{});
  // All of it ends with the text.
  EXPECT_EQ(other_.Sql("lock table t nowait; select a from t"), Rows{"1"});
  EXPECT_EQ(client_.Sql("fetch all from c"), Rows{"34000 cursor \"c\" does not exist"});
  EXPECT_EQ(client_.Sql("lock table t"),
            Rows{"25P01 LOCK TABLE can only be used in transaction blocks"});
  EXPECT_EQ(client_.Sql("lock table t; savepoint s"),
            Rows{"25P01 SAVEPOINT can only be used in transaction blocks"});
}

TEST_F(TransactionTest, IsolationLevelsHaveOneNameEverywhere) {
  for (const std::string level :
       {"read uncommitted", "read committed", "repeatable read", "serializable"}) {
    const std::string show = "; show transaction_isolation; rollback";
    EXPECT_EQ(client_.Sql("begin isolation level " + level + show), Rows{level});
    EXPECT_EQ(client_.Sql("begin; set transaction isolation level " + level + show), Rows{level});
    EXPECT_EQ(client_.Sql("begin; set transaction_isolation = '" + level + "'" + show),
              Rows{level});
    EXPECT_EQ(client_.Sql("set session characteristics as transaction isolation level " + level),
              Rows{});
    EXPECT_EQ(
        client_.Sql("show default_transaction_isolation; show transaction_isolation; begin" + show),
        (Rows{level, level, level}));
    client_.Sql("reset default_transaction_isolation");
    EXPECT_EQ(client_.Sql("begin isolation level " + level + "; commit and chain" + show),
              Rows{level});
  }
  EXPECT_EQ(client_.Sql("set transaction_isolation = 'chaos'"),
            Rows{"22023 invalid value for parameter \"transaction_isolation\": \"chaos\""});
}

TEST_F(TransactionTest, AChainTakesTheModesAlong) {
  client_.Sql("begin read only, deferrable, isolation level serializable");
  for (const std::string end : {"commit", "rollback"}) {
    EXPECT_EQ(client_.Sql(end + " and chain; show transaction_isolation; "
                                "show transaction_read_only; show transaction_deferrable"),
              (Rows{"serializable", "on", "on"}));
  }
  client_.Sql("rollback");
  EXPECT_EQ(client_.state(), 'I');
}

TEST_F(TransactionTest, IsolationDecidesWhatItSees) {
  client_.Sql("insert into t values (1, 1)");
  client_.Sql("begin; select * from t");
  other_.Sql("update t set b = b + 1");
  EXPECT_EQ(client_.Sql("update t set b = b * 10 returning b"), Rows{"20"});
  client_.Sql("commit");
  client_.Sql("begin isolation level repeatable read; select * from t");
  other_.Sql("update t set b = b + 1");
  EXPECT_EQ(client_.Sql("select b from t"), Rows{"20"});
  EXPECT_EQ(client_.Sql("update t set b = b * 10"),
            Rows{"40001 could not serialize access due to concurrent update"});
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql("select b from t"), Rows{"21"});
}

// Also where the statement that writes stands inside another.
TEST_F(TransactionTest, ReadOnlyHoldsForEveryWayToWrite) {
  client_.Sql(
      "insert into t values (1, 1); create temporary table own(a int) on commit delete rows");
  const auto refused = [](std::string_view what) {
    return Rows{fmt::format("25006 cannot execute {} in a read-only transaction", what)};
  };
  const std::string begin = "begin read only; ";
  EXPECT_EQ(client_.Sql(begin + "insert into t values (2, 2)"), refused("INSERT"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql(begin + "select * from t for update"), refused("SELECT FOR UPDATE"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql(begin + "create table u(a int)"), refused("CREATE TABLE"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql(begin + "explain analyze delete from t"), refused("DELETE"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql(begin + "copy (delete from t returning a) to stdout"), refused("DELETE"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql("begin; set transaction_read_only = yes; delete from t"),
            refused("DELETE"));
  client_.Sql("rollback");
  EXPECT_EQ(client_.Sql(begin + "select a from t; commit"), Rows{"1"});
  EXPECT_EQ(client_.state(), 'I');
}

TEST_F(TransactionTest, NotificationsComeWithTheCommit) {
  other_.Sql("listen news");
  client_.Sql("begin; notify news, 'lost'; rollback; begin; notify news, 'found'");
  EXPECT_TRUE(other_.session().TakeNotifications().empty());
  client_.Sql("commit");
  const std::vector<Notification> notifications = other_.session().TakeNotifications();
  ASSERT_EQ(notifications.size(), 1u);
  EXPECT_EQ(notifications[0].payload, "found");
  EXPECT_EQ(notifications[0].sender_pid, client_.session().process_id());
  EXPECT_EQ(other_.Sql("select pg_listening_channels()"), Rows{"news"});
  other_.Sql("unlisten *");
  client_.Sql("notify news");
  EXPECT_TRUE(other_.session().TakeNotifications().empty());
}

TEST_F(TransactionTest, DeferredConstraintsWaitForIt) {
  client_.Sql("create table child(a int references t deferrable initially deferred)");
  client_.Sql("begin; insert into child values (1); insert into t values (1, 1); commit");
  EXPECT_EQ(client_.Sql("select a from child"), Rows{"1"});
  client_.Sql("begin; insert into child values (2)");
  EXPECT_EQ(client_.Sql("commit"),
            Rows{"23503 insert or update on table \"child\" violates foreign key constraint "
                 "\"child_a_fkey\""});
  EXPECT_EQ(client_.state(), 'I');
  EXPECT_EQ(client_.Sql("begin; insert into child values (2); set constraints all immediate"),
            Rows{"23503 insert or update on table \"child\" violates foreign key constraint "
                 "\"child_a_fkey\""});
}

// An index has no entries for snapshots that are older than it.
TEST_F(TransactionTest, AnAdoptedSnapshotNeedsPlansOfItsOwn) {
  client_.Sql("create table u(a int primary key, b int, c int)");
  client_.Sql("insert into u select i, i % 10, -i from generate_series(1, 5000) i");
  other_.Sql("begin isolation level repeatable read");
  const Rows name = other_.Sql("select pg_export_snapshot()");
  ASSERT_EQ(name.size(), 1u);
  EXPECT_EQ(client_.Sql("create index on u(b, c)"), Rows{});
  const std::string text = "select a from u where b = 7 order by c limit 2";
  const Rows expected = {"4997", "4987"};
  EXPECT_EQ(client_.Prepare("kept", text), Rows{});
  EXPECT_EQ(client_.Run("kept"), expected);
  for (int round = 0; round < 3; ++round) EXPECT_EQ(client_.Sql(text), expected);
  client_.Sql("begin isolation level repeatable read");
  EXPECT_EQ(client_.Sql("set transaction snapshot '" + name[0] + "'"), Rows{});
  EXPECT_EQ(client_.Sql(text), expected);
  EXPECT_EQ(client_.Run("kept"), expected);
  client_.Sql("commit");
  EXPECT_EQ(client_.Sql(text), expected);
}

TEST_F(TransactionTest, AdvisoryLocksEndWithIt) {
  client_.Sql(
      "begin; select pg_advisory_xact_lock(7); savepoint s; select pg_advisory_xact_lock(8)");
  EXPECT_EQ(other_.Sql("select pg_try_advisory_lock(7), pg_try_advisory_lock(8)"), Rows{"f|f"});
  client_.Sql("rollback to s");
  EXPECT_EQ(other_.Sql("select pg_try_advisory_lock(7), pg_try_advisory_lock(8)"), Rows{"f|t"});
  client_.Sql("commit");
  EXPECT_EQ(other_.Sql("select pg_try_advisory_lock(7)"), Rows{"t"});
}

// Members of a group collect garbage each for itself, and the filling begins by deleting versions
// that all of them have.
TEST_F(TransactionTest, NothingOfAnIndexIsCollectedBeforeItIsFilled) {
  client_.Sql("begin; insert into t values (1, 1)");
  TestClient builder(*engine_);
  sys::Thread building("index", [&builder] {
    EXPECT_EQ(builder.Sql("create index concurrently t_b on t(b)"), Rows{});
  });
  while (other_.Sql("select to_regclass('t_b')") != Rows{"t_b"}) {
  }
  EXPECT_GT(node_->GetMetrics().active_snapshots, 0u);
  client_.Sql("commit");
  building.Join();
}

}  // namespace
}  // namespace helios::compute::test
