"""PostgreSQL follows HeliosDB through crashes and changes of leader: nothing is lost, nothing comes twice."""

import concurrent.futures
import contextlib
import os
import random
import threading
from collections.abc import Iterator

import psycopg
import pytest
from cluster.sql_servers import SqlServers
from harness.group import Group
from harness.helios import HeliosServer
from harness.ports import free_port
from harness.target import ConnInfo, wait_until

SECONDS_MAX = 120.0
# Of the sender's session, of the server's process, and of a group's leader.
SESSION_KILL_COUNT = int(os.environ.get("HELIOSDB_SESSION_KILLS", "20"))
SERVER_KILL_COUNT = int(os.environ.get("HELIOSDB_SERVER_KILLS", "10"))
LEADER_KILL_COUNT = int(os.environ.get("HELIOSDB_LEADER_KILLS", "3"))
WRITER_COUNT = 2
ITEM_COUNT = 50

# `events` has no key, so the subscriber would keep a row that comes twice.
TABLES = """
CREATE TABLE items (id bigint PRIMARY KEY, slot int NOT NULL, version int NOT NULL, large text) {items};
CREATE TABLE events (token bigint NOT NULL) {events};
CREATE TABLE scratch (token bigint NOT NULL);
"""
SUMS = """
SELECT (SELECT md5(string_agg(concat_ws(':', id, slot, version, md5(large)), ',' ORDER BY id)) FROM items),
       (SELECT md5(string_agg(token::text, ',' ORDER BY token)) FROM events),
       (SELECT md5(string_agg(token::text, ',' ORDER BY token)) FROM scratch)
"""


def write_once(connection: psycopg.Connection, draw: random.Random, token: int) -> None:
    slot = draw.randrange(ITEM_COUNT)
    kind = draw.randrange(20)
    with connection.transaction():
        if kind == 0:
            connection.execute("TRUNCATE scratch")
        elif kind == 1:
            connection.execute("UPDATE items SET large = %s WHERE slot = %s", [draw.randbytes(100_000).hex(), slot])
        elif kind < 8:
            connection.execute("UPDATE items SET id = %s WHERE slot = %s", [token, slot])
        else:
            connection.execute("UPDATE items SET version = version + 1 WHERE slot = %s", [slot])
        connection.execute("INSERT INTO scratch VALUES (%s)", [token])
        connection.execute("INSERT INTO events VALUES (%s)", [token])


class Followed:
    """Writers at the publisher, and a subscriber. `dsn` reaches the publisher whenever it serves."""

    def __init__(self, dsn: str, subscriber: psycopg.Connection) -> None:
        self.dsn = dsn
        self._subscriber = subscriber
        self._acknowledged: list[int] = []
        self._is_done = threading.Event()

    def write(self, number: int) -> None:
        draw = random.Random(number)
        token = (number + 1) * 10**9
        while not self._is_done.is_set():
            try:
                with psycopg.connect(self.dsn, autocommit=True, connect_timeout=5) as connection:
                    while not self._is_done.wait(0.002):
                        token += 1
                        write_once(connection, draw, token)
                        self._acknowledged.append(token)
            except (psycopg.OperationalError, psycopg.errors.ReadOnlySqlTransaction):
                self._is_done.wait(0.02)

    def await_progress(self) -> None:
        """Returns once a transaction has arrived that begins after this call."""
        later = len(self._acknowledged) + WRITER_COUNT
        wait_until(lambda: len(self._acknowledged) > later, SECONDS_MAX, "a commit")
        sql, token = "SELECT 1 FROM events WHERE token = %s", self._acknowledged[later]
        wait_until(lambda: bool(self._subscriber.execute(sql, [token]).fetchall()), SECONDS_MAX, "its arrival")

    def stop(self) -> None:
        self._is_done.set()

    def check(self) -> None:
        with psycopg.connect(self.dsn, autocommit=True) as publisher:

            def hold_the_same() -> bool:
                return publisher.execute(SUMS).fetchall() == self._subscriber.execute(SUMS).fetchall()

            wait_until(hold_the_same, SECONDS_MAX, "both sides to hold the same")
        tokens = [token for (token,) in self._subscriber.execute("SELECT token FROM events")]
        assert len(tokens) == len(set(tokens))
        assert set(self._acknowledged) <= set(tokens)


@contextlib.contextmanager
def following(dsn: str, postgres: ConnInfo, items: str = "", events: str = "") -> Iterator[Followed]:
    """The subscription begins while the writers run. `items`, `events`: where these tables lie."""
    with psycopg.connect(dsn, autocommit=True) as publisher:
        publisher.execute(TABLES.format(items=items, events=events))
        publisher.execute(f"INSERT INTO items SELECT n, n, 0 FROM generate_series(0, {ITEM_COUNT - 1}) n")
        publisher.execute("CREATE PUBLICATION everything FOR ALL TABLES")
    with (
        psycopg.connect(postgres.dsn, autocommit=True) as subscriber,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):
        subscriber.execute(TABLES.format(items="", events=""))
        followed = Followed(dsn, subscriber)
        writers = [pool.submit(followed.write, number) for number in range(WRITER_COUNT)]
        try:
            subscriber.execute(f"CREATE SUBSCRIPTION follower CONNECTION '{dsn}' PUBLICATION everything")
            copying = "SELECT 1 FROM pg_subscription_rel WHERE srsubstate <> 'r'"
            wait_until(lambda: not subscriber.execute(copying).fetchall(), SECONDS_MAX, "the first copy")
            yield followed
            followed.await_progress()
            followed.stop()
            for writer in writers:
                writer.result()
            followed.check()
        finally:
            followed.stop()
            subscriber.execute("ALTER SUBSCRIPTION follower DISABLE")
            subscriber.execute("ALTER SUBSCRIPTION follower SET (slot_name = NONE)")
            subscriber.execute("DROP SUBSCRIPTION follower")


def test_kills_of_the_sender(postgres_db: ConnInfo) -> None:
    server = HeliosServer(pg_port=free_port())
    try:
        server.start()
        with following(server.info.dsn, postgres_db) as followed:
            for _ in range(SESSION_KILL_COUNT):
                followed.await_progress()
                with psycopg.connect(followed.dsn, autocommit=True) as connection:
                    sql = "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = %s"
                    assert connection.execute(sql, ["follower"]).fetchall() == [(True,)]
            for _ in range(SERVER_KILL_COUNT):
                followed.await_progress()
                server.kill()
                server.restart()
    finally:
        server.close()


def test_changes_of_leader(postgres_db: ConnInfo) -> None:
    with Group() as group, following(group.dsn(), postgres_db) as followed:
        for _ in range(LEADER_KILL_COUNT):
            followed.await_progress()
            leader = group.await_leader()
            leader.kill()
            followed.await_progress()
            leader.start()
            group.await_whole()


def test_shards_and_several_sql_servers(postgres_db: ConnInfo) -> None:
    with (
        SqlServers([1, 1, 1]) as servers,
        following(servers.dsn, postgres_db, items="WITH (shards = 4)", events="TABLESPACE g2") as followed,
    ):
        for compute in servers.computes:
            followed.await_progress()
            compute.kill()
            followed.await_progress()
            compute.start()
            servers.await_whole()


def test_serializable_keeps_to_its_data_group_although_group_0_logs() -> None:
    """Each takes one of two off duty if the other is on duty. Both cannot be right."""
    leave = "UPDATE duty SET is_on = false WHERE id = %s AND (SELECT count(*) FROM duty WHERE is_on) = 2"
    with (
        SqlServers([1, 1]) as servers,
        psycopg.connect(servers.dsn_from(0), autocommit=True) as first,
        psycopg.connect(servers.dsn_from(1), autocommit=True) as second,
    ):
        first.execute("CREATE TABLE duty (id int PRIMARY KEY, is_on bool) TABLESPACE g1")
        first.execute("INSERT INTO duty VALUES (1, true), (2, true)")
        first.execute("SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
        for number, connection in enumerate((first, second), start=1):
            connection.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
            assert connection.execute(leave, [number]).rowcount == 1
        first.execute("COMMIT")
        with pytest.raises(psycopg.errors.SerializationFailure):
            second.execute("COMMIT")
        changes = second.execute("SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)").fetchall()
        assert changes[1:-1] == [("table public.duty: UPDATE: id[integer]:1 is_on[boolean]:false",)]
