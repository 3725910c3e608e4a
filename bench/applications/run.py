"""Unmodified programs over a million rows: the server's processor time beside PostgreSQL 18's.

    make bench-applications
    make bench-applications ARGS="--rows 100000 --only django"

Each program is started once for each server, with a database of its own. It prints the names of its
operations, and then carries out each one that it reads. Both servers must give the same answers.
"""

import argparse
import contextlib
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from harness.helios import HeliosServer
from harness.paths import TEST
from harness.peers import POSTGRESQL_18
from harness.pgbench import POSTGRES_SETTINGS
from harness.postgres import PostgresServer
from harness.process_time import cpu_seconds
from harness.target import Server

HERE = Path(__file__).resolve().parent
NODE = TEST / "protocol" / "node"
PROGRAMS = ("django", "prisma", "procrastinate", "pgqueuer")
RUN_COUNTS = range(7, 41)  # More runs while an operation has taken less than a second.


def command_of(program: str, folder: Path) -> list[str]:
    if program != "prisma":
        return [sys.executable, str(HERE / f"{program}_program.py")]
    for file in (HERE / "schema.prisma", HERE / "prisma_program.ts", *(NODE / "prisma").glob("p*.*")):
        shutil.copy(file, folder)
    (folder / "node_modules").symlink_to(NODE / "prisma" / "node_modules")
    subprocess.run([folder / "node_modules/.bin/prisma", "generate"], cwd=folder, check=True, capture_output=True)
    return [str(NODE / "node_modules/.bin/tsx"), str(folder / "prisma_program.ts")]


def await_rest(server: Server) -> None:
    """Until the work that follows a load is over."""
    for _ in range(200):
        before = cpu_seconds(server.pid)
        time.sleep(1)
        if cpu_seconds(server.pid) - before < 0.02:
            return


def measure(server: Server, program: str, command: list[str], row_count: int) -> Iterator[tuple[str, float, str]]:
    """Gives each operation with its median milliseconds and its first answer."""
    with server.info.connect() as connection:
        connection.query(f"CREATE DATABASE {program}")
    info = server.info.with_database(program)
    if program in ("django", "prisma"):
        with info.connect() as connection:
            for statement in (HERE / "shop.sql").read_text().format(n=row_count).split(";\n"):
                connection.query(statement)
    environment = os.environ | info.environment | {"ROW_COUNT": str(row_count)}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        assert client.stdout is not None
        names = client.stdout.readline().split()
        await_rest(server)
        for name in names:
            runs: list[float] = []
            answers = []
            while len(runs) < RUN_COUNTS.start or (len(runs) in RUN_COUNTS and sum(runs) < 1):
                before = cpu_seconds(server.pid)
                print(name, len(runs), file=client.stdin, flush=True)
                answers.append(client.stdout.readline())
                time.sleep(0.002)  # The kernel books a thread's time when it stops running.
                runs.append(cpu_seconds(server.pid) - before)
            yield name, 1000 * statistics.median(runs), answers[0]
    if client.returncode != 0:
        sys.exit(f"{program} has failed")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--only", nargs="+", choices=PROGRAMS, default=PROGRAMS)
    arguments = parser.parse_args()
    os.environ.update(PGSSLMODE="disable", CHECKPOINT_DISABLE="1", DO_NOT_TRACK="1")
    # Workers and compiling would add processor time.
    settings = POSTGRES_SETTINGS | {"jit": "off", "max_parallel_workers_per_gather": "0"}
    ratios = []
    with contextlib.ExitStack() as stack:
        servers: list[Server] = [
            HeliosServer(),
            PostgresServer(durable=True, settings=settings, programs=POSTGRESQL_18.programs()),
        ]
        for server in servers:
            stack.callback(server.close)
            server.start()
        print(f"{'operation':32}{'HeliosDB, ms':>14}{'PostgreSQL':>12}{'ratio':>8}")
        for program in arguments.only:
            command = command_of(program, Path(stack.enter_context(tempfile.TemporaryDirectory())))
            ours, theirs = (list(measure(server, program, command, arguments.rows)) for server in servers)
            for (name, own_ms, own_answer), (_, other_ms, other_answer) in zip(ours, theirs, strict=True):
                if own_answer != other_answer:
                    sys.exit(f"{program} {name}: the answers differ:\n{own_answer}{other_answer}")
                ratios.append(own_ms / other_ms)
                print(f"{program + ' ' + name:32}{own_ms:14.2f}{other_ms:12.2f}{ratios[-1]:8.2f}", flush=True)
    print(f"geometric mean {statistics.geometric_mean(ratios):.2f}, highest {max(ratios):.2f}")


if __name__ == "__main__":
    main()
