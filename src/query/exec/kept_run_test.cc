#include "query/exec/kept_run.h"

#include <gtest/gtest.h>

#include "query/exec/deferred_checks.h"
#include "query/exec/internal/point.h"
#include "query/exec/internal/test_support.h"
#include "query/sql/test_catalog.h"
#include "storage/node/node.h"

namespace helios::exec::test {
namespace {

using PlanPtr = std::shared_ptr<const plan::Plan>;

class KeptRunTest : public ::testing::Test {
 protected:
  KeptRunTest() : memory_("test", 0) {
    node_ = storage::OpenNode({.background_maintenance = false}).value();
    catalog_.Execute(
        "create table p(a int primary key, b text, c int check (c > 0), "
        "d int generated always as (c * 2) stored)");
    catalog_.Execute("create index p_b on p(upper(b)) where c < 100");
  }

  PlanPtr Plan(std::string_view sql) {
    auto plan = catalog_.Plan(sql);
    HELIOS_CHECK(plan.ok());
    HELIOS_CHECK((*plan)->point.has_value());
    return std::move(*plan);
  }

  // In a transaction of its own. A statement that fails leaves nothing.
  Rows Run(const PlanPtr& plan, std::vector<Value> parameters, bool fails = false) {
    const TxnId txn = node_->BeginTransaction(0);
    hidb::WriteSet writes(&memory_);
    DeferredChecks deferred(&memory_);
    const auto lease = node_->AcquireSnapshot().value();
    ExecutionContext context = ContextOf();
    context.storage = node_.get();
    context.txn = txn;
    context.writes = &writes;
    context.snapshot = lease->timestamp();
    context.parameters = std::move(parameters);
    context.memory = &memory_;
    context.settings.text_format.lookup = &catalog_.lookup();
    context.deferred = &deferred;
    context.kept_run = &kept_;
    Rows rows = RunPlan(plan, std::move(context));
    if (fails) writes.RollbackTo(1);
    hidb::CommitRequest request;
    request.txn = txn;
    request.writes = &writes;
    EXPECT_TRUE(node_->Commit(request).ok());
    return rows;
  }
  static Value Int(int32_t value) { return Value::Int4(value); }
  static Value Text(std::string value) { return Value::Text(std::move(value)); }

  MemoryTracker memory_;
  std::unique_ptr<storage::Node> node_;
  sql::TestCatalog catalog_;
  KeptRun kept_;
};

TEST_F(KeptRunTest, EachExecutionHasItsOwnParameters) {
  const PlanPtr insert =
      Plan("insert into p(a, b, c) values ($1, $2::text || '!', $3) returning b, d");
  EXPECT_EQ(Run(insert, {Int(1), Text("one"), Int(5)}), Rows{"one!|10"});
  EXPECT_EQ(Run(insert, {Int(2), Text("a text that is not short"), Int(200)}),
            Rows{"a text that is not short!|400"});
  EXPECT_EQ(Run(insert, {Int(3), Value::Null({type_oid::kText}), Int(7)}), Rows{"-|14"});
  EXPECT_EQ(Run(insert, {Int(2), Text("x"), Int(1)}, /*fails=*/true)[0].substr(0, 5), "23505");
  EXPECT_EQ(Run(insert, {Int(4), Text("x"), Int(0)}, /*fails=*/true)[0].substr(0, 5), "23514");
  EXPECT_EQ(Run(insert, {Int(4), Text("four"), Int(1)}), Rows{"four!|2"});

  const PlanPtr select = Plan("select upper(b), c + $2 from p where a = $1 and c < 100");
  EXPECT_EQ(Run(select, {Int(1), Int(1)}), Rows{"ONE!|6"});
  EXPECT_EQ(Run(select, {Int(2), Int(1)}), Rows{});
  EXPECT_EQ(Run(select, {Value::Null({type_oid::kInt4}), Int(1)}), Rows{});
  EXPECT_EQ(Run(select, {Int(4), Int(10)}), Rows{"FOUR!|11"});

  const PlanPtr update = Plan(
      "update p set c = case when b like $2 then c + 1 else c end, b = b || $3::text where a = $1 "
      "returning b, c, d");
  EXPECT_EQ(Run(update, {Int(1), Text("one%"), Text("?")}), Rows{"one!?|6|12"});
  EXPECT_EQ(Run(update, {Int(4), Text("one%"), Text("#")}), Rows{"four!#|1|2"});
  EXPECT_EQ(Run(update, {Int(9), Text("one%"), Text("#")}), Rows{});
  EXPECT_EQ(Run(update, {Int(1), Text("one%"), Text("")}), Rows{"one!?|7|14"});

  const PlanPtr lock = Plan("select c * 2, b from p where a = $1 for update");
  EXPECT_EQ(Run(lock, {Int(1)}), Rows{"14|one!?"});
  EXPECT_EQ(Run(lock, {Int(4)}), Rows{"2|four!#"});

  const PlanPtr remove = Plan("delete from p where a = $1 returning a, b");
  EXPECT_EQ(Run(remove, {Int(1)}), Rows{"1|one!?"});
  EXPECT_EQ(Run(remove, {Int(1)}), Rows{});
  EXPECT_EQ(Run(remove, {Int(3)}), Rows{"3|-"});
  EXPECT_EQ(Run(select, {Int(4), Int(10)}), Rows{"FOUR!#|11"});
}

TEST_F(KeptRunTest, IsForOnePlan) {
  const PlanPtr insert = Plan("insert into p(a, b, c) values ($1, 'x', 1)");
  EXPECT_EQ(kept_.Take(*insert), nullptr);
  Run(insert, {Int(1)});
  const PlanPtr other = Plan("insert into p(a, b, c) values ($1, 'x', 1)");
  EXPECT_EQ(kept_.Take(*other), nullptr);
  Run(insert, {Int(2)});
  std::unique_ptr<PointRun> run = kept_.Take(*insert);
  ASSERT_NE(run, nullptr);
  // Who begins while it is in use does without.
  EXPECT_EQ(kept_.Take(*insert), nullptr);
  Run(insert, {Int(3)});
  kept_.Put(std::move(run));
  EXPECT_EQ(Run(Plan("select a from p where a = 3"), {}), Rows{"3"});
}

}  // namespace
}  // namespace helios::exec::test
