"""Statements that change so many rows that they pass by the write set. HeliosDB only."""

from collections.abc import Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import running

FILL = """DROP TABLE IF EXISTS t, u; CREATE TABLE t (id int {key}, n int, price numeric(9,2), note text);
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
    "UPDATE t SET n = 1 WHERE n < 5; DELETE FROM t WHERE id % 3 = 0; UPDATE t SET n = 2; VACUUM t",
    "BEGIN; UPDATE t SET n = 5 WHERE n < 4; CREATE INDEX ON t (note); ROLLBACK; DELETE FROM t WHERE id = 4",
    "CREATE INDEX CONCURRENTLY ON t (id); UPDATE t SET n = 99 WHERE id BETWEEN 5000 AND 5100",
    "UPDATE t SET n = 7 WHERE ctid IN (SELECT ctid FROM t WHERE id % 5000 = 0); ALTER TABLE t ALTER n TYPE int8",
    "BEGIN; TRUNCATE t; INSERT INTO t SELECT generate_series(1, 131073), 1; UPDATE t SET n = 2; COMMIT",
    """BEGIN; INSERT INTO t SELECT id + 600000, n FROM t; DELETE FROM t WHERE id = 700000; SAVEPOINT a;
    INSERT INTO t SELECT id + 1200000, 1 FROM t; DELETE FROM t WHERE id > 900000; ROLLBACK TO a; COMMIT""",
    """MERGE INTO t USING (VALUES (1)) one ON true WHEN MATCHED AND id < 400000 THEN UPDATE SET n = 1
    WHEN MATCHED THEN UPDATE SET note = 'late'""",
    "UPDATE t SET n = 1, note = CASE WHEN id > 400000 THEN 'late' ELSE note END FROM generate_series(1, 2)",
]


@pytest.fixture(scope="module")
def own(target: str) -> Iterator[HeliosServer]:
    if target == "pg":
        pytest.skip("about HeliosDB's own files")
    server = HeliosServer(options=["--max-prepared-transactions", "1"])
    server.start()
    yield server
    server.close()


@pytest.fixture(scope="module")
def reference() -> Iterator[psycopg.Connection]:
    with running("pg") as server, psycopg.connect(server.info.dsn, autocommit=True) as connection:
        yield connection


@pytest.fixture(params=["PRIMARY KEY", ""], ids=["rows", "columns"])
def fill(request: pytest.FixtureRequest) -> str:
    """A table without key is loaded into column segments alone."""
    return FILL.format(key=request.param)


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
def test_the_rows_are_postgresqls(own: HeliosServer, reference: psycopg.Connection, fill: str, script: str) -> None:
    with connect(own) as connection:
        for statement in [fill, *script.split("; ")]:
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
def test_a_kill_before_the_commit_leaves_nothing(own: HeliosServer, fill: str, statement: str) -> None:
    connection = connect(own)
    connection.execute(fill)
    before = sums(connection)
    connection.execute(f"BEGIN; {statement}")
    assert sums(connection) != before
    assert after_kill(own) == before
    connection.close()


@pytest.mark.parametrize("other", ["UPDATE t SET n = 0 WHERE id = 500002", "UPDATE t SET n = 0 WHERE id > 400000"])
def test_a_change_since_the_snapshot_is_not_overwritten(own: HeliosServer, fill: str, other: str) -> None:
    with connect(own) as first, connect(own) as second:
        first.execute(fill)
        second.execute(f"BEGIN; {other}")
        first.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        before = sums(first)
        second.execute("COMMIT")
        assert sums(first) == before
        assert run(first, "UPDATE t SET n = n + 1") == "40001"


def test_a_row_that_came_since_the_snapshot_stays(own: HeliosServer, fill: str) -> None:
    with connect(own) as first, connect(own) as second:
        first.execute(fill)
        first.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM t LIMIT 1")
        second.execute("INSERT INTO t VALUES (7, 6)")
        first.execute("UPDATE t SET n = 0; COMMIT")
        assert sums(first)[0][:2] == (300_001, 42)


@pytest.mark.parametrize("option", ["storage_format = 'ROW'", "storage_format = 'HCC'", "sort_key = 'n'"])
def test_loaded_columns_outlive_a_change_of_the_storage(own: HeliosServer, option: str) -> None:
    with connect(own) as connection:
        connection.execute(FILL.format(key=""))
        connection.execute("UPDATE t SET n = 1 WHERE n > 5")
        before = sums(connection)
        connection.execute(f"ALTER TABLE t SET ({option})")
        connection.execute("VACUUM t")
        assert sums(connection) == before
    assert after_kill(own) == before


def test_fields_of_documents_follow_updates_of_single_columns(own: HeliosServer) -> None:
    with connect(own) as connection:
        connection.execute("""CREATE TABLE documents AS SELECT 0 AS n, '{"x": 1}'::jsonb AS a, '{"x": 2}'::jsonb AS b
            FROM generate_series(1, 60000)""")
        for change, expected in (("n = 1", (1, 2)), ("""a = '{"w": 5, "x": 3}'""", (3, 2)), ("b = a, a = b", (2, 3))):
            connection.execute(f"UPDATE documents SET {change}")
            found = connection.execute("SELECT DISTINCT (a ->> 'x')::int, (b ->> 'x')::int FROM documents")
            assert found.fetchall() == [expected]


@pytest.mark.parametrize("end", ["COMMIT", "ROLLBACK"])
def test_a_prepared_load_waits_for_its_end(own: HeliosServer, fill: str, end: str) -> None:
    with connect(own) as connection:
        connection.execute(fill)
        before = sums(connection)
        connection.execute("BEGIN; UPDATE t SET n = n + 1")
        expected = sums(connection) if end == "COMMIT" else before
        connection.execute("PREPARE TRANSACTION 'load'")
    assert after_kill(own) == before
    with connect(own) as connection:
        connection.execute(f"{end} PREPARED 'load'")
        assert sums(connection) == expected
    assert after_kill(own) == expected
