"""What the sessions of one node notice when the other nodes stop, come and go."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from harness.group import Member
from harness.nodes import Nodes, connect, value
from harness.pgbench import pgbench
from harness.target import wait_until

pytestmark = pytest.mark.timeout(400)

WAIT_SECONDS = 60.0
WAITERS = "SELECT count(*) FROM pg_locks WHERE NOT granted"


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nodes]:
    made = Nodes(tmp_path_factory.mktemp("nodes"), "--max-prepared-transactions", "2")
    try:
        made.start()
        made.add()
        made.start()
        made.command("drain", made.members[3].address)
        yield made
    finally:
        made.close()


@pytest.fixture
def client_node(nodes: Nodes) -> Member:
    """It leads no group, and is never stopped."""
    return nodes.members[3]


def test_sessions_keep_all_that_they_hold(nodes: Nodes, client_node: Member) -> None:
    writer, reader, other, row_waiter, advisory_waiter = (connect(client_node) for _ in range(5))
    other.execute("CREATE TABLE job (id int PRIMARY KEY, n int) WITH (shards = 3)")
    other.execute("INSERT INTO job SELECT generate_series(1, 9), 0")
    other.execute("CREATE TABLE long AS SELECT generate_series(1, 100000) AS id; CREATE TABLE wide (note text)")
    other.execute("VACUUM long")
    other.execute("LISTEN news; CREATE TEMP TABLE mine AS SELECT 7 AS n")
    other.execute("BEGIN; UPDATE job SET n = 100 WHERE id > 4; PREPARE TRANSACTION 'later'")
    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; DECLARE c NO SCROLL CURSOR FOR SELECT id FROM long")
    fetched = reader.execute("FETCH 3000 c").fetchall()
    other.execute("DELETE FROM long WHERE id % 2 = 0")
    writer.execute("BEGIN; SELECT pg_advisory_xact_lock(1), pg_advisory_lock(2), pg_advisory_lock(2)")
    # So much is staged at the leader.
    writer.execute("INSERT INTO wide SELECT repeat('x', 1900) FROM generate_series(1, 40000)")
    writer.execute("UPDATE job SET n = 1 WHERE id = 1; NOTIFY news; SAVEPOINT s; UPDATE job SET n = 1 WHERE id = 2")
    free = "SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM job FOR UPDATE SKIP LOCKED) AS free"

    with ThreadPoolExecutor() as pool, writer:
        updated = pool.submit(value, row_waiter, "UPDATE job SET n = n + 10 WHERE id = 1 RETURNING n")
        locked = pool.submit(value, advisory_waiter, "SELECT pg_advisory_xact_lock(1)")
        wait_until(lambda: value(other, WAITERS) == 2, WAIT_SECONDS, "both to wait")
        nodes.restart_founders()
        assert not updated.done()
        assert not locked.done()
        assert value(other, free) == [3, 4]
        with pytest.raises(psycopg.errors.LockNotAvailable), other.transaction():
            other.execute("LOCK wide NOWAIT")
        writer.execute("ROLLBACK TO s")
        assert value(other, free) == [2, 3, 4]
        writer.execute("COMMIT")
        assert (updated.result(), locked.result()) == (11, "")
        for _ in range(2):
            assert not value(other, "SELECT pg_try_advisory_lock(2)")
            assert value(writer, "SELECT pg_advisory_unlock(2)")
        assert value(other, "SELECT pg_try_advisory_lock(2)")

    assert [note.channel for note in other.notifies(timeout=WAIT_SECONDS, stop_after=1)] == ["news"]
    other.execute("COMMIT PREPARED 'later'")
    assert value(other, "SELECT ARRAY[sum(n), (TABLE mine), (SELECT count(*) FROM wide)] FROM job") == [511, 7, 40000]
    fetched += reader.execute("FETCH ALL c").fetchall()
    assert fetched == [(number,) for number in range(1, 100001)]
    assert value(reader, "SELECT count(*) FROM wide") == 0


def test_pgbench_needs_no_retries(nodes: Nodes, client_node: Member) -> None:
    pgbench(client_node.info, ["-i", "-q", "-I", "dtpG"])
    session = connect(client_node)
    session.execute("ALTER TABLE pgbench_tellers SET (shards = 3)")
    is_done = threading.Event()

    def run_load() -> int:
        count = 0
        while not is_done.is_set():
            assert "processed: 400/400" in pgbench(client_node.info, ["-n", "-c", "4", "-t", "100"])
            count += 400
        return count

    with ThreadPoolExecutor() as pool:
        load = pool.submit(run_load)
        try:
            nodes.restart_founders()
            nodes.command("add", client_node.address)
            nodes.command("drain", client_node.address)
        finally:
            is_done.set()
        assert load.result() == value(session, "SELECT count(*) FROM pgbench_history")
    paid = value(session, "SELECT sum(delta) FROM pgbench_history")
    for table in ("accounts", "tellers", "branches"):
        assert value(session, f"SELECT sum({table[0]}balance) FROM pgbench_{table}") == paid


def test_a_failover_ends_only_sessions_that_hold_something(nodes: Nodes, client_node: Member) -> None:
    idle = connect(client_node)
    idle.execute("CREATE TABLE kept (n int); SET work_mem = '7MB'")
    holds = ["BEGIN; INSERT INTO kept VALUES (1)", "SELECT pg_advisory_lock(5)", "LISTEN a", "CREATE TEMP TABLE t ()"]
    holders = [connect(client_node).execute(statement.encode()).connection for statement in holds]
    nodes.metadata_leader().kill()
    nodes.start()
    assert value(idle, "SHOW work_mem") == "7MB"
    for holder in holders:
        with pytest.raises(psycopg.OperationalError):
            holder.execute("COMMIT")
    idle.execute("SELECT pg_advisory_lock(5); INSERT INTO kept VALUES (2)")
    assert value(idle, "TABLE kept") == 2
