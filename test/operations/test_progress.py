"""helios_progress, and what EXPLAIN ANALYZE tells of each step."""

import concurrent.futures
import contextlib
from collections.abc import Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import wait_until

STEPS = "SELECT step, parent_step, name, detail, rows, share_done FROM helios_progress WHERE pid = %s ORDER BY step"
# It waits for the lock at the row in the middle of the table.
HALF_WAY = "CASE WHEN n = 100000 THEN pg_advisory_xact_lock(1) IS NOT NULL ELSE true END"


@pytest.fixture(scope="module")
def server() -> Iterator[HeliosServer]:
    server = HeliosServer()
    server.start()
    try:
        with psycopg.connect(server.info.dsn, autocommit=True) as connection:
            connection.execute("""
                CREATE TABLE numbers AS SELECT n, n % 10 AS digit FROM generate_series(1, 200000) AS n;
                CREATE TABLE copied (n int);
                CREATE ROLE worker LOGIN; CREATE ROLE stranger LOGIN; CREATE ROLE watcher LOGIN IN ROLE pg_monitor;
                GRANT ALL ON numbers, copied TO worker""")
            connection.execute("VACUUM ANALYZE")
        yield server
    finally:
        server.close()


def connect(server: HeliosServer, user: str = "helios") -> psycopg.Connection:
    return psycopg.connect(server.info.with_user(user).dsn, autocommit=True)


@contextlib.contextmanager
def held_half_way(server: HeliosServer, statement: str) -> Iterator[int]:
    """Runs the statement as `worker`, and gives the session's pid while it waits."""
    with connect(server, "worker") as worker, concurrent.futures.ThreadPoolExecutor() as pool, connect(server) as admin:
        admin.execute("SELECT pg_advisory_lock(1)")
        running = pool.submit(worker.execute, statement)
        wait_until(lambda: admin.execute("SELECT FROM pg_locks WHERE NOT granted").rowcount > 0, 60, "the lock")
        yield worker.info.backend_pid
        admin.execute("SELECT pg_advisory_unlock(1)")
        running.result()
        assert admin.execute(STEPS, [worker.info.backend_pid]).fetchall() == []


@pytest.mark.parametrize(
    ("statement", "root"),
    [
        (f"SELECT digit, count(*) FROM numbers WHERE {HALF_WAY} GROUP BY 1", "Aggregate"),
        (f"INSERT INTO copied SELECT n FROM numbers WHERE {HALF_WAY}", "ModifyTable"),
        (f"DO $$BEGIN PERFORM count(*) FROM numbers WHERE {HALF_WAY}; END$$", "Aggregate"),
    ],
)
def test_a_running_statement_shows_its_steps(server: HeliosServer, statement: str, root: str) -> None:
    with held_half_way(server, statement) as pid, connect(server) as admin:
        top, scan = admin.execute(STEPS, [pid]).fetchall()
        assert top[:3] == (1, None, root)
        assert scan[:4] == (2, 1, "Seq Scan", "numbers")
        assert 95_000 < scan[4] <= 100_000
        assert scan[5] == pytest.approx(0.5, abs=0.03)
        assert 0.2 < top[5] < 0.53


def test_steps_are_seen_by_those_who_see_the_query(server: HeliosServer) -> None:
    with held_half_way(server, f"SELECT count(*) FROM numbers WHERE {HALF_WAY}") as pid:
        for user, step_count in (("worker", 2), ("watcher", 2), ("stranger", 0)):
            with connect(server, user) as connection:
                assert connection.execute(STEPS, [pid]).rowcount == step_count, user


def test_the_plans_of_a_definer_are_not_shown(server: HeliosServer) -> None:
    with connect(server) as admin:
        body = f"SELECT count(*) FROM numbers WHERE {HALF_WAY}"
        admin.execute(f"CREATE PROCEDURE secret() SECURITY DEFINER LANGUAGE sql AS $${body}$$")
        with held_half_way(server, "CALL secret()") as pid:
            assert admin.execute(STEPS, [pid]).fetchall() == []


def test_a_cursor_is_shown_only_while_it_is_read(server: HeliosServer) -> None:
    with connect(server) as reader, connect(server) as admin:
        reader.execute("BEGIN; DECLARE c CURSOR FOR SELECT * FROM numbers; FETCH 1 FROM c")
        assert admin.execute(STEPS, [reader.info.backend_pid]).fetchall() == []


def test_explain_tells_of_spilling_and_segments_below_projections(server: HeliosServer) -> None:
    with connect(server) as admin:
        admin.execute("SET work_mem = '256kB'")
        query = "SELECT count(*) + 1 FROM (SELECT n + 1 AS m FROM numbers WHERE n > 100000) AS s GROUP BY m"
        [([explained],)] = admin.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {query}")
        aggregate = explained["Plan"]
        [scan] = aggregate["Plans"]
        assert aggregate["Disk Used"] > 0
        assert aggregate["Actual Total Time"] > 0
        assert scan["Segment Rows Skipped"] > 90_000
        assert scan["Segment Rows Read"] + scan["Segment Rows Skipped"] == 200_000
