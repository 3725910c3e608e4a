"""Slots and the change log below them: what is logged, what lasts, and how much may be held."""

import concurrent.futures
import os
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo, wait_until

SECONDS_MAX = 60.0
LIMIT_BYTES = 16 << 20


def connect(info: ConnInfo) -> psycopg.Connection:
    return psycopg.connect(info.dsn, autocommit=True)


def value(connection: psycopg.Connection, sql: str) -> object:
    [(found,)] = connection.execute(sql).fetchall()
    return found


def create_slot(connection: psycopg.Connection, name: str = "s") -> None:
    connection.execute("SELECT pg_create_logical_replication_slot(%s, 'test_decoding')", [name])


def take(connection: psycopg.Connection, name: str = "s") -> list[str]:
    options = "'include-xids', '0', 'skip-empty-xacts', '1'"
    sql = f"SELECT data FROM pg_logical_slot_get_changes(%s, NULL, NULL, {options})"
    return [data for (data,) in connection.execute(sql, [name])]


def metric(server: HeliosServer, name: str) -> float:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{server.http_port}/metrics") as page:
        lines = page.read().decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"heliosdb_{name} "))


@pytest.fixture
def own_server(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[HeliosServer]:
    """Its parameter names data groups."""
    if groups := getattr(request, "param", ""):
        monkeypatch.setenv("HELIOSDB_GROUPS", groups)
    options = ["--set", f"max_slot_wal_keep_size={LIMIT_BYTES}B", "--max-prepared-transactions", "2"]
    server = HeliosServer(options=[*options, "--memory-limit", "256MB"])
    try:
        server.start()
        yield server
    finally:
        server.close()


TABLES = """
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TABLE t (id int PRIMARY KEY, note text UNIQUE, mood mood, large text);
ALTER TABLE t ALTER large SET STORAGE EXTERNAL;
CREATE TABLE child (id int PRIMARY KEY, t int REFERENCES t ON UPDATE CASCADE ON DELETE CASCADE);
CREATE TABLE whole (a int, moods mood[], large text);
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE TABLE keyless (a int);
CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
CREATE TABLE high (v text, id int NOT NULL);
ALTER TABLE parts ATTACH PARTITION high FOR VALUES FROM (10) TO (20);
"""
WAYS_TO_WRITE = [
    "INSERT INTO t VALUES (1, 'a', 'low', repeat('x', 100000)), (2, 'b', NULL, NULL)",
    "UPDATE t SET mood = 'high' WHERE id = 1",
    "UPDATE t SET note = note || '!' WHERE id = 2",
    "INSERT INTO t VALUES (2) ON CONFLICT (id) DO UPDATE SET note = 'again'",
    "MERGE INTO t USING (VALUES (3)) v (id) ON t.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id)",
    "INSERT INTO child VALUES (1, 2)",
    "UPDATE t SET id = 4 WHERE id = 2",
    "DELETE FROM t WHERE id = 4",
    "INSERT INTO whole VALUES (1, '{low,high}', repeat('y', 100000))",
    "UPDATE whole SET a = 2",
    "DELETE FROM whole",
    "INSERT INTO keyless VALUES (1); UPDATE keyless SET a = 2; DELETE FROM keyless",
    "INSERT INTO parts VALUES (1, 'moves')",
    "UPDATE parts SET id = 11",
    "BEGIN; SAVEPOINT p; INSERT INTO keyless VALUES (3); ROLLBACK TO p; INSERT INTO keyless VALUES (4); COMMIT",
    "BEGIN; INSERT INTO keyless VALUES (5); SAVEPOINT p; TRUNCATE keyless; ROLLBACK TO p; COMMIT",
    "BEGIN; INSERT INTO keyless VALUES (6); ROLLBACK",
    "DO $$ BEGIN INSERT INTO keyless VALUES (7); PERFORM 1 / 0; EXCEPTION WHEN OTHERS THEN END $$",
    "INSERT INTO keyless VALUES (8); ALTER TABLE keyless ADD b int; INSERT INTO keyless VALUES (9, 9)",
    "ALTER TABLE keyless ALTER a TYPE bigint",
    "INSERT INTO keyless VALUES (10); TRUNCATE keyless RESTART IDENTITY; INSERT INTO keyless VALUES (11)",
    "CREATE TEMPORARY TABLE scratch AS SELECT 1 AS a",
    "CREATE TABLE copied AS SELECT 1 AS a",
    "SELECT pg_logical_emit_message(true, 'in', 'side')",
    "BEGIN; SELECT pg_logical_emit_message(false, 'out', 'side'); ROLLBACK",
    "DROP TABLE copied",
]


def test_each_way_to_write_is_logged_as_postgresql_logs_it(helios_db: ConnInfo, postgres_db: ConnInfo) -> None:
    logs = []
    for info in (helios_db, postgres_db):
        with connect(info) as connection:
            connection.execute(TABLES)
            create_slot(connection)
            for sql in WAYS_TO_WRITE:
                connection.execute(sql)
            connection.execute("INSERT INTO keyless VALUES (12)")
            logs.append(take(connection))
    assert len(logs[1]) > 2 * len(WAYS_TO_WRITE)
    assert logs[0] == logs[1]


def test_a_change_outlives_its_table_and_its_type(helios_db: ConnInfo) -> None:
    with connect(helios_db) as connection:
        connection.execute("CREATE TYPE mood AS ENUM ('low'); CREATE TABLE t (m mood)")
        create_slot(connection)
        connection.execute("INSERT INTO t VALUES ('low')")
        connection.execute("DROP TABLE t; DROP TYPE mood")
        assert take(connection)[1].endswith(":'low'")


def test_the_first_slot_waits_for_writers_and_not_for_readers(helios_db: ConnInfo) -> None:
    with (
        connect(helios_db) as writer,
        connect(helios_db) as reader,
        connect(helios_db) as maker,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):
        writer.execute("CREATE TABLE t (a int)")
        reader.execute("BEGIN; SELECT FROM t")
        writer.execute("BEGIN; INSERT INTO t VALUES (1)")
        made = pool.submit(create_slot, maker)
        # Once the database logs, positions are those of its log.
        wait_until(lambda: value(reader, "SELECT pg_current_wal_lsn() > '0/0'") is True, SECONDS_MAX, "logging")
        writer.execute("INSERT INTO t VALUES (2)")
        assert not made.done()
        writer.execute("COMMIT")
        made.result()
        writer.execute("INSERT INTO t VALUES (3)")
        assert take(maker) == ["BEGIN", "table public.t: INSERT: a[integer]:3", "COMMIT"]


def test_transactions_come_in_the_order_of_their_commits(helios_db: ConnInfo, helios_server: HeliosServer) -> None:
    with connect(helios_db) as first, connect(helios_db) as second, connect(helios_server.info) as elsewhere:
        first.execute("CREATE TABLE t (a int)")
        create_slot(first)
        create_slot(elsewhere, "other")
        first.execute("BEGIN; INSERT INTO t VALUES (1)")
        second.execute("INSERT INTO t VALUES (2)")
        elsewhere.execute("CREATE TABLE of_another_database AS SELECT 3 AS a")
        first.execute("COMMIT")
        assert [line[-1] for line in take(first) if "INSERT" in line] == ["2", "1"]
        with pytest.raises(psycopg.errors.ObjectNotInPrerequisiteState, match="not created in this database"):
            take(first, "other")
        elsewhere.execute("SELECT pg_drop_replication_slot('other')")


def test_advancing_skips_exactly_the_commits_before(helios_db: ConnInfo) -> None:
    with connect(helios_db) as connection:
        connection.execute("CREATE TABLE t (a int)")
        create_slot(connection)
        connection.execute("INSERT INTO t VALUES (1)")
        between = value(connection, "SELECT pg_current_wal_lsn()")
        connection.execute("INSERT INTO t VALUES (2)")
        assert value(connection, f"SELECT end_lsn FROM pg_replication_slot_advance('s', '{between}')") == between
        assert take(connection)[1:-1] == ["table public.t: INSERT: a[integer]:2"]
        assert value(connection, "SELECT pg_current_wal_lsn() - confirmed_flush_lsn FROM pg_replication_slots") == 0


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT pg_create_logical_replication_slot('s', 'test_decoding')",
        "SELECT pg_create_logical_replication_slot('Upper', 'test_decoding')",
        "SELECT pg_create_logical_replication_slot('', 'test_decoding')",
        "SELECT pg_create_logical_replication_slot('other', 'no_such_plugin')",
        "CREATE TABLE t AS SELECT 1; SELECT pg_create_logical_replication_slot('other', 'pgoutput')",
        "SELECT pg_drop_replication_slot('none')",
        "SELECT pg_replication_slot_advance('s', '0/1')",
        "SET LOCAL ROLE pg_monitor; SELECT pg_drop_replication_slot('s')",
        "SET LOCAL ROLE pg_monitor; SELECT pg_create_logical_replication_slot('other', 'pgoutput')",
        "SET LOCAL ROLE pg_monitor; SELECT pg_replication_slot_advance('s', 'F/0')",
    ],
)
def test_mistakes_get_the_errors_of_postgresql(helios_db: ConnInfo, postgres_db: ConnInfo, sql: str) -> None:
    states = []
    for info in (helios_db, postgres_db):
        with connect(info) as connection:
            create_slot(connection)
            with pytest.raises(psycopg.Error) as raised:
                connection.execute(sql)
            states.append(raised.value.sqlstate)
    assert states[0] == states[1]


def test_a_slot_ends_with_its_session_if_temporary_and_with_its_database(helios_server: HeliosServer) -> None:
    with connect(helios_server.info) as other:
        other.execute("CREATE DATABASE short_lived")
        with connect(helios_server.info.with_database("short_lived")) as owner:
            create_slot(owner, "lasting")
            owner.execute("SELECT pg_create_logical_replication_slot('passing', 'pgoutput', true)")
            with pytest.raises(psycopg.errors.ObjectInUse):
                other.execute("SELECT pg_drop_replication_slot('passing')")
        names = "SELECT array_agg(slot_name::text) FROM pg_replication_slots"
        wait_until(lambda: value(other, names) == ["lasting"], SECONDS_MAX, "the temporary slot to go")
        other.execute("DROP DATABASE short_lived")
        assert value(other, names) is None


def test_changes_and_positions_outlive_a_crash(own_server: HeliosServer) -> None:
    with connect(own_server.info) as connection:
        connection.execute("CREATE TABLE t (a int, filler text)")
        create_slot(connection)
        connection.execute("INSERT INTO t VALUES (1)")
        assert len(take(connection)) == 3
        connection.execute("BEGIN; INSERT INTO t VALUES (2); PREPARE TRANSACTION 'small'")
        connection.execute("BEGIN; INSERT INTO t SELECT 3, repeat('x', 500) FROM generate_series(1, 10000)")
        connection.execute("PREPARE TRANSACTION 'large'")
        connection.execute("INSERT INTO t VALUES (4)")
    own_server.kill()
    own_server.restart()
    with connect(own_server.info) as connection:
        connection.execute("COMMIT PREPARED 'large'")
        connection.execute("COMMIT PREPARED 'small'")
        inserted = [line.split(":")[3][0] for line in take(connection) if "INSERT" in line]
        assert inserted == ["4", *["3"] * 10000, "2"]


def test_a_load_beyond_memory_is_one_transaction(helios_db: ConnInfo) -> None:
    row_count = 70_000
    with connect(helios_db) as connection:
        connection.execute("CREATE TABLE t (id int PRIMARY KEY, filler text)")
        create_slot(connection)
        with connection.cursor().copy("COPY t FROM STDIN") as copy:
            copy.write("".join(f"{number}\t{'x' * 1000}\n" for number in range(row_count)))
        counts = "SELECT ARRAY[count(*), count(DISTINCT xid::text), count(DISTINCT lsn)]"
        found = value(connection, f"{counts} FROM pg_logical_slot_get_changes('s', NULL, NULL)")
        assert found == [row_count + 2, 1, row_count + 2]


def table_file_bytes(data_dir: Path) -> int:
    total = 0
    for path in data_dir.rglob("*.sst"):
        try:
            total += path.stat().st_size
        except FileNotFoundError:
            continue  # A compaction has replaced it.
    return total


@pytest.mark.parametrize("own_server", ["", "g1,g2"], indirect=True)
def test_a_slot_that_nobody_reads_holds_no_more_than_its_limit(own_server: HeliosServer) -> None:
    """A second slot keeps up, so that the log goes on after the first is given up."""
    alerts = "SELECT coalesce(array_agg(name::text), '{}') FROM helios_alerts WHERE name LIKE '%Slot%'"
    content = os.urandom(1 << 20)  # It cannot be compressed.

    def write(megabytes: int) -> None:
        for _ in range(megabytes):
            connection.execute("SELECT pg_logical_emit_message(true, 'filler', %b)", [content])
            connection.execute("SELECT pg_replication_slot_advance('read', pg_current_wal_lsn())")

    with connect(own_server.info) as connection:
        create_slot(connection, "unread")
        create_slot(connection, "read")
        assert value(connection, alerts) == []
        write(12)
        wait_until(lambda: value(connection, alerts) == ["HeliosDBSlotLags"], SECONDS_MAX, "the warning")
        assert metric(own_server, "replication_slot_lag_bytes") > LIMIT_BYTES / 2
        write(200)
        wait_until(lambda: value(connection, alerts) == ["HeliosDBSlotLost"], SECONDS_MAX, "the alarm")
        wait_until(lambda: metric(own_server, "change_log_bytes") <= LIMIT_BYTES, SECONDS_MAX, "the floor to rise")
        wait_until(lambda: table_file_bytes(own_server.data_dir) <= LIMIT_BYTES, SECONDS_MAX, "the files to go")
        statuses = "SELECT array_agg(wal_status ORDER BY slot_name) FROM pg_replication_slots"
        assert value(connection, statuses) == ["reserved", "lost"]
        with pytest.raises(psycopg.errors.ObjectNotInPrerequisiteState, match="no longer get changes"):
            take(connection, "unread")
        end = value(connection, "SELECT pg_current_wal_lsn()")
    own_server.kill()
    own_server.restart()
    with connect(own_server.info) as connection:
        assert value(connection, "SELECT pg_current_wal_lsn()") == end
        connection.execute("CREATE TABLE t AS SELECT 1 AS a")
        assert len(take(connection, "read")) == 3
        connection.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")
        wait_until(lambda: value(connection, "SELECT pg_current_wal_lsn()") == "0/0", SECONDS_MAX, "logging to end")
