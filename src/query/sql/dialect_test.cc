#include "query/sql/dialect.h"

#include <gtest/gtest.h>

namespace helios::sql {
namespace {

TEST(PostgreSqlDialect, GivesEachStatementOfAText) {
  int seen = 0;
  auto opened =
      PostgreSql().Open("SELECT 1; DELETE FROM t", {}, [&seen](const ast::Statement&) { ++seen; });
  ASSERT_TRUE(opened.ok());
  EXPECT_EQ(seen, 2);
  StatementSource& statements = **opened;
  EXPECT_EQ(statements.Next()->statement->kind, ast::StatementKind::kSelect);
  EXPECT_EQ(statements.Next()->statement->kind, ast::StatementKind::kDelete);
  EXPECT_TRUE(statements.AtEnd());
}

TEST(PostgreSqlDialect, TellsWhereAnErrorIs) {
  const auto opened = PostgreSql().Open("SELECT 1; SELEC", {}, [](const ast::Statement&) {});
  ASSERT_FALSE(opened.ok());
  EXPECT_EQ(opened.status().info().position, 11);
}

TEST(Dialect, ReadsTheOnlyStatementOfAText) {
  EXPECT_EQ((*PostgreSql().ReadOnlyStatement("COMMIT", {}))->kind,
            ast::StatementKind::kTransaction);
  EXPECT_EQ(*PostgreSql().ReadOnlyStatement("", {}), nullptr);
  EXPECT_EQ(*PostgreSql().ReadOnlyStatement("SELECT 1; SELECT 2", {}), nullptr);
  EXPECT_FALSE(PostgreSql().ReadOnlyStatement("SELEC", {}).ok());
}

TEST(PostgreSqlDialect, ReadsWhatItHasNormalized) {
  const auto normalized = PostgreSql().Normalize("SELECT b FROM t WHERE a = 5", {});
  ASSERT_TRUE(normalized.has_value());
  ASSERT_EQ(normalized->constants.size(), 1);
  EXPECT_EQ(normalized->constants[0].text, "5");
  EXPECT_NE(*PostgreSql().ReadOnlyStatement(normalized->text, {}), nullptr);
}

TEST(PostgreSqlDialect, HasTheRulesOfStoredText) {
  EXPECT_EQ(&PostgreSql().rules({}), &binder::PostgreSqlRules());
}

}  // namespace
}  // namespace helios::sql
