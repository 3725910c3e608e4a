"""TPC-H on sharded tables: the same queries on all sides, whose results must be equal."""

import dataclasses
import statistics
import sys
import time
from pathlib import Path

import psycopg
from sides import Side, name_of

sys.path.append(str(Path(__file__).resolve().parents[1] / "tpc"))
import tpch
from benchmark import Benchmark
from results import Rows, find_difference

PIECE_BYTES = 1 << 20
# Of a query. One that reaches it counts as that long, and as a failure.
SECONDS_MAX = 300.0
# Orders lie with their lines, and parts with who supplies them. Tables without one stay whole.
SHARD_KEYS = {
    "customer": "c_custkey",
    "part": "p_partkey",
    "partsupp": "ps_partkey",
    "orders": "o_orderkey",
    "lineitem": "l_orderkey",
}


@dataclasses.dataclass
class Outcome:
    """Of one side."""

    load_seconds: float
    seconds: dict[int, float] = dataclasses.field(default_factory=dict)
    results: dict[int, Rows] = dataclasses.field(default_factory=dict)
    # Processor time for all queries: of the server for SQL, and of the data groups.
    cpu_seconds: tuple[float, float] = (0.0, 0.0)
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


def run(side: Side, benchmark: Benchmark, files: dict[str, Path]) -> Outcome:
    """Each query runs twice, and the second time counts: the first one fills the caches."""
    started = time.perf_counter()
    with psycopg.connect(side.info.dsn, autocommit=True) as connection:
        load(connection, benchmark, files)
        outcome = Outcome(time.perf_counter() - started)
        connection.execute(f"SET statement_timeout = {int(SECONDS_MAX * 1000)}")
        with side.limited():
            for number, sql in benchmark.queries.items():
                try:
                    connection.execute(sql).fetchall()
                    before = side.cpu_seconds()
                    started = time.perf_counter()
                    outcome.results[number] = connection.execute(sql).fetchall()
                    outcome.seconds[number] = time.perf_counter() - started
                except psycopg.Error as error:
                    outcome.problems.append(f"{side.name}: query {number} fails: {str(error).splitlines()[0]}")
                    if connection.closed:
                        return outcome
                    continue
                spent = zip(before, side.cpu_seconds(), outcome.cpu_seconds, strict=True)
                sql_seconds, data_seconds = (total + after - earlier for earlier, after, total in spent)
                outcome.cpu_seconds = sql_seconds, data_seconds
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


def report(outcomes: dict[int, Outcome]) -> None:
    def line(title: str, cells: list[str]) -> None:
        print(f"{title:<28}" + "".join(f"{cell:>12}" for cell in cells))

    line("\nTPC-H, s", [name_of(group_count) for group_count in outcomes])
    numbers = sorted({number for outcome in outcomes.values() for number in outcome.seconds})
    for number in numbers:
        times = [outcome.seconds.get(number) for outcome in outcomes.values()]
        line(f"query {number}", ["–" if time is None else f"{time:.3f}" for time in times])
    alone = outcomes[0].seconds
    ratios = [
        [outcome.seconds[number] / alone[number] for number in outcome.seconds.keys() & alone.keys()]
        for outcome in outcomes.values()
    ]
    line("geometric mean, as a ratio", [f"{statistics.geometric_mean(some):.2f}" if some else "–" for some in ratios])
    spent = [outcome.cpu_seconds for outcome in outcomes.values()]
    line("CPU for SQL", [f"{sql:.1f}" for sql, _ in spent])
    line("CPU in data groups", [f"{data:.1f}" for _, data in spent])
    line("loading", [f"{outcome.load_seconds:.1f}" for outcome in outcomes.values()])


def make_benchmark() -> Benchmark:
    return tpch.make_benchmark()
