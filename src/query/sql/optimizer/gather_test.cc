// Which parts of a plan run in data groups.

#include <gtest/gtest.h>

#include "query/sql/test_catalog.h"

namespace helios::sql {
namespace {

class GatherTest : public ::testing::Test {
 protected:
  GatherTest() {
    catalog_.Execute(R"(
      CREATE TABLE here (a int PRIMARY KEY, k int);
      CREATE TABLE t (a int PRIMARY KEY, k int, s text) TABLESPACE g2;
    )");
    catalog_.SetRowCount("here", 100000);
    catalog_.SetRowCount("t", 100000);
  }
  std::string Explain(std::string_view sql) { return catalog_.Explain(sql); }

  TestCatalog catalog_;
};

TEST_F(GatherTest, WhatMakesFewRowsRunsInTheDataGroup) {
  EXPECT_EQ(Explain("SELECT k, count(*) FROM t WHERE a > 5 GROUP BY k"),
            "Gather\n"
            "  Data Group: g2\n"
            "  ->  HashAggregate\n"
            "        Group Key: k\n"
            "        ->  Index Scan using t_pkey on t\n"
            "              Index Cond: (a > 5)\n"
            "              Filter: (a > 5)\n");
  EXPECT_EQ(Explain("SELECT k, sum(a) + 1 FROM t GROUP BY k HAVING count(*) > 3 "
                    "ORDER BY sum(a) DESC LIMIT 5"),
            "Gather\n"
            "  Data Group: g2\n"
            "  ->  Limit\n"
            "        ->  Sort\n"
            "              Sort Key: (sum(a)) DESC\n"
            "              ->  HashAggregate\n"
            "                    Group Key: k\n"
            "                    Filter: (count(*) > 3)\n"
            "                    ->  Seq Scan on t\n");
}

TEST_F(GatherTest, ScansAloneNeedNoSteps) {
  for (const char* sql :
       {"SELECT * FROM t WHERE k = 3", "SELECT * FROM t ORDER BY s", "SELECT a + 1 FROM t LIMIT 10",
        "SELECT k, count(*) FROM here GROUP BY k", "SELECT * FROM t WHERE a = 3"}) {
    EXPECT_EQ(Explain(sql).find("Gather"), std::string::npos) << Explain(sql);
  }
}

TEST_F(GatherTest, JoinsGetGroupsInsteadOfRows) {
  const std::string plan =
      Explain("SELECT * FROM here JOIN (SELECT k, count(*) n FROM t GROUP BY k) x ON here.k = x.k");
  EXPECT_NE(plan.find("->  Gather\n"), std::string::npos) << plan;
}

TEST_F(GatherTest, ATableOfTheComputeNodeGoesToTheGroupOnlyIfThatIsCheaper) {
  const char* const sql = "SELECT count(*) FROM here JOIN t ON here.k = t.k";
  catalog_.SetRowCount("here", 100);
  EXPECT_NE(Explain(sql).find("From: compute node"), std::string::npos) << Explain(sql);
  catalog_.SetRowCount("here", 10'000'000);
  EXPECT_EQ(Explain(sql).find("Gather"), std::string::npos) << Explain(sql);
}

TEST_F(GatherTest, TablesInOneGroupAreJoinedThere) {
  catalog_.Execute("CREATE TABLE u (a int PRIMARY KEY, s text) TABLESPACE g2");
  catalog_.SetRowCount("u", 100000);
  const std::string there = Explain("SELECT t.k, count(*) FROM t JOIN u ON t.s = u.s GROUP BY t.k");
  EXPECT_TRUE(there.starts_with("Gather\n  Data Group: g2\n  ->  HashAggregate\n")) << there;
  // All rows of the join would come here anyway.
  const std::string rows = Explain("SELECT * FROM t JOIN u ON t.s = u.s");
  EXPECT_EQ(rows.find("Gather"), std::string::npos) << rows;
}

// A volatile function, one that asks the session, a sub-select that is no join.
TEST_F(GatherTest, WhatOnlyTheComputeNodeKnowsStaysThere) {
  for (const char* sql :
       {"SELECT sum(random()) FROM t", "SELECT count(current_setting(s)) FROM t",
        "SELECT count(ARRAY(SELECT k FROM here WHERE here.a = t.a + 1)) FROM t"}) {
    EXPECT_EQ(Explain(sql).find("Gather"), std::string::npos) << Explain(sql);
  }
}

}  // namespace
}  // namespace helios::sql
