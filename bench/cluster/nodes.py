"""Nodes that were started with --join beside one server: the cost of TPC-C, and the time of a failover.

make bench-nodes ARGS="--nodes 3,6 --kills 20"
"""

import argparse
import contextlib
import random
import re
import sys
import tempfile
import time
from pathlib import Path

import psycopg
from harness.group import Member
from harness.nodes import Nodes, connect
from harness.pgbench import pgbench
from harness.process_time import cpu_seconds

sys.path.insert(0, str(Path(__file__).parents[1] / "tpcc"))
import tables
import transactions

WAREHOUSES = 2
CLIENTS = 8
TRANSACTIONS_OF_CLIENT = 400
IDLE_SECONDS = 3
CALLS = re.compile(r'^heliosdb_remote_call_seconds_count\{group="(\w+)".* (\d+)$', re.MULTILINE)


def spent_seconds(members: list[Member]) -> float:
    return sum(cpu_seconds(member.pid) for member in members)


def call_counts(members: list[Member]) -> tuple[int, int]:
    """At all groups, and at the metadata group."""
    calls = [call for member in members for call in CALLS.findall(member.fetch("/metrics"))]
    return sum(int(count) for _, count in calls), sum(int(count) for group, count in calls if group == "g0")


def measure_tpcc(members: list[Member], scripts: list[str]) -> None:
    before = spent_seconds(members)
    time.sleep(IDLE_SECONDS)
    idle_cores = (spent_seconds(members) - before) / IDLE_SECONDS
    count = CLIENTS * TRANSACTIONS_OF_CLIENT
    calls_before, before, began = call_counts(members), spent_seconds(members), time.monotonic()
    options = ["-n", "-M", "prepared", "-c", str(CLIENTS), "-t", str(TRANSACTIONS_OF_CLIENT), "--max-tries=20"]
    pgbench(members[0].info, [*options, *scripts])
    rate, micros = count / (time.monotonic() - began), 1e6 * (spent_seconds(members) - before) / count
    calls, at_metadata = ((now - then) / count for now, then in zip(call_counts(members), calls_before, strict=True))
    print(
        f"{len(members):2} nodes: {rate:6.0f} transactions/s, {micros:6.0f} µs and {calls:4.1f} calls each,"
        f" {at_metadata:4.1f} of them at the metadata group; idle {idle_cores:.2f} cores",
        flush=True,
    )


def measure_failovers(nodes: Nodes, kill_count: int) -> None:
    """From the kill until a client of another node has written to all groups."""
    with connect(nodes.members[0]) as session:
        session.execute("CREATE TABLE beat WITH (shards = 48) AS SELECT generate_series(1, 500) AS n")
    pauses = []
    for number in range(kill_count):
        victim = nodes.metadata_leader() if number % 2 == 0 else random.choice(nodes.members)
        survivor = random.choice([member for member in nodes.members if member is not victim])
        began = time.monotonic()
        victim.kill()
        while True:
            with contextlib.suppress(psycopg.OperationalError), connect(survivor) as session:
                session.execute("UPDATE beat SET n = n + 1")
                break
            time.sleep(0.02)
        pauses.append(time.monotonic() - began)
        nodes.start()
    print("served again after kill -9, s:", *(f"{pause:.1f}" for pause in sorted(pauses)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", default="3", help="sizes of the cluster, ascending")
    parser.add_argument("--kills", type=int, default=10)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as one, tempfile.TemporaryDirectory() as many:
        scripts = transactions.write_scripts(Path(one), WAREHOUSES)
        with contextlib.closing(Nodes(Path(one))) as nodes:
            nodes.members[0].start()
            tables.load(nodes.members[0], WAREHOUSES)
            measure_tpcc(nodes.members[:1], scripts)
        with contextlib.closing(Nodes(Path(many), group_count=12)) as nodes:
            nodes.start()
            measure_failovers(nodes, arguments.kills)
            tables.load(nodes.members[0], WAREHOUSES)
            for size in map(int, arguments.nodes.split(",")):
                while len(nodes.members) < size:
                    nodes.add()
                nodes.start()
                measure_tpcc(nodes.members, scripts)
            with connect(nodes.members[0]) as session:
                assert not tables.broken_invariants(session)


if __name__ == "__main__":
    main()
