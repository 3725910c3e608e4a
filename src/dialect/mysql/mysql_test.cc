// MySQL's dialect on an engine: what its statements do, and what PostgreSQL's clients see of it.
#include "dialect/mysql/mysql.h"

#include <gtest/gtest.h>

#include "dialect/mysql/functions/library.h"
#include "dialect/mysql/modes.h"
#include "dialect/pg/library.h"
#include "query/engine/test_client.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

// A client of MySQL in the database `shop`, and one of PostgreSQL beside it.
class MySqlTest : public ::testing::Test {
 protected:
  MySqlTest() {
    EXPECT_EQ(postgresql_.Sql("create schema shop"), Rows());
    EXPECT_EQ(Sql("USE shop"), Rows());
  }

  Rows Sql(std::string_view sql) { return client_.Sql(sql); }
  // The one value of an expression.
  std::string Value(const std::string& expression) {
    const Rows rows = Sql("SELECT " + expression);
    return rows.size() == 1 ? rows[0] : fmt::format("{} rows", rows.size());
  }
  uint64_t Affected(std::string_view sql) {
    const Rows rows = Sql(sql);
    EXPECT_EQ(rows, Rows()) << sql;
    return client_.facts().affected_rows.value_or(0);
  }

  static SessionOptions Options() {
    SessionOptions options{.user = "helios", .database = "helios", .dialect = &sql::MySql()};
    options.settings = {{"DateStyle", "ISO, YMD"}};
    options.policy.implicit_end = SessionPolicy::ImplicitEnd::kStatement;
    options.policy.error_scope = SessionPolicy::ErrorScope::kStatement;
    options.policy.counts_unchanged_rows = true;
    options.policy.dialect_modes = sql::mysql::DefaultModes().bits;
    return options;
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  const MySqlLibrary library_{PostgreSqlLibrary()};
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &library_}).value();
  TestClient client_{*engine_, Options()};
  TestClient postgresql_{*engine_};
};

// --- expressions. Conditions are booleans here; the protocol shows them as 0 and 1.

class MySqlExpressions : public MySqlTest {};

TEST_F(MySqlExpressions, NumbersDivideAsMySqlDoes) {
  EXPECT_EQ(Value("7 / 2"), "3.5000");
  EXPECT_EQ(Value("7 DIV 2"), "3");
  EXPECT_EQ(Value("-7 DIV 2"), "-3");
  EXPECT_EQ(Value("7 % 4"), "3");
  EXPECT_EQ(Value("1 / 0"), "-");
  EXPECT_EQ(Value("5 MOD 0"), "-");
  EXPECT_EQ(Value("2 + 3 * 4"), "14");
  EXPECT_EQ(Value("5 & 3 | 8"), "9");
}

TEST_F(MySqlExpressions, TextsAreNumbersAmongNumbers) {
  EXPECT_EQ(Value("'12' + 1"), "13");
  EXPECT_EQ(Value("'1abc' + 1"), "2");
  EXPECT_EQ(Value("IF('5' = 5, 'yes', 'no')"), "yes");
  EXPECT_EQ(Value("IF('abc' = 0, 'yes', 'no')"), "yes");
  EXPECT_EQ(Value("CONCAT('a', 1, 'b')"), "a1b");
  EXPECT_EQ(Value("CONCAT('a', NULL)"), "-");
}

TEST_F(MySqlExpressions, AnyNumberIsACondition) {
  EXPECT_EQ(Sql("SELECT 1 FROM DUAL WHERE 2"), Rows({"1"}));
  EXPECT_EQ(Sql("SELECT 1 FROM DUAL WHERE 0"), Rows());
  EXPECT_EQ(Sql("SELECT 1 FROM DUAL WHERE '0'"), Rows());
  EXPECT_EQ(Value("IF(3, 'a', 'b')"), "a");
  EXPECT_EQ(Value("TRUE + TRUE"), "2");
}

TEST_F(MySqlExpressions, FunctionsOfTexts) {
  EXPECT_EQ(Value("SUBSTRING('helios', 2, 3)"), "eli");
  EXPECT_EQ(Value("SUBSTRING('helios', -3)"), "ios");
  EXPECT_EQ(Value("SUBSTRING_INDEX('a.b.c', '.', 2)"), "a.b");
  EXPECT_EQ(Value("LPAD('7', 3, '0')"), "007");
  EXPECT_EQ(Value("LOCATE('L', 'hello')"), "3");
  EXPECT_EQ(Value("REPLACE('aAa', 'a', 'x')"), "xAx");
  EXPECT_EQ(Value("LENGTH('é')"), "2");
  EXPECT_EQ(Value("CHAR_LENGTH('é')"), "1");
  EXPECT_EQ(Value("FIND_IN_SET('b', 'a,b,c')"), "2");
  EXPECT_EQ(Value("FORMAT(1234567.891, 2)"), "1,234,567.89");
  EXPECT_EQ(Value("HEX('ab')"), "6162");
}

TEST_F(MySqlExpressions, FunctionsOfDates) {
  EXPECT_EQ(Value("DATE_ADD('2024-01-31', INTERVAL 1 MONTH)"), "2024-02-29");
  EXPECT_EQ(Value("DATE('2024-02-29 10:11:12')"), "2024-02-29");
  EXPECT_EQ(Value("DATEDIFF('2024-03-01', '2024-02-28')"), "2");
  EXPECT_EQ(Value("DATE_FORMAT('2024-02-29 07:08:09', '%d.%m.%Y %H:%i')"), "29.02.2024 07:08");
  EXPECT_EQ(Value("YEAR('2024-02-29')"), "2024");
  EXPECT_EQ(Value("LAST_DAY('2023-02-03')"), "2023-02-28");
  EXPECT_EQ(Value("TIMESTAMPDIFF(DAY, '2024-01-01', '2024-02-01')"), "31");
}

TEST_F(MySqlExpressions, FunctionsOfJson) {
  EXPECT_EQ(Value(R"(JSON_EXTRACT('{"a": {"b": [1, 2]}}', '$.a.b[1]'))"), "2");
  EXPECT_EQ(Value(R"(JSON_UNQUOTE(JSON_EXTRACT('{"a": "x"}', '$.a')))"), "x");
  EXPECT_EQ(Value(R"(JSON_SET('{"a": 1}', '$.b', 2))"), R"({"a": 1, "b": 2})");
  EXPECT_EQ(Value(R"(JSON_INSERT('{"a": 1}', '$.a', 2))"), R"({"a": 1})");
  EXPECT_EQ(Value(R"(JSON_LENGTH('{"a": 1, "b": 2}'))"), "2");
  EXPECT_EQ(Value("JSON_OBJECT('a', 1)"), R"({"a": 1})");
  EXPECT_EQ(Value("IF(JSON_VALID('{'), 1, 0)"), "0");
  EXPECT_EQ(Value("IF(2 MEMBER OF('[1, 2]'), 'in', 'out')"), "in");
}

TEST_F(MySqlExpressions, GroupsShowLists) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int, b varchar(9))"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 'x'), (1, 'y'), (2, 'z'), (2, NULL)"), 4u);
  EXPECT_EQ(Sql("SELECT a, GROUP_CONCAT(b ORDER BY b DESC SEPARATOR '-') FROM t GROUP BY a"
                " ORDER BY a"),
            Rows({"1|y-x", "2|z"}));
  EXPECT_EQ(Sql("SELECT a, COUNT(*) AS n FROM t GROUP BY a HAVING n > 1 ORDER BY n, a"),
            Rows({"1|2", "2|2"}));
  EXPECT_EQ(Sql("SELECT AVG(a) FROM t"), Rows({"1.5000"}));
  EXPECT_EQ(Sql("SELECT a, ANY_VALUE(b) FROM t WHERE a = 2 AND b IS NOT NULL GROUP BY a"),
            Rows({"2|z"}));
}

TEST_F(MySqlExpressions, TextsAreEqualInAnyCase) {
  EXPECT_EQ(Sql("CREATE TABLE t (name varchar(20), UNIQUE KEY (name))"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES ('Zoe'), ('adam')"), 2u);
  EXPECT_EQ(Sql("SELECT name FROM t WHERE name = 'zoé'"), Rows({"Zoe"}));
  EXPECT_EQ(Sql("SELECT name FROM t WHERE name LIKE 'ZO%'"), Rows({"Zoe"}));
  EXPECT_EQ(Sql("SELECT name FROM t ORDER BY name"), Rows({"adam", "Zoe"}));
  EXPECT_EQ(Sql("SELECT name FROM t WHERE name = BINARY 'zoe'"), Rows());
  const Rows taken = Sql("INSERT INTO t VALUES ('ADAM')");
  ASSERT_EQ(taken.size(), 1u);
  EXPECT_TRUE(taken[0].starts_with("23505")) << taken[0];
  // A client of PostgreSQL meets the same column.
  EXPECT_EQ(postgresql_.Sql("select name from shop.t where name = 'ZOE'"), Rows({"Zoe"}));
}

// --- tables

class MySqlTables : public MySqlTest {};

TEST_F(MySqlTables, ATableIsAnOrdinaryOneForOthers) {
  EXPECT_EQ(Sql("CREATE TABLE orders (id bigint unsigned NOT NULL AUTO_INCREMENT,"
                " state enum('new','paid') NOT NULL DEFAULT 'new', active tinyint(1) DEFAULT 1,"
                " total decimal(10,2) NOT NULL DEFAULT '0.00', PRIMARY KEY (id), KEY (state))"
                " ENGINE=InnoDB DEFAULT CHARSET=utf8mb4"),
            Rows());
  EXPECT_EQ(Affected("INSERT INTO orders (total) VALUES (12.5), ('3')"), 2u);
  EXPECT_EQ(postgresql_.Sql("select id, state, active, total from shop.orders order by id"),
            Rows({"1|new|1|12.50", "2|new|1|3.00"}));
  EXPECT_EQ(postgresql_.Sql("insert into shop.orders(state) values ('paid') returning id"),
            Rows({"3"}));
  EXPECT_EQ(Sql("SELECT id, CONCAT(state, '!') FROM orders WHERE state = 'PAID'"),
            Rows({"3|paid!"}));
  EXPECT_EQ(Sql("SELECT id FROM orders WHERE state = 'lost'"), Rows());
}

TEST_F(MySqlTables, NumbersGoOnBehindThoseThatAreGiven) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, a int)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (NULL, 1), (10, 2), (0, 3)"), 3u);
  EXPECT_EQ(Sql("SELECT id, a FROM t ORDER BY a"), Rows({"1|1", "10|2", "11|3"}));
  EXPECT_EQ(Affected("INSERT INTO t (a) VALUES (4), (5)"), 2u);
  EXPECT_EQ(Value("LAST_INSERT_ID()"), "12");
  EXPECT_EQ(Affected("INSERT INTO t VALUES (5, 6)"), 1u);
  EXPECT_EQ(Affected("INSERT INTO t (a) VALUES (7)"), 1u);
  EXPECT_EQ(Value("LAST_INSERT_ID()"), "14");
}

TEST_F(MySqlTables, OnDuplicateKeyUpdateLooksAtAllKeys) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int NOT NULL)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 10, 0), (2, 20, 0)"), 2u);
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 99, 5) ON DUPLICATE KEY UPDATE n = n + VALUES(n)"),
            2u);
  EXPECT_EQ(Affected("INSERT INTO t VALUES (9, 20, 7) AS new ON DUPLICATE KEY UPDATE n = new.n"),
            2u);
  // Each row sees what the one before it has done.
  EXPECT_EQ(Affected("INSERT INTO t VALUES (3, 30, 1), (3, 31, 1), (3, 32, 1)"
                     " ON DUPLICATE KEY UPDATE n = n + 1"),
            5u);
  EXPECT_EQ(Sql("SELECT * FROM t ORDER BY id"), Rows({"1|10|5", "2|20|7", "3|30|3"}));
}

TEST_F(MySqlTables, ReplaceTakesAwayWhateverIsInItsWay) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0)"), 3u);
  EXPECT_EQ(Affected("REPLACE INTO t VALUES (1, 20, 7)"), 3u);
  EXPECT_EQ(Affected("REPLACE INTO t VALUES (4, 40, 7), (4, 41, 8)"), 3u);
  EXPECT_EQ(Sql("SELECT * FROM t ORDER BY id"), Rows({"1|20|7", "3|30|0", "4|41|8"}));
}

TEST_F(MySqlTables, InsertIgnorePassesOver) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int PRIMARY KEY)"), Rows());
  EXPECT_EQ(Affected("INSERT IGNORE INTO t VALUES (1), (1), (2)"), 2u);
}

TEST_F(MySqlTables, WritesMayHaveAnOrderAndALimit) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int PRIMARY KEY, n int)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)"), 3u);
  EXPECT_EQ(Affected("UPDATE t SET n = 1 ORDER BY id DESC LIMIT 2"), 2u);
  EXPECT_EQ(Affected("DELETE FROM t ORDER BY n, id LIMIT 1"), 1u);
  EXPECT_EQ(Sql("SELECT * FROM t ORDER BY id"), Rows({"2|1", "3|1"}));
}

TEST_F(MySqlTables, WritesMayJoin) {
  EXPECT_EQ(Sql("CREATE TABLE a (x int, y int)"), Rows());
  EXPECT_EQ(Sql("CREATE TABLE b (x int, y int)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO a VALUES (1, 0), (2, 0), (3, 0)"), 3u);
  EXPECT_EQ(Affected("INSERT INTO b VALUES (1, 10), (2, 20)"), 2u);
  EXPECT_EQ(Affected("UPDATE a JOIN b ON a.x = b.x SET a.y = b.y"), 2u);
  EXPECT_EQ(Affected("UPDATE a LEFT JOIN b USING (x) SET a.y = -1 WHERE b.x IS NULL"), 1u);
  EXPECT_EQ(Sql("SELECT * FROM a ORDER BY x"), Rows({"1|10", "2|20", "3|-1"}));
  EXPECT_EQ(Affected("DELETE a FROM a JOIN b ON a.x = b.x WHERE b.y > 10"), 1u);
  EXPECT_EQ(Sql("SELECT x FROM a ORDER BY x"), Rows({"1", "3"}));
}

TEST_F(MySqlTables, AColumnKeepsTheTimeOfTheLastChange) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int PRIMARY KEY, n int, changed datetime DEFAULT"
                " '2000-01-01 00:00:00' ON UPDATE CURRENT_TIMESTAMP)"),
            Rows());
  EXPECT_EQ(Affected("INSERT INTO t (id, n) VALUES (1, 0), (2, 0), (3, 0)"), 3u);
  Affected("UPDATE t SET n = 1 WHERE id = 1");
  Affected("UPDATE t SET n = 0 WHERE id = 2");
  Affected("UPDATE t SET n = 1, changed = changed WHERE id = 3");
  EXPECT_EQ(Sql("SELECT id FROM t WHERE changed > '2001-01-01'"), Rows({"1"}));
}

TEST_F(MySqlTables, AlterTableChangesAllAtOnce) {
  EXPECT_EQ(Sql("CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, a varchar(5), KEY k (a))"),
            Rows());
  EXPECT_EQ(Affected("INSERT INTO t (a) VALUES ('1'), ('2')"), 2u);
  EXPECT_EQ(Sql("ALTER TABLE t ADD COLUMN b int NOT NULL DEFAULT 7, DROP INDEX k,"
                " CHANGE a amount int NOT NULL, ADD UNIQUE KEY k (amount)"),
            Rows());
  EXPECT_EQ(Sql("SELECT * FROM t ORDER BY id"), Rows({"1|1|7", "2|2|7"}));
  EXPECT_EQ(Sql("ALTER TABLE t AUTO_INCREMENT = 100"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t (amount) VALUES (3)"), 1u);
  EXPECT_EQ(Sql("SELECT id FROM t WHERE amount = 3"), Rows({"100"}));
  EXPECT_EQ(Sql("RENAME TABLE t TO u"), Rows());
  EXPECT_EQ(Sql("SELECT COUNT(*) FROM u"), Rows({"3"}));
}

TEST_F(MySqlTables, AlterTableMayChangeNothing) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int)"), Rows());
  EXPECT_EQ(Sql("ALTER TABLE t DISABLE KEYS"), Rows());
  EXPECT_EQ(Sql("ALTER TABLE t"), Rows());
  EXPECT_EQ(Sql("ALTER TABLE missing DISABLE KEYS").size(), 1u);
}

TEST_F(MySqlTables, ADefinitionCommitsWhatIsOpen) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int)"), Rows());
  EXPECT_EQ(Sql("BEGIN"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1)"), 1u);
  EXPECT_EQ(Sql("CREATE TABLE u (a int)"), Rows());
  EXPECT_EQ(Sql("ROLLBACK"), Rows());
  EXPECT_EQ(Sql("SELECT * FROM t"), Rows({"1"}));
}

TEST_F(MySqlTables, ExistingTablesStayAsTheyAre) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int, KEY k (a))"), Rows());
  EXPECT_EQ(Sql("CREATE TABLE IF NOT EXISTS t (a int, b int, KEY k (a), KEY j (b))"), Rows());
  EXPECT_EQ(Sql("DROP TABLE IF EXISTS t, missing"), Rows());
}

// --- sessions

class MySqlSession : public MySqlTest {};

TEST_F(MySqlSession, KeepsVariables) {
  EXPECT_EQ(Sql("SET @a = 5, @b := 'x'"), Rows());
  EXPECT_EQ(Sql("SELECT @a, @b, @missing"), Rows({"5|x|-"}));
  EXPECT_EQ(Value("@a + 1"), "6");
  EXPECT_EQ(Value("@@version"), std::string(sql::mysql::kServerVersion));
  EXPECT_EQ(Value("@@session.autocommit"), "1");
  EXPECT_EQ(Sql("SET SESSION wait_timeout = 77"), Rows());
  EXPECT_EQ(Value("@@wait_timeout"), "77");
}

TEST_F(MySqlSession, ModesChangeWhatTextsMean) {
  EXPECT_EQ(Sql("SET sql_mode = 'PIPES_AS_CONCAT,ANSI_QUOTES'"), Rows());
  EXPECT_EQ(Value("'a' || 'b'"), "ab");
  EXPECT_EQ(Value("@@sql_mode"), "PIPES_AS_CONCAT,ANSI_QUOTES");
  EXPECT_EQ(Sql("SET sql_mode = ''"), Rows());
  EXPECT_EQ(Value("@@sql_mode"), "");
}

TEST_F(MySqlSession, ARollbackLeavesVariablesAndTheDatabase) {
  EXPECT_EQ(postgresql_.Sql("create schema other"), Rows());
  EXPECT_EQ(Sql("BEGIN"), Rows());
  EXPECT_EQ(Sql("SET @a = 1"), Rows());
  EXPECT_EQ(Sql("USE other"), Rows());
  EXPECT_EQ(Sql("ROLLBACK"), Rows());
  EXPECT_EQ(Sql("SELECT @a, DATABASE()"), Rows({"1|other"}));
  EXPECT_EQ(Sql("USE missing"), Rows({"3D000 Unknown database 'missing'"}));
}

TEST_F(MySqlSession, ASettingBeginsNoTransaction) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int)"), Rows());
  EXPECT_EQ(Sql("SET autocommit = 0"), Rows());
  EXPECT_EQ(Sql("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ"), Rows());
  EXPECT_EQ(client_.state(), 'I');
  EXPECT_EQ(Sql("SELECT * FROM t"), Rows());
  EXPECT_EQ(client_.state(), 'T');
  EXPECT_EQ(Sql("SET @a = 1"), Rows());
  EXPECT_EQ(client_.state(), 'T');
}

TEST_F(MySqlSession, WithoutAutocommitAWriteWaitsForCommit) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int)"), Rows());
  EXPECT_EQ(Sql("SET autocommit = 0"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1)"), 1u);
  EXPECT_EQ(postgresql_.Sql("select count(*) from shop.t"), Rows({"0"}));
  EXPECT_EQ(Sql("COMMIT"), Rows());
  EXPECT_EQ(postgresql_.Sql("select count(*) from shop.t"), Rows({"1"}));
}

TEST_F(MySqlSession, AnErrorUndoesItsStatementAlone) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int PRIMARY KEY)"), Rows());
  EXPECT_EQ(Sql("START TRANSACTION"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1)"), 1u);
  EXPECT_EQ(Sql("INSERT INTO t VALUES (2), (1)").size(), 1u);
  EXPECT_EQ(Sql("COMMIT"), Rows());
  EXPECT_EQ(Sql("SELECT * FROM t"), Rows({"1"}));
}

TEST_F(MySqlSession, CountsFoundRows) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int)"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1), (2), (3)"), 3u);
  EXPECT_EQ(Value("ROW_COUNT()"), "3");
  EXPECT_EQ(Sql("SELECT SQL_CALC_FOUND_ROWS a FROM t ORDER BY a LIMIT 1"), Rows({"1"}));
  EXPECT_EQ(Value("FOUND_ROWS()"), "3");
  EXPECT_EQ(Sql("SELECT a FROM t ORDER BY a LIMIT 2"), Rows({"1", "2"}));
  EXPECT_EQ(Value("FOUND_ROWS()"), "2");
}

TEST_F(MySqlSession, PreparesTextsOfVariables) {
  EXPECT_EQ(Sql("CREATE TABLE t (a int, b varchar(5))"), Rows());
  EXPECT_EQ(Affected("INSERT INTO t VALUES (1, 'x'), (2, 'y')"), 2u);
  EXPECT_EQ(Sql("SET @text = 'SELECT a FROM t WHERE b = ?', @b = 'y'"), Rows());
  EXPECT_EQ(Sql("PREPARE find FROM @text"), Rows());
  EXPECT_EQ(Sql("EXECUTE find USING @b"), Rows({"2"}));
  EXPECT_EQ(Sql("DEALLOCATE PREPARE find"), Rows());
}

TEST_F(MySqlSession, LocksNames) {
  EXPECT_EQ(Value("GET_LOCK('job', 0)"), "1");
  TestClient other(*engine_, Options());
  EXPECT_EQ(other.Sql("SELECT GET_LOCK('JOB', 0)"), Rows({"0"}));
  EXPECT_EQ(Value("RELEASE_LOCK('job')"), "1");
  EXPECT_EQ(other.Sql("SELECT GET_LOCK('job', 0)"), Rows({"1"}));
}

// --- the catalog

class MySqlCatalog : public MySqlTest {
 protected:
  void SetUp() override {
    EXPECT_EQ(Sql("CREATE TABLE customers (id int NOT NULL PRIMARY KEY, name varchar(40))"),
              Rows());
    EXPECT_EQ(Sql("CREATE TABLE orders (id bigint unsigned NOT NULL AUTO_INCREMENT,"
                  " customer int DEFAULT NULL, state enum('new','paid') NOT NULL DEFAULT 'new',"
                  " total decimal(10,2) NOT NULL DEFAULT '0.00' COMMENT 'with tax',"
                  " created datetime NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (id),"
                  " KEY by_state (state, created DESC),"
                  " CONSTRAINT of_customer FOREIGN KEY (customer) REFERENCES customers (id))"),
              Rows());
  }
};

TEST_F(MySqlCatalog, ListsDatabasesAndTables) {
  EXPECT_EQ(Sql("SHOW DATABASES LIKE 'sh%'"), Rows({"shop"}));
  EXPECT_EQ(Sql("SHOW TABLES"), Rows({"customers", "orders"}));
  EXPECT_EQ(Sql("SHOW FULL TABLES FROM shop WHERE Table_type = 'BASE TABLE'"),
            Rows({"customers|BASE TABLE", "orders|BASE TABLE"}));
  EXPECT_EQ(Sql("SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE()"
                " ORDER BY table_name"),
            Rows({"customers", "orders"}));
}

TEST_F(MySqlCatalog, DescribesColumns) {
  EXPECT_EQ(Sql("DESCRIBE orders"),
            Rows({"id|bigint unsigned|NO|PRI|-|auto_increment", "customer|int|YES|MUL|-|",
                  "state|enum('new','paid')|NO|MUL|new|", "total|decimal(10,2)|NO||0.00|",
                  "created|datetime|NO||CURRENT_TIMESTAMP|DEFAULT_GENERATED"}));
  EXPECT_EQ(Sql("SELECT COLUMN_TYPE, COLUMN_COMMENT FROM information_schema.COLUMNS"
                " WHERE TABLE_NAME = 'orders' AND COLUMN_NAME = 'total'"),
            Rows({"decimal(10,2)|with tax"}));
  const Rows missing = Sql("DESCRIBE missing");
  ASSERT_EQ(missing.size(), 1u);
  EXPECT_TRUE(missing[0].starts_with("42P01")) << missing[0];
}

TEST_F(MySqlCatalog, ListsKeys) {
  EXPECT_EQ(
      Sql("SELECT INDEX_NAME, COLUMN_NAME, COLLATION FROM information_schema.STATISTICS"
          " WHERE TABLE_NAME = 'orders' ORDER BY INDEX_NAME, SEQ_IN_INDEX"),
      Rows({"PRIMARY|id|A", "by_state|state|A", "by_state|created|D", "of_customer|customer|A"}));
}

TEST_F(MySqlCatalog, WritesTablesDown) {
  const Rows created = Sql("SHOW CREATE TABLE orders");
  ASSERT_EQ(created.size(), 1u);
  EXPECT_EQ(created[0],
            "orders|CREATE TABLE `orders` (\n"
            "  `id` bigint unsigned NOT NULL AUTO_INCREMENT,\n"
            "  `customer` int DEFAULT NULL,\n"
            "  `state` enum('new','paid') NOT NULL DEFAULT 'new',\n"
            "  `total` decimal(10,2) NOT NULL DEFAULT '0.00' COMMENT 'with tax',\n"
            "  `created` datetime NOT NULL DEFAULT CURRENT_TIMESTAMP,\n"
            "  PRIMARY KEY (`id`),\n"
            "  KEY `by_state` (`state`,`created` DESC),\n"
            "  KEY `of_customer` (`customer`),\n"
            "  CONSTRAINT `of_customer` FOREIGN KEY (`customer`) REFERENCES `customers` (`id`)\n"
            ") ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci");
}

TEST_F(MySqlCatalog, ShowsVariables) {
  EXPECT_EQ(Sql("SHOW VARIABLES LIKE 'autocommit'"), Rows({"autocommit|ON"}));
  EXPECT_EQ(Sql("SHOW VARIABLES WHERE Variable_name = 'lower_case_table_names'"),
            Rows({"lower_case_table_names|0"}));
}

}  // namespace
}  // namespace helios::compute::test
