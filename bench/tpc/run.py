"""The queries of TPC-H, TPC-DS, ClickBench or analysts on HeliosDB, DuckDB and PostgreSQL 15, side by side.

    make bench-tpch
    make bench-tpch ARGS="--scale 0.1 --queries 1,6 --rounds 5 --engines helios,duckdb"
    make bench-tpcds ARGS="--scale 0.1 --rounds 1 --seconds-max 20"
    make bench-clickbench ARGS="--scale 10"

Each round runs a query on one engine after the other; a time is the median of the rounds, after one
run that fills the caches. With no rounds, that one run counts. Results are compared by value. A query
that reaches --seconds-max counts as that long, and its ratios as at least what they say.
"""

import argparse
import dataclasses
import os
import statistics
import sys
import textwrap

import analysts
import clickbench
import tpcds
import tpch
from engines import Engine, QueryError, RowServer, Seconds, TimeLimitError, make_engine
from harness.pgbench import equal_scheduling
from results import Rows, find_difference

BENCHMARKS = {
    "tpch": tpch.make_benchmark,
    "tpcds": tpcds.make_benchmark,
    "clickbench": clickbench.make_benchmark,
    "analysts": analysts.make_benchmark,
    "functions": analysts.make_function_benchmark,
}
ENGINES = ("helios", "duckdb", "pg")


@dataclasses.dataclass
class Outcome:
    """Of one query: median seconds by engine, and what went wrong, by engine, too."""

    seconds: dict[str, Seconds]
    problems: dict[str, str]


def measure(engines: list[Engine], sql: str, preparation: str, rounds: int, seconds_max: float) -> Outcome:
    seconds: dict[str, list[Seconds]] = {engine.name: [] for engine in engines}
    problems: dict[str, str] = {}
    results: dict[str, Rows] = {}
    for number in range(rounds + 1):
        for engine in engines:
            if engine.name in problems:
                continue
            try:
                if preparation:
                    engine.run(preparation, seconds_max)
                results[engine.name], taken = engine.run(sql, seconds_max)
            except TimeLimitError:
                problems[engine.name] = f"is not at its end within {seconds_max:g} s"
                seconds[engine.name] = [Seconds(seconds_max, seconds_max)]
                continue
            except QueryError as error:
                problems[engine.name] = f"fails: {error}"
                seconds[engine.name] = []
                continue
            if number > 0 or rounds == 0:
                seconds[engine.name].append(taken)
    wanted = next((results[name] for name in ("duckdb", "pg") if name in results), None)
    for name, rows in results.items():
        if wanted is not None and (difference := find_difference(rows, wanted)):
            problems.setdefault(name, f"answers differently: {difference}")
    return Outcome({name: find_median(some) for name, some in seconds.items() if some}, problems)


def find_median(runs: list[Seconds]) -> Seconds:
    return Seconds(
        statistics.median(run.elapsed for run in runs), statistics.median(run.processor for run in runs)
    )


def report_times(outcomes: dict[int, Outcome], names: list[str], kind: str) -> None:
    """`kind`: a field of Seconds."""
    peers = [name for name in names if name != "helios"] if "helios" in names else []
    print(f"\n{kind} time\nquery " + "".join(f"{name + ', s':>12}" for name in names), end="")
    print("".join(f"{'to ' + peer:>12}" for peer in peers))
    ratios: dict[str, list[float]] = {peer: [] for peer in peers}
    for number, outcome in outcomes.items():
        taken = {name: getattr(seconds, kind) for name, seconds in outcome.seconds.items()}
        cells = [f"{taken[name]:.3f}" if name in taken else "-" for name in names]
        for peer in peers:
            if taken.get("helios", 0) > 0 and taken.get(peer, 0) > 0:
                ratios[peer].append(taken["helios"] / taken[peer])
                cells.append(f"{ratios[peer][-1]:.2f}")
            else:
                cells.append("-")
        print(f"{number:>5} " + "".join(f"{cell:>12}" for cell in cells))
    for peer, some in ratios.items():
        if some:
            mean = statistics.geometric_mean(some)
            print(f"{kind} time in geometric mean, as a ratio to {peer}: {mean:.2f}; worst query {max(some):.2f}")


def report_worst(outcomes: dict[int, Outcome], queries: dict[int, str]) -> None:
    """The queries that take longer than DuckDB's, by their ratio."""
    ratios = {
        number: outcome.seconds["helios"].elapsed / outcome.seconds["duckdb"].elapsed
        for number, outcome in outcomes.items()
        if {"helios", "duckdb"} <= outcome.seconds.keys()
    }
    for number, ratio in sorted(ratios.items(), key=lambda item: -item[1]):
        if ratio > 1:
            print(f"{ratio:7.2f} query {number}: {textwrap.shorten(queries[number], 100)}")


def report(outcomes: dict[int, Outcome], names: list[str]) -> None:
    report_times(outcomes, names, "processor")
    report_times(outcomes, names, "elapsed")
    for number, outcome in outcomes.items():
        for name, problem in outcome.problems.items():
            print(f"query {number}: {name} {problem}")
    good = sum(not outcome.problems for outcome in outcomes.values())
    print(f"{good} of {len(outcomes)} queries end everywhere with equal results")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("benchmark", choices=BENCHMARKS)
    parser.add_argument("--scale", default="1", help="1 is about a gigabyte of CSV, or a million rows of ClickBench")
    parser.add_argument("--queries", default="", help="numbers, separated by commas")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds-max", type=float, default=60.0, help="time limit of a query")
    parser.add_argument("--engines", default=",".join(ENGINES))
    parser.add_argument("--threads", type=int, default=os.cpu_count() or 1)
    parser.add_argument("--explain", action="store_true", help="print HeliosDB's plans with times")
    parser.add_argument(
        "--option", action="append", default=[], help="for heliosdb start: --option=--memory-limit=4GB"
    )
    arguments = parser.parse_args()
    arguments.engines = arguments.engines.split(",")
    if unknown := set(arguments.engines) - set(ENGINES):
        parser.error(f"no engine {', '.join(unknown)}; there are {', '.join(ENGINES)}")
    arguments.queries = [int(number) for number in arguments.queries.split(",") if number]
    return arguments


def main() -> int:
    arguments = parse_arguments()
    benchmark = BENCHMARKS[arguments.benchmark]()
    numbers = arguments.queries or list(benchmark.queries)
    if unknown := set(numbers) - set(benchmark.queries):
        print(f"the queries are 1 to {max(benchmark.queries)}, not {sorted(unknown)}", file=sys.stderr)
        return 2
    files = benchmark.make_files(arguments.scale)
    engines: list[Engine] = []
    outcomes: dict[int, Outcome] = {}
    try:
        for name in arguments.engines:
            engines.append(make_engine(name, arguments.threads, arguments.option))
            print(f"{name}: loaded in {engines[-1].load(benchmark, files):.1f} s", flush=True)
        with equal_scheduling():
            for number in numbers:
                sql = benchmark.queries[number]
                preparation = benchmark.preparations.get(number, "")
                outcome = measure(engines, sql, preparation, arguments.rounds, arguments.seconds_max)
                outcomes[number] = outcome
                shown = [f"{name} {taken.elapsed:.3f} s" for name, taken in outcome.seconds.items()]
                shown += [f"{name} {problem}" for name, problem in outcome.problems.items()]
                print(f"query {number}: {', '.join(shown)}", flush=True)
                if arguments.explain and "helios" not in outcome.problems:
                    for engine in engines:
                        if isinstance(engine, RowServer) and engine.name == "helios":
                            print(engine.explain(sql))
    finally:
        for engine in engines:
            engine.close()
    report_worst(outcomes, benchmark.queries)
    report(outcomes, arguments.engines)
    return 0


if __name__ == "__main__":
    sys.exit(main())
