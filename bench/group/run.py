"""What a second copy costs: HeliosDB alone, a group, and PostgreSQL with a standby.

    make bench-group
    make bench-group ARGS="--rounds 1 --seconds 5 --clients 8 --only tpcb"

  load    `pgbench -i`: a COPY, then the primary keys
  tpcb    pgbench's transactions
  pauses  the slowest single-row UPDATE beside each of some large statements

All run on this machine and its one disk, and commits are durable everywhere: in the group on the
leader and the mirror, with PostgreSQL 15 on the primary and a synchronous standby. Each round
measures one after the other, beginning with another one each time; the figures are medians, and
of pauses the worst. Processor time is that of all servers of a side.
"""

import argparse
import contextlib
import dataclasses
import os
import statistics
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import psycopg
from harness.group import Group
from harness.helios import HeliosServer
from harness.pgbench import (
    POSTGRES_SETTINGS,
    equal_scheduling,
    pgbench,
    transactions_per_second,
)
from harness.postgres import START_SECONDS_MAX, PostgresServer, PostgresStandby
from harness.process_time import cpu_seconds
from harness.target import ConnInfo, wait_until

# pgbench advises no fewer branches than clients: they would wait for each other's rows.
SCALE = 32
MEMORY_LIMIT = "2GB"
# Neither side encrypts: PostgreSQL as installed has no certificate, HeliosDB makes one.
os.environ["PGSSLMODE"] = "disable"

EXPERIMENTS = ["load", "tpcb", "pauses"]
LARGE_ROW_COUNT = 300_000
LARGE_STATEMENTS = {
    "CREATE TABLE AS": "CREATE TABLE large AS SELECT n, n % 1000 AS k, repeat(md5(n::text), 3) AS t,"
    f" NULL::bytea AS b FROM generate_series(1, {LARGE_ROW_COUNT}) n",
    "CREATE INDEX": "CREATE INDEX ON large (k, n)",
    "UPDATE of all": "UPDATE large SET k = k + 1",
    "DELETE of half": "DELETE FROM large WHERE n % 2 = 0",
    "a value of 40 MB": "INSERT INTO large VALUES (0, 0, repeat('y', 40000000))",
    "40 MB of random bytes": "INSERT INTO large (b) VALUES (%b)",
}
SMALL_CLIENT_COUNT = 4
# Between two commits of a small client, which shall not take the processors from the servers.
SMALL_PAUSE_SECONDS = 0.005
# A follower applies the end of a statement after its client has the answer.
AFTERMATH_SECONDS = 0.5


@dataclasses.dataclass(frozen=True)
class Side:
    name: str
    info: ConnInfo
    pids: tuple[int, ...]

    def processor_seconds(self) -> float:
        return sum(cpu_seconds(pid) for pid in self.pids)


def start_sides(stack: contextlib.ExitStack) -> list[Side]:
    """Starts all servers; `stack` stops them."""
    alone = HeliosServer(options=["--memory-limit", MEMORY_LIMIT])
    stack.callback(alone.close)
    alone.start()
    group = stack.enter_context(Group(memory_limit=MEMORY_LIMIT))
    primary = PostgresServer(durable=True, settings=POSTGRES_SETTINGS)
    stack.callback(primary.close)
    primary.start()
    standby = PostgresStandby(primary, POSTGRES_SETTINGS)
    stack.callback(standby.close)
    standby.start()
    demand_standby(primary.info)
    return [
        Side("HeliosDB", alone.info, (alone.pid,)),
        Side("HeliosDB group", group.await_leader().info, tuple(member.pid for member in group.members)),
        Side("PostgreSQL pair", primary.info, (primary.pid, standby.pid)),
    ]


def demand_standby(primary: ConnInfo) -> None:
    """From now on a commit waits until the standby has it on disk."""
    with psycopg.connect(primary.dsn, autocommit=True) as connection:
        connection.execute("ALTER SYSTEM SET synchronous_standby_names = '*'")
        connection.execute("SELECT pg_reload_conf()")
        wait_until(
            lambda: connection.execute("SELECT sync_state FROM pg_stat_replication").fetchall()
            == [("sync",)],
            START_SECONDS_MAX,
            "a synchronous standby",
        )


def in_turn(sides: list[Side], round_number: int) -> list[Side]:
    first = round_number % len(sides)
    return sides[first:] + sides[:first]


def print_header(title: str, sides: list[Side], *, has_ratios: bool = True) -> None:
    ratios = f"{'group/alone':>13}{'group/pair':>12}" if has_ratios else ""
    print(f"\n{title:<30}" + "".join(f"{side.name:>17}" for side in sides) + ratios)


def print_medians(title: str, sides: list[Side], figures: dict[str, list[float]], digits: int) -> None:
    alone, group, pair = medians = [statistics.median(figures[side.name]) for side in sides]
    print(
        f"{title:<30}"
        + "".join(f"{median:>17,.{digits}f}" for median in medians)
        + f"{group / alone:>13.2f}{group / pair:>12.2f}",
        flush=True,
    )


def measure_loads(sides: list[Side], scale: int, rounds: int) -> None:
    rates, elapsed, processor = defaultdict(list), defaultdict(list), defaultdict(list)
    for number in range(rounds):
        for side in in_turn(sides, number):
            pgbench(side.info, ["-i", "-I", "d"])
            processor_before, before = side.processor_seconds(), time.monotonic()
            pgbench(side.info, ["-i", "-q", "-s", str(scale)])
            seconds = time.monotonic() - before
            elapsed[side.name].append(seconds)
            rates[side.name].append(scale * 100_000 / seconds)
            time.sleep(AFTERMATH_SECONDS)
            processor[side.name].append(side.processor_seconds() - processor_before)
    print_header(f"load, scale {scale}", sides)
    print_medians("rows a second", sides, rates, 0)
    print_medians("elapsed, s", sides, elapsed, 2)
    print_medians("processor, s", sides, processor, 2)


def measure_tpcb(sides: list[Side], client_count: int, rounds: int, seconds: float) -> None:
    rates, processor = defaultdict(list), defaultdict(list)
    for number in range(rounds):
        for side in in_turn(sides, number):
            before = side.processor_seconds()
            rate = transactions_per_second(side.info, client_count, seconds, [])
            rates[side.name].append(rate)
            processor[side.name].append((side.processor_seconds() - before) / (rate * int(seconds)) * 1e6)
    print_header(f"TPC-B, {client_count} clients", sides)
    print_medians("transactions a second", sides, rates, 0)
    print_medians("processor µs for each", sides, processor, 0)


@contextlib.contextmanager
def small_commits(info: ConnInfo) -> Iterator[list[float]]:
    """Clients update a row each while this lasts. The list gets the seconds of each commit."""
    times: list[float] = []
    stop = threading.Event()

    def update(connection: psycopg.Connection, row: int) -> None:
        while not stop.wait(SMALL_PAUSE_SECONDS):
            before = time.monotonic()
            connection.execute("UPDATE small SET n = n + 1 WHERE id = %s", [row])
            times.append(time.monotonic() - before)

    with contextlib.ExitStack() as stack:
        connections = [
            stack.enter_context(psycopg.connect(info.dsn, autocommit=True)) for _ in range(SMALL_CLIENT_COUNT)
        ]
        pool = stack.enter_context(ThreadPoolExecutor(SMALL_CLIENT_COUNT))
        clients = [pool.submit(update, connection, row) for row, connection in enumerate(connections)]
        try:
            yield times
        finally:
            stop.set()
        for client in clients:
            client.result()  # Raises if the lead has changed: that ends all sessions.


def measure_pauses(sides: list[Side], rounds: int) -> None:
    pauses, elapsed = defaultdict(list), defaultdict(list)
    for number in range(rounds):
        for side in in_turn(sides, number):
            with psycopg.connect(side.info.dsn, autocommit=True) as connection:
                connection.execute("CREATE TABLE small (id int PRIMARY KEY, n int)")
                connection.execute(f"INSERT INTO small SELECT generate_series(0, {SMALL_CLIENT_COUNT}), 0")
                for name, statement in LARGE_STATEMENTS.items():
                    values = [os.urandom(40_000_000)] if "%b" in statement else None
                    with small_commits(side.info) as times:
                        before = time.monotonic()
                        connection.execute(statement.encode(), values)
                        elapsed[name, side.name].append(time.monotonic() - before)
                        time.sleep(AFTERMATH_SECONDS)
                    pauses[name, side.name].append(max(times))
                connection.execute("DROP TABLE small, large")
    print_header("longest pause, s (statement, s)", sides, has_ratios=False)
    for name in LARGE_STATEMENTS:
        cells = (
            f"{max(pauses[name, side.name]):.3f} ({statistics.median(elapsed[name, side.name]):.2f})"
            for side in sides
        )
        print(f"{name:<30}" + "".join(f"{cell:>17}" for cell in cells))


def experiments(text: str) -> list[str]:
    names = text.split(",")
    if unknown := set(names) - set(EXPERIMENTS):
        raise argparse.ArgumentTypeError(f"unknown: {', '.join(sorted(unknown))}")
    return names


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=10, help="length of a pgbench run")
    parser.add_argument("--clients", type=int, nargs="+", default=[8, 32])
    parser.add_argument("--scale", type=int, default=SCALE, help="pgbench's, in 100,000 accounts")
    parser.add_argument("--only", type=experiments, default=EXPERIMENTS, help=",".join(EXPERIMENTS))
    arguments = parser.parse_args()
    with contextlib.ExitStack() as stack:
        sides = start_sides(stack)
        stack.enter_context(equal_scheduling())
        if "load" in arguments.only or "tpcb" in arguments.only:
            measure_loads(sides, arguments.scale, arguments.rounds if "load" in arguments.only else 1)
        if "tpcb" in arguments.only:
            for client_count in arguments.clients:
                measure_tpcb(sides, client_count, arguments.rounds, arguments.seconds)
        if "pauses" in arguments.only:
            measure_pauses(sides, arguments.rounds)
    return 0


if __name__ == "__main__":
    sys.exit(main())
