#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// PREPARE TRANSACTION and its kin, over a node in memory that outlives the engine.
namespace helios::compute::test {
namespace {

class PreparedTransactionsTest : public ::testing::Test {
 protected:
  PreparedTransactionsTest() {
    EXPECT_TRUE(settings_->Replace({{"max_prepared_transactions", "5"}}, {}).ok());
    Restart();
    client_->Sql("create table t(a int primary key)");
  }
  void Restart() {
    client_.reset();
    engine_.reset();
    engine_ = CreateEngine(
                  {.storage = node_.get(), .library = &PostgreSqlLibrary(), .settings = settings_})
                  .value();
    client_ = std::make_unique<TestClient>(*engine_);
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::shared_ptr<ServerSettings> settings_ = std::make_shared<ServerSettings>();
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<TestClient> client_;
};

TEST_F(PreparedTransactionsTest, OutliveTheirEngine) {
  client_->Sql("begin; insert into t values (1); select pg_advisory_xact_lock(7)");
  EXPECT_EQ(client_->Sql("prepare transaction 'g'"), Rows{});
  EXPECT_EQ(client_->done(), "PREPARE TRANSACTION");
  EXPECT_EQ(client_->state(), 'I');
  Restart();
  EXPECT_EQ(client_->Sql("select gid, owner, database from pg_prepared_xacts"),
            Rows{"g|helios|helios"});
  EXPECT_EQ(client_->Sql("select count(*) from t"), Rows{"0"});
  EXPECT_EQ(client_->Sql("select pg_try_advisory_lock(7)"), Rows{"f"});
  EXPECT_EQ(client_->Sql("commit prepared 'g'"), Rows{});
  EXPECT_EQ(client_->Sql("select a, pg_try_advisory_lock(7) from t"), Rows{"1|t"});
  EXPECT_EQ(client_->Sql("commit prepared 'g'"),
            Rows{"42704 prepared transaction with identifier \"g\" does not exist"});
}

TEST_F(PreparedTransactionsTest, AreRefusedWithChangesOfTheSchema) {
  for (const char* statement : {"create table u(a int)", "alter table t add b int", "truncate t"}) {
    client_->Sql("begin");
    EXPECT_EQ(client_->Sql(statement), Rows{});
    EXPECT_EQ(client_->Sql("prepare transaction 'g'"),
              Rows{"0A000 cannot PREPARE a transaction that has changed the schema, or truncated a "
                   "table"});
    EXPECT_EQ(client_->state(), 'I');
  }
  EXPECT_EQ(client_->Sql("select count(*) from pg_prepared_xacts"), Rows{"0"});
}

TEST_F(PreparedTransactionsTest, AreRefusedUnlessTheServerAllowsThem) {
  ASSERT_TRUE(settings_->Replace({}, {}).ok());
  client_->Sql("begin");
  EXPECT_EQ(client_->Sql("prepare transaction 'g'"),
            Rows{"55000 prepared transactions are disabled"});
}

}  // namespace
}  // namespace helios::compute::test
