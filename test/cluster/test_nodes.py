"""A server grows into a cluster by --join, and its applications run as before."""

import re
import subprocess
from collections.abc import Iterator

import psycopg
import pytest
from harness.group import Member
from harness.nodes import Nodes, connect, value
from harness.paths import POSTGRES_BIN
from harness.target import wait_until

pytestmark = pytest.mark.timeout(400)

# Nobody waits for these, or they do not come with each statement.
BACKGROUND_CALLS = "release|ask_leader|oldest_branch|draw_timestamps|statistics|list_open_transactions"


def metric(member: Member, pattern: str) -> float:
    return sum(map(float, re.findall(rf"^{pattern}.* (\S+)$", member.fetch("/metrics"), re.MULTILINE)))


def dump(session: psycopg.Connection) -> str:
    login = ["-h", session.info.host, "-p", str(session.info.port), "-U", session.info.user]
    return subprocess.check_output([POSTGRES_BIN / "pg_dump", "-s", *login, session.info.dbname], text=True)


def call_count(member: Member) -> float:
    return metric(member, f'heliosdb_remote_call_seconds_count(?!.*"(?:{BACKGROUND_CALLS})")')


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nodes]:
    made = Nodes(tmp_path_factory.mktemp("nodes"))
    try:
        made.members[2].options += ["--read-from", "follower"]
        single = made.members[1]
        single.start()
        connect(single).execute("CREATE TABLE old AS SELECT generate_series(1, 1000) AS id")
        single.stop()
        made.start()
        yield made
    finally:
        made.close()


@pytest.fixture
def session(nodes: Nodes) -> Iterator[psycopg.Connection]:
    with connect(nodes.members[0]) as connection:
        yield connection


def test_old_and_new_tables_are_on_all_nodes(nodes: Nodes, session: psycopg.Connection) -> None:
    for empty in (nodes.members[0], nodes.members[2]):
        log = empty.log_path.read_text()
        assert log.index("the data that the group was founded with") < log.index("term=")
    session.execute("CREATE TABLE new AS TABLE old")
    assert value(session, "SELECT array_agg(copies) FROM helios_machines") == [3, 3, 3]
    nodes.members[1].stop()
    assert value(session, "SELECT count(*) FROM old JOIN new USING (id)") == 1000
    nodes.members[1].group_options = []
    nodes.members[1].launch()
    assert nodes.members[1].await_exit() == 1
    assert "Start it with --join" in nodes.members[1].log_tail()
    nodes.start()


def test_an_owner_needs_no_right_to_a_group(nodes: Nodes, session: psycopg.Connection) -> None:
    session.execute("CREATE ROLE app LOGIN")
    session.execute("CREATE DATABASE shop OWNER app")
    with connect(nodes.members[0], user="app", dbname="shop") as owner:
        owner.execute("CREATE TABLE plain (id int UNIQUE); CREATE TABLE spread (id int) WITH (shards = 4)")
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            owner.execute("ALTER TABLE plain SET TABLESPACE g1")
        assert "default_tablespace = g" not in dump(owner)
        assert value(owner, "SELECT count(*) FROM pg_class WHERE reltablespace <> 0 AND relowner <> 10") == 0


@pytest.mark.parametrize(
    ("statement", "count_max"),
    [
        ("SELECT n FROM counted WHERE id = 1", 2),
        ("UPDATE counted SET n = n + 1 WHERE id = 1", 3),
        ("INSERT INTO counted (n) VALUES (1)", 4),
        ("INSERT INTO counted (n) SELECT generate_series(1, 1000)", 12),
    ],
)
def test_round_trips(nodes: Nodes, session: psycopg.Connection, statement: str, count_max: int) -> None:
    session.execute("CREATE TABLE IF NOT EXISTS counted (id serial PRIMARY KEY, n int)")
    session.execute("INSERT INTO counted (n) VALUES (0)")
    counts = []
    for _ in range(8):
        before = call_count(nodes.members[0])
        session.execute(statement.encode(), prepare=True)
        counts.append(call_count(nodes.members[0]) - before)
    assert 0 < min(counts) <= count_max
    assert value(session, "SELECT count(*) = max(id) FROM counted")


def test_sequences_in_ranges(nodes: Nodes, session: psycopg.Connection) -> None:
    session.execute("CREATE SEQUENCE round MAXVALUE 3 CYCLE; CREATE SEQUENCE cached CACHE 10")
    assert value(session, "SELECT array_agg(nextval('round')) FROM generate_series(1, 7)") == [1, 2, 3, 1, 2, 3, 1]
    with connect(nodes.members[2]) as other:
        assert [value(one, "SELECT nextval('cached')") for one in (session, other)] == [1, 11]
    session.execute("SELECT setval('cached', 50)")
    assert value(session, "SELECT nextval('cached')") == 51


def test_index_scans_see_many_own_writes(session: psycopg.Connection) -> None:
    session.execute("CREATE TABLE own (id int PRIMARY KEY, k int, note text); CREATE INDEX ON own (k)")
    session.execute("INSERT INTO own SELECT i, i / 3, 'old' FROM generate_series(1, 900) i")
    with session.transaction():
        session.execute("UPDATE own SET note = repeat(id::text, 3000) WHERE id % 2 = 0")
        session.execute("UPDATE own SET k = k + 1 WHERE id % 5 = 0; DELETE FROM own WHERE id % 7 = 0")
        session.execute("INSERT INTO own SELECT -i, i, 'new' FROM generate_series(1, 100) i")
        session.execute("SET LOCAL enable_seqscan = off")
        query = "SELECT array_agg((id, md5(note))::text ORDER BY id) FROM own WHERE "
        for condition in [*(f"= {k}" for k in range(40)), "BETWEEN 5 AND 9", "> 3"]:
            assert value(session, f"{query} k {condition}") == value(session, f"{query} k + 0 {condition}")


def test_large_tables_are_sharded_beside_their_writers(nodes: Nodes, session: psycopg.Connection) -> None:
    session.execute("CREATE DATABASE growing")
    session.execute("ALTER DATABASE growing SET auto_shard_rows = 5000")
    with connect(nodes.members[0], dbname="growing") as client:
        client.execute("CREATE TABLE small (n int); CREATE TABLE keyed (id serial PRIMARY KEY, n int UNIQUE)")
        client.execute("INSERT INTO keyed (n) SELECT generate_series(1, 9000); CREATE TABLE heap AS TABLE keyed")
        groups = "SELECT count(DISTINCT tablespace) FROM helios_shards WHERE NOT is_moving AND relname = "

        def writes_until_sharded() -> bool:
            client.execute("WITH new AS (INSERT INTO keyed DEFAULT VALUES RETURNING *) INSERT INTO heap TABLE new")
            return [value(client, f"{groups} '{table}'") for table in ("small", "keyed", "heap")] == [1, 3, 3]

        wait_until(writes_until_sharded, 120, "the tables to be sharded")
        client.execute("ALTER TABLE heap ADD PRIMARY KEY (id)")
        assert writes_until_sharded()
        assert value(client, "SELECT count(*) = max(id) FROM keyed JOIN heap USING (id)")
        assert "shard" not in dump(client)


def test_followers_show_each_snapshot(nodes: Nodes, session: psycopg.Connection) -> None:
    session.execute("CREATE TABLE account (id int PRIMARY KEY, n int, note text) WITH (shards = 3)")
    session.execute("INSERT INTO account SELECT generate_series(1, 60000), 0, repeat('x', 200)")
    leader_of_g1 = "SELECT machine FROM helios_copies WHERE role = 'leader' AND tablespace = 'g1'"
    followers = [member for member in nodes.members if member.address != value(session, leader_of_g1)]

    def follower_scans() -> float:
        return sum(metric(member, 'heliosdb_storage_scans_total{group="g1"}') for member in followers)

    with connect(nodes.members[2]) as reader, connect(nodes.members[2]) as old, old.transaction():
        old.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        before = follower_scans()
        total = 0
        # The large updates are staged.
        for row_count in [10] * 20 + [60000] + [10] * 20:
            session.execute("UPDATE account SET n = n + 1 WHERE id <= %s", [row_count])
            total += row_count
            assert [value(one, "SELECT sum(n) FROM account") for one in (reader, old)] == [total, 0]
        assert follower_scans() > before
