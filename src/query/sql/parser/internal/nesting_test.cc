// The measure of the tokens against the tree that the grammar makes of them.
#include "query/sql/parser/internal/nesting.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>

#include "query/sql/parser/internal/grammar.h"

// NOLINTNEXTLINE(readability-identifier-naming): of libpg_query.
extern "C" char* pg_query_nodes_to_json(const void* statements);

namespace helios::sql {
namespace {

constexpr int kNoLimit = 1 << 30;

// 0: the grammar refuses the text.
int TreeDepth(const std::string& text) {
  int deepest = 0;
  const Status read = pg::ReadTree(text, {}, [&](const ::List* statements) {
    int depth = 0;
    for (const char c : std::string_view(pg_query_nodes_to_json(statements))) {
      if (c == '{') deepest = std::max(deepest, ++depth);
      if (c == '}') --depth;
    }
  });
  return read.ok() ? deepest : 0;
}

int Measure(const std::string& text) { return MeasureNesting(text, kNoLimit).depth; }

void ExpectBound(const std::string& text) {
  const int depth = TreeDepth(text);
  // A statement without any nesting has some messages, too.
  EXPECT_LE(depth, kMessagesPerLevel * (Measure(text) + 2)) << text.substr(0, 500);
}

std::string Repeat(std::string_view text, int count) {
  std::string result;
  for (int i = 0; i < count; ++i) result += text;
  return result;
}

TEST(Nesting, CountsEveryFormThatNests) {
  constexpr int kCount = 150;
  const struct {
    const char *begin, *open, *middle, *close;
  } cases[] = {
      {"SELECT 1", "", "", " + 1"},
      {"SELECT 1", "", "", " + set"},
      {"SELECT 1", "", "", " + by"},
      {"SELECT 1", "", "", " + values"},
      {"SELECT 1", "", "", " + a . select"},
      {"SELECT 1", "", "", " + a./* from */from"},
      {"SELECT 1", "", "", " IS NULL"},
      {"SELECT 1", "", "", " ISNULL"},
      {"SELECT 1", "", "", " NOTNULL"},
      {"SELECT 1", "", "", " IS NOT UNKNOWN"},
      {"SELECT true", "", "", " IN (true)"},
      {"SELECT true", "", "", " NOT IN (true)"},
      {"SELECT 1", "", "", " OPERATOR(pg_catalog.+) 1"},
      {"SELECT ", "OPERATOR(pg_catalog.@) ", "1", ""},
      {"SELECT 1", "", "", " + OPERATOR(pg_catalog.@) 1"},
      {"SELECT 1", "", "", " AT TIME ZONE set"},
      {"SELECT 1", "", "", " COLLATE set"},
      {"SELECT 1", "", "", "::set"},
      {"SELECT 1", "", "", " BETWEEN 0 AND 1 IS NULL"},
      {"SELECT 1", "", "", " IS DISTINCT FROM 1 + NOT 1"},
      {"SELECT 1", "", "", " + NOT NOT NOT 1"},
      {"SELECT ", "@ ", "1", ""},
      {"SELECT ", "NOT ", "1", ""},
      {"SELECT ", "(SELECT ", "1", ")"},
      {"SELECT ", "ARRAY(SELECT 1 ORDER BY a OR b AND ", "1", ")"},
      {"SELECT ", "1 IN (SELECT 1 WHERE ", "1", ")"},
      {"SELECT ", "CASE WHEN a OR b AND ", "c", " THEN d END"},
      {"SELECT ", "CASE a WHEN b THEN c ELSE ", "d", " END"},
      {"SELECT ", "f(a => ", "1", ")"},
      {"SELECT ", "f() OVER (ORDER BY ", "1", ")"},
      {"SELECT ", "a[", "1", "]"},
      {"SELECT * FROM ", "(SELECT * FROM ", "a", ") b"},
      {"SELECT * FROM ", "f((SELECT 1 FROM ", "a", "))"},
      {"SELECT * FROM a", "", "", " JOIN b ON true"},
      {"SELECT * FROM ", "(a JOIN ", "a", " ON true)"},
      {"SELECT 1", "", "", " UNION SELECT 1"},
      {"", "WITH a AS (", "SELECT 1", ") SELECT 1"},
      {"SELECT 1 FROM a GROUP BY ", "GROUPING SETS (", "a", ")"},
  };
  for (const auto& form : cases) {
    const std::string text = std::string(form.begin) + Repeat(form.open, kCount) + form.middle +
                             Repeat(form.close, kCount);
    EXPECT_GT(TreeDepth(text), kCount / 2) << text.substr(0, 100);
    ExpectBound(text);
  }
}

// Writes expressions by the grammar's rules, without more brackets than it needs.
class Writer {
 public:
  explicit Writer(uint32_t seed) : random_(seed) {}

  std::string Expression(int left) {
    if (left <= 0) return Leaf();
    switch (Below(26)) {
      case 0:
      case 1:
      case 2:
        return Expression(left - 1) + Pick({" + ", " * ", " || ", " ^ ", " OPERATOR(a.+) "}) +
               Leaf();
      case 3:
      case 4:
        return Leaf() + Pick({" + ", " - ", " % ", " OPERATOR(a.*) "}) + Expression(left - 1);
      case 5:
        return Pick({"NOT ", "@ ", "- ", "+ ", "OPERATOR(a.-) "}) + Expression(left - 1);
      case 6:
      case 7:
        return Expression(left - 1) + Pick({" IS NULL", " ISNULL", " NOTNULL", " IS NOT TRUE"});
      case 8:
        return Expression(left - 1) + Pick({" IN (", " NOT IN ("}) + Expression(left / 2) + ")";
      case 9:
        return Leaf() + " BETWEEN " + Leaf() + " AND " + Expression(left - 1);
      case 10:
        return Expression(left - 1) + " BETWEEN " + Leaf() + " AND " + Leaf();
      case 11:
        return Expression(left - 1) + Pick({" AND ", " OR "}) + Expression(left / 2);
      case 12:
        return Leaf() + Pick({" AND ", " OR "}) + Expression(left - 1);
      case 13:
        return Leaf() + Pick({" IS DISTINCT FROM ", " LIKE ", " SIMILAR TO ", " = "}) +
               Expression(left - 1);
      case 14:
        return Expression(left - 1) + Pick({" COLLATE a", " AT TIME ZONE set", "::int", "::a.by"});
      case 15:
        return "f(" + Expression(left / 2) + ", " + Expression(left - 1) + ")";
      case 16:
        return "f(a ORDER BY " + Expression(left - 1) + ") FILTER (WHERE " + Expression(left / 2) +
               ")";
      case 17:
        return "f() OVER (PARTITION BY " + Expression(left / 2) + " ORDER BY " +
               Expression(left - 1) + ")";
      case 18:
        return "CASE " + Pick({"", "a "}) + "WHEN " + Expression(left - 1) + " THEN " +
               Expression(left / 2) + " ELSE " + Expression(left / 2) + " END";
      case 19:
        return "(" + Query(left - 1) + ")";
      case 20:
        return Leaf() + " IN (" + Query(left - 1) + ")";
      case 21:
        return Pick({"EXISTS (", "ARRAY("}) + Query(left - 1) + ")";
      case 22:
        return Pick({"ROW(", "ARRAY[", "COALESCE("})[0] == 'A'
                   ? "ARRAY[" + Expression(left - 1) + "]"
                   : "ROW(" + Expression(left - 1) + ", 1)";
      case 23:
        return "(" + Expression(left - 1) + ")." + Pick({"a", "from", "set"});
      case 24:
        return "a[" + Expression(left - 1) + "]";
      default:
        return "(" + Expression(left - 1) + ")";
    }
  }

  std::string Query(int left) {
    std::string text = Below(8) == 0 ? "WITH a AS (" + Query(left - 2) + ") " : "";
    text += "SELECT " + Expression(left - 1);
    if (Below(2) == 0) text += " FROM " + Source(left / 2);
    if (Below(3) == 0) text += " WHERE " + Expression(left / 2);
    if (Below(6) == 0) text += " GROUP BY " + Expression(left / 2);
    if (Below(6) == 0) text += " UNION " + Query(left / 2);
    if (Below(4) == 0) text += " ORDER BY " + Expression(left / 2);
    if (Below(8) == 0) text += " LIMIT " + Expression(left / 2);
    return text;
  }

 private:
  std::string Source(int left) {
    if (left <= 0) return "a";
    switch (Below(5)) {
      case 0:
        return "(" + Query(left - 1) + ") b";
      case 1:
        return Source(left - 1) + " JOIN b ON " + Expression(left / 2);
      case 2:
        return Source(left - 1) + " NATURAL LEFT JOIN b";
      case 3:
        return "f(" + Expression(left - 1) + ") b";
      default:
        return "a, " + Source(left - 1);
    }
  }
  std::string Leaf() {
    return Pick({"1", "a", "set", "by", "values", "a.b", "a.select", "'x'", "$1", "\"and\"", "at",
                 "a . from", "date '2020-01-01'", "operator", "between"});
  }
  uint32_t Below(uint32_t bound) { return static_cast<uint32_t>(random_() % bound); }
  std::string Pick(std::initializer_list<const char*> list) {
    return list.begin()[Below(static_cast<uint32_t>(list.size()))];
  }

  std::mt19937 random_;
};

TEST(Nesting, BoundsGeneratedExpressions) {
  int parsed = 0;
  for (uint32_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(seed);
    const std::string text = "SELECT " + Writer(seed).Expression(1 + static_cast<int>(seed % 40));
    if (text.size() > 100'000 || TreeDepth(text) == 0) continue;
    ++parsed;
    ExpectBound(text);
    if (testing::Test::HasFailure()) return;
  }
  EXPECT_GT(parsed, 500);
}

// Lists, rows and clauses are no nests, however long they are.
TEST(Nesting, LongListsAreFlat) {
  constexpr int kCount = 5000;
  EXPECT_LT(Measure("SELECT 1" + Repeat(", 1 + 1 AS a", kCount)), 10);
  EXPECT_LT(Measure("SELECT 1 WHERE a = 1" + Repeat(" OR a = 1 AND b IS NOT NULL", kCount)), 10);
  EXPECT_LT(Measure("SELECT CASE" + Repeat(" WHEN a = 1 THEN 'b'", kCount) + " END"), 10);
  EXPECT_LT(Measure("INSERT INTO a VALUES (1, 2)" + Repeat(", (1, 'a')", kCount)), 10);
  EXPECT_LT(Measure(Repeat("UPDATE a SET b = b + 1 WHERE c BETWEEN 1 AND 2;", kCount)), 10);
}

}  // namespace
}  // namespace helios::sql
