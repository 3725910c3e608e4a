#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

// Several databases of one engine, over a node in memory.
namespace helios::compute::test {
namespace {

class DatabaseTest : public ::testing::Test {
 protected:
  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
};

TEST_F(DatabaseTest, EachHasTablesOfItsOwn) {
  const auto engine =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient first(*engine);
  EXPECT_EQ(first.Sql("create database other"), Rows{});
  EXPECT_EQ(first.done(), "CREATE DATABASE");
  TestClient second(*engine, "helios", "other");
  first.Sql("create table t as select 1 as a");
  EXPECT_EQ(second.Sql("select * from t"), Rows{"42P01 relation \"t\" does not exist"});
  second.Sql("create table t as select 2 as a");
  EXPECT_EQ(first.Sql("select a, current_database() from t"), Rows{"1|helios"});
  EXPECT_EQ(second.Sql("select a, current_database() from t"), Rows{"2|other"});
  // A role is there for both at once.
  first.Sql("create role worker");
  EXPECT_EQ(second.Sql("alter table t owner to worker"), Rows{});
  EXPECT_EQ(first.Sql("drop role worker"),
            Rows{"2BP01 role \"worker\" cannot be dropped because some objects depend on it"});
}

TEST_F(DatabaseTest, ACopyHasTheRowsAndStaysWhenTheEngineIsNew) {
  {
    const auto engine =
        CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
    TestClient client(*engine);
    client.Sql("create table t (id serial primary key, v text unique)");
    client.Sql("insert into t (v) values ('x'), ('y')");
    EXPECT_EQ(client.Sql("create database twin template helios"), Rows{});
    EXPECT_EQ(client.Sql("create database gone template helios"), Rows{});
    EXPECT_EQ(client.Sql("drop database gone"), Rows{});
    client.Sql("delete from t");
  }
  const auto engine =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient twin(*engine, "helios", "twin");
  EXPECT_EQ(twin.Sql("select * from t order by id"), (Rows{"1|x", "2|y"}));
  EXPECT_EQ(twin.Sql("insert into t (v) values ('z') returning id"), Rows{"3"});
  EXPECT_EQ(twin.Sql("select datname from pg_database order by 1"),
            (Rows{"helios", "postgres", "template0", "template1", "twin"}));
}

// Nothing of a message may be committed by a statement that others surround.
TEST_F(DatabaseTest, StatementsBeforeInTheMessageAreNotCommitted) {
  const auto engine =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient client(*engine);
  EXPECT_EQ(client.Sql("create table t (a int); create database other"),
            Rows{"25001 CREATE DATABASE cannot run inside a transaction block"});
  EXPECT_EQ(client.Sql("select * from t"), Rows{"42P01 relation \"t\" does not exist"});
}

// The records of a release that knew one database.
TEST_F(DatabaseTest, ADirectoryWithOneDatabaseGetsTheOthers) {
  hidb::CommitRequest request;
  request.txn = node_->BeginTransaction(0);
  const auto add = [&request](std::string oid, std::string record) {
    request.catalog.push_back({std::move(oid), std::move(record)});
  };
  add("10", R"({"kind":"role","oid":10,"name":"helios","superuser":true,"can_login":true})");
  add("11", R"({"kind":"schema","oid":11,"name":"pg_catalog","owner":10})");
  add("2200", R"({"kind":"schema","oid":2200,"name":"public","owner":10})");
  add("16000", R"({"kind":"database","oid":16000,"name":"helios","owner":10,)"
               R"("settings":{"all/work_mem":"5MB","lock_timeout":"3s","limit/connections":"7"}})");
  ASSERT_TRUE(node_->Commit(request).ok());
  for (int start = 0; start < 2; ++start) {
    const auto engine =
        CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
    TestClient old(*engine), added(*engine, "helios", "postgres");
    EXPECT_EQ(old.Sql("select datname, datconnlimit from pg_database order by 1"),
              (Rows{"helios|7", "postgres|-1", "template0|-1", "template1|-1"}));
    EXPECT_EQ(old.Sql("show work_mem; show lock_timeout"), (Rows{"5MB", "3s"}));
    EXPECT_EQ(added.Sql("show work_mem; show lock_timeout"), (Rows{"5MB", "0"}));
  }
}

}  // namespace
}  // namespace helios::compute::test
