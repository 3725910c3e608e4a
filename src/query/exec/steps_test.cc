// Parts of plans that run where the rows lie: the answers are those of plans that run here.

#include <gtest/gtest.h>

#include "query/exec/internal/test_support.h"
#include "query/exec/step_executor.h"
#include "query/exec/worker_pool.h"
#include "query/sql/test_catalog.h"
#include "storage/node/node.h"
#include "storage_api/local_transport.h"

namespace helios::exec::test {
namespace {

class StepsTest : public ::testing::Test {
 protected:
  StepsTest() {
    node_ = storage::OpenNode({.background_maintenance = false, .steps = &steps_}).value();
    bytes_ = hidb::StorageThroughBytes(*node_, &memory_).value();
    catalog_.Execute("create type mood as enum ('sad', 'fine')");
    for (const char* place : {"", " tablespace g1"}) {
      catalog_.Execute(
          fmt::format("create table {} (a int primary key, k int, n numeric, f float8, "
                      "s text, m mood){}",
                      *place == '\0' ? "here" : "there", place));
    }
    for (const char* table : {"here", "there"}) {
      const Rows none =
          Run(fmt::format("insert into {} select g, g % 7, g / 4.0, g / 8.0, case when g % 5 > 0 "
                          "then 'name ' || g % "
                          "11 end, case g % 2 when 0 then 'sad'::mood else 'fine' end from "
                          "generate_series(1, {}) g",
                          table, kRowCount));
      EXPECT_EQ(none, Rows{});
    }
  }

  // `T` in the statement is the table.
  static std::string About(std::string_view table, std::string sql) {
    for (size_t at = sql.find('T'); at != std::string::npos; at = sql.find('T', at)) {
      sql.replace(at, 1, table);
    }
    return sql;
  }

  Rows Run(const std::string& sql) {
    auto plan = catalog_.Plan(sql);
    if (!plan.ok()) return {"plan: " + plan.status().ToString()};
    hidb::WriteSet writes(&memory_);
    hidb::StorageService& storage = storage_ == nullptr ? *node_ : *storage_;
    const TxnId txn = storage.BeginTransaction(0);
    ExecutionContext context = ContextOf(mode_);
    const auto lease = storage.AcquireSnapshot().value();
    context.storage = &storage;
    context.txn = txn;
    context.writes = &writes;
    context.snapshot = lease->timestamp();
    context.memory = &memory_;
    context.parameters = parameters_;
    context.settings.text_format.lookup = &catalog_.lookup();
    const Rows rows = RunPlan(std::move(*plan), std::move(context));
    hidb::CommitRequest commit;
    commit.txn = txn;
    commit.writes = &writes;
    EXPECT_TRUE(storage.Commit(commit).ok());
    return rows;
  }

  // The statement runs in a data group, and answers as one that does not.
  void ExpectSame(const std::string& sql) {
    const std::string remote = About("there", sql);
    EXPECT_NE(catalog_.Explain(remote).find("Gather"), std::string::npos) << sql;
    const Rows wanted = Run(About("here", sql));
    EXPECT_EQ(Run(remote), wanted) << sql;
    storage_ = bytes_.get();
    EXPECT_EQ(Run(remote), wanted) << "through bytes: " << sql;
    storage_ = nullptr;
  }

  static constexpr int kRowCount = 5000;

  MemoryTracker memory_{"test", 0};
  WorkerPool workers_{2};
  MemorySpillArea spill_;
  StepExecutor steps_{{.workers = &workers_, .spill = &spill_}};
  std::unique_ptr<storage::Node> node_;
  std::unique_ptr<hidb::StorageService> bytes_;
  hidb::StorageService* storage_ = nullptr;  // Null: the node.
  sql::TestCatalog catalog_;
  std::vector<Value> parameters_;
  Mode mode_;
};

TEST_F(StepsTest, AggregatesAnswerAsHere) {
  for (const char* sql : {
           "select count(*), sum(k), avg(n), min(s), max(m)::text, avg(f) from T",
           "select count(*), sum(k), max(s) from T where a < 0",
           "select k, count(*), sum(n), count(distinct s) from T group by k order by k",
           "select k, m::text, string_agg(s, ',' order by a) from T where a < 50 group by k, m "
           "order by k, m",
           "select k, sum(a) filter (where s is null) from T group by k having sum(a) > 100 "
           "order by k",
           "select k, m::text, count(*), grouping(k, m) from T group by rollup (k, m) order by k, "
           "m, 4",
           "select k, m::text from (select distinct k, m from T) x order by k, m",
           "select percentile_cont(0.5) within group (order by f), stddev(n) from T",
           "select array_agg(a order by n desc) from T where a % 500 = 0",
           "select min(a), max(a), count(a) from T",
       }) {
    ExpectSame(sql);
  }
}

TEST_F(StepsTest, FirstRowsAnswerAsHere) {
  for (const char* sql : {
           "select a, s from T order by n desc limit 5",
           "select a, n * 2 from T where k = 3 order by s, a limit 7 offset 3",
           "select k, count(*) from T group by k order by count(*) desc, k limit 2",
           "select count(*) from (select a from T order by f limit 100) first",
       }) {
    ExpectSame(sql);
  }
}

TEST_F(StepsTest, JoinsAnswerAsHere) {
  for (const char* sql : {
           "select count(*), sum(y.n) from T x join T y on x.a = y.k",
           "select x.k, count(y.a), max(y.s) from T x left join T y on x.a = y.a + 4990 and y.f > "
           "1 "
           "group by x.k order by x.k",
           "select count(*) from T x full join T y on x.a = y.a + 10",
           "select count(*) from T x where exists (select from T y where y.k = x.a)",
           "select count(*) from T x where not exists (select from T y where y.a = x.a + 10)",
           "select count(*) from T x where x.a not in (select y.k from T y)",
           "select x.k, count(*) from T x join (select k, max(a) most from T group by k) y "
           "on x.a = y.most group by x.k order by x.k",
           "select x.a, y.s, z.n from T x join T y on x.a = y.a join T z on y.a = z.a "
           "order by x.n desc, x.a limit 4",
       }) {
    ExpectSame(sql);
  }
}

TEST_F(StepsTest, ParametersAndOuterRowsGoAlong) {
  parameters_ = {Value::Int4(3)};
  catalog_.parameter_types = {type_oid::kInt4};
  ExpectSame("select sum(a + $1) from T where k > $1");
  parameters_.clear();
  catalog_.parameter_types.clear();
  const std::string sql =
      "select o.a, (select count(*) from T where f < o.f and o.a % 2 = 0) from here o "
      "where o.a < 6 order by 1";
  EXPECT_EQ(Run(About("there", sql)), Run(About("here", sql)));
}

TEST_F(StepsTest, ManyRowsAndLittleMemoryMakeNoDifference) {
  for (const Mode& mode : AllModes()) {
    mode_ = mode;
    ExpectSame("select a % 1000, count(*), min(s) from T group by 1 order by 1");
  }
}

TEST_F(StepsTest, ErrorsAreThoseOfHere) {
  ExpectSame("select sum(1 / (a - 17)) from T");
  ExpectSame("select count(*) from (select a from T order by f limit -1) first");
}

// What nobody else can evaluate is done to the rows that come.
TEST_F(StepsTest, WhatStorageCannotDoIsDoneHere) {
  const std::unique_ptr<storage::Node> plain =
      storage::OpenNode({.background_maintenance = false}).value();
  hidb::ScanRequest request;
  expr::EvalContext settings;
  settings.memory = &memory_;
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = 1;
  request.table = std::move(table);
  request.context = &settings;
  auto steps = std::make_shared<hidb::ScanSteps>();
  hidb::AggregateStep::Call count;
  count.function = Aggregate("count", {});
  count.type = {oid::kInt8};
  count.physical = PhysicalType::kInt64;
  steps->list.push_back(hidb::AggregateStep{.calls = {count}});
  request.steps = steps;
  request.any_order = true;
  EXPECT_EQ(plain->Scan(request).value(), nullptr);
  // Over no rows it has an answer all the same.
  const auto rows = steps_.Run(*plain, request, /*groups=*/nullptr).value();
  Chunk chunk;
  ASSERT_TRUE(rows->Next(&chunk).ok());
  ASSERT_EQ(chunk.row_count(), 1u);
  EXPECT_EQ(chunk.column(0).At<int64_t>(0), 0);
}

}  // namespace
}  // namespace helios::exec::test
