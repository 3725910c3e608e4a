"""Clients of MySQL and of PostgreSQL work with the same tables at the same time."""

import datetime as dt
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import psycopg
import pymysql
import pytest
from harness.helios import HeliosServer
from harness.target import wait_until
from mysql_database import Database, ask


@pytest.fixture
def pg(mysql: HeliosServer, db: Database) -> Iterator[psycopg.Connection]:
    with psycopg.connect(mysql.info.dsn, autocommit=True, options=f"-c search_path={db.name}") as connection:
        yield connection


@pytest.fixture
def my(db: Database) -> Iterator[pymysql.Connection]:
    db.ask("CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)", "INSERT INTO accounts VALUES (1, 100), (2, 100)")
    with db.connect() as connection:
        yield connection


def test_each_reads_and_joins_what_the_other_made(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    ask(my, "CREATE TABLE shelves (id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20), made DATETIME(3))")
    pg.execute("CREATE TABLE books (shelf bigint REFERENCES shelves, price numeric(6,2), cover bytea)")
    ask(my, "INSERT INTO shelves (name, made) VALUES ('Grüße', '2024-02-29 01:02:03.5')")
    pg.execute("INSERT INTO shelves (name) VALUES ('Other')")
    pg.execute("INSERT INTO books VALUES (1, 1.5, '\\x00ff')")
    ask(my, "INSERT INTO books VALUES (2, 2.25, NULL)")
    join = "SELECT s.id, name, made, price, cover FROM shelves s JOIN books b ON b.shelf = s.id ORDER BY s.id"
    assert ask(my, join) == pg.execute(join).fetchall() == [
        (1, "Grüße", dt.datetime.fromisoformat("2024-02-29 01:02:03.5"), Decimal("1.50"), b"\0\xff"),
        (2, "Other", None, Decimal("2.25"), None),
    ]  # fmt: skip
    # The column's collation and the foreign key hold behind both doors.
    assert pg.execute("SELECT id FROM shelves WHERE name = 'OTHER'").fetchall() == [(2,)]
    with pytest.raises(pymysql.IntegrityError, match="1451"):
        ask(my, "DELETE FROM shelves")


def test_a_view_means_what_its_author_meant(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    ask(my, "CREATE VIEW by_mysql AS SELECT a.id / 2 AS half, IFNULL(b.id, 0) AS next FROM accounts a"
            " LEFT JOIN accounts b ON b.id = a.id + 1")  # fmt: skip
    pg.execute("CREATE VIEW by_pg AS SELECT id / 2 AS half, id || '!' AS loud FROM accounts")
    for view, rows in (("by_mysql", [(Decimal("0.5"), 2), (1, 0)]), ("by_pg", [(0, "1!"), (1, "2!")])):
        query = f"SELECT * FROM {view} ORDER BY half"
        assert ask(my, query) == pg.execute(query).fetchall() == rows


def test_each_uses_the_index_of_the_other(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    ask(my, "CREATE TABLE events (id INT PRIMARY KEY, a INT, b INT)")
    pg.execute("INSERT INTO events SELECT n, n, -n FROM generate_series(1, 20000) n")
    pg.execute("CREATE UNIQUE INDEX made_by_pg ON events (a)")
    ask(my, "CREATE UNIQUE INDEX made_by_mysql ON events (b)")
    pg.execute("ANALYZE events")
    join = "SELECT e.id FROM accounts c JOIN events e ON e.{} WHERE c.id = 1"
    assert "made_by_pg" in str(ask(my, "EXPLAIN " + join.format("a = c.balance")))
    assert "made_by_mysql" in str(pg.execute("EXPLAIN " + join.format("b = -c.balance")).fetchall())
    assert ask(my, join.format("a = c.balance")) == pg.execute(join.format("b = -c.balance")).fetchall() == [(100,)]
    assert {row[2] for row in ask(my, "SHOW INDEX FROM events")} == {"PRIMARY", "made_by_pg", "made_by_mysql"}
    with pytest.raises(pymysql.IntegrityError, match="made_by_pg"):
        ask(my, "INSERT INTO events VALUES (0, 1, 0)")
    with pytest.raises(psycopg.errors.UniqueViolation, match="made_by_mysql"):
        pg.execute("INSERT INTO events VALUES (0, 0, -1)")


BALANCE = "SELECT balance FROM accounts WHERE id = 1"
ADD_ONE = "UPDATE accounts SET balance = balance + 1 WHERE id = 1"


def test_mysql_reads_its_snapshot_and_writes_the_newest_row(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    assert ask(my, "SELECT @@transaction_isolation") == [("REPEATABLE-READ",)]
    my.begin()
    assert ask(my, BALANCE) == [(100,)]
    pg.execute(ADD_ONE)
    assert ask(my, BALANCE) == [(100,)]
    ask(my, ADD_ONE)
    assert (ask(my, BALANCE), pg.execute(BALANCE).fetchall()) == ([(102,)], [(101,)])
    my.commit()
    assert pg.execute(BALANCE).fetchall() == [(102,)]


def test_postgresql_reads_its_snapshot_and_fails_to_write(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    pg.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
    assert pg.execute(BALANCE).fetchall() == [(100,)]
    ask(my, ADD_ONE)
    assert pg.execute(BALANCE).fetchall() == [(100,)]
    with pytest.raises(psycopg.errors.SerializationFailure):
        pg.execute(ADD_ONE)


def test_an_error_ends_only_postgresqls_transaction(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    my.begin()
    pg.execute("BEGIN")
    ask(my, "INSERT INTO accounts VALUES (3, 0)")
    pg.execute("INSERT INTO accounts VALUES (4, 0)")
    with pytest.raises(pymysql.IntegrityError):
        ask(my, "INSERT INTO accounts VALUES (1, 0)")
    with pytest.raises(psycopg.errors.UniqueViolation):
        pg.execute("INSERT INTO accounts VALUES (2, 0)")
    my.commit()
    pg.execute("COMMIT")
    assert ask(my, "SELECT id FROM accounts WHERE id > 2") == [(3,)]


def test_a_writer_waits_for_the_lock_of_the_other(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    def is_blocked() -> bool:
        return pg.execute("SELECT pg_blocking_pids(%s)", [my.thread_id()]).fetchall() == [([pg.info.backend_pid],)]

    with ThreadPoolExecutor(1) as beside, pg.transaction():
        pg.execute(ADD_ONE)
        waiting = beside.submit(ask, my, ADD_ONE)
        wait_until(is_blocked, 60, "the update to block")
    waiting.result()
    my.begin()
    assert ask(my, f"{BALANCE} FOR UPDATE") == [(102,)]
    with pytest.raises(psycopg.errors.LockNotAvailable):
        pg.execute(f"{BALANCE} FOR UPDATE NOWAIT")


def test_transfers_through_both_doors_keep_the_sum(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    def transfer(connection: pymysql.Connection | psycopg.Connection, amount: int) -> set[int]:
        sums = set()
        with connection.cursor() as cursor:
            for _ in range(100):
                cursor.execute("BEGIN")
                cursor.execute("UPDATE accounts SET balance = balance - %s WHERE id = 1", [amount])
                cursor.execute("UPDATE accounts SET balance = balance + %s WHERE id = 2", [amount])
                cursor.execute("COMMIT")
                cursor.execute("SELECT sum(balance) FROM accounts")
                sums.add(cursor.fetchone()[0])
        return sums

    with ThreadPoolExecutor(2) as beside:
        assert list(beside.map(transfer, (my, pg), (3, -2))) == [{200}, {200}]
    assert ask(my, "SELECT balance FROM accounts ORDER BY id") == [(0,), (200,)]


def test_what_users_overload_does_not_run_in_definitions(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    body = "LANGUAGE plpgsql AS $$BEGIN RAISE 'a function of a user ran'; END$$"
    pg.execute(f"CREATE FUNCTION substr(name, int) RETURNS text {body}")
    pg.execute(f"CREATE FUNCTION same(oid, regclass) RETURNS bool {body}")
    pg.execute("CREATE OPERATOR = (LEFTARG = oid, RIGHTARG = regclass, FUNCTION = same)")
    with pytest.raises(psycopg.errors.RaiseException):
        pg.execute("DO $$BEGIN PERFORM substr('a'::name, 1); END$$")
    ask(my, "ALTER TABLE accounts ADD KEY by_balance (balance)")
    ask(my, "ALTER TABLE accounts DROP KEY by_balance")
    assert [row[2] for row in ask(my, "SHOW KEYS FROM accounts")] == ["PRIMARY"]


def test_max_of_arrays_of_json_is_an_array(my: pymysql.Connection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE lists AS VALUES ('{1,2}'::jsonb[]), ('{3,4}')")
    assert ask(my, "SELECT MAX(column1) FROM lists") == [("{3,4}",)]
