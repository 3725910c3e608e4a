#include "query/sql/shape.h"

#include <gtest/gtest.h>

#include "dialect/mysql/mysql.h"

namespace helios::sql {
namespace {

uint64_t ShapeId(std::string_view text) { return ShapeOf(text, {}).id; }
std::string ShapeText(std::string_view text) { return ShapeOf(text, {}).text; }

TEST(Shape, ConstantsBlanksCommentsAndCaseDoNotCount) {
  const uint64_t id = ShapeId("SELECT a FROM t WHERE b = 1");
  EXPECT_EQ(ShapeId("select  A from T /* x /* y */ */ where b=-2.5e-3; -- z"), id);
  EXPECT_EQ(ShapeId("SELECT a FROM t WHERE b = $1"), id);
  EXPECT_EQ(ShapeId("SELECT a FROM t WHERE b = $q$it's$q$"), id);
  EXPECT_EQ(ShapeId("SELECT a FROM t WHERE b = E'\\''"), id);
}

TEST(Shape, NamesAndOperatorsCount) {
  EXPECT_NE(ShapeId("SELECT a FROM t1"), ShapeId("SELECT a FROM t2"));
  EXPECT_NE(ShapeId("SELECT \"A\""), ShapeId("SELECT \"a\""));
  EXPECT_NE(ShapeId("SELECT a -1"), ShapeId("SELECT a +1"));
  EXPECT_NE(ShapeId("SELECT a b"), ShapeId("SELECT ab"));
  EXPECT_NE(ShapeId("SELECT f(1)"), ShapeId("SELECT f(1, 2)"));
}

TEST(Shape, ListsOfAnyLengthAreOne) {
  EXPECT_EQ(ShapeId("a IN (1)"), ShapeId("a IN (1, 'x', -3, NULL)"));
  EXPECT_EQ(ShapeId("a IN ($1::int)"), ShapeId("a IN ($1::int, $2::int)"));
  EXPECT_EQ(ShapeId("(a, b) IN ((1, 2))"), ShapeId("(a, b) IN ((1, 2), (3, 4), (5, 6))"));
  EXPECT_EQ(ShapeId("a = ANY(ARRAY[1])"), ShapeId("a = ANY(ARRAY[1, 2])"));
  EXPECT_EQ(ShapeId("VALUES (1, true)"), ShapeId("VALUES (1, NULL), (2, false)"));
  EXPECT_NE(ShapeId("a IN (b)"), ShapeId("a IN (b, c)"));
}

TEST(Shape, TheTextNumbersConstantsBehindTheParameters) {
  EXPECT_EQ(ShapeText(" SELECT 'a', $2 /* c */ FROM t WHERE a IN (1, 2, 3) LIMIT 5;"),
            "SELECT $3, $2 FROM t WHERE a IN ($4 /*, ... */) LIMIT $5");
  EXPECT_EQ(ShapeText("INSERT INTO t VALUES (1, 'a'), (2, 'b') RETURNING a, a"),
            "INSERT INTO t VALUES ($1, $2) /*, ... */ RETURNING a, a");
  EXPECT_EQ(ShapeOf("/* page */ SELECT\n  1", {}, {.keeps_comments = true}).text,
            "/* page */ SELECT\n  $1");
}

TEST(Shape, PositionsAndLengthsAreNoConstants) {
  EXPECT_EQ(ShapeText("SELECT 7::numeric(10,2), a GROUP BY 1, 2 ORDER BY f(3), 2 LIMIT 4, 5"),
            "SELECT $1::numeric(10,2), a GROUP BY 1, 2 ORDER BY f($2), 2 LIMIT $3, $4");
  EXPECT_NE(ShapeId("SELECT a, b ORDER BY 1"), ShapeId("SELECT a, b ORDER BY 2"));
}

TEST(Shape, TheNameOfASavepointIsAConstant) {
  EXPECT_EQ(ShapeId("SAVEPOINT a"), ShapeId("savepoint \"s1_x2\""));
  EXPECT_EQ(ShapeText("ROLLBACK TO SAVEPOINT a"), "ROLLBACK TO SAVEPOINT $1");
  EXPECT_EQ(ShapeText("RELEASE a"), "RELEASE $1");
}

TEST(Shape, NoPasswordStays) {
  EXPECT_EQ(ShapeText("CREATE ROLE a PASSWORD 'it''s' SUPERUSER"),
            "CREATE ROLE a PASSWORD $1 SUPERUSER");
  EXPECT_EQ(ShapeText("CREATE USER a PASSWORD = secret"), "CREATE USER a PASSWORD = $1");
  EXPECT_EQ(ShapeText("ALTER ROLE a PASSWORD 'no end"), "ALTER ROLE a PASSWORD $1");
  EXPECT_EQ(ShapeOf(R"(CREATE USER `a'` IDENTIFIED BY "x\"y" # z)", MySql().QuotingOf({})).text,
            "CREATE USER `a'` IDENTIFIED BY $1");
}

TEST(Shape, ALongTextIsCutBetweenCharactersAndCountsWhole) {
  EXPECT_EQ(ShapeOf("SELECT äö", {}, {.text_bytes_max = 10}).text, "SELECT ä ...");
  const std::string columns = "SELECT " + std::string(5000, 'a');
  EXPECT_NE(ShapeId(columns + " FROM t"), ShapeId(columns + " FROM u"));
  EXPECT_EQ(ShapeText(std::string(100, '(') + "1" + std::string(200, ')')).size(), 302u);
}

}  // namespace
}  // namespace helios::sql
