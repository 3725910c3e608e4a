"""helios_estimate on TPC-H's lineitem: how often its bounds hold, and how soon its answers come.

    make bench-estimates
    make bench-estimates ARGS="--scale 0.5 --runs 200 --tables by_date"

`held` counts the runs in which the bounds held, of the aggregate, the group and the answer where
that is rarest. Runs in which it had no bounds yet are left out. It is scaled to 1,000 runs.
`width` is that of the first bounds, as a share of the value: the median over groups and aggregates.
"""

import argparse
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

import psycopg
from harness.estimates import answers, measure_coverage
from harness.helios import HeliosServer
from harness.paths import ROOT

sys.path.insert(0, str(ROOT / "bench" / "tpc"))
import tpch

HELD_MIN = 930
TIMED_RUNS = 15
# Bounds that fewer of the runs have are judged by how many runs they fail, and not by their share.
BOUNDED_SHARE_MIN = 0.5

TABLES = {
    "lineitem": "",
    "by_date": "CREATE TABLE by_date AS SELECT * FROM lineitem ORDER BY l_shipdate",
}
QUERIES = {
    "total": "SELECT sum(l_extendedprice), avg(l_quantity), count(*) FROM {}",
    "by mode": "SELECT l_shipmode, sum(l_extendedprice) FROM {} GROUP BY 1",
    "by year": "SELECT extract(year FROM l_shipdate), sum(l_extendedprice), count(*) FROM {} GROUP BY 1",
    "Q1": """SELECT l_returnflag, l_linestatus, sum(l_quantity), sum(l_extendedprice),
        sum(l_extendedprice * (1 - l_discount)), sum(l_extendedprice * (1 - l_discount) * (1 + l_tax)),
        avg(l_quantity), avg(l_extendedprice), avg(l_discount), count(*)
        FROM {} WHERE l_shipdate <= '1998-09-02' GROUP BY 1, 2 ORDER BY 1, 2""",
    "Q6": """SELECT sum(l_extendedprice * l_discount) FROM {} WHERE l_shipdate >= '1994-01-01'
        AND l_shipdate < '1995-01-01' AND l_discount BETWEEN 0.05 AND 0.07 AND l_quantity < 24""",
    "nearly all": "SELECT sum(l_quantity) FROM {} WHERE l_shipdate <= '1998-09-02'",
    "join": """SELECT n_regionkey, sum(l_extendedprice) FROM {}, supplier, nation
        WHERE l_suppkey = s_suppkey AND s_nationkey = n_nationkey GROUP BY 1""",
}


def load(connection: psycopg.Connection, folder: Path, tables: list[str]) -> None:
    for name in ("nation", "supplier", "lineitem"):
        connection.execute(f"CREATE TABLE {name} ({tpch.TABLES[name]})")
        copy_sql = f"COPY {name} FROM STDIN (FORMAT csv, HEADER)"
        with connection.cursor().copy(copy_sql) as copy, (folder / f"{name}.csv").open("rb") as file:
            while block := file.read(1 << 20):
                copy.write(block)
    for name in tables:
        if TABLES[name]:
            connection.execute(TABLES[name])
    connection.execute("VACUUM ANALYZE")


def median_ms(*calls: Callable[[], object]) -> list[float]:
    """Of each call. They take turns, so that a busy machine slows them alike."""
    times: list[list[float]] = [[] for _ in calls]
    for _ in range(TIMED_RUNS):
        for call, own in zip(calls, times, strict=True):
            begun = time.perf_counter()
            call()
            own.append((time.perf_counter() - begun) * 1000)
    return [statistics.median(own) for own in times]


def report(connection: psycopg.Connection, label: str, query: str, arguments: argparse.Namespace) -> bool:
    """Prints one line. False: the bounds held too rarely."""
    plain_ms, first_ms, end_ms = median_ms(
        lambda: connection.execute(query).fetchall(),
        lambda: answers(connection, query, 1),
        lambda: answers(connection, query),
    )
    line = f"{label:22}{plain_ms:10.1f}{first_ms:10.1f}{end_ms:10.1f}{end_ms / plain_ms:8.2f}"
    coverage = measure_coverage(connection, query, runs=arguments.runs, seed=arguments.seed, count=arguments.answers)
    if not coverage:
        print(line, flush=True)
        return arguments.runs == 0
    usual = arguments.runs * BOUNDED_SHARE_MIN
    missed = max(one.missed / (one.bounded if one.bounded >= usual else arguments.runs) for one in coverage.values())
    mean = sum(one.missed for one in coverage.values()) / sum(one.bounded for one in coverage.values())
    width = statistics.median(one.width_sum / one.bounded for (number, _), one in coverage.items() if number == 1)
    held = round(1000 * (1 - missed))
    print(f"{line}{held:7}{1000 * (1 - mean):11.0f}{width:9.2%}", flush=True)
    return held >= HELD_MIN


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scale", default="1")
    parser.add_argument("--data", type=Path, help="a folder with TPC-H's files as CSV; without it they are made")
    parser.add_argument("--tables", default=",".join(TABLES))
    parser.add_argument("--runs", type=int, default=1000)
    parser.add_argument("--answers", type=int, help="judge only so many answers of each run")
    parser.add_argument("--seed", type=float, default=0.5, help="for setseed()")
    arguments = parser.parse_args()
    folder = arguments.data or ROOT / ".cache" / "tpch" / f"sf{arguments.scale}"
    if arguments.data is None and not (folder / "lineitem.csv").exists():
        folder.mkdir(parents=True, exist_ok=True)
        tpch.write_files(arguments.scale, folder)
    server = HeliosServer()
    server.start()
    try:
        with psycopg.connect(server.info.dsn, autocommit=True, sslmode="disable") as connection:
            tables = arguments.tables.split(",")
            load(connection, folder, tables)
            print(f"{'':22}  plain ms  first ms    end ms   ratio   held  mean held    width")
            passed = [
                report(connection, f"{table} {name}", query.format(table), arguments)
                for table in tables
                for name, query in QUERIES.items()
            ]
    finally:
        server.close()
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
