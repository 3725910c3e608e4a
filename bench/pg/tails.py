"""How long the slowest short transactions take while a large DELETE works on another table."""

import concurrent.futures
import statistics
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

import bulk
import psycopg
from harness.pgbench import THREAD_COUNT, logged_transactions, percentile, pgbench
from harness.target import Server

CLIENT_COUNT = 8
RATE = 1000
# Both servers get the same time, however soon their DELETE ends: what it leaves to do counts too.
SECONDS_BEFORE = 3
SECONDS_FROM_DELETE = 3
WARM_UP_SECONDS = 0.5
SCRIPTS = {
    "select": "SELECT abalance FROM pgbench_accounts WHERE aid = :aid;",
    "update": "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;",
}


class Tails(NamedTuple):
    """Milliseconds, from the moment at which a transaction was due."""

    before_p999: float
    p99: float
    p999: float
    delete: float


def measure(server: Server) -> Tails:
    with (
        tempfile.TemporaryDirectory() as folder,
        psycopg.connect(server.info.dsn, autocommit=True) as connection,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):
        for sql in (bulk.CLEAN, bulk.TABLE, bulk.fill(), "CHECKPOINT"):
            connection.execute(sql)
        options = ["-n", "-M", "prepared", "-c", str(CLIENT_COUNT), "-j", str(THREAD_COUNT)]
        options += ["-R", str(RATE), "-T", str(SECONDS_BEFORE + SECONDS_FROM_DELETE)]
        for name, sql in SCRIPTS.items():
            script = Path(folder, f"{name}.sql")
            script.write_text(f"\\set aid random(1, 100000)\n{sql}\n")
            options += ["-f", str(script)]
        log = Path(folder, "log")
        warm = time.time() + WARM_UP_SECONDS
        running = pool.submit(pgbench, server.info, [*options, "-l", f"--log-prefix={log}"])
        time.sleep(SECONDS_BEFORE)
        started = time.time()
        connection.execute(bulk.DELETE_HALF)
        delete_ms = 1000 * (time.time() - started)
        running.result()
        connection.execute(bulk.CLEAN)
        logged = logged_transactions(log)
    before = [one.ms for one in logged if warm < one.ended < started]
    beside = [one.ms for one in logged if one.ended >= started]
    return Tails(percentile(before, 99.9), percentile(beside, 99), percentile(beside, 99.9), delete_ms)


def report(ours: Server, reference: Server, rounds: int) -> None:
    sides: list[tuple[str, Server, list[Tails]]] = [
        ("HeliosDB", ours, []),
        ("PostgreSQL", reference, []),
    ]
    for number in range(rounds):
        for _, server, results in reversed(sides) if number % 2 else sides:
            results.append(measure(server))
    print(f"\n{RATE} SELECTs and UPDATEs by key a second, in ms")
    print(f"{'':<10} {'p99.9 before':>13} {'p99 beside':>13} {'p99.9 beside':>13} {'DELETE':>13}")
    for name, _, results in sides:
        medians = (statistics.median(column) for column in zip(*results, strict=True))
        print(f"{name:<10}", *(f"{median:>13,.1f}" for median in medians))
