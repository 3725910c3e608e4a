"""How fast `heliosdb import` copies, and how long its switch stops the writes.

    make bench-import
    make bench-import ARGS="--scale 100 --rate 1000 --rounds 1"

pgbench writes to PostgreSQL 15 during the whole import. So does one client that knows both servers,
and its longest time between two commits is the pause as an application sees it. The peer of the copy
is pg_dump piped into psql, from the same source into the same HeliosDB, without that load.
"""

import argparse
import contextlib
import signal
import statistics
import subprocess
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

import psycopg
from harness.helios import HeliosServer
from harness.importing import Import
from harness.paths import POSTGRES_BIN
from harness.pgbench import POSTGRES_SETTINGS, pgbench
from harness.postgres import PostgresServer
from harness.programs import run_script
from harness.target import ConnInfo

FOLLOW_SECONDS = 2.0
SILENCE_SECONDS_MAX = 600.0


class Round(NamedTuple):
    copy_seconds: float
    pause_ms: float
    gap_ms: float


class Application(threading.Thread):
    """Commits at whichever server takes writes, and ends with its first commit at the target."""

    def __init__(self, source: ConnInfo, target: ConnInfo) -> None:
        super().__init__(daemon=True)
        self.gap_seconds = 0.0
        self._target_port = target.port
        self._address = (
            f"host={source.host},{target.host} port={source.port},{target.port} user={source.user}"
            f" dbname={source.database} target_session_attrs=read-write"
        )

    def run(self) -> None:
        committed = time.monotonic()
        while True:
            with contextlib.suppress(psycopg.OperationalError), psycopg.connect(self._address, autocommit=True) as to:
                while True:
                    to.execute("INSERT INTO beat DEFAULT VALUES")
                    if to.info.port == self._target_port:
                        self.gap_seconds = time.monotonic() - committed
                        return
                    committed = time.monotonic()
                    time.sleep(0.005)
            time.sleep(0.005)


@contextlib.contextmanager
def load(source: ConnInfo, rate: int) -> Iterator[None]:
    command = [str(POSTGRES_BIN / "pgbench"), "-n", "-c4", f"-R{rate}", "-T86400", source.dsn]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def measure_import(source: ConnInfo, target: ConnInfo, rate: int) -> Round:
    with load(source, rate), Import(source, target, "--replica-identity-full", wait_seconds=SILENCE_SECONDS_MAX) as run:
        run.await_line("Subscribing")
        began = time.monotonic()
        run.await_line("Copied")
        copy_seconds = time.monotonic() - began
        run.await_line("The target follows")
        application = Application(source, target)
        application.start()
        time.sleep(FOLLOW_SECONDS)
        run.process.send_signal(signal.SIGUSR1)
        run.await_end()
        application.join()
        return Round(copy_seconds, run.pause_ms, application.gap_seconds * 1000)


def measure_pipe(source: ConnInfo, target: ConnInfo) -> float:
    run_script(target.with_database("postgres"), "CREATE DATABASE piped")
    began = time.monotonic()
    with subprocess.Popen([POSTGRES_BIN / "pg_dump", source.dsn], stdout=subprocess.PIPE) as dump:
        subprocess.run(
            [POSTGRES_BIN / "psql", "-X", "-v", "ON_ERROR_STOP=1", target.with_database("piped").dsn],
            stdin=dump.stdout, stdout=subprocess.DEVNULL, check=True,
        )
    return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--scale", type=int, default=20, help="of pgbench: 100,000 rows each")
    parser.add_argument("--rate", type=int, default=500, help="transactions a second at the source")
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    settings = POSTGRES_SETTINGS | {"wal_level": "logical"}
    with (
        contextlib.closing(PostgresServer(durable=True, settings=settings)) as postgres,
        contextlib.closing(HeliosServer()) as helios,
    ):
        postgres.start()
        helios.start()
        rounds = []
        for number in range(arguments.rounds):
            source = postgres.info.with_database(f"shop_{number}")
            run_script(postgres.info, f"CREATE DATABASE {source.database}")
            pgbench(source, ["-i", "-q", f"-s{arguments.scale}"])
            run_script(source, "CREATE TABLE beat (id serial PRIMARY KEY)")
            rounds.append(measure_import(source, helios.info.with_database(source.database), arguments.rate))
        with source.connect() as connection:
            megabytes = int(connection.query("SELECT pg_table_size('pgbench_accounts')")[0].rows[0][0] or 0) / 2**20
        pipe_seconds = measure_pipe(source, helios.info)
    row_count = arguments.scale * 100_000
    seconds = statistics.median(one.copy_seconds for one in rounds)
    print(f"{row_count:,} rows, {megabytes:.0f} MB, {arguments.rate} transactions a second, {len(rounds)} rounds")
    print(f"first copy          {row_count / seconds:,.0f} rows/s, {megabytes / seconds:.0f} MB/s (median)")
    print(f"pg_dump | psql      {row_count / pipe_seconds:,.0f} rows/s")
    print(f"ratio               {pipe_seconds / seconds:.2f}")
    print("pause, as reported ", ", ".join(f"{one.pause_ms:.0f} ms" for one in rounds))
    print("pause, for a client", ", ".join(f"{one.gap_ms:.0f} ms" for one in rounds))


if __name__ == "__main__":
    main()
