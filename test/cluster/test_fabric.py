"""Real servers move large answers and commits over each provider of libfabric, and survive a kill."""

import random
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.cluster import Cluster
from harness.group import Host, Member
from harness.target import wait_until

SECONDS_MAX = 60.0
# Few rows, because a lane opens only after 32 MB. Random values are not compressed.
ROWS = [(number, random.Random(number).randbytes(500_000)) for number in range(24)]
TABLE_BYTES = sum(len(value) for _, value in ROWS)


def carried(member: Member, carrier: str, direction: str) -> float:
    name = f'heliosdb_carrier_bytes_total{{carrier="{carrier}",direction="{direction}"}} '
    lines = member.fetch("/metrics").splitlines()
    return sum(float(line.removeprefix(name)) for line in lines if line.startswith(name))


def has_library(member: Member) -> bool:
    return "libfabric" in Path(f"/proc/{member.pid}/maps").read_text()


def make_cluster(fabric: str) -> Cluster:
    cluster = Cluster(("g1",))
    for member in cluster.members:
        member.options = [*member.options, "--fabric", fabric]
    return cluster


def fill(cluster: Cluster) -> None:
    with psycopg.connect(cluster.dsn, autocommit=True, sslmode="disable") as connection:
        connection.execute("CREATE TABLE IF NOT EXISTS wide (id int PRIMARY KEY, filler bytea) TABLESPACE g1")
        connection.execute("TRUNCATE wide")
        with connection.cursor().copy("COPY wide FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(["int4", "bytea"])
            for row in ROWS:
                copy.write_row(row)


def scan(cluster: Cluster) -> None:
    with psycopg.connect(cluster.dsn, autocommit=True, sslmode="disable") as connection:
        assert sorted(connection.execute("SELECT * FROM wide", binary=True).fetchall()) == ROWS


def scan_until_carried(cluster: Cluster, provider: str) -> None:
    """The first answers take the socket: the library loads meanwhile."""
    before = carried(cluster.sql, provider, "received")

    def is_carried() -> bool:
        scan(cluster)
        return carried(cluster.sql, provider, "received") >= before + TABLE_BYTES

    wait_until(is_carried, SECONDS_MAX, f"answers over {provider}")


def stream(cluster: Cluster) -> Iterator[tuple]:
    """Far more rows from the data group than all buffers hold."""
    with psycopg.connect(cluster.dsn, autocommit=True, sslmode="disable") as connection:
        for _ in range(1000):
            yield from connection.cursor().stream("SELECT * FROM wide", binary=True)


@pytest.mark.parametrize("provider", ["shm", "tcp"])
def test_bulk_data_take_the_fabric_before_and_after_a_kill(provider: str) -> None:
    with make_cluster(provider) as cluster:
        storage = cluster.groups["g1"]
        assert not any(map(has_library, cluster.members))
        fill(cluster)
        scan_until_carried(cluster, provider)

        def is_commit_carried() -> bool:
            fill(cluster)
            return carried(storage, provider, "received") > 0

        wait_until(is_commit_carried, SECONDS_MAX, f"a commit over {provider}")

        rows = stream(cluster)
        next(rows)
        storage.kill()
        with pytest.raises(psycopg.errors.ConnectionFailure):
            sum(1 for _ in rows)
        storage.start()
        cluster.await_reachable("g1")
        scan_until_carried(cluster, provider)
        assert [member.metrics()["heliosdb_fabric_failures_total"] for member in cluster.members] == [0, 0]


def test_a_server_of_an_older_release_gets_all_over_its_socket() -> None:
    cluster = make_cluster("shm,tcp")
    cluster.groups["g1"].host = Host(prefix=("env", "HELIOSDB_TEST_PROTOCOL=1-1"))
    with cluster:
        fill(cluster)
        scan(cluster)
        assert carried(cluster.sql, "socket", "received") > TABLE_BYTES
        assert not any(map(has_library, cluster.members))
