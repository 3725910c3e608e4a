"""What analytical queries cost the transactions beside them, on the same tables of HeliosDB.

    make bench-htap
    make bench-htap ARGS="--warehouses 2 --rate 200 --seconds 20"

TPC-C's transactions come at a fixed rate, first alone, then while one session asks analytical
queries without a pause. Among these are the consistency conditions of TPC-C: whoever does not see
one snapshot of all tables breaks them. At last the queries run alone, on the tables as they are then.
"""

import argparse
import os
import statistics
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import NamedTuple

import psycopg
import tables
import transactions
from harness.helios import HeliosServer
from harness.pgbench import equal_scheduling, logged_transactions, percentile
from harness.target import Server
from run import rate_of, run_mix

os.environ["PGSSLMODE"] = "disable"

QUERIES = {
    "lines by number": """
        SELECT ol_number, sum(ol_quantity), sum(ol_amount), avg(ol_amount), count(*)
        FROM order_line WHERE ol_delivery_d >= '2000-01-01' GROUP BY ol_number ORDER BY ol_number""",
    "revenue of small orders": """
        SELECT sum(ol_amount) FROM order_line WHERE ol_quantity BETWEEN 1 AND 5""",
    "best items": """
        SELECT i_name, sum(ol_amount) AS revenue FROM order_line JOIN item ON i_id = ol_i_id
        GROUP BY i_name ORDER BY revenue DESC, i_name LIMIT 10""",
    "open orders by district": """
        SELECT o_w_id, o_d_id, count(*), sum(ol_amount) FROM orders
        JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
        WHERE o_carrier_id IS NULL GROUP BY o_w_id, o_d_id ORDER BY o_w_id, o_d_id""",
}

ALL_QUERIES = QUERIES | tables.INVARIANTS
ALONE_REPEATS = 5


class Analyst(threading.Thread):
    """Asks all queries in turn until it is stopped."""

    def __init__(self, server: Server) -> None:
        super().__init__()
        self._server = server
        self._stop_asked = threading.Event()
        self.times: dict[str, list[float]] = {}
        self.broken: set[str] = set()

    def run(self) -> None:
        with psycopg.connect(self._server.info.dsn, autocommit=True) as connection:
            while not self._stop_asked.is_set():
                for name, sql in ALL_QUERIES.items():
                    started = time.perf_counter()
                    rows = connection.execute(sql).fetchall()
                    self.times.setdefault(name, []).append(time.perf_counter() - started)
                    if name in tables.INVARIANTS and rows:
                        self.broken.add(name)
                    if self._stop_asked.is_set():
                        return

    def end(self) -> None:
        self._stop_asked.set()
        self.join()


class Run(NamedTuple):
    per_second: float
    mean_ms: float
    p99_ms: float


def run_at_rate(server: Server, scripts: list[str], clients: int, seconds: int, rate: int) -> Run:
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder, "log")
        options = (f"--rate={rate}", "--log", f"--log-prefix={log}")
        report = run_mix(server, scripts, clients, seconds, *options)
        times = [one.ms for one in logged_transactions(log)]
    return Run(rate_of(report), statistics.mean(times), percentile(times, 99))


def query_times_alone(server: Server) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {name: [] for name in ALL_QUERIES}
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        for _ in range(ALONE_REPEATS):
            for name, sql in ALL_QUERIES.items():
                started = time.perf_counter()
                connection.execute(sql).fetchall()
                times[name].append(time.perf_counter() - started)
    return times


def report_transactions(rate: int, alone: Run, beside: Run) -> None:
    print(f"\nasked for {rate} transactions/s")
    print(f"{'':<15} {'a second':>9} {'mean ms':>9} {'p99 ms':>9}")
    for name, run in (("alone", alone), ("beside queries", beside)):
        print(f"{name:<15}", *(f"{figure:>9,.1f}" for figure in run))
    print(f"{'ratio':<15}", *(f"{b / a:>9.2f}" for a, b in zip(alone, beside, strict=True)))


def report_queries(alone: dict[str, list[float]], beside: dict[str, list[float]]) -> None:
    print(f"\n{'median ms':<48} {'alone':>8} {'beside':>8} {'times':>6} {'speed':>6}")
    speeds = []
    for name, times in beside.items():
        alone_ms, beside_ms = (1000 * statistics.median(side) for side in (alone[name], times))
        speeds.append(alone_ms / beside_ms)
        print(f"{name:<48} {alone_ms:>8,.1f} {beside_ms:>8,.1f} {len(times):>6} {speeds[-1]:>6.2f}")
    print(f"{'geometric mean':<73} {statistics.geometric_mean(speeds):>6.2f}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--warehouses", type=int, default=10)
    parser.add_argument("--clients", type=int, default=8)
    parser.add_argument("--rate", type=int, default=0, help="transactions/s; 0: half of what it can")
    parser.add_argument("--seconds", type=int, default=30, help="length of a run")
    arguments = parser.parse_args()
    server = HeliosServer()
    with tempfile.TemporaryDirectory() as folder, equal_scheduling():
        scripts = transactions.write_scripts(Path(folder), arguments.warehouses)
        try:
            print("loading …", flush=True)
            server.start()
            tables.load(server, arguments.warehouses)
            clients, seconds = arguments.clients, arguments.seconds
            rate = arguments.rate
            if rate == 0:
                rate = int(rate_of(run_mix(server, scripts, clients, min(seconds, 10))) / 2)
            alone = run_at_rate(server, scripts, clients, seconds, rate)
            analyst = Analyst(server)
            analyst.start()
            try:
                beside = run_at_rate(server, scripts, clients, seconds, rate)
            finally:
                analyst.end()
            queries_alone = query_times_alone(server)
        finally:
            server.close()
    report_transactions(rate, alone, beside)
    report_queries(queries_alone, analyst.times)
    for name in sorted(analyst.broken):
        print(f"BROKEN: not true in every snapshot that {name}")
    return 1 if analyst.broken else 0


if __name__ == "__main__":
    sys.exit(main())
