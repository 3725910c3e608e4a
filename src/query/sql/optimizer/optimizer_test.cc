#include <gtest/gtest.h>

#include "query/sql/test_catalog.h"

namespace helios::sql {
namespace {

class OptimizerTest : public ::testing::Test {
 protected:
  OptimizerTest() {
    catalog_.Execute(R"(
      CREATE TABLE t (a int PRIMARY KEY, b text, c int);
      CREATE TABLE u (id bigint PRIMARY KEY, t_a int REFERENCES t, name varchar(20) NOT NULL,
                      v float8, UNIQUE (name));
      CREATE TABLE h (k1 int, k2 int, v int, PRIMARY KEY (k1, k2));
      CREATE INDEX u_ta ON u (t_a);
    )");
    catalog_.SetRowCount("t", 100000);
    catalog_.SetRowCount("u", 1000000);
    catalog_.SetRowCount("h", 1000);
  }
  std::string Explain(std::string_view sql) { return catalog_.Explain(sql); }

  TestCatalog catalog_;
};

TEST_F(OptimizerTest, KeysAndIndexesBoundScans) {
  EXPECT_EQ(Explain("SELECT * FROM t WHERE a = 1"),
            "Index Scan using t_pkey on t\n  Index Cond: (a = 1)\n");
  EXPECT_EQ(
      Explain("SELECT v FROM u WHERE name LIKE 'ab%'"),
      "Index Scan using u_name_key on u\n"
      "  Index Cond: ((name >= 'ab'::character varying) AND (name < 'ac'::character varying))\n"
      "  Filter: (name ~~ 'ab%'::text)\n");
  EXPECT_EQ(Explain("SELECT * FROM h WHERE k1 IN (1, 2) AND k2 = 7"),
            "Index Scan using h_pkey on h\n"
            "  Index Cond: ((k1 = 1) AND (k2 = 7)) OR ((k1 = 2) AND (k2 = 7))\n");
  EXPECT_EQ(Explain("SELECT * FROM u WHERE v = 1"),
            "Seq Scan on u\n  Filter: (v = '1'::double precision)\n");
}

TEST_F(OptimizerTest, AnOrBetweenTwoSidesPairsOnlySmallInputs) {
  catalog_.SetRowCount("h", 25);
  const std::string plan = Explain(R"(
      SELECT count(*) FROM t, u, h here, h there
      WHERE t.a = u.t_a AND t.c = here.v AND u.id = there.v
        AND (here.k1 = 1 AND there.k1 = 2 OR here.k1 = 2 AND there.k1 = 1))");
  EXPECT_NE(plan.find("Hash Cond: (t.c = here.v)\n        Join Filter: "), std::string::npos)
      << plan;
}

TEST_F(OptimizerTest, PredicatesGoDown) {
  EXPECT_EQ(Explain("SELECT * FROM (SELECT c, count(*) n FROM t GROUP BY c) x WHERE c = 5"),
            "HashAggregate\n  Group Key: c\n  ->  Seq Scan on t\n        Filter: (c = 5)\n");
  EXPECT_EQ(Explain("SELECT * FROM (SELECT a FROM t UNION ALL SELECT k1 FROM h) x WHERE a = 3"),
            "Append\n  ->  Index Scan using t_pkey on t\n        Index Cond: (a = 3)\n"
            "  ->  Index Scan using h_pkey on h\n        Index Cond: (k1 = 3)\n");
  // A condition that no padded row passes makes the outer join an inner one.
  const std::string inner = Explain("SELECT * FROM t LEFT JOIN h ON t.c = h.v WHERE h.k2 > 1");
  EXPECT_EQ(inner.find("Left"), std::string::npos) << inner;
  const std::string outer = Explain("SELECT * FROM t LEFT JOIN h ON t.c = h.v WHERE h.k2 IS NULL");
  EXPECT_NE(outer.find("Hash Left Join"), std::string::npos) << outer;
  // So does the condition of a join above, but not where the padded row has counted before.
  const char* joined[] = {
      "SELECT * FROM t LEFT JOIN h ON t.c = h.v JOIN u ON u.t_a = h.k2",
      "SELECT * FROM (SELECT k2 + 1 AS x FROM t LEFT JOIN h ON t.c = h.v) s JOIN u ON u.t_a = s.x",
      "SELECT * FROM u LEFT JOIN (t LEFT JOIN h ON t.c = h.v) ON u.t_a = h.k2"};
  for (const char* sql : joined) {
    const std::string plan = Explain(sql);
    EXPECT_EQ(plan.find("(t.c = h.v)") == std::string::npos, false) << plan;
    EXPECT_EQ(std::string(sql).starts_with("SELECT * FROM u LEFT"),
              plan.find("Left") != std::string::npos)
        << plan;
  }
  const std::string counted = Explain(
      "SELECT * FROM (SELECT h.k2, count(*) OVER () FROM t LEFT JOIN h ON t.c = h.v) s "
      "JOIN u ON u.t_a = s.k2");
  EXPECT_NE(counted.find("Left Join"), std::string::npos) << counted;
}

TEST_F(OptimizerTest, SubSelectsBecomeJoins) {
  EXPECT_NE(Explain("SELECT a FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.v = t.c)")
                .find("Hash Semi Join"),
            std::string::npos);
  EXPECT_NE(Explain("SELECT a FROM t WHERE c NOT IN (SELECT v FROM h)").find("Hash Anti Join"),
            std::string::npos);
  EXPECT_NE(
      Explain("SELECT a FROM t WHERE c IN (SELECT v FROM h) OR b = 'x'").find("Hash Mark Join"),
      std::string::npos);
  EXPECT_EQ(Explain("SELECT a, (SELECT count(*) FROM h WHERE h.v = t.c) FROM t"),
            "Hash Left Join\n  Hash Cond: (t.c = h.v)\n  ->  Seq Scan on t\n  ->  HashAggregate\n"
            "        Group Key: h.v\n        ->  Seq Scan on h\n");
}

TEST_F(OptimizerTest, RowsWithoutPartnerAreAnAntiJoin) {
  const std::string plan =
      Explain("SELECT t.a, h.k1 FROM t LEFT JOIN h ON t.c = h.v AND h.k2 > 3 WHERE h.v IS NULL");
  EXPECT_NE(plan.find("Hash Anti Join"), std::string::npos) << plan;
  // A row of h may have this NULL itself.
  const std::string left =
      Explain("SELECT t.a FROM t LEFT JOIN h ON t.c = h.v WHERE h.k1 IS NULL AND h.k2 IS NULL");
  EXPECT_EQ(left.find("Anti"), std::string::npos) << left;
}

TEST_F(OptimizerTest, SubSelectsBelowOrBecomeMarks) {
  const auto marks = [](const std::string& plan) {
    size_t count = 0;
    for (size_t at = 0; (at = plan.find("Hash Mark Join", at)) != std::string::npos; ++at) ++count;
    return count;
  };
  const std::string both = Explain(
      "SELECT a FROM t WHERE b = 'x' OR EXISTS (SELECT 1 FROM h WHERE h.v = t.c) "
      "OR c NOT IN (SELECT v FROM h WHERE h.k2 = t.a)");
  EXPECT_EQ(marks(both), 2U) << both;
  EXPECT_EQ(both.find("SubPlan"), std::string::npos) << both;
  // NULL and false differ here, and a NULL may come from either condition.
  const std::string shown = Explain("SELECT c IN (SELECT v FROM h WHERE h.k2 = t.a) FROM t");
  EXPECT_NE(shown.find("SubPlan 1"), std::string::npos) << shown;
  const std::string anti =
      Explain("SELECT a FROM t WHERE c NOT IN (SELECT v FROM h WHERE h.k2 = t.a)");
  EXPECT_NE(anti.find("Hash Anti Join"), std::string::npos) << anti;
}

// Goal: what no predicate can be taken out of runs once, over the different outer values.
TEST_F(OptimizerTest, SubSelectsRunOnceForAllOuterRows) {
  const char* queries[] = {
      "SELECT (SELECT v FROM h WHERE h.v = t.c ORDER BY k2 LIMIT 1) FROM t",
      "SELECT (SELECT count(*) FROM h WHERE h.v = t.c AND h.k2 > t.a) FROM t",
      "SELECT a FROM t WHERE EXISTS (SELECT k2 FROM h WHERE v = t.c GROUP BY k2 HAVING sum(v) > 9)",
      "SELECT * FROM t, LATERAL (SELECT max(k2) FROM h WHERE h.v = t.c AND h.k2 > t.a) m"};
  for (const char* sql : queries) {
    const std::string plan = Explain(sql);
    EXPECT_NE(plan.find("CTE Scan on outer_values"), std::string::npos) << plan;
    EXPECT_EQ(plan.find("SubPlan"), std::string::npos) << plan;
  }
}

// Goal: a join with all rows of the sub-select would read a whole table for one outer row.
TEST_F(OptimizerTest, FewOuterRowsLookUpTheirSubSelects) {
  EXPECT_NE(Explain("SELECT (SELECT count(*) FROM h WHERE h.v = t.c) FROM t WHERE a = 5")
                .find("SubPlan 1"),
            std::string::npos);
  EXPECT_NE(Explain("SELECT (SELECT v FROM h WHERE h.k1 = t.c ORDER BY k2 LIMIT 1) FROM t")
                .find("SubPlan 1"),
            std::string::npos);
}

TEST_F(OptimizerTest, SmallSideLooksUpLargeOne) {
  EXPECT_EQ(
      Explain("SELECT t.b FROM t, u WHERE t.a = u.t_a AND u.id = 5"),
      "Nested Loop\n  ->  Index Scan using u_pkey on u\n        Index Cond: (id = '5'::bigint)\n"
      "  ->  Index Scan using t_pkey on t\n        Index Cond: (a = u.t_a)\n");
}

TEST_F(OptimizerTest, SemiJoinsBuildFromTheSideWithFewRows) {
  EXPECT_EQ(Explain("SELECT a FROM t WHERE EXISTS (SELECT 1 FROM u WHERE u.t_a = t.c)"),
            "Hash Right Semi Join\n  Hash Cond: (u.t_a = t.c)\n"
            "  ->  Seq Scan on u\n  ->  Seq Scan on t\n");
  EXPECT_NE(Explain("SELECT k1 FROM h WHERE NOT EXISTS (SELECT 1 FROM t WHERE t.c = h.v)")
                .find("Hash Right Anti Join"),
            std::string::npos);
  // NOT IN asks for NULLs on the other side, and who has no equality has no hash table.
  for (const char* sql : {"SELECT k1 FROM h WHERE v NOT IN (SELECT c FROM t)",
                          "SELECT k1 FROM h WHERE EXISTS (SELECT 1 FROM t WHERE t.c < h.v)"}) {
    EXPECT_EQ(Explain(sql).find("Right"), std::string::npos) << Explain(sql);
  }
}

// Goal: the large side of a hash join need not be read whole where a key leads to what is wanted.
TEST_F(OptimizerTest, ScansLookUpTheKeysOfJoinsAbove) {
  const std::string few = "t.b = 'q' AND t.c > 5";
  const std::string lookup = "Join Lookup: u_ta";
  const std::string by_group = "(SELECT t_a, count(*) n FROM u GROUP BY t_a) x";
  const std::string join = Explain("SELECT v FROM t, u WHERE t.a = u.t_a AND " + few);
  EXPECT_NE(join.find(lookup), std::string::npos) << join;
  const std::string grouped =
      Explain("SELECT n FROM t, " + by_group + " WHERE t.a = x.t_a AND " + few);
  EXPECT_NE(grouped.find("Index Cond: (t_a = t.a)"), std::string::npos) << grouped;
  const std::string sub_select =
      Explain("SELECT (SELECT max(v) FROM u WHERE u.t_a = t.a) FROM t WHERE " + few);
  EXPECT_NE(sub_select.find("Index Scan using u_ta on u"), std::string::npos) << sub_select;
  // All rows of the large side are wanted, or those of most keys.
  for (const std::string& sql :
       {"SELECT v FROM u LEFT JOIN t ON t.a = u.t_a AND " + few,
        std::string("SELECT v FROM t, u WHERE t.a = u.t_a"),
        "SELECT n FROM t, (SELECT t_a, count(*) n FROM u GROUP BY ROLLUP (t_a)) x "
        "WHERE t.a = x.t_a AND " +
            few}) {
    EXPECT_EQ(Explain(sql).find(lookup), std::string::npos) << Explain(sql);
  }
}

// Together, the columns of a foreign key have few values, and each leads to many rows.
TEST_F(OptimizerTest, ForeignKeysTellHowManyRowsAKeyHas) {
  catalog_.Execute(R"(
    CREATE TABLE line (id bigint PRIMARY KEY, k1 int, k2 int, v int,
                       FOREIGN KEY (k1, k2) REFERENCES h);
    CREATE INDEX line_h ON line (k1, k2);
  )");
  catalog_.SetRowCount("line", 1000000);
  const std::string sql =
      "SELECT line.v FROM h, line WHERE line.k1 = h.k1 AND line.k2 = h.k2 "
      "AND h.v IN (1, 2, 3, 4, 5, 6, 7, 8, 9, 10)";
  EXPECT_EQ(Explain(sql).find("Join Lookup"), std::string::npos) << Explain(sql);
  catalog_.SetRowCount("h", 500000);
  EXPECT_NE(Explain(sql + " AND h.k1 < 5").find("Join Lookup: line_h"), std::string::npos)
      << Explain(sql + " AND h.k1 < 5");
}

TEST_F(OptimizerTest, KeyOrderReplacesSorts) {
  EXPECT_EQ(Explain("SELECT a FROM t ORDER BY a DESC LIMIT 5"),
            "Limit\n  ->  Index Scan Backward using t_pkey on t\n");
  EXPECT_EQ(Explain("SELECT max(a) FROM t"),
            "Aggregate\n  ->  Limit\n        ->  Index Scan Backward using t_pkey on t\n"
            "              Index Cond: (a IS NOT NULL)\n"
            "              Filter: (a IS NOT NULL)\n");
  EXPECT_NE(Explain("SELECT a FROM t ORDER BY c LIMIT 5").find("Sort"), std::string::npos);
}

TEST_F(OptimizerTest, WithQueriesReadOnceMerge) {
  EXPECT_EQ(Explain("WITH x AS (SELECT * FROM t) SELECT b FROM x WHERE a = 4"),
            "Index Scan using t_pkey on t\n  Index Cond: (a = 4)\n");
  EXPECT_NE(Explain("WITH x AS (SELECT * FROM t) SELECT * FROM x p, x q").find("CTE Scan"),
            std::string::npos);
  EXPECT_NE(Explain("WITH x AS MATERIALIZED (SELECT * FROM t) SELECT b FROM x").find("CTE Scan"),
            std::string::npos);
}

TEST_F(OptimizerTest, FiltersOfAllReadersGoIntoWithQueries) {
  const std::string with = "WITH x AS (SELECT c, b, count(*) AS n FROM t GROUP BY c, b) ";
  const std::string plan =
      Explain(with + "SELECT * FROM x p, x q WHERE p.c = 1 AND q.c = 2 AND p.b = 'y' AND p.n = 3");
  EXPECT_NE(plan.find("Seq Scan on t\n                Filter: ((c = 1) OR (c = 2))\n"),
            std::string::npos)
      << plan;
  const std::string one = Explain(with + "SELECT * FROM x p, x q WHERE p.c = 1");
  EXPECT_EQ(one.find("Seq Scan on t\n                Filter"), std::string::npos) << one;
}

TEST_F(OptimizerTest, ConstantsFold) {
  EXPECT_EQ(Explain("SELECT * FROM t WHERE 1 = 1 AND a = 2 + 3"),
            "Index Scan using t_pkey on t\n  Index Cond: (a = 5)\n");
  EXPECT_EQ(Explain("SELECT * FROM t WHERE (a = 1 AND c = 2) OR (a = 1 AND c = 3)"),
            "Index Scan using t_pkey on t\n  Index Cond: (a = 1)\n"
            "  Filter: ((c = 2) OR (c = 3))\n");
  // A strict call with a NULL is NULL, whatever else it is given.
  EXPECT_EQ(Explain("SELECT * FROM t WHERE NULL + c * c IS NOT NULL AND b = 'x'"),
            Explain("SELECT * FROM t WHERE false"));
}

// Goal: joins of more tables than fit into a set are not cross products with conditions on top.
TEST_F(OptimizerTest, ManyTablesStayConnected) {
  for (const int count : {61, 64, 65, 80}) {
    std::string from = "h h0";
    std::string where = "h0.k2 > 5";
    for (int i = 1; i < count; ++i) {
      // Written in an order in which neighbours are not tied to each other.
      const int number = i * 7 % count == 0 ? i : i * 7 % count;
      from += ", h h" + std::to_string(i);
      where += " AND h" + std::to_string(number) + ".k1 = h" + std::to_string(number - 1) + ".v";
    }
    const std::string plan = Explain("SELECT h0.v FROM " + from + " WHERE " + where);
    EXPECT_EQ(plan.find("Nested Loop\n"), std::string::npos) << count << plan;
  }
}

// Goal: columns are called as PostgreSQL calls them.
TEST_F(OptimizerTest, ExplainQualifiesColumns) {
  // Of one relation they stand bare, except under VERBOSE; conditions of scans always do.
  EXPECT_EQ(Explain("SELECT a FROM t ORDER BY c"), "Sort\n  Sort Key: c\n  ->  Seq Scan on t\n");
  EXPECT_EQ(Explain("SELECT x.a FROM t x, h WHERE x.c = h.v AND x.b = 'q' ORDER BY h.k2"),
            "Sort\n  Sort Key: h.k2\n  ->  Hash Join\n        Hash Cond: (h.v = x.c)\n"
            "        ->  Seq Scan on h\n        ->  Seq Scan on t x\n"
            "              Filter: (b = 'q'::text)\n");
  // The second relation of a name gets a number.
  EXPECT_EQ(Explain("SELECT a FROM t WHERE c IN (SELECT c FROM t WHERE b = 'q')"),
            "Hash Semi Join\n  Hash Cond: (t.c = t_1.c)\n  ->  Seq Scan on t\n"
            "  ->  Seq Scan on t t_1\n        Filter: (b = 'q'::text)\n");
  // What is computed below is in parentheses.
  EXPECT_EQ(Explain("SELECT c, count(*) FROM t GROUP BY c HAVING sum(a) > 3 ORDER BY 2 DESC"),
            "Sort\n  Sort Key: (count(*)) DESC\n  ->  HashAggregate\n        Group Key: c\n"
            "        Filter: (sum(a) > 3)\n        ->  Seq Scan on t\n");
  EXPECT_EQ(Explain("SELECT k1 FROM h ORDER BY v + k2 NULLS FIRST"),
            "Sort\n  Sort Key: ((v + k2)) NULLS FIRST\n  ->  Seq Scan on h\n");
}

TEST_F(OptimizerTest, PlansWithoutOptimizerStandToo) {
  catalog_.settings.enable_optimizer = false;
  EXPECT_EQ(Explain("SELECT a FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.v = t.c)"),
            "Seq Scan on t\n  Filter: EXISTS(SubPlan 1)\n  SubPlan 1\n    ->  Seq Scan on h\n"
            "          Filter: (v = t.c)\n");
}

}  // namespace
}  // namespace helios::sql
