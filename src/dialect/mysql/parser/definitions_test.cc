// What MySQL's definitions are: statements that PostgreSQL's parser reads into the same trees.
#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/util.h"
#include "query/sql/ast/utility.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::mysql {
namespace {

// What two trees that differ may differ in.
std::string Describe(const ast::Statement& statement) {
  std::string text = Deparse(statement, {.multiline = false});
  if (const auto* const view = ast::TryAs<ast::CreateViewStatement>(&statement)) {
    return "view " + Deparse(*view->query, {.multiline = false});
  }
  const auto add = [&text](const std::string& part) { text += part + " "; };
  if (const auto* const table = ast::TryAs<ast::CreateTableStatement>(&statement)) {
    for (const ast::ColumnDefinition& column : table->columns) {
      add(column.name + " " + Deparse(*column.type));
      if (!column.collation.empty()) add("COLLATE " + QuoteQualifiedName(column.collation));
      for (const ast::Constraint& constraint : column.constraints) {
        add(fmt::format("({})", static_cast<int>(constraint.constraint)));
        if (constraint.expr != nullptr) add(Deparse(*constraint.expr));
      }
    }
    for (const ast::Constraint& constraint : table->constraints) {
      add(constraint.name + " " + Deparse(constraint));
    }
  } else if (const auto* const alter = ast::TryAs<ast::AlterTableStatement>(&statement)) {
    for (const ast::AlterCommand& command : alter->commands) {
      add(fmt::format("({}) {}", static_cast<int>(command.action), command.name));
    }
  }
  return text;
}

// Of an ALTER TABLE that PostgreSQL has no words for.
std::optional<ast::AlterAction> OwnActionOf(const ast::Statement& statement) {
  const auto* const alter = ast::TryAs<ast::AlterTableStatement>(&statement);
  if (alter == nullptr || alter->commands.size() != 1) return std::nullopt;
  const ast::AlterAction action = alter->commands[0].action;
  return action >= ast::AlterAction::kSetUpdateTime ? std::optional(action) : std::nullopt;
}

std::vector<ast::AlterAction> OwnActionsOf(std::string_view text) {
  const ast::StatementPtr series = MySql().ReadOnlyStatement(text, DefaultModes()).value();
  std::vector<ast::AlterAction> actions;
  for (const ast::StatementPtr& part : ast::As<ast::SeriesStatement>(*series).parts) {
    if (const auto action = OwnActionOf(*part)) actions.push_back(*action);
  }
  return actions;
}

// Takes out what PostgreSQL has no words for. Keys get their names within the table.
void Simplify(ast::Statement& statement) {
  const auto rename = [](auto& key) {
    if (!key.local_name.name.empty()) key.name = std::exchange(key.local_name, {}).name;
  };
  if (auto* const table = ast::TryAs<ast::CreateTableStatement>(&statement)) {
    table->takes_schema_collation = false;
    table->options.erase(table->options.begin());  // range_locks
    for (ast::ColumnDefinition& column : table->columns) column.takes_table_collation = false;
    std::ranges::for_each(table->constraints, rename);
  } else if (auto* const filled = ast::TryAs<ast::CreateTableAsStatement>(&statement)) {
    filled->options.erase(filled->options.begin());
    filled->copies_definitions = false;
  } else if (auto* const index = ast::TryAs<ast::CreateIndexStatement>(&statement)) {
    rename(*index);
    index->prefix_lengths.clear();
  } else if (auto* const alter = ast::TryAs<ast::AlterTableStatement>(&statement)) {
    for (const ast::AlterCommand& command : alter->commands) {
      if (command.constraint != nullptr) rename(*command.constraint);
      if (command.column != nullptr) command.column->takes_table_collation = false;
    }
  }
}

// Empty: the statement is the series of those that PostgreSQL's parser finds in `expected`. Derived
// statements are left out, and what OwnActionOf knows.
std::string Differs(std::string_view text, std::string_view expected) {
  const auto read = MySql().ReadOnlyStatement(text, DefaultModes());
  if (!read.ok()) return read.status().ToString();
  auto* const series = ast::TryAs<ast::SeriesStatement>(read->get());
  if (series == nullptr) return "no series";
  std::erase_if(series->parts, [](const ast::StatementPtr& part) {
    return part->kind == ast::StatementKind::kDerived || OwnActionOf(*part).has_value();
  });
  const auto wanted = Parse(expected);
  if (!wanted.ok()) return "expected: " + wanted.status().ToString();
  if (wanted->size() != series->parts.size()) {
    return fmt::format("{} parts", series->parts.size());
  }
  for (size_t i = 0; i < wanted->size(); ++i) {
    Simplify(*series->parts[i]);
    const ast::Statement &is = *series->parts[i], &should_be = *(*wanted)[i].statement;
    if (!ast::Equal(is, should_be)) {
      return fmt::format("part {}: {}\nnot {}", i, Describe(is), Describe(should_be));
    }
  }
  return "";
}

std::string ErrorOf(std::string_view text) {
  const auto read = MySql().ReadOnlyStatement(text, DefaultModes());
  if (read.ok()) return "";
  return fmt::format("{}: {}", read.status().info().position, read.status().info().message);
}

TEST(MySqlDefinitions, TypesAreThoseOfOrdinaryTables) {
  EXPECT_EQ(Differs("CREATE TABLE t (a int, b tinyint(1), c bigint(20) unsigned, d smallint(6),"
                    " e decimal(10,2), f double, g datetime(3), h timestamp, i date, j json)",
                    "CREATE TABLE t (a int, b mysql.bool, c mysql.unsigned64, d smallint,"
                    " e pg_catalog.numeric(10,2), f double precision, g pg_catalog.timestamp(3),"
                    " h pg_catalog.timestamptz(0), i pg_catalog.date, j pg_catalog.jsonb)"),
            "");
  EXPECT_EQ(Differs("CREATE TABLE t (a varchar(20) COLLATE utf8mb4_bin, b text, c char,"
                    " d longtext CHARACTER SET utf8 COLLATE utf8_general_ci)",
                    "CREATE TABLE t (a varchar(20) COLLATE pg_catalog.\"C\","
                    " b mysql.text COLLATE pg_catalog.utf8mb4_0900_ai_ci,"
                    " c pg_catalog.bpchar(1) COLLATE pg_catalog.utf8mb4_0900_ai_ci,"
                    " d pg_catalog.text COLLATE pg_catalog.utf8mb3_general_ci)"),
            "");
}

TEST(MySqlDefinitions, NumbersWithoutSignAreChecked) {
  EXPECT_EQ(Differs("CREATE TABLE t (a decimal(5) unsigned)",
                    "CREATE TABLE t (a pg_catalog.numeric(5,0), CHECK (a >= 0))"),
            "");
}

TEST(MySqlDefinitions, KeysOfATableAreItsConstraintsAndIndexes) {
  EXPECT_EQ(
      Differs("CREATE TABLE IF NOT EXISTS s.t (id int NOT NULL AUTO_INCREMENT, a int, b int,"
              " PRIMARY KEY (id), UNIQUE KEY u (a, b), KEY (b), KEY d (a DESC) USING BTREE)"
              " ENGINE=InnoDB AUTO_INCREMENT=7",
              "CREATE TABLE IF NOT EXISTS s.t (id int NOT NULL GENERATED BY DEFAULT AS IDENTITY"
              ", a int, b int, CONSTRAINT \"PRIMARY\" PRIMARY KEY (id),"
              " CONSTRAINT u UNIQUE (a, b));"
              "CREATE INDEX b ON s.t (b NULLS FIRST);"
              "CREATE INDEX d ON s.t (a DESC NULLS LAST)"),
      "");
}

TEST(MySqlDefinitions, AForeignKeyHasAnIndex) {
  EXPECT_EQ(OwnActionsOf("CREATE TABLE t (a int, FOREIGN KEY (a) REFERENCES u (id))"),
            std::vector{ast::AlterAction::kIndexColumns});
}

TEST(MySqlDefinitions, DefaultsAreWrittenAsPostgreSqlReadsThem) {
  EXPECT_EQ(Differs("CREATE TABLE t (a tinyint(1) DEFAULT TRUE, b int DEFAULT -1,"
                    " c date DEFAULT '0000-00-00', d int DEFAULT '5' COMMENT 'five')",
                    "CREATE TABLE t (a mysql.bool DEFAULT 1, b int DEFAULT -1,"
                    " c pg_catalog.date DEFAULT '-infinity', d int DEFAULT '5');"
                    "COMMENT ON COLUMN t.d IS 'five'"),
            "");
}

TEST(MySqlDefinitions, ConditionsAreWrittenAsPostgreSqlReadsThem) {
  EXPECT_EQ(
      Differs(
          "CREATE TABLE t (a int, b int, CHECK (a AND NOT b AND TRUE))",
          "CREATE TABLE t (a int, b int, CHECK (mysql._written(a <> 0 AND NOT b <> 0 AND TRUE)))"),
      "");
}

TEST(MySqlDefinitions, AlterTableIsDoneInParts) {
  EXPECT_EQ(
      Differs("ALTER TABLE t ADD COLUMN a int NOT NULL DEFAULT 0, DROP COLUMN b,"
              " ADD INDEX (a), DROP FOREIGN KEY f, ALGORITHM=INPLACE, LOCK=NONE",
              "ALTER TABLE t DROP CONSTRAINT f; ALTER TABLE t ADD COLUMN a int NOT NULL DEFAULT 0;"
              "ALTER TABLE t DROP COLUMN b; CREATE INDEX a ON t (a NULLS FIRST)"),
      "");
  EXPECT_EQ(Differs("ALTER TABLE t DROP INDEX k, ADD UNIQUE KEY k (a)",
                    "ALTER TABLE t ADD CONSTRAINT k UNIQUE (a)"),
            "");
  EXPECT_EQ(Differs("ALTER TABLE t RENAME TO u", "ALTER TABLE t RENAME TO u"), "");
}

TEST(MySqlDefinitions, WhatDependsOnTheTableIsLeftToTheEngine) {
  using enum ast::AlterAction;
  EXPECT_EQ(OwnActionsOf("CREATE TABLE t (a timestamp ON UPDATE now()) AUTO_INCREMENT = 7"),
            (std::vector{kSetUpdateTime, kContinueIdentity}));
  EXPECT_EQ(OwnActionsOf("ALTER TABLE t DROP PRIMARY KEY, DROP a, DROP b, MODIFY c text"),
            (std::vector{kShrinkKeys, kResetColumn, kAllowNull}));
}

TEST(MySqlDefinitions, DatabasesAreSchemas) {
  EXPECT_EQ(Differs("CREATE DATABASE IF NOT EXISTS shop", "CREATE SCHEMA IF NOT EXISTS shop"), "");
  EXPECT_EQ(Differs("DROP DATABASE shop", "DROP SCHEMA shop CASCADE"), "");
}

TEST(MySqlDefinitions, CatalogQueriesAreReadByPostgreSqlsParser) {
  for (const char* const text : {"SHOW DATABASES",
                                 "SHOW FULL TABLES FROM s LIKE 'a%'",
                                 "SHOW TABLES",
                                 "SHOW TABLE STATUS",
                                 "SHOW COLUMNS FROM t",
                                 "SHOW FULL COLUMNS FROM t FROM s WHERE Field = 'a'",
                                 "SHOW INDEX FROM t",
                                 "SHOW CREATE TABLE t",
                                 "SHOW CREATE VIEW v",
                                 "SHOW CREATE DATABASE s",
                                 "SHOW VARIABLES LIKE 'version%'",
                                 "SHOW GLOBAL STATUS",
                                 "SHOW ENGINES",
                                 "SHOW PLUGINS",
                                 "SHOW CHARACTER SET",
                                 "SHOW COLLATION",
                                 "SHOW FULL PROCESSLIST",
                                 "SHOW PROCEDURE STATUS",
                                 "SHOW TRIGGERS",
                                 "SHOW EVENTS",
                                 "SHOW OPEN TABLES",
                                 "SHOW GRANTS FOR 'a'@'%'",
                                 "DESC t",
                                 "SELECT * FROM information_schema.columns AS c",
                                 "SELECT 1 FROM INFORMATION_SCHEMA.TABLES"}) {
    EXPECT_EQ(ErrorOf(text), "") << text;
  }
  EXPECT_EQ(ErrorOf("SELECT * FROM information_schema.nothing"),
            "41: Unknown table 'NOTHING' in information_schema");
}

}  // namespace
}  // namespace helios::sql::mysql
