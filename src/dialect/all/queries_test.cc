// Queries and expressions of both dialects: testdata/ has each with its answer. Each also has to
// give that answer as a view, to PostgreSQL's clients too, since a view is stored as their text.
#include <fmt/ranges.h>

#include <span>

#include "dialect/all/test_corpus.h"
#include "dialect/all/test_dialect.h"
#include "dialect/common/test_reading.h"
#include "dialect/databricks/databricks.h"
#include "dialect/mysql/functions/library.h"
#include "dialect/pg/library.h"
#include "dialect/snowflake/snowflake.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

struct Answer {
  std::string_view text, expected;
};

#define HELIOS_ANSWER(text, expected) {text, expected},
constexpr Answer kOfSnowflake[] = {
#include "dialect/all/testdata/snowflake.def"
};
constexpr Answer kOfDatabricks[] = {
#include "dialect/all/testdata/databricks.def"
};
#undef HELIOS_ANSWER

// MySQL's part of it reads the variables of sessions.
const SystemLibrary& ServersLibrary() {
  static const MySqlLibrary library(PostgreSqlLibrary());
  return library;
}

class QueriesTest : public DialectTest {
 protected:
  explicit QueriesTest(const sql::Dialect& dialect)
      : DialectTest(storage::OpenNode({.background_maintenance = false}).value(), ServersLibrary(),
                    dialect) {}

  static std::string Joined(const Rows& rows) { return fmt::format("{}", fmt::join(rows, " ; ")); }

  static std::string QueryOf(const Answer& answer) {
    const bool is_query = answer.text.starts_with("SELECT ") || answer.text.starts_with("WITH ");
    return fmt::format("{}{}\n", is_query ? "" : "SELECT ", answer.text);
  }

  void Check(const Answer& answer) {
    const std::string query = QueryOf(answer);
    const std::string direct = Joined(Sql(query));
    if (answer.expected.size() == 5 && direct.starts_with(std::string(answer.expected) + " "))
      return;
    ASSERT_EQ(direct, answer.expected) << answer.text;
    ASSERT_EQ(Sql("CREATE VIEW answer AS " + query), Rows()) << answer.text;
    EXPECT_EQ(Joined(postgresql_.Sql("SELECT * FROM answer")), direct) << "view of " << answer.text;
    EXPECT_EQ(postgresql_.Sql("SELECT pg_get_viewdef('answer') <> ''"), Rows{"t"}) << answer.text;
    Do("DROP VIEW answer");
  }

  // Reads each beginning of the text, and runs it without each of its words. Neither may stop the
  // process, or be an error of the server.
  void Damage(const Answer& answer) {
    const std::string text = QueryOf(answer);
    for (size_t end = 0; end < text.size(); ++end) {
      sql::dialect::warehouse::ReadAllStatements(dialect_, text.substr(0, end));
    }
    if (text.starts_with("WITH ")) return;  // Without its condition it might never end.
    for (size_t begin = 0; begin < text.size();) {
      const size_t end =
          std::max(begin + 1, std::min(text.find_first_of(" (),", begin), text.size()));
      for (const char* const other : {"", "NULL"}) {
        const std::string damaged = text.substr(0, begin) + other + text.substr(end);
        EXPECT_NE(StateOf(damaged), "XX000") << damaged;
      }
      begin = end;
    }
  }

  Rows NamesOf(std::string_view query) {
    Do(fmt::format("CREATE TABLE named AS {}", query));
    return postgresql_.Sql(
        "SELECT attname FROM pg_attribute WHERE attrelid = 'named'::regclass AND attnum > 0 "
        "ORDER BY attnum");
  }

  void ReadCorpus(std::string_view name) {
    sql::dialect::ReadCorpus(name, [this](std::string_view text) {
      return dialect_.ReadOnlyStatement(text, {}).status();
    });
  }
};

class SnowflakeQueries : public QueriesTest {
 protected:
  SnowflakeQueries() : QueriesTest(sql::Snowflake()) {
    Do("CREATE TABLE orders (id INT, state VARCHAR, total NUMBER(10, 2), doc VARIANT)");
    Do(R"(INSERT INTO orders SELECT $1, $2, $3, PARSE_JSON($4) FROM VALUES
          (1, 'new', 10, '{"items": [{"sku": "a"}, {"sku": "b"}]}'), (2, 'new', 20, '{}'),
          (3, 'old', 5, NULL), (4, 'old', NULL, NULL))");
  }
};

class DatabricksQueries : public QueriesTest {
 protected:
  DatabricksQueries() : QueriesTest(sql::Databricks()) {
    Do("CREATE TABLE orders (id BIGINT, state STRING, total DECIMAL(10, 2), "
       "doc STRUCT<name: STRING, size: INT>, tags ARRAY<STRING>, attrs MAP<STRING, INT>)");
    Do("INSERT INTO orders VALUES "
       "(1, 'new', 10, named_struct('name', 'x', 'size', 2), array('a', 'b'), map('k', 5)), "
       "(2, 'new', 20, NULL, array(), map()), (3, 'old', 5, NULL, NULL, NULL), "
       "(4, 'old', NULL, NULL, NULL, NULL)");
  }
};

TEST_F(SnowflakeQueries, GiveTheirAnswersAlsoAsViews) {
  for (const Answer& answer : kOfSnowflake) Check(answer);
}

TEST_F(DatabricksQueries, GiveTheirAnswersAlsoAsViews) {
  for (const Answer& answer : kOfDatabricks) Check(answer);
}

TEST_F(SnowflakeQueries, DamagedOnesAreAnswered) {
  for (const Answer& answer : kOfSnowflake) Damage(answer);
}

TEST_F(DatabricksQueries, DamagedOnesAreAnswered) {
  for (const Answer& answer : kOfDatabricks) Damage(answer);
}

TEST_F(DatabricksQueries, SemiJoinsAreHashed) {
  for (const char* const join :
       {"SEMI JOIN orders b ON a.id = b.id", "ANTI JOIN orders b USING (id)"}) {
    Do(fmt::format("CREATE OR REPLACE VIEW joined AS SELECT id FROM orders a {}", join));
    const std::string plan = Joined(postgresql_.Sql("EXPLAIN SELECT * FROM joined"));
    EXPECT_NE(plan.find("Hash"), std::string::npos) << plan;
  }
}

TEST_F(SnowflakeQueries, ReadWhatIsNotMarkedAsRefused) { ReadCorpus("snowflake.sql"); }
TEST_F(DatabricksQueries, ReadWhatIsNotMarkedAsRefused) { ReadCorpus("databricks.sql"); }

TEST_F(SnowflakeQueries, ColumnsAreCalledAsTheyAreWritten) {
  EXPECT_EQ(NamesOf(R"(SELECT ID, COUNT(*), 1 AS "low", 2 "Mixed" FROM orders GROUP BY 1)"),
            (Rows{"id", "count(*)", "LOW", "Mixed"}));
}

TEST_F(DatabricksQueries, ColumnsAreCalledAsSparkCallsThem) {
  EXPECT_EQ(NamesOf("SELECT doc.name, COUNT(*), 1 + 2, MAX(id), CAST(state AS STRING) "
                    "FROM orders GROUP BY ALL"),
            (Rows{"name", "count(1)", "(1 + 2)", "max(id)", "state"}));
}

TEST_F(SnowflakeQueries, AViewKeepsTheColumnsThatItsStarHad) {
  Do("CREATE VIEW some_columns AS SELECT * EXCLUDE (doc, total) FROM orders WHERE id = 1");
  Do("ALTER TABLE orders ADD COLUMN note VARCHAR");
  EXPECT_EQ(Sql("SELECT * FROM some_columns"), Rows{"1|new"});
}

TEST_F(SnowflakeQueries, AnExcludedColumnNeedsNoRight) {
  EXPECT_EQ(postgresql_.Sql("CREATE USER clerk; GRANT SELECT (id, state) ON orders TO clerk"),
            Rows());
  TestClient clerk(*engine_, OptionsOf("clerk"));
  EXPECT_EQ(clerk.Sql("SELECT * EXCLUDE (total, doc) FROM orders WHERE $1 = 1"), Rows{"1|new"});
  EXPECT_TRUE(clerk.Sql("SELECT $3 FROM orders").at(0).starts_with("42501"));
}

TEST_F(SnowflakeQueries, DefaultsMeanTheSameToPostgreSql) {
  Do("CREATE TABLE due (id INT, day DATE DEFAULT DATEADD(month, 1, '2024-01-31'::date), "
     "half NUMBER(5, 2) DEFAULT 1 / 2)");
  EXPECT_EQ(postgresql_.Sql("INSERT INTO due (id) VALUES (1) RETURNING *"),
            Rows{"1|2024-02-29|0.50"});
}

TEST_F(SnowflakeQueries, ValuesAreConvertedForTheirColumns) {
  Do("CREATE TABLE typed (n INT, day DATE, word VARCHAR(3), flag BOOLEAN)");
  Do("INSERT INTO typed SELECT '1.5'::varchar, '2024-01-31'::varchar, parse_json('\"abc\"'), 1");
  EXPECT_EQ(Sql("SELECT * FROM typed"), Rows{"2|2024-01-31|abc|t"});
  EXPECT_EQ(StateOf("INSERT INTO typed (word) SELECT parse_json('\"abcd\"')"), "22001");
}

TEST_F(SnowflakeQueries, VariablesSequencesAndMarkersAreValues) {
  Do("SET least = 3");
  Do("CREATE SEQUENCE numbers");
  EXPECT_EQ(Sql("SELECT id, numbers.NEXTVAL FROM orders WHERE id > $LEAST"), Rows{"4|1"});
  EXPECT_EQ(client_.Prepare("", "SELECT upper(:2) || :1"), Rows());
  EXPECT_EQ(client_.Run("", {Value::Text("a"), Value::Text("b")}), Rows{"Ba"});
}

TEST_F(SnowflakeQueries, ExpressionsThatDoubleAreRefusedBeforeTheyGrow) {
  std::string formula = "id", macro = "id", aliases = "id AS a0";
  for (int i = 0; i < 40; ++i) {
    formula = fmt::format("div0(1, {})", formula);
    macro = fmt::format("greatest({}, 1)", macro);
    aliases += fmt::format(", a{0} + a{0} AS a{1}", i, i + 1);
  }
  EXPECT_FALSE(Sql("SELECT " + formula + " FROM orders").empty());
  for (const std::string& items : {macro, aliases}) {
    EXPECT_EQ(StateOf("SELECT " + items + " FROM orders"), "54001");
  }
}

TEST(WarehouseTexts, SplitAtSemicolonsOutsideOfQuotesAndComments) {
  EXPECT_EQ(sql::dialect::snowflake::SplitStatements("SELECT ';'; // ;\n;SELECT $$;$$ /* ; */"),
            (std::vector<std::string_view>{"SELECT ';'", "SELECT $$;$$"}));
}

TEST(WarehouseTexts, MarkersAreToldFromPaths) {
  EXPECT_EQ(
      sql::dialect::databricks::ParameterNames("SELECT raw:a, ':c' WHERE x BETWEEN :b AND :a + :b"),
      (std::vector<std::string>{"b", "a"}));
}

}  // namespace
}  // namespace helios::compute::test
