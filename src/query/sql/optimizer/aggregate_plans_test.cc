#include <gtest/gtest.h>

#include "query/sql/test_catalog.h"

namespace helios::sql {
namespace {

class AggregatePlansTest : public ::testing::Test {
 protected:
  AggregatePlansTest() {
    catalog_.Execute(R"(
      CREATE TABLE customer (id int PRIMARY KEY, name text);
      CREATE TABLE line (ord int, no int, customer int REFERENCES customer, amount numeric,
                         PRIMARY KEY (ord, no));
    )");
    catalog_.SetRowCount("customer", 10'000);
    catalog_.SetRowCount("line", 1'000'000);
  }
  size_t CountInPlan(std::string_view part, std::string_view sql) {
    const std::string plan = catalog_.Explain(sql);
    size_t count = 0;
    for (size_t at = plan.find(part); at != std::string::npos; at = plan.find(part, at + 1))
      ++count;
    return count;
  }

  TestCatalog catalog_;
};

TEST_F(AggregatePlansTest, OnlyTheFirstColumnsOfTheKeyMakeRuns) {
  EXPECT_EQ(CountInPlan("GroupAggregate", "SELECT sum(amount) FROM line GROUP BY ord"), 1u);
  EXPECT_EQ(CountInPlan("GroupAggregate", "SELECT sum(amount) FROM line GROUP BY no"), 0u);
  EXPECT_EQ(CountInPlan("GroupAggregate", "SELECT count(*) FROM line GROUP BY ord, customer"), 0u);
  EXPECT_EQ(CountInPlan("GroupAggregate", "SELECT count(*) FROM line GROUP BY ROLLUP (ord)"), 0u);
}

TEST_F(AggregatePlansTest, OneSideIsGroupedBelowAJoin) {
  const auto count_aggregates = [this](std::string_view call) {
    return CountInPlan("Aggregate", fmt::format("SELECT {} FROM customer c LEFT JOIN line l"
                                                " ON l.customer = c.id GROUP BY c.name",
                                                call));
  };
  EXPECT_EQ(count_aggregates("count(l.no)"), 2u);
  // A customer without lines counts once.
  EXPECT_EQ(count_aggregates("count(*)"), 1u);
  EXPECT_EQ(count_aggregates("sum(coalesce(l.amount, 1))"), 1u);
  // It could fail for a line without a customer.
  EXPECT_EQ(count_aggregates("sum(1 / l.amount)"), 1u);
}

TEST_F(AggregatePlansTest, AConstantOfAnotherWidthReachesBothSidesOfAJoin) {
  EXPECT_EQ(CountInPlan("Filter: (customer = ",
                        "SELECT * FROM customer c LEFT JOIN (SELECT customer, sum(amount) FROM line"
                        " GROUP BY 1) l ON l.customer = c.id WHERE c.id = 7::int8"),
            1u);
}

TEST_F(AggregatePlansTest, GroupingSetsAreMadeOfTheFinestGroups) {
  EXPECT_EQ(CountInPlan("Partial", "SELECT sum(amount) FROM line GROUP BY ROLLUP (customer)"), 1u);
  EXPECT_EQ(
      CountInPlan("Partial", "SELECT count(DISTINCT no) FROM line GROUP BY ROLLUP (customer)"), 0u);
}

TEST_F(AggregatePlansTest, AJoinThatTwoAggregatesReadRunsOnce) {
  const auto count_scans = [this](std::string_view first, std::string_view second) {
    constexpr std::string_view kSum =
        "(SELECT sum(amount) FROM line JOIN customer c ON c.id = customer WHERE ";
    return CountInPlan("on line", fmt::format("SELECT {0}{1}), {0}{2})", kSum, first, second));
  };
  EXPECT_EQ(count_scans("name = 'a'", "name = 'a'"), 1u);
  EXPECT_EQ(count_scans("name = 'a'", "name = 'b'"), 2u);
  EXPECT_EQ(count_scans("name = 'a' AND random() < no", "name = 'a' AND random() < no"), 2u);
}

TEST_F(AggregatePlansTest, AWithQueryThatMultipliesRowsIsNotKept) {
  const auto count_readers = [this](std::string_view option, std::string_view condition) {
    return CountInPlan("CTE Scan",
                       fmt::format("WITH pair AS {} (SELECT a.ord FROM line a JOIN line b ON {})"
                                   " SELECT * FROM pair p JOIN pair q USING (ord)",
                                   option, condition));
  };
  EXPECT_EQ(count_readers("", "a.customer = b.customer"), 0u);
  EXPECT_EQ(count_readers("MATERIALIZED", "a.customer = b.customer"), 2u);
  EXPECT_EQ(count_readers("", "a.customer = b.customer AND random() < 2"), 2u);
  EXPECT_EQ(count_readers("", "a.ord = b.ord AND a.no = b.no"), 2u);
}

TEST_F(AggregatePlansTest, AJoinOnAWholeKeyKeepsTheRowsOfTheOtherSide) {
  catalog_.Execute("CREATE TABLE note (ord int, no int)");
  catalog_.SetRowCount("note", 200'000);
  // Had the join few rows, they would build the table that the customers probe.
  EXPECT_EQ(CountInPlan(
                "Hash Cond: (line.customer = c.id)",
                "SELECT * FROM note JOIN line USING (ord, no) JOIN customer c ON c.id = customer"),
            1u);
}

}  // namespace
}  // namespace helios::sql
