"""What a replication slot costs TPC-B: one that nobody reads, and one that pg_recvlogical reads."""

import contextlib
import os
import statistics
import subprocess
from collections.abc import Callable, Iterator

import psycopg
from harness.paths import POSTGRES_BIN
from harness.pgbench import transactions_per_second
from harness.process_time import cpu_seconds
from harness.target import Server, wait_until

CLIENT_COUNT = 8
SECONDS_MAX = 60
Setting = Callable[[Server], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def no_slot(_: Server) -> Iterator[None]:
    yield


@contextlib.contextmanager
def unread_slot(server: Server) -> Iterator[None]:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:

        def holds(sql: str) -> bool:
            return connection.execute(sql).fetchall() == [(True,)]

        connection.execute("CREATE PUBLICATION measured FOR ALL TABLES")
        connection.execute("SELECT pg_create_logical_replication_slot('measured', 'pgoutput')")
        yield
        wait_until(lambda: holds("SELECT NOT active FROM pg_replication_slots"), SECONDS_MAX, "the reader to go")
        connection.execute("SELECT pg_drop_replication_slot('measured')")
        connection.execute("DROP PUBLICATION measured")
        wait_until(lambda: holds("SELECT pg_current_wal_lsn() = '0/0'"), SECONDS_MAX, "logging to end")


@contextlib.contextmanager
def read_slot(server: Server) -> Iterator[None]:
    command = [str(POSTGRES_BIN / "pg_recvlogical"), "-d", server.info.dsn, "--slot", "measured", "--start"]
    command += ["-o", "proto_version=1", "-o", "publication_names=measured", "-f", os.devnull, "--no-loop"]
    with unread_slot(server), subprocess.Popen(command) as reader:
        try:
            yield
            if reader.poll() is not None:
                raise RuntimeError("pg_recvlogical has ended")
        finally:
            reader.kill()


SETTINGS: dict[str, Setting] = {"none": no_slot, "unread": unread_slot, "read": read_slot}


def report(server: Server, rounds: int, seconds: float) -> None:
    rates: dict[str, list[float]] = {name: [] for name in SETTINGS}
    cpu_us: dict[str, list[float]] = {name: [] for name in SETTINGS}
    names = list(SETTINGS)
    for number in range(rounds):
        first = number % len(names)
        for name in names[first:] + names[:first]:
            with SETTINGS[name](server):
                before = cpu_seconds(server.pid)
                rate = transactions_per_second(server.info, CLIENT_COUNT, seconds, [])
                cpu_us[name].append(1e6 * (cpu_seconds(server.pid) - before) / (rate * int(seconds)))
            rates[name].append(rate)
    print(f"\n{'slot':<10} {'tps':>12} {'ratio':>6} {'µs CPU':>12}")
    for name in names:
        rate = statistics.median(rates[name])
        ratio = rate / statistics.median(rates["none"])
        print(f"{name:<10} {rate:>12,.1f} {ratio:>6.2f} {statistics.median(cpu_us[name]):>12,.1f}")
