"""Shards move beside other sessions."""

import random
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from harness.cluster import Cluster
from harness.target import wait_until

from cluster import moves

WAIT_SECONDS_MAX = 60.0
SETUP = """
DROP TABLE IF EXISTS client, parcel;
CREATE TABLE client (id int PRIMARY KEY, n int, letter text) WITH (shards = 2);
CREATE TABLE parcel (client int, id int, PRIMARY KEY (client, id)) WITH (shards = 2, shard_key = 'client');
INSERT INTO client SELECT g, 1 FROM generate_series(1, 200) g;
INSERT INTO parcel SELECT g % 200 + 1, g FROM generate_series(1, 400) g;
"""
MOVE = "CALL helios_set_shards('client', 7)"
IS_WAITING = "SELECT count(*) > 0 FROM pg_locks WHERE NOT granted"
IS_MOVING = "SELECT bool_or(is_moving) FROM helios_shards"


def ask(connection: psycopg.Connection, query: str) -> object:
    return connection.execute(query.encode()).fetchall()[0][0]


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster() as cluster:
        yield cluster


@pytest.fixture
def sessions(cluster: Cluster) -> Iterator[list[psycopg.Connection]]:
    connections = [psycopg.connect(cluster.dsn, autocommit=True) for _ in range(3)]
    connections[0].execute(SETUP)
    yield connections
    for connection in connections:
        connection.close()


def leave_unfinished(connection: psycopg.Connection) -> None:
    """An index's function fails, before any row has moved."""
    connection.execute("""
        SET test.divisor = 1;
        CREATE OR REPLACE FUNCTION gate(id int) RETURNS int IMMUTABLE LANGUAGE plpgsql
          AS $$ BEGIN RETURN id / coalesce(current_setting('test.divisor', true), '1')::int; END $$;
        CREATE INDEX ON client (gate(id));
        SET test.divisor = 0""")
    with pytest.raises(psycopg.errors.DivisionByZero):
        connection.execute(MOVE)
    connection.execute("SET test.divisor = 1")


def test_an_older_snapshot_finds_its_rows_and_writes_none(sessions: list[psycopg.Connection]) -> None:
    mover, old, _ = sessions
    old.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_current_snapshot()")
    mover.execute("DELETE FROM client WHERE id = 1")
    for table in ("client", "parcel"):
        mover.execute(f"CALL helios_set_shards('{table}', 7)".encode())
    for shard in range(7):
        for table in ("client", "parcel"):
            mover.execute("CALL helios_move_shard(%s, %s, %s)", (table, shard, "g2"))
    assert ask(old, "SELECT count(*) FROM client JOIN parcel ON parcel.client = client.id") == 400
    assert ask(old, "SELECT count(DISTINCT n) FROM client") == 1
    assert [ask(old, f"SELECT n FROM client WHERE id = {n}") for n in range(1, 41)] == [1] * 40
    with pytest.raises(psycopg.errors.SerializationFailure):
        old.execute("UPDATE client SET n = 2 WHERE id = 1")
    assert ask(mover, "SELECT count(*) FROM client") == 199


def test_a_move_that_waits_for_a_reader_holds_nobody_up(sessions: list[psycopg.Connection]) -> None:
    mover, reader, writer = sessions
    reader.execute("BEGIN; SELECT count(*) FROM client")
    with ThreadPoolExecutor() as pool:
        move = pool.submit(mover.execute, MOVE)
        try:
            wait_until(lambda: ask(writer, IS_WAITING) is True, WAIT_SECONDS_MAX, "the move's wait")
            writer.execute("BEGIN; LOCK client IN ROW EXCLUSIVE MODE NOWAIT; UPDATE client SET n = 2; COMMIT")
        finally:
            reader.execute("COMMIT")
        move.result()
    assert ask(writer, "SELECT sum(n) FROM client") == 400


def test_locked_rows_move_when_they_are_free(sessions: list[psycopg.Connection]) -> None:
    mover, locker, other = sessions
    leave_unfinished(mover)
    locker.execute("BEGIN; SELECT FROM client WHERE id <= 100 FOR SHARE")
    with ThreadPoolExecutor() as pool:
        move = pool.submit(mover.execute, MOVE)
        try:
            wait_until(lambda: ask(other, IS_WAITING) is True, WAIT_SECONDS_MAX, "the move's wait")
            assert ask(other, IS_MOVING) is True
            locker.execute("UPDATE client SET n = 2 WHERE id <= 50")
        finally:
            locker.execute("COMMIT")
        move.result()
    assert ask(other, IS_MOVING) is False
    assert sum(ask(other, f"SELECT n FROM client WHERE id = {n}") == 2 for n in range(1, 201)) == 50


def test_a_transaction_too_large_for_memory_moves_its_rows(sessions: list[psycopg.Connection]) -> None:
    mover, writer, _ = sessions
    leave_unfinished(mover)
    state = "SELECT (count(*), sum(n), sum(length(letter)))::text FROM client"
    writer.execute("BEGIN; UPDATE client SET letter = repeat('x', 400000)")
    writer.execute("UPDATE client SET n = 2 WHERE id <= 50; DELETE FROM client WHERE id > 150")
    assert ask(writer, state) == "(150,200,60000000)"
    assert ask(mover, state) == "(200,200,)"
    writer.execute("COMMIT")
    mover.execute(MOVE)
    assert ask(mover, state) == "(150,200,60000000)"


@pytest.mark.timeout(300)
def test_shards_move_beside_clients_and_kills() -> None:
    """A short run of moves.py: each way to interrupt a move, once."""
    assert moves.run(rounds=len(moves.WAYS), seed=random.SystemRandom().getrandbits(32)) == []
