"""A fourth machine joins under load and takes its share; then another one is drained and leaves."""

import argparse
import contextlib
import sys
import time
from collections import Counter

import psycopg
from harness.machines import MachineCluster, Shape
from harness.transfers import SETUP, Transfers

ROW_BYTES = 1_000
ROWS_OF_STATEMENT = 20_000
ATTEMPTS_MAX = 5
CALM_SECONDS = 8
BAR_WIDTH = 50
# Digits of hashes, which compression can only halve.
FILLER = "(SELECT string_agg(md5(g || '-' || part), '') FROM generate_series(1, 31) part)"


def title(text: str) -> None:
    print(f"\n\033[1m== {text}\033[0m", flush=True)


def insert_documents(connection: psycopg.Connection, first: int) -> None:
    """Repeats the statement, as any loader has to, when a group has changed its leader."""
    statement = f"INSERT INTO document SELECT g, {FILLER} FROM generate_series(%s::int, %s::int) g"
    for _ in range(ATTEMPTS_MAX - 1):
        with contextlib.suppress(psycopg.errors.SerializationFailure):
            connection.execute(statement, (first, first + ROWS_OF_STATEMENT - 1))
            return
    connection.execute(statement, (first, first + ROWS_OF_STATEMENT - 1))


def load(cluster: MachineCluster, megabytes: int) -> None:
    with psycopg.connect(cluster.dsn, autocommit=True) as connection:
        connection.execute(SETUP)
        connection.execute("CREATE TABLE document (id bigint PRIMARY KEY, body text) WITH (shards = 48)")
        for first in range(0, megabytes * 2**20 // ROW_BYTES, ROWS_OF_STATEMENT):
            insert_documents(connection, first)
    cluster.await_whole()


def report(transfers: Transfers, started: float, marks: dict[str, float]) -> float:
    """Prints the transfers of each second. Returns the worst second's as a share of the usual ones."""
    counts = Counter(int(moment - started) for moment in transfers.answered_at.values())
    # The first second warms up, and the last one is not whole.
    seconds = range(1, max(counts))
    usual = sum(counts[second] for second in range(1, CALM_SECONDS)) / (CALM_SECONDS - 1)
    for second in seconds:
        events = "".join(f"  <- {text}" for text, moment in marks.items() if int(moment - started) == second)
        bar = "#" * (BAR_WIDTH * counts[second] // max(counts.values()))
        print(f"  {second:>3} s {counts[second]:>5} transfers {bar:<{BAR_WIDTH}}{events}".rstrip())
    return min(counts[second] for second in seconds) / usual


def run(megabytes: int, sql_count: int) -> int:
    shape = Shape(group_count=12, metadata_count=min(sql_count, 1), sql_count=sql_count, memory_limit="1GB")
    title(f"Three machines hold {shape.group_count} groups with {megabytes} MB of rows, each twice")
    with MachineCluster(shape) as cluster:
        load(cluster, megabytes)
        print(cluster.command("list").stdout)
        marks: dict[str, float] = {}
        started = time.monotonic()
        with Transfers([server.info.dsn for server in cluster.sql_servers]) as transfers:
            time.sleep(CALM_SECONDS)
            new, old = cluster.make_machine(), cluster.machines[0]
            title(f"heliosdb cluster add {new.address}")
            marks["a fourth machine starts"] = joined = time.monotonic()
            new.launch()
            print(cluster.change("add", new.address))
            marks["it has its share"] = shared = time.monotonic()
            title(f"heliosdb cluster remove {old.address}")
            print(cluster.change("remove", old.address))
            marks["another one has left"] = left = time.monotonic()
            old.await_exit()
            time.sleep(3)
        title("What four clients saw, whose transfers write in two groups")
        lowest = report(transfers, started, marks)
        problems = transfers.problems() + [f"{count} times {text}" for text, count in transfers.failed.items()]
    print(f"\nJoining took {shared - joined:.0f} s, leaving {left - shared:.0f} s.")
    print(f"The worst second had {lowest:.2f} of the usual rate.")
    print(f"{len(transfers.answered_at):,} transfers; {transfers.repeated.total()} got 40001 or 40P01, to be repeated.")
    print("\n".join(problems) or "No other error, no transfer is lost, and the money adds up.")
    return 1 if problems else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=1024, help="of rows beside the accounts")
    parser.add_argument("--sql-servers", type=int, default=0, help="0: group 0 runs SQL itself")
    arguments = parser.parse_args()
    return run(arguments.megabytes, arguments.sql_servers)


if __name__ == "__main__":
    sys.exit(main())
