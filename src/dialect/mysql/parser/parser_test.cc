// What MySQL's texts are in the tree, printed as PostgreSQL would write it.
#include <gtest/gtest.h>

#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "query/sql/ast/utility.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::mysql {
namespace {

std::string Print(const ast::Statement& statement) {
  const auto* const perform = ast::TryAs<ast::PerformStatement>(&statement);
  return Deparse(perform == nullptr ? statement : *perform->query, {.multiline = false});
}

// The statements with semicolons between them, or the place of an error and its text.
std::string Read(std::string_view text, Modes modes = DefaultModes()) {
  std::string out;
  const auto add = [&out](const std::string& part) { out += (out.empty() ? "" : "; ") + part; };
  const auto add_error = [&add](const Status& error) {
    add(fmt::format("{}: {}", error.info().position, error.info().message));
  };
  auto opened = MySql().Open(text, modes, [](const ast::Statement&) {});
  if (!opened.ok()) {
    add_error(opened.status());
    return out;
  }
  while (!(*opened)->AtEnd()) {
    const auto next = (*opened)->Next();
    if (!next.ok()) {
      add_error(next.status());
      return out;
    }
    add(Print(*next->statement));
  }
  return out;
}

// Of a select list's one item, whose name is left out.
std::string Expr(std::string_view text, Modes modes = DefaultModes()) {
  constexpr std::string_view kBegin = "SELECT ";
  const std::string read = Read(fmt::format("SELECT {} AS x", text), modes);
  if (!read.starts_with(kBegin)) return read;
  return read.substr(kBegin.size(), read.rfind(" AS x") - kBegin.size());
}

Modes With(Mode mode) { return {DefaultModes().bits | static_cast<uint64_t>(mode)}; }

std::string Near(std::string_view text, int line = 1) {
  return fmt::format(
      "You have an error in your SQL syntax; check the manual that corresponds to your MySQL "
      "server "
      "version for the right syntax to use near '{}' at line {}",
      text, line);
}

TEST(MySqlParser, BindsOperatorsAsMySqlDoes) {
  EXPECT_EQ(Expr("a = 1 || b = 2"), "((a = 1) OR (b = 2))");
  EXPECT_EQ(Expr("a ^ b * c"), "(mysql._bit_xor(a, b) * c)");
  EXPECT_EQ(Expr("a || b && c"), "(a OR (b AND c))");
  EXPECT_EQ(Expr("! a = b"), "((NOT a) = b)");
  EXPECT_EQ(Expr("a < b < c"), "((a < b) < c)");
  EXPECT_EQ(Expr("a & b = c"), "(mysql._bit_and(a, b) = c)");
  EXPECT_EQ(Expr("a XOR b AND c"), "((NOT a) <> (NOT (b AND c)))");
  EXPECT_EQ(Expr("-a ^ 2"), "mysql._bit_xor((- a), 2)");
  EXPECT_EQ(Expr("a REGEXP b = c"), "(mysql.regexp_like(a, b) = c)");
  EXPECT_EQ(Expr("NOT a IN (1) = 0"), "(NOT ((a IN (1)) = 0))");
  EXPECT_EQ(Expr("a << 1 + 2"), "mysql._shift_left(a, (1 + 2))");
  EXPECT_EQ(Expr("a BETWEEN 1 AND 2 AND b"), "((a BETWEEN 1 AND 2) AND b)");
  EXPECT_EQ(Expr("a IS NULL = 0"), "((a IS NULL) = 0)");
  EXPECT_EQ(Expr("a DIV b * c"), "(mysql.div(a, b) * c)");
  EXPECT_EQ(Expr("a COLLATE utf8mb4_bin = b"), "((a COLLATE pg_catalog.\"C\") = b)");
  EXPECT_EQ(Expr("BINARY a = b"), "(((a)::pg_catalog.text COLLATE pg_catalog.\"C\") = b)");
  EXPECT_EQ(Expr("a -> '$.x' = 1"), "(mysql.json_extract(a, '$.x') = 1)");
  EXPECT_EQ(Expr("1 - 2 - 3"), "((1 - 2) - 3)");
}

TEST(MySqlParser, ModesChangeWhatSignsMean) {
  EXPECT_EQ(Expr("a || b = c", With(Mode::kPipesAsConcat)), "(mysql.concat(a, b) = c)");
  EXPECT_EQ(Expr("NOT a = b", With(Mode::kHighNotPrecedence)), "((NOT a) = b)");
  EXPECT_EQ(Expr(R"("a")"), "'a'");
  EXPECT_EQ(Expr(R"("a")", With(Mode::kAnsiQuotes)), "a");
  EXPECT_EQ(Expr(R"('it\'s\n')"), "'it''s\n'");
  EXPECT_EQ(Expr(R"('a\n')", With(Mode::kNoBackslashEscapes)), R"('a\n')");
}

TEST(MySqlParser, ReadsCommentsThatAreForItsVersion) {
  EXPECT_EQ(Expr("1 /*!40101 + 2 */ /*!99999 + 3 */ /* + 4 */ -- + 5\n# + 6\n + 7"),
            "((1 + 2) + 7)");
  EXPECT_EQ(Expr("5--1"), "(5 - (-1))");
}

TEST(MySqlParser, ReadsLiterals) {
  EXPECT_EQ(Expr("'a' 'b' \"c\""), "'abc'");
  EXPECT_EQ(Expr("x'4D79'"), "'\\x4D79'::pg_catalog.bytea");
  EXPECT_EQ(Expr("b'101'"), "'\\x05'::pg_catalog.bytea");
  EXPECT_EQ(Expr("_binary 'a'"), "'\\x61'::pg_catalog.bytea");
  EXPECT_EQ(Expr("_binary '\xff'"), "'\\xff'::pg_catalog.bytea");
  EXPECT_EQ(Expr("_utf8mb4'x'"), "'x'");
  EXPECT_EQ(Expr("DATE '2024-01-31'"), "'2024-01-31'::pg_catalog.date");
  EXPECT_EQ(Expr("{d '2024-01-31'}"), "'2024-01-31'::pg_catalog.date");
  EXPECT_EQ(Read("SELECT '\xff'"), "8: " + Near("'\xff'"));
}

TEST(MySqlParser, NamesMayBeWordsBehindADot) {
  EXPECT_EQ(Read("SELECT t.select, `my``t`.5a, .5 FROM t"),
            "SELECT t.\"select\", \"my`t\".\"5a\", .5 AS \".5\" FROM t");
  EXPECT_EQ(Read("SELECT member, sounds FROM t"), "SELECT member, sounds FROM t");
}

TEST(MySqlParser, CallsColumnsWhatTheirTextIs) {
  EXPECT_EQ(
      Read("SELECT a + 1, COUNT( * ), 'x', (b) FROM t"),
      "SELECT (a + 1) AS \"a + 1\", pg_catalog.count(*) AS \"COUNT( * )\", 'x' AS x, b FROM t");
}

TEST(MySqlParser, SaysWhereTheTextMakesNoSense) {
  EXPECT_EQ(Read("SELEC 1"), "1: " + Near("SELEC 1"));
  EXPECT_EQ(Read("SELECT *\nFROM t WHERE"), "22: " + Near("", 2));
  EXPECT_EQ(Read("SELECT a b c FROM t"), "12: " + Near("c FROM t"));
  EXPECT_EQ(Read("SELECT a := b + 1"), "10: " + Near(":= b + 1"));
  EXPECT_EQ(Read("SELECT 'abc"), "8: " + Near("'abc"));
  EXPECT_EQ(Read("SELECT a::int"), "9: " + Near("::int"));
  EXPECT_EQ(Read("SELECT 'é', select"), "13: " + Near("select"));
  EXPECT_EQ(Read("SELECT a FROM t ORDER BY a NULLS LAST"), "28: " + Near("NULLS LAST"));
  EXPECT_EQ(Read("SELECT @@no_such"), "8: Unknown system variable 'no_such'");
}

TEST(MySqlParser, GivesTheStatementsBeforeAnError) {
  EXPECT_EQ(Read("SELECT 1 AS a;; SELEC 2"), "SELECT 1 AS a; 17: " + Near("SELEC 2"));
  EXPECT_EQ(Read(" ; "), "");
}

TEST(MySqlParser, ReadsClausesOfQueries) {
  EXPECT_EQ(Read("SELECT SQL_NO_CACHE DISTINCTROW a FROM t ORDER BY a DESC LIMIT 5, 10"),
            "SELECT DISTINCT a FROM t ORDER BY a DESC NULLS LAST OFFSET 5 LIMIT 10");
  EXPECT_EQ(Read("SELECT a FROM t GROUP BY a WITH ROLLUP"),
            "SELECT a FROM t GROUP BY ROLLUP(a) ORDER BY GROUPING(a), a NULLS FIRST");
  EXPECT_EQ(Read("SELECT a FROM t FOR UPDATE SKIP LOCKED"),
            "SELECT a FROM t FOR UPDATE SKIP LOCKED");
  EXPECT_EQ(Read("SELECT a FROM t LOCK IN SHARE MODE"), "SELECT a FROM t FOR SHARE");
  EXPECT_EQ(
      Read("(SELECT a FROM t LIMIT 1) UNION ALL (SELECT b FROM u) ORDER BY 1 LIMIT 2"),
      "(SELECT a FROM t LIMIT 1) UNION ALL SELECT b FROM u ORDER BY 1 ASC NULLS FIRST LIMIT 2");
  EXPECT_EQ(Read("SELECT 1 AS a FROM DUAL WHERE 1"), "SELECT 1 AS a WHERE 1");
}

TEST(MySqlParser, ReadsJoins) {
  EXPECT_EQ(Read("SELECT * FROM a JOIN b JOIN c ON a.x = c.x"),
            "SELECT * FROM ((a CROSS JOIN b) JOIN c ON ((a.x = c.x)))");
  EXPECT_EQ(Read("SELECT * FROM a LEFT JOIN b JOIN c ON b.x = c.x ON a.x = b.x"),
            "SELECT * FROM (a LEFT JOIN (b JOIN c ON ((b.x = c.x))) ON ((a.x = b.x)))");
  EXPECT_EQ(Read("SELECT * FROM (a, b) LEFT JOIN c USING (x)"),
            "SELECT * FROM ((a CROSS JOIN b) LEFT JOIN c USING (x))");
  EXPECT_EQ(Read("SELECT * FROM ((SELECT 1 AS x) UNION (SELECT 2)) AS q"),
            "SELECT * FROM (SELECT 1 AS x UNION SELECT 2 AS \"2\") q");
  EXPECT_EQ(Read("SELECT * FROM (SELECT 1)"), "15: Every derived table must have its own alias");
}

TEST(MySqlParser, WritesOutWhatAssignmentsSee) {
  EXPECT_EQ(Read("INSERT INTO t (a, b) VALUES (1, 2) ON DUPLICATE KEY UPDATE b = b + VALUES(b)"),
            "INSERT INTO t (a, b) VALUES (1, 2) ON CONFLICT DO UPDATE SET b = (b + excluded.b)");
  EXPECT_EQ(Read("INSERT INTO t SET a = 1, b = DEFAULT"),
            "INSERT INTO t (a, b) VALUES (1, DEFAULT)");
}

TEST(MySqlParser, WritesMayChooseTheFirstOfTheirRows) {
  EXPECT_EQ(Read("DELETE FROM t WHERE a = 1 ORDER BY b LIMIT 2"),
            "DELETE FROM t WHERE (a = 1) ORDER BY b ASC NULLS FIRST LIMIT 2");
  EXPECT_EQ(Read("UPDATE t SET a = 1 ORDER BY b DESC LIMIT 1"),
            "UPDATE t SET a = 1 ORDER BY b DESC NULLS LAST LIMIT 1");
}

TEST(MySqlParser, DeletesOverJoinsChooseTheirRowsFirst) {
  EXPECT_EQ(Read("DELETE a FROM a JOIN b ON a.x = b.x WHERE b.z = 1"),
            "WITH \"(changes)\" AS MATERIALIZED ( SELECT a.ctid AS \"(1)\" FROM (a JOIN b ON"
            " ((a.x = b.x))) WHERE (b.z = 1) ) DELETE FROM a a WHERE (a.ctid IN (SELECT"
            " \"(changes)\".\"(1)\" FROM \"(changes)\"))");
  EXPECT_EQ(Read("DELETE c FROM a"), "8: Unknown table 'c' in MULTI DELETE or UPDATE");
  EXPECT_EQ(Read("DELETE c FROM a JOIN b"), "8: Unknown table 'c' in MULTI DELETE or UPDATE");
}

TEST(MySqlParser, CountsRowsThatALimitLeavesOut) {
  EXPECT_EQ(Read("SELECT SQL_CALC_FOUND_ROWS a FROM t ORDER BY a LIMIT 2"),
            "SELECT a FROM t ORDER BY a ASC NULLS FIRST LIMIT mysql.limit_found((SELECT"
            " pg_catalog.count(*) FROM (SELECT a FROM t) \"(rows)\"), 2)");
}

TEST(MySqlParser, ReadsFunctionsOfJson) {
  EXPECT_EQ(Expr("JSON_REMOVE(a, '$.b[0]')"), "mysql.json_remove(a, '$.b[0]')");
  EXPECT_EQ(Expr("a ->> '$.b'"), "mysql.json_unquote(mysql.json_extract(a, '$.b'))");
}

TEST(MySqlParser, SetsVariablesByFunctions) {
  EXPECT_EQ(Read("SET @a = 1, autocommit = OFF, SESSION sql_mode = DEFAULT"),
            "SELECT mysql.set_user_variable('a', 1), "
            "mysql.set_system_variable('autocommit', 'OFF', 'session'), "
            "mysql.reset_system_variable('sql_mode', 'session')");
  EXPECT_EQ(Read("SET TRANSACTION ISOLATION LEVEL READ COMMITTED"),
            "SELECT mysql.set_system_variable('transaction_isolation', 'READ-COMMITTED', 'next')");
  EXPECT_EQ(Read("SET version = 'x'"), "13: Variable 'version' is a read only variable");
}

TEST(MySqlParser, RefusesTreesThatAreTooDeep) {
  const auto nest = [](std::string_view open, std::string_view close, size_t depth) {
    std::string text = "SELECT ";
    for (size_t i = 0; i < depth; ++i) text += open;
    text += "1";
    for (size_t i = 0; i < depth; ++i) text += close;
    return MySql().ReadOnlyStatement(text, DefaultModes()).status();
  };
  EXPECT_TRUE(nest("(", ")", 300).ok());
  EXPECT_TRUE(nest("(", ")", 100000).Is(ErrorCode::kStatementTooComplex));
  EXPECT_TRUE(nest("- ", "", 100000).Is(ErrorCode::kStatementTooComplex));
  EXPECT_TRUE(nest("", " + 1", 100000).Is(ErrorCode::kStatementTooComplex));
  // A list, and not a tree.
  EXPECT_TRUE(nest("", " AND 1", 100000).ok());
}

TEST(MySqlParser, NumbersParameters) {
  EXPECT_EQ(Read("SELECT ? AS a, ? AS b LIMIT ?"), "SELECT $1 AS a, $2 AS b LIMIT $3");
}

}  // namespace
}  // namespace helios::sql::mysql
