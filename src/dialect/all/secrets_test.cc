#include "query/sql/secrets.h"

#include <gtest/gtest.h>

#include "dialect/databricks/databricks.h"
#include "dialect/mysql/mysql.h"
#include "dialect/oracle/oracle.h"
#include "dialect/snowflake/snowflake.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/shape.h"

namespace helios::sql {

namespace {

TEST(Secrets, NeitherTheLoggedPartNorTheShapeHasOne) {
  const std::pair<const Dialect*, std::string_view> cases[] = {
      {&PostgreSql(), "ALTER ROLE a PASSWORD /* new */ U&'tiger'"},
      {&PostgreSql(), "DO $$BEGIN ALTER ROLE a PASSWORD 'tiger'; END$$"},
      {&PostgreSql(), "CREATE SUBSCRIPTION s CONNECTION 'postgres://a:tiger@h' PUBLICATION p"},
      {&PostgreSql(), "ALTER USER MAPPING FOR a SERVER s OPTIONS (SET \"password\" 'tiger')"},
      {&PostgreSql(), "SELECT pgp_sym_encrypt(a, 'tiger') FROM t"},
      {&MySql(), "SET PASSWORD FOR a = 'tiger'"},
      {&MySql(), "GRANT ALL ON *.* TO a IDENTIFIED WITH p BY \"tiger\""},
      {&MySql(), "ALTER USER a /*!99999 IDENTIFIED BY 'tiger' */"},
      {&Snowflake(), "CREATE OR REPLACE USER a PASSWORD = tiger"},
      {&Snowflake(), "COPY INTO t FROM @s CREDENTIALS = (AWS_SECRET_KEY = 'tiger')"},
      {&TSql(), "ALTER LOGIN [it's] WITH PASSWORD = N'tiger' OLD_PASSWORD = 'tiger'"},
      {&Oracle(), "ALTER USER a IDENTIFIED BY \"tiger\" REPLACE tiger"},
      {&Oracle(), "BEGIN p(q'[it's]', password => 'tiger'); END;"},
  };
  for (const auto& [dialect, text] : cases) {
    const Quoting quoting = dialect->QuotingOf({});
    EXPECT_LE(FindSecret(text, quoting), text.find("tiger")) << text;
    EXPECT_FALSE(ShapeOf(text, quoting, {.keeps_comments = true}).text.contains("tiger")) << text;
  }
}

TEST(Secrets, AColumnOfPasswordsHidesNothing) {
  for (const std::string_view text : {"SELECT password, a FROM users WHERE id = 'x'",
                                      "CREATE TABLE users (role text, password text)"}) {
    EXPECT_EQ(FindSecret(text, {}), text.size());
  }
}

TEST(Secrets, AnErrorKeepsTheNamesBeforeTheSecret) {
  const auto logged = [](std::string message) {
    return WithoutSecrets({.code = ErrorCode::kUndefinedObject, .message = std::move(message)},
                          "ALTER ROLE ann PASSWORD 'tiger'", {})
        .message;
  };
  EXPECT_EQ(logged("role \"ann\" does not exist"), "role \"ann\" does not exist");
  EXPECT_EQ(logged("invalid value \"tiger\""), "invalid value ...");
}

TEST(Lexemes, AQueryForADumpEndsNoStatement) {
  const Quoting quoting = MySql().QuotingOf({});
  EXPECT_TRUE(StaysInStatement("SELECT ';' AS `;`", quoting));
  for (const std::string_view text :
       {"SELECT 1; SELECT 2", "SELECT '", "SELECT 1 /*", "SELECT 1 \\g"}) {
    EXPECT_FALSE(StaysInStatement(text, quoting)) << text;
  }
}

}  // namespace

}  // namespace helios::sql
