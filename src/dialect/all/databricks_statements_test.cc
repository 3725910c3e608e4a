// Databricks' statements but queries, and what PostgreSQL's clients see of them.
#include "dialect/all/test_dialect.h"
#include "dialect/databricks/databricks.h"
#include "dialect/pg/library.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

class DatabricksStatements : public DialectTest {
 protected:
  DatabricksStatements()
      : DialectTest(storage::OpenNode({.background_maintenance = false}).value(),
                    PostgreSqlLibrary(), sql::Databricks()) {}
};

TEST_F(DatabricksStatements, ATableHasTheTypesThatItWasGiven) {
  Do("CREATE TABLE IF NOT EXISTS Helios.default.Orders (id BIGINT GENERATED ALWAYS AS IDENTITY,"
     " doc STRUCT<name: STRING, tags: ARRAY<STRING>>, attrs MAP<STRING, INT>, nums ARRAY<TINYINT>,"
     " Total DECIMAL(10,2) NOT NULL DEFAULT 0 COMMENT 'it\\'s net', CONSTRAINT pk PRIMARY KEY (ID))"
     " USING DELTA PARTITIONED BY (day DATE) COMMENT 'sold' TBLPROPERTIES ('a.b' = 'c', d.e = 5)");
  const Rows columns = {"id|bigint|-",
                        "doc|struct<name:string,tags:array<string>>|-",
                        "attrs|map<string,int>|-",
                        "nums|array<tinyint>|-",
                        "Total|decimal(10,2)|it's net",
                        "day|date|-"};
  EXPECT_EQ(Sql("DESCRIBE orders"), columns);
  Rows extended = columns;
  extended.insert(
      extended.end(),
      {"||", "# Detailed Table Information||", "Catalog|helios|", "Database|default|",
       "Table|orders|", "Type|MANAGED|", "Comment|sold|", "Provider|delta|", "Owner|helios|",
       "Table Properties|[a.b=c,d.e=5]|", "||", "# Constraints||", "pk|PRIMARY KEY (`id`)|"});
  EXPECT_EQ(Sql("DESCRIBE TABLE EXTENDED helios.default.ORDERS"), extended);
  EXPECT_EQ(postgresql_.Sql("select pg_typeof(nums), pg_typeof(doc) from (select) as x"
                            " left join public.orders on true"),
            Rows({"smallint[]|jsonb"}));
  const std::string made = Sql("SHOW CREATE TABLE orders").at(0);
  Do("DROP TABLE orders");
  Do(made);
  EXPECT_EQ(Sql("DESCRIBE TABLE EXTENDED orders"), extended);
  const std::string json = Sql("DESCRIBE TABLE EXTENDED orders AS JSON").at(0);
  EXPECT_TRUE(json.contains(R"("type": {"name": "decimal", "scale": 2, "precision": 10})")) << json;
}

TEST_F(DatabricksStatements, ShowListsWhatASchemaHolds) {
  Do("CREATE SCHEMA IF NOT EXISTS helios.shop COMMENT 'ours'; USE SCHEMA shop");
  Do("CREATE TABLE orders (id INT); CREATE VIEW ordered AS SELECT id FROM orders");
  Do("CREATE OR REPLACE TEMP VIEW recent AS SELECT * FROM orders");
  EXPECT_EQ(Sql("SHOW TABLES IN helios.shop LIKE 'ORD*'"),
            Rows({"shop|ordered|f", "shop|orders|f"}));
  EXPECT_EQ(Sql("SHOW VIEWS"), Rows({"shop|ordered|f|f", "|recent|t|f"}));
  EXPECT_EQ(Sql("SHOW SCHEMAS IN helios LIKE 'def*|shop'"), Rows({"default", "shop"}));
  EXPECT_EQ(Sql("SHOW TABLES IN CATALOG helios SCHEMA LIKE 'sh*' LIKE 'orders'"),
            Rows({"shop|orders|f|-|helios|TABLE|-"}));
  EXPECT_EQ(Sql("SHOW COLUMNS IN CATALOG helios TABLE LIKE 'orders'"),
            Rows({"id|helios|shop|orders|INT|-|-|-|true|-|0|NO|NO"}));
  EXPECT_EQ(
      Sql("SHOW TABLE EXTENDED IN helios.shop LIKE 'orders'"),
      Rows({"shop|orders|f|Catalog: helios\nDatabase: shop\nTable: orders\nOwner: helios\n"
            "Type: MANAGED\nProvider: delta\nSchema: root\n |-- id: int (nullable = true)\n"}));
  EXPECT_EQ(Sql("SHOW CATALOGS LIKE 'helios'"), Rows({"helios"}));
  EXPECT_EQ(Sql("SHOW COLUMNS IN orders IN shop"), Rows({"id"}));
  EXPECT_EQ(Sql("DESCRIBE SCHEMA shop").at(2), "Comment|ours");
  EXPECT_EQ(Sql("SELECT table_name, table_type FROM system.information_schema.tables ORDER BY 1"),
            Rows({"ordered|VIEW", "orders|MANAGED"}));
  for (const char* view :
       {"catalogs", "schemata", "views", "columns", "table_constraints", "key_column_usage",
        "referential_constraints", "routines", "table_tags"}) {
    Do(fmt::format("SELECT * FROM information_schema.{} WHERE FALSE", view));
  }
  EXPECT_EQ(StateOf("DROP SCHEMA shop"), "2BP01");
  Do("USE default");
  EXPECT_EQ(Sql("SELECT current_catalog(), current_database()"), Rows({"helios|default"}));
}

TEST_F(DatabricksStatements, MergeTakesStarsAndRowsWithoutASource) {
  Do("CREATE TABLE stock (sku INT, n INT); CREATE TABLE fresh (N INT, extra INT, SKU INT)");
  Do("INSERT INTO stock VALUES (1, 1), (2, 2), (4, 4); INSERT INTO fresh VALUES (5, 0, 2), (7, 0, "
     "3)");
  Do("MERGE INTO stock t USING fresh s ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET *"
     " WHEN NOT MATCHED THEN INSERT * WHEN NOT MATCHED BY SOURCE AND n > 2 THEN UPDATE SET n = -n"
     " WHEN NOT MATCHED BY SOURCE THEN DELETE");
  EXPECT_EQ(client_.facts().affected_rows, 4U);
  EXPECT_EQ(Sql("SELECT * FROM stock ORDER BY sku"), Rows({"2|5", "3|7", "4|-4"}));
  Do("MERGE INTO stock t USING (SELECT 3 AS sku) s ON t.sku >= s.sku"
     " WHEN NOT MATCHED BY SOURCE THEN DELETE");
  EXPECT_EQ(Sql("SELECT sku FROM stock ORDER BY sku"), Rows({"3", "4"}));
  EXPECT_EQ(StateOf("MERGE INTO stock t USING (SELECT 3 AS sku) s ON t.sku = s.sku"
                    " WHEN MATCHED THEN UPDATE SET *"),
            "42703");
}

TEST_F(DatabricksStatements, AnInsertReplacesAPartOfTheTable) {
  Do("CREATE TABLE t (day DATE, n INT DEFAULT 9) PARTITIONED BY (day)");
  Do("INSERT INTO t VALUES ('2024-01-30', 1), ('2024-01-31', DEFAULT)");
  Do("INSERT OVERWRITE TABLE t PARTITION (day = '2024-01-31') SELECT n + 1 FROM t WHERE n = 9");
  Do("INSERT INTO t PARTITION (day = '2024-02-01') VALUES (3)");
  Do("INSERT INTO t BY NAME SELECT 4 AS N");
  EXPECT_EQ(Sql("SELECT * FROM t ORDER BY day"),
            Rows({"-|4", "2024-01-30|1", "2024-01-31|10", "2024-02-01|3"}));
  EXPECT_EQ(Sql("INSERT INTO t REPLACE WHERE n < 5 SELECT NULL, 2"), Rows({"1|1"}));
  EXPECT_TRUE(Sql("INSERT INTO t REPLACE WHERE n < 5 SELECT NULL, 6").back().contains("MISMATCH"));
  EXPECT_EQ(Sql("SELECT n FROM t ORDER BY n"), Rows({"2", "10"}));
  Do("WITH most AS (SELECT max(n) AS n FROM t) INSERT OVERWRITE t SELECT NULL, n FROM most");
  EXPECT_EQ(Sql("WITH kept AS (SELECT n FROM t) SELECT * FROM kept"), Rows({"10"}));
}

TEST_F(DatabricksStatements, AlterChangesColumnsAndProperties) {
  Do("CREATE TABLE t (A INT, b INT) TBLPROPERTIES ('x' = '1')");
  Do("ALTER TABLE t ADD COLUMNS (c MAP<STRING, INT> COMMENT 'sea', d STRING)");
  Do("ALTER TABLE t DROP COLUMNS (b); ALTER TABLE t ALTER COLUMN a TYPE BIGINT");
  Do("ALTER TABLE t ALTER COLUMN a COMMENT 'first'; ALTER TABLE t ADD CONSTRAINT up CHECK (A > 0)");
  Do("ALTER TABLE t SET TBLPROPERTIES ('y' = '2'); ALTER TABLE t UNSET TBLPROPERTIES ('x')");
  Do("ALTER TABLE default.t RENAME TO u");
  EXPECT_EQ(Sql("DESC u"), Rows({"A|bigint|first", "c|map<string,int>|sea", "d|string|-"}));
  EXPECT_EQ(Sql("SHOW TBLPROPERTIES u"), Rows({"y|2"}));
  EXPECT_EQ(StateOf("INSERT INTO u (a) VALUES (0)"), "23514");
}

TEST_F(DatabricksStatements, AReplacedTableKeepsItsGrants) {
  EXPECT_EQ(postgresql_.Sql("create role analysts"), Rows());
  Do("CREATE TABLE t (n INT); GRANT SELECT, MODIFY ON TABLE t TO `analysts`");
  Do("CREATE OR REPLACE TABLE t CLUSTER BY (m) AS SELECT 1 AS m");
  Do("REVOKE MODIFY ON t FROM analysts");
  EXPECT_EQ(Sql("SHOW GRANTS ON TABLE t"), Rows({"analysts|SELECT|TABLE|helios.default.t"}));
}

TEST_F(DatabricksStatements, ParametersAreSetOrRefused) {
  EXPECT_EQ(Sql("SET spark.sql.shuffle.partitions = 8"), Rows({"spark.sql.shuffle.partitions|8"}));
  EXPECT_EQ(Sql("SET spark.sql.shuffle.partitions"), Rows({"spark.sql.shuffle.partitions|8"}));
  EXPECT_EQ(Sql("SET TIME ZONE '+02:30'"), Rows({"timezone|+02:30"}));
  Do("CREATE TABLE t (at TIMESTAMP); INSERT INTO t VALUES ('2024-01-31 12:00:00')");
  EXPECT_EQ(postgresql_.Sql("select at at time zone 'UTC' from t"), Rows({"2024-01-31 09:30:00"}));
  EXPECT_EQ(Sql("SET timezone = Europe/Berlin"), Rows({"timezone|Europe/Berlin"}));
  EXPECT_EQ(StateOf("SET ansi_mode = false"), "0A000");
  EXPECT_EQ(StateOf("SET spark.sql.caseSensitive = true"), "0A000");
}

TEST_F(DatabricksStatements, UpkeepAsksOnlyForTheTable) {
  Do("CREATE TABLE t (n INT); CREATE FUNCTION add_tax(v DOUBLE) RETURNS DOUBLE RETURN v * 1.5");
  EXPECT_EQ(Sql("SELECT add_tax(2)"), Rows({"3"}));
  for (const char* statement :
       {"OPTIMIZE {} WHERE n >= 1 ZORDER BY (n)", "VACUUM {} RETAIN 168 HOURS", "CACHE TABLE {}",
        "REFRESH TABLE {}", "ANALYZE TABLE {} COMPUTE STATISTICS FOR ALL COLUMNS"}) {
    Do(fmt::format(fmt::runtime(statement), "t"));
    EXPECT_EQ(StateOf(fmt::format(fmt::runtime(statement), "missing")), "42P01");
  }
}

TEST_F(DatabricksStatements, TheBodyOfAFunctionHasTheRulesOfTheDialect) {
  Do("CREATE TABLE t (Price INT); INSERT INTO t VALUES (1), (2)");
  Do("CREATE FUNCTION above(s STRING) RETURNS TABLE (n INT) RETURN SELECT PRICE FROM t WHERE price "
     "> s");
  EXPECT_EQ(Sql("SELECT n FROM above('1')"), Rows({"2"}));
  Do("CREATE OR REPLACE TABLE t AS SELECT 'x' AS other, 5 AS price");
  EXPECT_EQ(Sql("SELECT n FROM above('1')"), Rows({"5"}));
}

TEST_F(DatabricksStatements, ArgumentsAndResultsOfFunctionsKeepTheirFields) {
  Do("CREATE FUNCTION person(n STRING) RETURNS STRUCT<name: STRING, age: INT> RETURN struct(n, "
     "30)");
  Do("CREATE FUNCTION greet(p STRUCT<name: STRING, age: INT>) RETURNS STRING RETURN concat('hi ', "
     "p.name)");
  EXPECT_EQ(Sql("SELECT person('x').name"), Rows({"x"}));
  EXPECT_EQ(Sql("SELECT greet(person('x'))"), Rows({"hi x"}));
  EXPECT_EQ(Sql("SELECT greet(struct('y', 1))"), Rows({"hi y"}));
}

TEST_F(DatabricksStatements, WhatIsNotSupportedIsRefusedByName) {
  const std::pair<const char*, const char*> refused[] = {
      {"DESCRIBE HISTORY main.shop.orders", "DESCRIBE HISTORY"},
      {"CREATE TABLE t (a INT) LOCATION 's3://bucket/t'", "the option LOCATION"},
      {"CREATE TABLE t (a INT) TBLPROPERTIES ('delta.appendOnly' = 'true')",
       "the property delta.appendOnly"},
      {"CREATE OR REPLACE TEMPORARY VIEW v USING csv OPTIONS (path '/a')", "USING CSV"},
      {"MERGE WITH SCHEMA EVOLUTION INTO t USING s ON a WHEN MATCHED THEN DELETE",
       "MERGE WITH SCHEMA EVOLUTION"},
      {"COPY INTO t FROM '/data' FILEFORMAT = CSV", "COPY"},
      {"RESTORE TABLE t TO VERSION AS OF 5", "RESTORE"},
      {"ALTER TABLE t ADD COLUMNS (channel STRING AFTER state)", "a column with AFTER"},
      {"DECLARE VARIABLE n INT DEFAULT 5", "DECLARE"},
      {"EXECUTE IMMEDIATE 'SELECT ?' USING 5", "EXECUTE IMMEDIATE with USING"}};
  for (const auto& [statement, what] : refused) {
    EXPECT_EQ(Sql(statement), Rows({fmt::format("0A000 {} is not supported", what)}));
  }
}

}  // namespace
}  // namespace helios::compute::test
