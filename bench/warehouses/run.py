"""Fetches one table into pandas through three doors, and prints the speed as ratios to psycopg.

    make bench-warehouses
    make bench-warehouses ARGS="--rows 1000000"

Each fetch is a process of its own, timed from the query to the whole DataFrame. The best round counts. The server's
memory is the peak of its resident set during the fetch, and what that adds to the set before it.
"""

import argparse
import contextlib
import multiprocessing
import re
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import pandas as pd
import psycopg
from harness.helios import HeliosServer
from harness.paths import TEST

sys.path.append(str(TEST / "services"))

import databricks_clients
import snowflake_clients

QUERY = "SELECT * FROM sales"
TABLE = """CREATE TABLE sales (id int8, store int4, price numeric(10,2), weight float8, day date, sold_at timestamp,
  product text)"""
ROWS = """INSERT INTO sales SELECT n, n %% 1000, n %% 100000 / 100.0, n / 7.0, date '2020-01-01' + (n %% 1500)::int,
  timestamp '2020-01-01' + n * interval '1 second', 'product ' || n %% 50000
  FROM generate_series(%s::int8, %s::int8) n"""
BATCH_ROWS = 1_000_000
MEGABYTE = 1 << 20
Read = Callable[[str], pd.DataFrame]


def by_psycopg(server: HeliosServer) -> Iterator[Read]:
    with psycopg.connect(server.info.dsn) as connection, connection.cursor() as cursor:
        yield lambda sql: pd.DataFrame(cursor.execute(sql).fetchall(), columns=[c.name for c in cursor.description])


def by_snowflake(server: HeliosServer) -> Iterator[Read]:
    with snowflake_clients.connect(server) as connection, connection.cursor() as cursor:
        yield lambda sql: cursor.execute(sql).fetch_pandas_all()


def by_databricks(server: HeliosServer) -> Iterator[Read]:
    with databricks_clients.connect(server) as connection, connection.cursor() as cursor:
        yield lambda sql: cursor.execute(sql).fetchall_arrow().to_pandas()


CLIENTS = {"psycopg": by_psycopg, "Snowflake": by_snowflake, "Databricks": by_databricks}


def fetch(client: str, address: argparse.Namespace, row_count: int) -> float:
    """Runs in a new process, and gives the seconds."""
    with contextlib.contextmanager(CLIENTS[client])(address) as read:
        read(f"{QUERY} LIMIT 1")  # Drivers import much on first use.
        started = time.perf_counter()
        frame = read(QUERY)
        seconds = time.perf_counter() - started
    assert frame.shape == (row_count, 7) and frame.iloc[:, 0].sum() == row_count * (row_count + 1) // 2
    return seconds


def memory_of(server: HeliosServer, name: str) -> int:
    status = Path(f"/proc/{server.pid}/status").read_text()
    return int(re.search(rf"{name}:\s*(\d+) kB", status)[1]) << 10


def measure(client: str, server: HeliosServer, row_count: int) -> tuple[float, int, int]:
    """Seconds, the server's peak, and its growth."""
    Path(f"/proc/{server.pid}/clear_refs").write_text("5")  # The peak begins anew.
    before = memory_of(server, "VmRSS")
    address = argparse.Namespace(info=server.info, http_port=server.http_port)
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as process:
        seconds = process.submit(fetch, client, address, row_count).result()
    peak = memory_of(server, "VmHWM")
    return seconds, peak, max(peak - before, 0)


def load(server: HeliosServer, row_count: int) -> None:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute(TABLE)
        for first in range(1, row_count + 1, BATCH_ROWS):
            connection.execute(ROWS, (first, min(first + BATCH_ROWS - 1, row_count)))
        connection.execute("VACUUM ANALYZE sales")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--rounds", type=int, default=2)
    arguments = parser.parse_args()
    with contextlib.closing(HeliosServer()) as server:
        server.start()
        load(server, arguments.rows)
        # A server that has just started holds none of the load's memory.
        server.stop()
        server.restart()
        rounds = [{name: measure(name, server, arguments.rows) for name in CLIENTS} for _ in range(arguments.rounds)]
    best = {name: min(found[name][0] for found in rounds) for name in CLIENTS}
    print(f"{arguments.rows:,} rows of 7 columns into pandas\n")
    print("| client | seconds | times as fast as psycopg | server's peak, MB | of that new, MB |")
    print("|---|--:|--:|--:|--:|")
    for name, seconds in best.items():
        peak, growth = (max(found[name][index] for found in rounds) // MEGABYTE for index in (1, 2))
        print(f"| {name} | {seconds:.2f} | {best['psycopg'] / seconds:.1f} | {peak} | {growth} |")


if __name__ == "__main__":
    main()
