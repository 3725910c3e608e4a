"""HeliosDB against PostgreSQL 15, side by side on this machine, with durable commits on both.

    make bench-pg
    make bench-pg ARGS="--rounds 1 --seconds 5 --only copy,join"

Each round runs every workload on one server and then on the other, and swaps who goes first; the
ratio is that of the medians. Above 1 HeliosDB is faster. The last columns have the server's processor
time for each operation, which other work on the machine disturbs less; below 1 HeliosDB needs less.
A second table has short transactions over both protocols of PostgreSQL's clients, a third their
longest times beside a large DELETE. The last one has HeliosDB's TPC-B with a replication slot.
"""

import argparse
import dataclasses
import os
import statistics
import sys
import tempfile
import time
import unittest.mock
from collections.abc import Callable
from typing import NamedTuple

import bulk
import psycopg
import short
import slots
import tails
from harness import flights
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.peers import POSTGRESQL_18
from harness.pgbench import (
    POSTGRES_SETTINGS,
    equal_scheduling,
    pgbench,
    transactions_per_second,
)
from harness.postgres import PostgresServer
from harness.process_time import cpu_seconds
from harness.target import Server

CLIENT_COUNT = 8
SCALE = 10
QUERY_REPEATS = 5
SHORT = "short"
TAILS = "tails"
SLOTS = "slots"

AGGREGATE = (
    "SELECT carrier, origin, count(*), avg(dep_delay), sum(distance), max(arr_delay) FROM flights "
    "WHERE dep_delay IS NOT NULL GROUP BY carrier, origin"
)
JOIN = (
    "SELECT a.name, p.manufacturer, count(*), avg(f.arr_delay) FROM flights f "
    "JOIN airlines a ON a.carrier = f.carrier JOIN planes p ON p.tailnum = f.tailnum "
    "WHERE f.distance > 500 GROUP BY a.name, p.manufacturer"
)
# A million steps of PL/pgSQL.
STEPS = """
CREATE FUNCTION steps(n int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE total bigint := 0; thirds int := 0;
BEGIN
  FOR i IN 1..n LOOP
    total := total + i * 2;
    IF i % 3 = 0 THEN thirds := thirds + 1; END IF;
  END LOOP;
  RETURN total + thirds;
END $$
"""
# Both servers offer TLS. Only the workload of that name takes it.
os.environ["PGSSLMODE"] = "disable"

SINGLE_INSERT = """
\\set a random(1, 1000000)
INSERT INTO single (a, note) VALUES (:a, 'a row of ordinary width, written alone');
"""


class Rate(NamedTuple):
    """More is better."""

    per_second: float
    operation_count: float


@dataclasses.dataclass(frozen=True)
class Workload:
    name: str
    unit: str
    run: Callable[[Server, float], Rate]


@dataclasses.dataclass(frozen=True)
class Result:
    per_second: float
    cpu_us: float  # Of the server, for each operation.


def transactions(server: Server, seconds: float, options: list[str]) -> Rate:
    rate = transactions_per_second(server.info, CLIENT_COUNT, seconds, options)
    return Rate(rate, rate * int(seconds))


def tpcb(server: Server, seconds: float) -> Rate:
    return transactions(server, seconds, [])


def select_only(server: Server, seconds: float) -> Rate:
    return transactions(server, seconds, ["-S"])


def select_over_tls(server: Server, seconds: float) -> Rate:
    with unittest.mock.patch.dict(os.environ, PGSSLMODE="require"):
        return select_only(server, seconds)


def single_inserts(server: Server, seconds: float) -> Rate:
    with tempfile.NamedTemporaryFile("w", suffix=".sql") as script:
        script.write(SINGLE_INSERT)
        script.flush()
        return transactions(server, seconds, ["-f", script.name])


def copy_flights(server: Server, _: float) -> Rate:
    """Rows a second into a table with its keys, commit included."""
    table = next(table for table in flights.TABLES if table.name == "flights")
    data = flights.read_csv(table)
    copied = dataclasses.replace(table, name="flights_copy")
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute("DROP TABLE IF EXISTS flights_copy")
        flights.create_table(connection, copied)
        started = time.perf_counter()
        count = flights.copy_table(connection, copied, data)
        seconds = time.perf_counter() - started
        connection.execute("DROP TABLE flights_copy")
    return Rate(count / seconds, count)


def query_rate(sql: str) -> Callable[[Server, float], Rate]:
    def run(server: Server, _: float) -> Rate:
        with psycopg.connect(server.info.dsn, autocommit=True) as connection:
            times = []
            for _ in range(QUERY_REPEATS):
                started = time.perf_counter()
                connection.execute(sql).fetchall()
                times.append(time.perf_counter() - started)
        return Rate(1 / statistics.median(times), QUERY_REPEATS)

    return run


def row_rate(run: Callable[[Server], tuple[float, int]]) -> Callable[[Server, float], Rate]:
    def rate(server: Server, _: float) -> Rate:
        seconds, row_count = run(server)
        return Rate(row_count / seconds, row_count)

    return rate


WORKLOADS = [
    Workload("tpcb", "tps", tpcb),
    Workload("select", "tps", select_only),
    Workload("tls", "tps", select_over_tls),
    Workload("copy", "rows/s", copy_flights),
    Workload("inserts", "tps", single_inserts),
    Workload("aggregate", "queries/s", query_rate(AGGREGATE)),
    Workload("join", "queries/s", query_rate(JOIN)),
    Workload("loop", "queries/s", query_rate("SELECT steps(1000000)")),
    Workload("index", "rows/s", row_rate(bulk.create_index)),
    Workload("textindex", "rows/s", row_rate(bulk.create_text_index)),
    Workload("fill", "rows/s", row_rate(bulk.fill_indexed)),
    Workload("foreignkey", "rows/s", row_rate(bulk.fill_with_foreign_key)),
    Workload("update", "rows/s", row_rate(bulk.update_all)),
    Workload("reindexed", "rows/s", row_rate(bulk.update_indexed)),
    Workload("delete", "rows/s", row_rate(bulk.delete_half)),
]


def prepare(server: Server, workloads: list[Workload]) -> None:
    print(f"loading {server.name} …", flush=True)
    pgbench(server.info, ["-i", "-q", "-s", str(SCALE)])
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        if any(workload.name in ("copy", "aggregate", "join") for workload in workloads):
            flights.load(connection)
        connection.execute(
            "CREATE TABLE single (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a int, note text)"
        )
        connection.execute(STEPS)
        connection.execute("ANALYZE")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=10, help="length of a pgbench run")
    parser.add_argument(
        "--only", default="", help=f"workloads, separated by commas; {SHORT}, {TAILS}, {SLOTS}: the other tables"
    )
    parser.add_argument(
        "--target",
        choices=("helios", "pg"),
        default="helios",
        help="pg compares PostgreSQL with itself, which shows the noise of the machine",
    )
    parser.add_argument("--postgresql", choices=("15", "18"), default="15", help="the release to compare with")
    parser.add_argument("--option", action="append", default=[], help="for heliosdb start: --option=--archive=DIR")
    arguments = parser.parse_args()
    names = set(filter(None, arguments.only.split(",")))
    workloads = [w for w in WORKLOADS if not names or w.name in names]
    if names - {w.name for w in WORKLOADS} - {SHORT, TAILS, SLOTS}:
        parser.error(f"the workloads are {', '.join(w.name for w in WORKLOADS)}, {SHORT}, {TAILS}, {SLOTS}")
    programs = POSTGRESQL_18.programs() if arguments.postgresql == "18" else POSTGRES_BIN
    reference = PostgresServer(durable=True, tls=True, settings=POSTGRES_SETTINGS, programs=programs)
    ours: Server
    if arguments.target == "pg":
        ours = PostgresServer(durable=True, tls=True, settings=POSTGRES_SETTINGS)
    else:
        ours = HeliosServer(options=arguments.option)
    try:
        for server in (reference, ours):
            server.start()
            prepare(server, workloads)
        with equal_scheduling():
            results = measure(workloads, ours, reference, arguments.rounds, arguments.seconds)
            if workloads:
                report(workloads, results)
            if not names or SHORT in names:
                short.report(ours, reference, arguments.seconds)
            if not names or TAILS in names:
                tails.report(ours, reference, arguments.rounds)
            if arguments.target == "helios" and (not names or SLOTS in names):
                slots.report(ours, arguments.rounds, arguments.seconds)
    finally:
        ours.close()
        reference.close()
    return 0


Results = dict[str, tuple[list[Result], list[Result]]]


def run_once(workload: Workload, server: Server, seconds: float) -> Result:
    before = cpu_seconds(server.pid)
    rate = workload.run(server, seconds)
    return Result(rate.per_second, 1e6 * (cpu_seconds(server.pid) - before) / rate.operation_count)


def measure(
    workloads: list[Workload], ours: Server, reference: Server, rounds: int, seconds: float
) -> Results:
    results: Results = {workload.name: ([], []) for workload in workloads}
    for number in range(rounds):
        order = [(ours, 0), (reference, 1)]
        if number % 2:
            order.reverse()
        for workload in workloads:
            for server, side in order:
                results[workload.name][side].append(run_once(workload, server, seconds))
            got, wanted = (results[workload.name][side][-1].per_second for side in (0, 1))
            print(
                f"round {number + 1}/{rounds} {workload.name:<10} {got / wanted:6.2f}", flush=True
            )
    return results


def report(workloads: list[Workload], results: Results) -> None:
    print(
        f"\n{'workload':<10} {'HeliosDB':>12} {'PostgreSQL':>12} {'':<10} {'ratio':>6}"
        f" {'HeliosDB':>12} {'PostgreSQL':>12} {'':<6} {'ratio':>6}"
    )
    for workload in workloads:
        sides = results[workload.name]
        got, wanted = (statistics.median(r.per_second for r in side) for side in sides)
        spent, allowed = (statistics.median(r.cpu_us for r in side) for side in sides)
        print(
            f"{workload.name:<10} {got:>12,.1f} {wanted:>12,.1f} {workload.unit:<10}"
            f" {got / wanted:>6.2f} {spent:>12,.1f} {allowed:>12,.1f} µs CPU {spent / allowed:>6.2f}"
        )


if __name__ == "__main__":
    sys.exit(main())
