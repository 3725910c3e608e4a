"""What a session promises beyond single statements: transactions, modes, limits, and what tools ask of it."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest
from harness.target import wait_until
from mysql_database import Database, ask, make_tables


@pytest.fixture
def one(db: Database) -> Iterator[pymysql.Connection]:
    make_tables(db)
    with db.connect() as connection:
        ask(connection, "INSERT INTO items (name) VALUES ('fig'), ('plum')")
        yield connection


def error_number(connection: pymysql.Connection, sql: str) -> int:
    try:
        ask(connection, sql)
    except pymysql.MySQLError as error:
        return error.args[0]
    return 0


def test_a_consistent_snapshot_begins_at_once(one: pymysql.Connection, db: Database) -> None:
    for begin, seen in (("START TRANSACTION WITH CONSISTENT SNAPSHOT", 0), ("START TRANSACTION", 2)):
        ask(one, begin)
        db.ask("UPDATE items SET stock = stock + 1")
        assert ask(one, "SELECT max(stock) FROM items") == [(seen,)]


def test_a_definition_commits(one: pymysql.Connection) -> None:
    one.begin()
    ask(one, "DELETE FROM items")
    ask(one, "CREATE TABLE later (a INT)")
    one.rollback()
    assert ask(one, "SELECT count(*) FROM items") == ask(one, "SELECT count(*) FROM later") == [(0,)]


def test_one_of_two_in_a_deadlock_is_rolled_back(one: pymysql.Connection, db: Database) -> None:
    add = "UPDATE items SET stock = stock + 1 WHERE id = {}"
    with db.connect() as other, ThreadPoolExecutor(2) as beside:
        for connection, row in ((one, 1), (other, 2)):
            connection.begin()
            ask(connection, add.format(row))
        assert sorted(beside.map(error_number, (one, other), (add.format(2), add.format(1)))) == [0, 1213]
        one.commit()
        other.commit()
    assert ask(one, "SELECT stock FROM items") == [(1,), (1,)]


def test_a_wait_for_a_lock_ends_with_its_statement_alone(one: pymysql.Connection, db: Database) -> None:
    with db.connect(autocommit=False) as other:
        ask(other, "SELECT * FROM items WHERE id = 1 FOR UPDATE")
        ask(one, "SET innodb_lock_wait_timeout = 1")
        one.begin()
        ask(one, "UPDATE items SET stock = 5 WHERE id = 2")
        assert error_number(one, "DELETE FROM items WHERE id = 1") == 1205
        assert ask(one, "SELECT stock FROM items FOR UPDATE SKIP LOCKED") == [(5,)]


def test_kill_query_keeps_the_connection(one: pymysql.Connection, db: Database) -> None:
    def is_running() -> bool:
        return any(row[0] == one.thread_id() and row[7] == "DELETE FROM items" for row in db.ask("SHOW PROCESSLIST"))

    with ThreadPoolExecutor(1) as beside, db.connect(autocommit=False) as other:
        ask(other, "SELECT * FROM items FOR UPDATE")
        waiting = beside.submit(error_number, one, "DELETE FROM items")
        wait_until(is_running, 60, "the statement to start")
        ask(other, f"KILL QUERY {one.thread_id()}")
        assert waiting.result() == 1317
    assert ask(one, "SELECT count(*) FROM items") == [(2,)]


def test_max_execution_time(one: pymysql.Connection, target: str) -> None:
    if target == "mariadb":
        pytest.skip("MariaDB has another variable")
    slow = "1 FROM items WHERE SLEEP(id)"
    assert error_number(one, f"SELECT /*+ MAX_EXECUTION_TIME(50) */ {slow}") == 3024
    ask(one, "SET max_execution_time = 50")
    assert error_number(one, f"SELECT {slow}") == 3024


def test_sql_modes(one: pymysql.Connection) -> None:
    ask(one, "SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES,ONLY_FULL_GROUP_BY'")
    # The driver learns from the server's status how to quote.
    assert ask(one, 'SELECT "name", %s FROM items WHERE id = 1', ["a\\'b"]) == [("fig", "a\\'b")]
    assert error_number(one, "SELECT name FROM items GROUP BY stock") == 1055
    ask(one, "INSERT INTO items (name) VALUES (repeat('x', 30))")
    assert [row[:2] for row in one.show_warnings()] == [("Warning", 1265)]
    assert ask(one, "SELECT length(name) FROM items WHERE id = 3") == [(20,)]


def test_numbers_of_new_rows(one: pymysql.Connection) -> None:
    ask(one, "INSERT INTO items (id, name) VALUES (10, 'pear')")
    ask(one, "INSERT INTO items (id, name) VALUES (0, 'lime'), (NULL, 'kiwi')")
    assert (one.insert_id(), ask(one, "SELECT LAST_INSERT_ID()")) == (11, [(11,)])
    ask(one, "UPDATE items SET stock = LAST_INSERT_ID(stock + 7) WHERE id = 1")
    assert one.insert_id() == 7
    ask(one, "REPLACE INTO items (name) VALUES ('FIG')")
    assert (one.affected_rows(), one.insert_id()) == (2, 13)


def test_statements_are_prepared_in_sql(one: pymysql.Connection) -> None:
    ask(one, "SET @query = CONCAT('SELECT name FROM ', 'items', ' WHERE id = ?'), @id = 2")
    ask(one, "PREPARE find FROM @query")
    assert ask(one, "EXECUTE find USING @id") == [("plum",)]
    ask(one, "DEALLOCATE PREPARE find")
    assert error_number(one, "EXECUTE find USING @id") == 1243


@pytest.mark.parametrize(
    ("sql", "value"),
    [
        ("SHOW ENGINES", "InnoDB"),
        ("SHOW CHARSET", "utf8mb4"),
        ("SHOW COLLATION WHERE Charset = 'utf8mb4'", "utf8mb4_bin"),
        ("SHOW GLOBAL STATUS LIKE 'up%'", "Uptime"),
        ("SHOW SESSION VARIABLES LIKE 'lower\\_case%'", "lower_case_table_names"),
        ("SHOW PLUGINS", "mysql_native_password"),
        ("SHOW PRIVILEGES", "Select"),
        ("SHOW GRANTS", "GRANT"),
        ("SHOW TABLE STATUS LIKE 'items'", "For sale"),
        ("SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'", "orders"),
        ("SHOW FULL COLUMNS FROM items", "On the label"),
        ("SELECT User FROM mysql.user", "helios"),
        ("SELECT * FROM information_schema.KEYWORDS", "SELECT"),
        ("SELECT * FROM information_schema.PARTITIONS WHERE TABLE_SCHEMA = database()", "items"),
        ("SELECT * FROM information_schema.USER_PRIVILEGES", "SELECT"),
    ],
)
def test_what_graphical_tools_ask(one: pymysql.Connection, sql: str, value: str) -> None:
    assert value in str(ask(one, sql))


def test_a_write_works_on_the_newest_row_and_a_query_on_the_snapshot(one: pymysql.Connection, db: Database) -> None:
    one.begin()
    assert ask(one, "SELECT sum(stock) FROM items") == [(0,)]
    db.ask("UPDATE items SET stock = 10")
    ask(one, "UPDATE items SET stock = stock + 1 WHERE id = 1")
    assert ask(one, "SELECT stock FROM items ORDER BY id") == [(11,), (0,)]
    assert ask(one, "SELECT sum(stock) FROM items FOR UPDATE") == [(21,)]
    one.commit()


def test_a_bigint_unsigned_finds_a_counted_key_by_its_index(db: Database, target: str) -> None:
    db.ask(
        "CREATE TABLE post (id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY)",
        "CREATE TABLE note (post BIGINT UNSIGNED)",
        "INSERT INTO post WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 900) SELECT i FROM n",
        "INSERT INTO note VALUES (7), (NULL), (18446744073709551615)",
        "ANALYZE TABLE post, note",
    )
    query = "SELECT id FROM note JOIN post ON id = post"
    assert db.ask(query) == [(7,)]
    assert ("eq_ref" if target == "mariadb" else "Nested Loop") in str(db.ask(f"EXPLAIN {query}"))
