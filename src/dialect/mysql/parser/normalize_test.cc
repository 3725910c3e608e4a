#include "dialect/mysql/parser/normalize.h"

#include <gtest/gtest.h>

#include "common/types/type.h"

namespace helios::sql::mysql {
namespace {

// The text, and behind a bar each constant with its type.
std::string Lifted(std::string_view sql) {
  const std::optional<NormalizedStatement> normalized = Normalize(sql, DefaultModes());
  if (!normalized.has_value()) return "none";
  std::string out = normalized->text;
  for (const LiftedConstant& constant : normalized->constants) {
    out += fmt::format("|{}:{}", constant.text, constant.type);
  }
  return out;
}

TEST(MySqlNormalize, TakesValuesOutOfConditionsAndRows) {
  EXPECT_EQ(Lifted("SELECT c FROM t WHERE id = 5;"), "SELECT c FROM t WHERE id = ?|5:23");
  EXPECT_EQ(Lifted("INSERT INTO t (a, b) VALUES (1, 'it\\'s'), (-2, 3000000000)"),
            "INSERT INTO t (a, b) VALUES (?, ?), (-?, ?)|1:23|it's:0|2:23|3000000000:20");
  EXPECT_EQ(Lifted("UPDATE t SET a = a + 1, b = 2.5 WHERE c IN (1, 2)"),
            "UPDATE t SET a = a + ?, b = ? WHERE c IN (?, ?)|1:23|2.5:1700|1:23|2:23");
}

TEST(MySqlNormalize, LeavesWhatTheStatementIsMadeOf) {
  EXPECT_EQ(Lifted("SELECT 1, 'a' FROM t ORDER BY 2 LIMIT 3"),
            "SELECT 1, 'a' FROM t ORDER BY 2 LIMIT 3");
  EXPECT_EQ(Lifted("SELECT a FROM t WHERE left(b, 2) = 'x' AND d > DATE '2024-01-01'"),
            "SELECT a FROM t WHERE left(b, 2) = ? AND d > DATE '2024-01-01'|x:0");
  EXPECT_EQ(Lifted("SELECT a FROM t WHERE d > now() - INTERVAL 1 DAY"),
            "SELECT a FROM t WHERE d > now() - INTERVAL 1 DAY");
}

TEST(MySqlNormalize, PassesOverOtherStatements) {
  EXPECT_EQ(Lifted("SET a = 1"), "none");
  EXPECT_EQ(Lifted("SELECT a FROM t WHERE a = ?"), "none");
  EXPECT_EQ(Lifted("SELECT a FROM t WHERE a = 1; SELECT 2"), "none");
  EXPECT_EQ(Lifted("SELECT a FROM t WHERE a = 'x' 'y'"), "none");
  EXPECT_EQ(Lifted("SELECT 'a"), "none");
}

}  // namespace
}  // namespace helios::sql::mysql
