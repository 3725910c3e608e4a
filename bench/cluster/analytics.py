"""TPC-H on sharded tables: the same queries on all sides, whose results must be equal."""

import dataclasses
import re
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

import psycopg
from harness.group import Member
from sides import Side, name_of

sys.path.append(str(Path(__file__).resolve().parents[1] / "tpc"))
import tpch
from benchmark import Benchmark
from results import Rows, find_difference

PIECE_BYTES = 1 << 20
# Of a query. One that reaches it counts as that long, and as a failure.
SECONDS_MAX = 300.0
# Each query runs once to fill the caches. Then the one of so many runs counts that took the least processor time.
REPEATS = 2
# After a load, servers are at rest once they take less than this part of a processor.
REST_SHARE_MAX = 0.05
REST_SECONDS_MAX = 600.0
SENT = re.compile(r'^heliosdb_carrier_bytes_total\{[^}]*direction="sent"[^}]*\} (\S+)$', re.MULTILINE)
# Orders lie with their lines, and parts with who supplies them. Tables without one stay whole.
SHARD_KEYS = {
    "customer": "c_custkey",
    "part": "p_partkey",
    "partsupp": "ps_partkey",
    "orders": "o_orderkey",
    "lineitem": "l_orderkey",
}


@dataclasses.dataclass(frozen=True)
class Cost:
    """Of one run of a query."""

    seconds: float
    sql_cpu_seconds: float
    data_cpu_seconds: float
    byte_count: int  # Between the servers.

    @property
    def cpu_seconds(self) -> float:
        return self.sql_cpu_seconds + self.data_cpu_seconds


@dataclasses.dataclass
class Outcome:
    """Of one side."""

    load_seconds: float
    costs: dict[int, Cost] = dataclasses.field(default_factory=dict)
    results: dict[int, Rows] = dataclasses.field(default_factory=dict)
    problems: list[str] = dataclasses.field(default_factory=list)


def load(connection: psycopg.Connection, benchmark: Benchmark, files: dict[str, Path]) -> None:
    for table, columns in benchmark.tables.items():
        key = SHARD_KEYS.get(table)
        connection.execute(f"CREATE TABLE {table} ({columns})" + (f" WITH (shard_key = '{key}')" if key else ""))
        copy_from = f"COPY {table} FROM STDIN WITH (FORMAT csv, HEADER)"
        with files[table].open("rb") as file, connection.cursor().copy(copy_from) as copy:
            while piece := file.read(PIECE_BYTES):
                copy.write(piece)
        for indexed in benchmark.indexes.get(table, ()):
            connection.execute(f"CREATE INDEX ON {table} ({indexed})")
    connection.execute("VACUUM ANALYZE")


def await_rest(side: Side) -> None:
    """Compaction after a load would count as the work of queries."""
    deadline = time.monotonic() + REST_SECONDS_MAX
    while time.monotonic() < deadline:
        before = sum(side.cpu_seconds())
        time.sleep(1.0)
        if sum(side.cpu_seconds()) - before < REST_SHARE_MAX:
            return


def read_bytes(side: Side) -> int:
    """That the servers have sent each other so far, by all carriers."""
    members = [server for server in (side.sql, *side.data) if isinstance(server, Member)]
    return sum(int(float(count)) for member in members for count in SENT.findall(member.fetch("/metrics")))


def measure(side: Side, connection: psycopg.Connection, sql: str) -> Cost:
    sent_before = read_bytes(side)
    sql_before, data_before = side.cpu_seconds()
    started = time.perf_counter()
    connection.execute(sql).fetchall()
    seconds = time.perf_counter() - started
    sql_after, data_after = side.cpu_seconds()
    sent = read_bytes(side) - sent_before
    return Cost(seconds, sql_after - sql_before, data_after - data_before, sent)


def run(side: Side, benchmark: Benchmark, files: dict[str, Path]) -> Outcome:
    started = time.perf_counter()
    with psycopg.connect(side.info.dsn, autocommit=True) as connection:
        load(connection, benchmark, files)
        outcome = Outcome(time.perf_counter() - started)
        await_rest(side)
        connection.execute(f"SET statement_timeout = {int(SECONDS_MAX * 1000)}")
        with side.limited():
            for number, sql in benchmark.queries.items():
                try:
                    outcome.results[number] = connection.execute(sql).fetchall()
                    costs = [measure(side, connection, sql) for _ in range(REPEATS)]
                except psycopg.Error as error:
                    outcome.problems.append(f"{side.name}: query {number} fails: {str(error).splitlines()[0]}")
                    if connection.closed:
                        return outcome
                    continue
                outcome.costs[number] = min(costs, key=lambda cost: cost.cpu_seconds)
    return outcome


def compare(outcomes: dict[int, Outcome]) -> list[str]:
    """All that is wrong: queries that fail, and results that are not those of the embedded server."""
    problems = [problem for outcome in outcomes.values() for problem in outcome.problems]
    wanted = outcomes[0].results
    for group_count, outcome in outcomes.items():
        for number in outcome.results.keys() & wanted.keys():
            difference = find_difference(outcome.results[number], wanted[number])
            if difference:
                problems.append(f"{name_of(group_count)}: query {number} answers differently: {difference}")
    return problems


def print_line(title: str, cells: list[str]) -> None:
    print(f"{title:<28}" + "".join(f"{cell:>12}" for cell in cells))


def print_by_query(title: str, outcomes: dict[int, Outcome], figure: Callable[[Cost], float]) -> None:
    """A line for each query, and one for their sum."""
    print()
    print_line(title, [name_of(group_count) for group_count in outcomes])
    sides = [{number: figure(cost) for number, cost in outcome.costs.items()} for outcome in outcomes.values()]
    for number in sorted({number for side in sides for number in side}):
        figures = [side.get(number) for side in sides]
        print_line(f"query {number}", ["–" if one is None else f"{one:.3f}" for one in figures])
    print_line("all queries", [f"{sum(side.values()):.3f}" for side in sides])


def report(outcomes: dict[int, Outcome]) -> None:
    alone = outcomes[0].costs
    # Of each side: its costs beside those of the embedded server, for the queries that both have answered.
    pairs = [
        [(outcome.costs[number], alone[number]) for number in outcome.costs.keys() & alone.keys()]
        for outcome in outcomes.values()
    ]
    print_by_query("TPC-H, s", outcomes, lambda cost: cost.seconds)
    ratios = [[own.seconds / other.seconds for own, other in some] for some in pairs]
    means = [f"{statistics.geometric_mean(some):.2f}" if some else "–" for some in ratios]
    print_line("geometric mean, as a ratio", means)
    print_line("loading", [f"{outcome.load_seconds:.1f}" for outcome in outcomes.values()])

    print_by_query("processor time, s", outcomes, lambda cost: cost.cpu_seconds)
    costs = [outcome.costs.values() for outcome in outcomes.values()]
    print_line("of that, for SQL", [f"{sum(cost.sql_cpu_seconds for cost in some):.3f}" for some in costs])
    sums = [(sum(own.cpu_seconds for own, _ in some), sum(other.cpu_seconds for _, other in some)) for some in pairs]
    print_line("as a ratio", [f"{own / other:.2f}" if other else "–" for own, other in sums])

    print_by_query("MB between servers", outcomes, lambda cost: cost.byte_count / 1e6)


def make_benchmark() -> Benchmark:
    return tpch.make_benchmark()
