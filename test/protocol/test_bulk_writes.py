"""Statements that change so many rows that they pass by the write set. HeliosDB only."""

from collections.abc import Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import running

FILL = """DROP TABLE IF EXISTS t, u; CREATE TABLE t (id int PRIMARY KEY, n int, price numeric(9,2), note text);
    INSERT INTO t SELECT 2 * i, i % 10, nullif(i % 999, 0) / 4.0, 'note ' || i % 77 FROM generate_series(1, 300000) i"""
SUMS = "SELECT count(*), sum(id::int8 * n), sum(price), sum(length(note)) FROM t"
# A system column makes the scan read the row store instead of the segments.
SUMS_OF_ROWS = SUMS + " WHERE xmin::text <> ''"
MERGE = """MERGE INTO t USING generate_series(1, 400000, 3) i ON id = i
    WHEN MATCHED AND n = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET n = n + 1
    WHEN NOT MATCHED THEN INSERT VALUES (i, 5)"""
SCRIPTS = [
    "UPDATE t SET price = price + 1",
    "UPDATE t SET note = note || '!', price = NULL WHERE n < 3; DELETE FROM t WHERE n > 6",
    "UPDATE t SET n = 0 WHERE id < 120000 OR id % 1000 = 0; DELETE FROM t WHERE id > 400000",
    "BEGIN; UPDATE t SET n = n + 1; UPDATE t SET n = n * 2 WHERE id > 300000; COMMIT",
    "BEGIN; INSERT INTO t VALUES (7, 7); DELETE FROM t WHERE id = 8; UPDATE t SET n = 1 WHERE n < 5; COMMIT",
    "BEGIN; UPDATE t SET n = 3; INSERT INTO t VALUES (7, 7); DELETE FROM t WHERE id = 500000; COMMIT",
    "BEGIN; DELETE FROM t WHERE id > 9000; INSERT INTO t SELECT generate_series(9001, 99000), 1; COMMIT",
    "BEGIN; UPDATE t SET n = 2; SAVEPOINT a; DELETE FROM t; ROLLBACK TO a; COMMIT",
    "BEGIN; UPDATE t SET n = 2; ROLLBACK; UPDATE t SET n = 1 / (id - 590000)",
    "UPDATE t SET id = CASE id WHEN 300000 THEN 5 ELSE id END, n = 4",
    "UPDATE t SET note = repeat('x', CASE id WHEN 200000 THEN 90000 ELSE 2 END); UPDATE t SET n = 1",
    "ALTER TABLE t DROP price, ADD price numeric DEFAULT 3; DELETE FROM t WHERE n < 4; UPDATE t SET n = 1",
    "CREATE INDEX ON t (n); UPDATE t SET n = id WHERE n < 3; DELETE FROM t WHERE n BETWEEN 20 AND 90",
    "CREATE TABLE u (id int REFERENCES t); INSERT INTO u VALUES (400000); DELETE FROM t WHERE n < 3",
    MERGE,
]


@pytest.fixture(scope="module")
def own(target: str) -> Iterator[HeliosServer]:
    if target == "pg":
        pytest.skip("about HeliosDB's own files")
    server = HeliosServer()
    server.start()
    yield server
    server.close()


@pytest.fixture(scope="module")
def reference() -> Iterator[psycopg.Connection]:
    with running("pg") as server, psycopg.connect(server.info.dsn, autocommit=True) as connection:
        yield connection


def connect(server: HeliosServer) -> psycopg.Connection:
    return psycopg.connect(server.info.dsn, autocommit=True, prepare_threshold=None)


def run(connection: psycopg.Connection, statement: str) -> str | None:
    try:
        return connection.execute(statement).statusmessage
    except psycopg.DatabaseError as error:
        return error.sqlstate


def sums(connection: psycopg.Connection) -> list[tuple[object, ...]]:
    found = connection.execute(SUMS).fetchall()
    assert found == connection.execute(SUMS_OF_ROWS).fetchall()
    return found


def after_kill(server: HeliosServer) -> list[tuple[object, ...]]:
    server.kill()
    server.restart()
    with connect(server) as connection:
        return sums(connection)


@pytest.mark.parametrize("script", SCRIPTS, ids=range(len(SCRIPTS)))
def test_the_rows_are_postgresqls(own: HeliosServer, reference: psycopg.Connection, script: str) -> None:
    with connect(own) as connection:
        for statement in [FILL, *script.split("; ")]:
            assert run(connection, statement) == run(reference, statement)
            expected = reference.execute(SUMS).fetchall()
            assert sums(connection) == expected, statement
    assert after_kill(own) == expected


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE t SET n = 1",
        "DELETE FROM t WHERE n < 5",
        "INSERT INTO t SELECT id + 600000, n FROM t",
        "ALTER TABLE t RENAME TO u; CREATE TABLE t AS SELECT * FROM u WHERE n < 5",
        MERGE,
    ],
    ids=["update", "delete", "insert", "create", "merge"],
)
def test_a_kill_before_the_commit_leaves_nothing(own: HeliosServer, statement: str) -> None:
    connection = connect(own)
    connection.execute(FILL)
    before = sums(connection)
    connection.execute(f"BEGIN; {statement}")
    assert sums(connection) != before
    assert after_kill(own) == before
    connection.close()


@pytest.mark.parametrize("other", ["UPDATE t SET n = 0 WHERE id = 500002", "UPDATE t SET n = 0 WHERE id > 400000"])
def test_a_change_since_the_snapshot_is_not_overwritten(own: HeliosServer, other: str) -> None:
    with connect(own) as first, connect(own) as second:
        first.execute(FILL)
        second.execute(f"BEGIN; {other}")
        first.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        before = sums(first)
        second.execute("COMMIT")
        assert sums(first) == before
        assert run(first, "UPDATE t SET n = n + 1") == "40001"


def test_a_row_that_came_since_the_snapshot_stays(own: HeliosServer) -> None:
    with connect(own) as first, connect(own) as second:
        first.execute(FILL)
        first.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM t LIMIT 1")
        second.execute("INSERT INTO t VALUES (7, 6)")
        first.execute("UPDATE t SET n = 0; COMMIT")
        assert sums(first)[0][:2] == (300_001, 42)
