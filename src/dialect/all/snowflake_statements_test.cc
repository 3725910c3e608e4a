// Snowflake's statements but queries, and what PostgreSQL's clients see of them.
#include "dialect/all/test_dialect.h"
#include "dialect/pg/library.h"
#include "dialect/snowflake/snowflake.h"
#include "query/session/statement_log.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

class SnowflakeStatements : public DialectTest {
 protected:
  SnowflakeStatements()
      : DialectTest(storage::OpenNode({.background_maintenance = false}).value(),
                    PostgreSqlLibrary(), sql::Snowflake()) {}

  // Some columns of each row, counted from 0.
  Rows Pick(std::string_view sql, std::initializer_list<size_t> columns) {
    Rows picked;
    for (const std::string& row : Sql(sql)) {
      std::vector<std::string> cells(1);
      for (const char c : row) c == '|' ? void(cells.emplace_back()) : cells.back().push_back(c);
      std::string line;
      for (const size_t i : columns)
        line += (line.empty() ? "" : "|") + (i < cells.size() ? cells[i] : row);
      picked.push_back(line);
    }
    return picked;
  }
};

TEST_F(SnowflakeStatements, ATableHasTheTypesThatItWasGiven) {
  Do("CREATE OR REPLACE TRANSIENT TABLE orders (id NUMBER(38,0) AUTOINCREMENT START 10 INCREMENT 5,"
     " doc VARIANT, tags ARRAY, at TIMESTAMP_TZ(3), total NUMBER(10,2) DEFAULT 0 NOT NULL,"
     " name VARCHAR(100) COLLATE 'en-ci' COMMENT 'who', \"note\" STRING DEFAULT 'none')"
     " CLUSTER BY (at) DATA_RETENTION_TIME_IN_DAYS = 1 COMMENT = 'sold'");
  EXPECT_EQ(
      Pick("DESCRIBE TABLE helios.public.orders", {0, 1, 3, 4, 9}),
      Rows({"ID|NUMBER(38,0)|N|IDENTITY START 10 INCREMENT 5 ORDER|-", "DOC|VARIANT|Y|-|-",
            "TAGS|ARRAY|Y|-|-", "AT|TIMESTAMP_TZ(3)|Y|-|-", "TOTAL|NUMBER(10,2)|N|0|-",
            "NAME|VARCHAR(100) COLLATE 'en-ci'|Y|-|who", "note|VARCHAR(16777216)|Y|'none'|-"}));
  EXPECT_EQ(Pick("SHOW TABLES LIKE 'ord%' IN SCHEMA helios.public", {1, 2, 3, 4, 5}),
            Rows({"ORDERS|HELIOS|PUBLIC|TRANSIENT|sold"}));
  Do("INSERT INTO orders (name) VALUES ('Ann'), ('Bo')");
  EXPECT_EQ(postgresql_.Sql("select id, total, \"NOTE\" from orders where name = 'BO'"),
            Rows({"15|0.00|none"}));
  Do("CREATE TABLE copied AS SELECT tags FROM orders");
  EXPECT_EQ(Pick("DESC TABLE copied", {1}), Rows({"ARRAY"}));
  EXPECT_EQ(StateOf("DESCRIBE TABLE missing"), "42P01");
  EXPECT_EQ(StateOf("SHOW TABLES IN missing"), "3F000");
  EXPECT_EQ(StateOf("SHOW TABLES IN other.public"), "0A000");
}

TEST_F(SnowflakeStatements, KeysAreShownAndNotEnforced) {
  Do("CREATE TABLE parent (a INT, b INT, code TEXT UNIQUE, CONSTRAINT pk PRIMARY KEY (b, a))");
  Do("CREATE TABLE child (x INT, y INT, FOREIGN KEY (y, x) REFERENCES parent ON DELETE NO ACTION)");
  Do("INSERT INTO child VALUES (7, 8)");
  Do("INSERT INTO parent VALUES (1, 2, 'a'), (1, 2, 'a')");
  EXPECT_EQ(StateOf("INSERT INTO parent VALUES (NULL, 2, 'b')"), "23502");
  Do("ALTER TABLE parent RENAME COLUMN b TO c");
  EXPECT_EQ(Pick("SHOW PRIMARY KEYS IN TABLE parent", {3, 4, 5, 6}),
            Rows({"PARENT|C|1|PK", "PARENT|A|2|PK"}));
  EXPECT_EQ(Pick("SHOW UNIQUE KEYS", {4}), Rows({"CODE"}));
  EXPECT_EQ(Pick("SHOW IMPORTED KEYS IN SCHEMA public", {3, 4, 7, 8, 13}),
            Rows({"PARENT|C|CHILD|Y|PK", "PARENT|A|CHILD|X|PK"}));
  EXPECT_EQ(Pick("SHOW EXPORTED KEYS IN TABLE parent", {7, 8}), Rows({"CHILD|Y", "CHILD|X"}));
  Do("ALTER TABLE parent DROP PRIMARY KEY");
  Do("SHOW PRIMARY KEYS");
  Do("DROP TABLE parent");
  EXPECT_EQ(postgresql_.Sql("create table own (id int primary key)"), Rows());
  EXPECT_EQ(Pick("SHOW PRIMARY KEYS", {3, 4}), Rows({"OWN|ID"}));
}

TEST_F(SnowflakeStatements, AViewFindsItsTablesByName) {
  Do("CREATE TABLE t AS SELECT 1 AS n");
  Do("CREATE VIEW v AS SELECT n FROM t; CREATE VIEW w AS SELECT n FROM v");
  Do("CREATE OR REPLACE TABLE t AS SELECT n + 0.5 AS n FROM w");
  EXPECT_EQ(Sql("SELECT * FROM w"), Rows({"1.5"}));
  EXPECT_EQ(postgresql_.Sql("select w from w"), Rows({"(1.5)"}));
  Do("ALTER TABLE t RENAME TO old");
  EXPECT_EQ(StateOf("SELECT * FROM w"), "42P01");
  EXPECT_EQ(Pick("SHOW TERSE VIEWS", {1}), Rows({"V", "W"}));
  Do("CREATE TABLE t AS SELECT 3 AS n; ALTER TABLE t SWAP WITH old");
  EXPECT_EQ(Sql("SELECT * FROM w"), Rows({"1.5"}));
  Do("DROP TABLE t CASCADE; CREATE OR REPLACE VIEW v (m, n) AS SELECT 0, n FROM old");
  EXPECT_EQ(Sql("SELECT * FROM w"), Rows({"3"}));
  // pg_dump orders by this.
  EXPECT_EQ(postgresql_.Sql("select count(*) from pg_depend where classid = 'pg_rewrite'::regclass"
                            " and refobjid::regclass::text = 'old'"),
            Rows({"1"}));
  Do("CREATE OR REPLACE VIEW v AS SELECT n FROM w");
  EXPECT_EQ(StateOf("SELECT * FROM w"), "42P17");
  EXPECT_EQ(StateOf("INSERT INTO w VALUES (1)"), "55000");
}

TEST_F(SnowflakeStatements, AViewOfPostgreSqlStillKeepsItsTable) {
  Do("CREATE TABLE t AS SELECT 1 AS n");
  EXPECT_EQ(postgresql_.Sql("create view v as select n from t"), Rows());
  EXPECT_EQ(StateOf("DROP TABLE t CASCADE"), "2BP01");
  EXPECT_EQ(StateOf("CREATE OR REPLACE TABLE t AS SELECT 2 AS n"), "2BP01");
  EXPECT_EQ(Pick("SHOW TERSE OBJECTS", {1}), Rows({"T", "V"}));
}

TEST_F(SnowflakeStatements, ATemporaryTableHidesTheOneOfItsSchema) {
  Do("CREATE SCHEMA shop; CREATE TABLE t AS SELECT 1 AS n; CREATE VIEW v AS SELECT n FROM t");
  Do("CREATE OR REPLACE TEMPORARY TABLE helios.shop.t AS SELECT 2 AS m");
  EXPECT_EQ(Sql("SELECT m FROM shop.t"), Rows({"2"}));
  EXPECT_EQ(Pick("DESCRIBE TABLE shop.t", {0}), Rows({"M"}));
  EXPECT_EQ(Sql("SELECT n FROM v"), Rows({"1"}));
  EXPECT_EQ(postgresql_.Sql("select n from shop.t"), Rows({"1"}));
  Do("CREATE OR REPLACE TEMPORARY VIEW shop.tv AS SELECT m FROM shop.t");
  EXPECT_EQ(Sql("SELECT * FROM helios.shop.tv"), Rows({"2"}));
  Do("DROP VIEW IF EXISTS helios.shop.tv CASCADE; DROP TABLE shop.t");
  EXPECT_EQ(Sql("SELECT n FROM shop.t"), Rows({"1"}));
}

TEST_F(SnowflakeStatements, ACloneHasTheRowsAndGoesOnCounting) {
  Do("CREATE TABLE t (id INT IDENTITY(1, 1) PRIMARY KEY, o OBJECT, n INT)");
  Do("INSERT INTO t (n) VALUES (5), (6); CREATE TABLE c CLONE t; CREATE TABLE e LIKE t");
  Do("INSERT INTO c (n) VALUES (7)");
  EXPECT_EQ(Sql("SELECT id, n FROM c ORDER BY id"), Rows({"1|5", "2|6", "3|7"}));
  Do("SELECT * FROM e");
  EXPECT_EQ(Pick("DESC TABLE e", {1, 5}), Rows({"NUMBER(38,0)|Y", "OBJECT|N", "NUMBER(38,0)|N"}));
  Do("CREATE TABLE IF NOT EXISTS c CLONE t");
  EXPECT_EQ(Sql("SELECT count(*) FROM c"), Rows({"3"}));
}

TEST_F(SnowflakeStatements, WritesReadOtherTables) {
  Do("CREATE TABLE stock (sku INT, n INT); CREATE TABLE fresh (sku INT, n INT)");
  Do("INSERT INTO stock VALUES (1, 1), (2, 2); INSERT INTO fresh VALUES (1, 0), (2, 5), (3, 7)");
  Do("MERGE INTO stock t USING fresh s ON t.sku = s.sku WHEN MATCHED AND s.n = 0 THEN DELETE"
     " WHEN MATCHED THEN UPDATE SET t.n = s.n WHEN NOT MATCHED THEN INSERT (sku, n) VALUES (s.sku, "
     "s.n)");
  Do("UPDATE stock o SET n = o.n + f.n FROM fresh f WHERE f.sku = o.sku");
  Do("DELETE FROM stock USING fresh f WHERE stock.sku = f.sku AND f.n = 5");
  Do("INSERT OVERWRITE INTO stock SELECT sku, n + 1 FROM stock");
  EXPECT_EQ(Sql("SELECT * FROM stock"), Rows({"3|15"}));
  Do("BEGIN TRANSACTION; TRUNCATE TABLE stock; TRUNCATE IF EXISTS missing; ROLLBACK");
  EXPECT_EQ(Sql("SELECT count(*) FROM stock"), Rows({"1"}));
}

TEST_F(SnowflakeStatements, OverwriteReplacesRowsOfTheSameKey) {
  EXPECT_EQ(
      postgresql_.Sql("create table t (id int primary key, n int); insert into t values (1, 1)"),
      Rows());
  Do("INSERT OVERWRITE INTO t VALUES (1, 2)");
  EXPECT_EQ(Sql("SELECT * FROM t"), Rows({"1|2"}));
}

TEST_F(SnowflakeStatements, OneInsertFillsSeveralTables) {
  Do("CREATE TABLE big (n INT); CREATE TABLE small (n INT); CREATE TABLE s (n INT)");
  Do("INSERT INTO s VALUES (500), (50), (5), (NULL)");
  EXPECT_EQ(Sql("INSERT FIRST WHEN n > 100 THEN INTO big WHEN n > 10 THEN INTO small VALUES (-n)"
                " ELSE INTO small SELECT n FROM s"),
            Rows({"1|3"}));
  EXPECT_EQ(Sql("SELECT n FROM small ORDER BY n"), Rows({"-50", "5", "-"}));
  EXPECT_EQ(Sql("INSERT OVERWRITE ALL INTO big INTO small SELECT 1"), Rows({"1|1"}));
  EXPECT_EQ(Sql("SELECT n FROM small"), Rows({"1"}));
}

TEST_F(SnowflakeStatements, ADefinitionCommitsWhatIsOpen) {
  Do("CREATE TABLE t (n INT); BEGIN; INSERT INTO t VALUES (1); CREATE TABLE u (n INT); ROLLBACK");
  EXPECT_EQ(Sql("SELECT n FROM t"), Rows({"1"}));
}

TEST_F(SnowflakeStatements, AlterChangesColumns) {
  Do("CREATE TABLE t (a INT, b VARCHAR(2)); CREATE VIEW v AS SELECT b FROM t");
  Do("ALTER TABLE t ADD COLUMN c OBJECT, d INT DEFAULT 4 COMMENT 'four'");
  Do("ALTER TABLE t ALTER b SET DATA TYPE VARCHAR(9), COLUMN c COMMENT $$it's$$, d SET NOT NULL");
  Do("ALTER TABLE t DROP COLUMN a; ALTER TABLE t CLUSTER BY (b); ALTER TABLE t SET COMMENT = 'x'");
  Do("ALTER TABLE IF EXISTS missing SET COMMENT = 'x'; COMMENT IF EXISTS ON TABLE missing IS 'x'");
  Do("ALTER VIEW v ALTER b COMMENT 'bee'");
  EXPECT_EQ(Pick("DESC TABLE t", {0, 1, 3, 9}),
            Rows({"B|VARCHAR(9)|Y|-", "C|OBJECT|Y|it's", "D|NUMBER(38,0)|N|four"}));
  Do("CREATE SCHEMA s; ALTER TABLE public.t RENAME TO s.u");
  EXPECT_EQ(Sql("SELECT table_name, comment FROM helios.information_schema.tables"
                " WHERE table_schema = 'S'"),
            Rows({"U|x"}));
}

TEST_F(SnowflakeStatements, TheSessionHasASchemaARoleAndAWarehouse) {
  Do("CREATE SCHEMA helios.shop; CREATE ROLE analyst; USE WAREHOUSE compute_wh");
  Do("GRANT USAGE ON SCHEMA shop TO ROLE analyst; USE ROLE analyst");
  EXPECT_EQ(Sql("SELECT CURRENT_WAREHOUSE(), CURRENT_DATABASE(), CURRENT_SCHEMA(), CURRENT_ROLE()"),
            Rows({"COMPUTE_WH|HELIOS|SHOP|ANALYST"}));
  EXPECT_EQ(StateOf("USE SCHEMA missing"), "3F000");
  EXPECT_EQ(StateOf("CREATE SCHEMA other.s"), "0A000");
  Do("USE SCHEMA helios.public");
  EXPECT_EQ(Pick("SHOW SCHEMAS", {1, 3}), Rows({"INFORMATION_SCHEMA|N", "PUBLIC|Y", "SHOP|N"}));
}

TEST_F(SnowflakeStatements, DatabasesAreMadeAndDropped) {
  Do("CREATE DATABASE shop COMMENT = 'ours'");
  Do("CREATE DATABASE IF NOT EXISTS shop");
  EXPECT_EQ(Pick("SHOW DATABASES LIKE 'shop'", {1, 6}), Rows({"SHOP|ours"}));
  Do("CREATE OR REPLACE DATABASE shop");
  Do("DROP DATABASE shop");
  Do("SHOW TERSE DATABASES STARTS WITH 'SHOP'");
}

TEST_F(SnowflakeStatements, RightsAreGrantedAndCopied) {
  Do("CREATE TABLE t AS SELECT 1 AS n; CREATE TABLE hidden (n INT); CREATE ROLE analyst");
  Do("CREATE USER ann PASSWORD = 'x' RSA_PUBLIC_KEY = 'MIIB' MUST_CHANGE_PASSWORD = FALSE");
  Do("CREATE USER IF NOT EXISTS ann; GRANT ROLE analyst TO USER ann");
  Do("GRANT SELECT ON TABLE t TO ROLE analyst; CREATE OR REPLACE TABLE t COPY GRANTS AS SELECT 2 "
     "AS n");
  EXPECT_EQ(postgresql_.Sql("select rolconfig from pg_roles where rolname = 'ann'"),
            Rows({"{snowflake.rsa_public_key=MIIB}"}));
  EXPECT_EQ(Pick("SHOW GRANTS ON TABLE t", {1, 5}), Rows({"OWNERSHIP|HELIOS", "SELECT|ANALYST"}));
  TestClient ann(*engine_, OptionsOf("ann"));
  EXPECT_EQ(ann.Sql("SELECT n FROM t"), Rows({"2"}));
  EXPECT_EQ(ann.Sql("SELECT table_name FROM information_schema.tables"), Rows({"T"}));
  EXPECT_EQ(ann.Sql("DROP TABLE t").back().substr(0, 5), "42501");
  EXPECT_EQ(ann.Sql("DESCRIBE TABLE hidden").back().substr(0, 5), "42501");
  Do("CREATE OR REPLACE TABLE t AS SELECT 3 AS n");
  EXPECT_EQ(ann.Sql("SELECT n FROM t").back().substr(0, 5), "42501");
  Do("GRANT SELECT ON FUTURE TABLES IN SCHEMA helios.public TO ROLE analyst");
  Do("CREATE TABLE later (n INT)");
  EXPECT_EQ(ann.Sql("SELECT n FROM later"), Rows());
}

TEST(SnowflakeLog, ThePasswordOfAUserIsLeftOut) {
  EXPECT_EQ(StatementForLog("ALTER USER ann SET PASSWORD = secret", sql::Snowflake().QuotingOf({})),
            "ALTER USER ann SET PASSWORD ...");
  EXPECT_EQ(StatementForLog("SELECT 1 WHERE password = b", sql::Snowflake().QuotingOf({})),
            "SELECT 1 WHERE password = b");
}

TEST_F(SnowflakeStatements, FunctionsAndSequencesAreMade) {
  Do("CREATE FUNCTION add_tax(v NUMBER) RETURNS NUMBER(10,2) COMMENT = 'gross' AS 'v * 1.19'");
  Do("CREATE TABLE t AS SELECT 4 AS n");
  Do("CREATE FUNCTION above(k INT) RETURNS TABLE (m INT) AS $$ SELECT n FROM t WHERE n > k $$");
  Do("CREATE OR REPLACE SEQUENCE s START WITH 0 INCREMENT BY 2; CREATE SCHEMA other");
  EXPECT_EQ(Sql("SELECT public.add_tax(100)"), Rows({"119.00"}));
  EXPECT_EQ(postgresql_.Sql("select * from above(1), nextval('s')"), Rows({"4|0"}));
  EXPECT_EQ(Pick("SHOW USER FUNCTIONS LIKE 'add%' IN helios.public", {8, 9}),
            Rows({"ADD_TAX(NUMBER) RETURN NUMBER|gross"}));
  EXPECT_EQ(Pick("SHOW SEQUENCES IN SCHEMA public", {0, 3, 4}), Rows({"S|2|2"}));
  EXPECT_EQ(Pick("DESC SEQUENCE public.s", {0}), Rows({"S"}));
  Do("DROP FUNCTION public.add_tax(NUMBER); DROP TABLE public.t");
}

TEST_F(SnowflakeStatements, EveryListingRuns) {
  Do("CREATE TABLE t (a INT PRIMARY KEY, b TEXT); USE WAREHOUSE w");
  for (const char* what : {"DATABASES", "SCHEMAS", "TABLES", "OBJECTS", "COLUMNS", "PRIMARY KEYS",
                           "USERS", "ROLES", "WAREHOUSES"}) {
    for (const char* form : {"SHOW {} LIMIT 1", "SHOW TERSE {} LIMIT 1"}) {
      const Rows rows = Sql(fmt::format(fmt::runtime(form), what));
      ASSERT_EQ(rows.size(), 1U) << what;
      EXPECT_TRUE(rows[0].contains('|')) << rows[0];
    }
  }
  for (const char* what : {"VIEWS", "INDEXES", "PROCEDURES", "FUNCTIONS", "SEQUENCES"}) {
    Do(fmt::format("SHOW {} IN DATABASE", what));
  }
  for (const char* view : {"databases", "schemata", "tables", "views", "columns", "sequences",
                           "table_constraints", "referential_constraints", "functions"}) {
    Do(fmt::format("SELECT * FROM information_schema.{} WHERE FALSE", view));
  }
  EXPECT_EQ(Pick("SHOW COLUMNS IN t", {2, 3}),
            Rows({R"(A|{"type":"FIXED","precision":38,"scale":0,"nullable":false})",
                  R"(B|{"type":"TEXT","length":16777216,"byteLength":16777216,"nullable":true,)"
                  R"("fixed":false})"}));
  EXPECT_EQ(Pick("DESCRIBE SCHEMA public", {1, 2}), Rows({"T|TABLE"}));
}

TEST_F(SnowflakeStatements, WhatIsNotSupportedIsRefusedByName) {
  const std::pair<const char*, const char*> refused[] = {
      {"CREATE TABLE d CLONE orders AT (OFFSET => -3600)", "time travel with AT"},
      {"CREATE STREAM s ON TABLE orders", "CREATE STREAM"},
      {"CREATE TASK hourly WAREHOUSE = w AS SELECT 1", "CREATE TASK"},
      {"CREATE OR REPLACE PROCEDURE p() RETURNS INT AS $$ $$", "CREATE PROCEDURE"},
      {"CREATE TABLE t (a INT) WITH TAG (a = 'b')", "the option WITH TAG"},
      {"CREATE TABLE t (a GEOGRAPHY)", "the type GEOGRAPHY"},
      {"CREATE FUNCTION f() RETURNS INT LANGUAGE PYTHON AS ''", "a function in PYTHON"},
      {"ALTER TABLE orders SET DATA_RETENTION_TIME_IN_DAYS = 30",
       "DATA_RETENTION_TIME_IN_DAYS above 1"},
      {"UNDROP TABLE orders", "UNDROP"},
      {"CALL raise_prices(3.5)", "CALL"},
      {"EXECUTE IMMEDIATE $$ BEGIN LET n INT := 1; RETURN n; END $$", "a block of SQL scripting"},
      {"GRANT MONITOR ON SCHEMA public TO ROLE r", "the privilege MONITOR on this kind of object"},
      {"SHOW STREAMS", "SHOW STREAMS"}};
  for (const auto& [statement, what] : refused) {
    EXPECT_EQ(Sql(statement), Rows({fmt::format("0A000 {} is not supported", what)}));
  }
  Do("CREATE WAREHOUSE IF NOT EXISTS w WITH WAREHOUSE_SIZE = 'XSMALL'; ALTER WAREHOUSE w SUSPEND");
  EXPECT_EQ(Sql("EXECUTE IMMEDIATE 'SELECT 1'"), Rows({"1"}));
}

}  // namespace
}  // namespace helios::compute::test
