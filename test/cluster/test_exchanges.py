"""Joins for which data groups send rows to each other, on servers of their own."""

import concurrent.futures
from collections.abc import Iterator

import psycopg
import pytest
from harness.cluster import Cluster
from harness.target import wait_until

WAIT_SECONDS_MAX = 30.0
ROW_COUNT = 30_000
# More than the 8 MB that an exchange may hold in a group with this memory.
MEMORY_LIMIT = "160MB"
WIDE_BYTES = 1500

SETUP = f"""
CREATE TABLE client (id int PRIMARY KEY, friend int) WITH (shards = 6);
CREATE TABLE parcel (id int PRIMARY KEY, sender int) WITH (shards = 6);
INSERT INTO client SELECT g, g + 1 FROM generate_series(1, {ROW_COUNT}) g;
INSERT INTO parcel SELECT g, g + 1 FROM generate_series(1, {ROW_COUNT}) g;
ANALYZE;
"""
JOIN = "SELECT count(*), sum(p.id + c.id) FROM parcel p JOIN client c ON c.friend = p.sender"
ANSWER = (ROW_COUNT, ROW_COUNT * (ROW_COUNT + 1))
SWITCHED_OFF = {"Broadcast": "enable_repartition", "Repartition": "enable_broadcast"}


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    """Whole at the start of each test: whoever strikes a server heals it."""
    with Cluster(("g1", "g2", "g3"), memory_limit=MEMORY_LIMIT) as cluster:
        with psycopg.connect(cluster.dsn, autocommit=True) as connection:
            connection.execute(SETUP)

            def knows_sizes() -> bool:
                """The SQL server keeps the sizes of tables for a moment."""
                plan = connection.execute("EXPLAIN SELECT FROM client, parcel", prepare=False).fetchall()
                return all(f"rows={ROW_COUNT} " in line for (line,) in plan if "Scan" in line)

            wait_until(knows_sizes, WAIT_SECONDS_MAX, "the sizes of the tables")
        yield cluster


def connect(cluster: Cluster, way: str) -> psycopg.Connection:
    connection = psycopg.connect(cluster.dsn, autocommit=True)
    connection.execute(f"SET enable_gathered_join = off; SET {SWITCHED_OFF[way]} = off")
    return connection


def await_exchanges(cluster: Cluster, client: psycopg.Connection) -> None:
    """Returns once all servers reach g3 again. Each one that waited for it in vain pauses before its next try."""

    def is_answered() -> bool:
        try:
            assert client.execute(JOIN).fetchone() == ANSWER
        except psycopg.errors.ConnectionFailure:
            return False
        return True

    cluster.await_reachable("g3")
    wait_until(is_answered, WAIT_SECONDS_MAX, "the other groups to reach g3")


def count_scans(cluster: Cluster, caller: str, called: str) -> float:
    """That one data group has asked of another, and that have ended."""
    name = f'heliosdb_remote_call_seconds_count{{group="{called}",call="scan"}} '
    lines = cluster.groups[caller].fetch("/metrics").splitlines()
    return sum(float(line.removeprefix(name)) for line in lines if line.startswith(name))


def pause_midway(
    cluster: Cluster, client: psycopg.Connection, pool: concurrent.futures.Executor
) -> concurrent.futures.Future:
    """Begins the join while g3 is stopped. Returns its future once g1 has rows from g2, and waits for g3."""
    assert client.execute(JOIN, prepare=True).fetchone() == ANSWER
    before = count_scans(cluster, "g1", "g2")
    cluster.groups["g3"].pause()
    answer = pool.submit(lambda: client.execute(JOIN, prepare=True).fetchone())
    wait_until(lambda: answer.done() or count_scans(cluster, "g1", "g2") > before, WAIT_SECONDS_MAX, "the exchange")
    return answer


@pytest.mark.parametrize("way", SWITCHED_OFF)
def test_rows_go_from_group_to_group(cluster: Cluster, way: str) -> None:
    with connect(cluster, way) as client:
        before = count_scans(cluster, "g1", "g2")
        assert client.execute(JOIN).fetchone() == ANSWER
        assert count_scans(cluster, "g1", "g2") > before
        [([explained],)] = client.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {JOIN}").fetchall()
    received = count_received(explained["Plan"])
    assert received.pop("Gather") == [3]
    if way == "Broadcast":
        # Each row goes to the two groups that do not have it.
        assert received == {way: [2 * ROW_COUNT]}
    else:
        # A third of the rows is in its place already.
        assert [0.6 < count / ROW_COUNT < 0.74 for count in received[way]] == [True, True]


def count_received(node: dict) -> dict[str, list[int]]:
    """By the type of a node, the rows that came by each such node."""
    counts: dict[str, list[int]] = {}
    if "Groups" in node:
        counts[node["Node Type"]] = [sum(group["Actual Rows"] for group in node["Groups"])]
    for child in node.get("Plans", []):
        for kind, more in count_received(child).items():
            counts.setdefault(kind, []).extend(more)
    return counts


def test_an_exchange_spills(cluster: Cluster) -> None:
    """The join's table is small, and the aggregate has one group: nothing else would spill."""
    sql = "SELECT count(*), sum(length(note)) FROM letter JOIN client c ON c.id = sender WHERE c.friend < 1002"
    before = cluster.groups["g1"].metrics()["heliosdb_spilled_bytes_total"]
    with connect(cluster, "Repartition") as client:
        client.execute("CREATE TABLE letter (id int PRIMARY KEY, sender int, note text) WITH (shards = 6)")
        for first in range(0, ROW_COUNT, 5000):
            client.execute(
                f"INSERT INTO letter SELECT g, 1 + g % 1000, repeat('x', {WIDE_BYTES})"
                f" FROM generate_series({first}, {first + 4999}) g"
            )
        client.execute("ANALYZE letter")
        assert client.execute(sql).fetchone() == (ROW_COUNT, ROW_COUNT * WIDE_BYTES)
    assert cluster.groups["g1"].metrics()["heliosdb_spilled_bytes_total"] > before


def test_several_clients_exchange_at_once(cluster: Cluster) -> None:
    def ask(way: str) -> list[tuple | None]:
        with connect(cluster, way) as client:
            return [client.execute(JOIN).fetchone() for _ in range(3)]

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        assert list(pool.map(ask, [*SWITCHED_OFF] * 2)) == [[ANSWER] * 3] * 4


def test_a_cursor_at_rest_holds_up_nobody(cluster: Cluster) -> None:
    with connect(cluster, "Repartition") as client, client.transaction():
        client.execute("DECLARE pairs CURSOR FOR SELECT p.id, c.id FROM parcel p JOIN client c ON c.friend = p.sender")
        rows = client.execute("FETCH 5 FROM pairs").fetchall()
        assert client.execute(JOIN).fetchone() == ANSWER
        rows += client.execute("FETCH ALL FROM pairs").fetchall()
    assert sorted(rows) == [(number, number) for number in range(1, ROW_COUNT + 1)]


def test_canceling_ends_groups_that_wait_for_another(cluster: Cluster) -> None:
    with connect(cluster, "Repartition") as client, concurrent.futures.ThreadPoolExecutor(1) as pool:
        try:
            answer = pause_midway(cluster, client, pool)
            client.cancel()
        finally:
            cluster.groups["g3"].resume()
        # The group may have been given up first, or have been faster than the request to cancel.
        error = answer.exception(WAIT_SECONDS_MAX)
        assert answer.result() == ANSWER if error is None else getattr(error, "sqlstate", "") in ("57014", "08006")
        await_exchanges(cluster, client)
        assert client.execute(JOIN).fetchone() == ANSWER


@pytest.mark.parametrize("way", SWITCHED_OFF)
def test_a_group_that_dies_midway_fails_the_statement(cluster: Cluster, way: str) -> None:
    with connect(cluster, way) as client, concurrent.futures.ThreadPoolExecutor(1) as pool:
        try:
            answer = pause_midway(cluster, client, pool)
        finally:
            cluster.groups["g3"].kill()
        with pytest.raises(psycopg.OperationalError, match="g3"):
            answer.result(WAIT_SECONDS_MAX)
        cluster.groups["g3"].start()
        await_exchanges(cluster, client)
        assert client.execute(JOIN).fetchone() == ANSWER
