#include "query/sql/parser/normalize.h"

#include <gtest/gtest.h>

#include "common/types/type.h"

namespace helios::sql {
namespace {

// The text, and behind it each constant with its type.
std::string Show(std::string_view sql) {
  const std::optional<NormalizedStatement> normalized = Normalize(sql);
  if (!normalized.has_value()) return "(none)";
  std::string shown = normalized->text;
  for (const LiftedConstant& constant : normalized->constants) {
    shown += " | " + constant.text;
    if (constant.type != kInvalidOid) shown += ":" + std::to_string(constant.type);
  }
  return shown;
}

TEST(Normalize, LiftsValues) {
  EXPECT_EQ(Show("SELECT a FROM t WHERE id = 5 AND b='x''y'"),
            "SELECT a FROM t WHERE id = $1 AND b=$2 | 5:23 | x'y");
  EXPECT_EQ(Show("insert into t values (1, -2.50, 'z', NULL, 3000000000);"),
            "insert into t values ($1, -$2, $3, NULL, $4) | 1:23 | 2.50:1700 | z | 3000000000:20");
  EXPECT_EQ(Show("UPDATE \"t 1\" SET a = a + 1\n WHERE b1 LIKE '%x'"),
            "UPDATE \"t 1\" SET a = a + $1 WHERE b1 LIKE $2 | 1:23 | %x");
}

TEST(Normalize, KeepsWhatSaysWhatTheStatementIs) {
  for (const char* sql : {"SELECT a FROM t LIMIT 1", "SELECT a, b FROM t ORDER BY 1, 2",
                          "SELECT now() + interval '1 day'", "SELECT date '2020-01-01'",
                          "SELECT x::numeric(10,2)", "SELECT CAST(x AS varchar(10))",
                          "SELECT substring(a from 2 for 3) FROM t", "SELECT a[1] FROM t"}) {
    EXPECT_EQ(Show(sql), sql);
  }
}

TEST(Normalize, LeavesOthersAlone) {
  for (const char* sql :
       {"", "   ", "BEGIN", "CREATE TABLE t (a varchar(10))", "SELECT 1; SELECT 2", "SELECT a = $1",
        "SELECT a -- 5", "SELECT /* x */ 5", "SELECT a = E'\\n'", "SELECT a = 'x",
        "SELECT a = 'x' 'y'", "SELECT a = 1e5", "SELECT a = 0x1f", "SELECT a = $$x$$",
        "WITH x AS (SELECT 1) SELECT 2"}) {
    EXPECT_EQ(Show(sql), "(none)") << sql;
  }
}

}  // namespace
}  // namespace helios::sql
