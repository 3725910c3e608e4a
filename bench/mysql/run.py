"""HeliosDB against MariaDB 10.11 under sysbench, side by side on this machine, with durable commits on both.

    make bench-mysql
    make bench-mysql ARGS="--rounds 1 --seconds 5 --only oltp_point_select"

Each round runs every workload on one server and then on the other, and swaps who goes first; the
ratio is that of the medians. Above 1 HeliosDB is faster. The last columns have the server's processor
time for each operation, which other work on the machine disturbs less; below 1 HeliosDB needs less.
"""

import argparse
import contextlib
import dataclasses
import re
import statistics
import subprocess
import sys

import pymysql
from harness.helios import HeliosServer
from harness.mariadb import MariaDbServer
from harness.process_time import cpu_seconds

Server = HeliosServer | MariaDbServer

HOST = "127.0.0.1"
USER = "helios"
TABLE_COUNT = 4
BULK_INSERT = "bulk_insert"
WORKLOADS = ("oltp_point_select", "oltp_read_write", "oltp_write_only", BULK_INSERT)

# What a careful administrator sets on a machine of this size. Each commit is synced; there is no binary log.
MARIADB_OPTIONS = (
    "--innodb-flush-log-at-trx-commit=1",
    "--innodb-buffer-pool-size=2G",
    "--innodb-log-file-size=1G",
    "--innodb-io-capacity=2000",
)


@dataclasses.dataclass(frozen=True)
class Load:
    client_count: int
    seconds: int
    row_count: int  # Of each table.


@dataclasses.dataclass(frozen=True)
class Result:
    per_second: float
    cpu_us: float  # Of the server, for each operation.
    retry_count: int  # Transactions that met a deadlock, and that sysbench began again.


def ask(server: Server, sql: str) -> tuple[tuple[int, ...], ...]:
    with pymysql.connect(host=HOST, port=server.mysql_port, user=USER) as connection, connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


def sysbench(server: Server, workload: str, step: str, load: Load) -> str:
    command = ["sysbench", workload, "--db-driver=mysql", f"--mysql-host={HOST}", f"--mysql-port={server.mysql_port}"]
    command += [f"--mysql-user={USER}", f"--threads={load.client_count}", f"--time={load.seconds}"]
    if workload == BULK_INSERT:
        command += ["--mysql-db=bulk"]
    else:
        command += ["--mysql-db=oltp", f"--tables={TABLE_COUNT}", f"--table-size={load.row_count}"]
    done = subprocess.run([*command, step], capture_output=True, check=False, text=True)
    if done.returncode != 0 or "FATAL" in done.stdout:
        raise RuntimeError(f"sysbench {workload} {step} failed on {server.name}:\n{done.stdout}{done.stderr}")
    return done.stdout


def figure(report: str, label: str) -> float:
    found = re.search(rf"{label}:\s+([\d.]+)", report)
    if found is None:
        raise RuntimeError(f"sysbench did not tell the {label}:\n{report}")
    return float(found[1])


def prepare(server: Server, load: Load) -> None:
    print(f"loading {server.name} …", flush=True)
    ask(server, "CREATE DATABASE oltp")
    ask(server, "CREATE DATABASE bulk")
    sysbench(server, "oltp_read_write", "prepare", load)
    for number in range(1, TABLE_COUNT + 1):
        ask(server, f"ANALYZE TABLE oltp.sbtest{number}")


def run_once(server: Server, workload: str, load: Load) -> Result:
    if workload == BULK_INSERT:
        sysbench(server, workload, "prepare", load)
    before = cpu_seconds(server.pid)
    report = sysbench(server, workload, "run", load)
    spent_seconds = cpu_seconds(server.pid) - before
    count = figure(report, "total number of events")
    if workload == BULK_INSERT:
        # An event only adds a row to the text of a statement. What counts is in the tables.
        tables = [f"bulk.sbtest{number}" for number in range(1, load.client_count + 1)]
        count = sum(ask(server, f"SELECT count(*) FROM {table}")[0][0] for table in tables)
        sysbench(server, workload, "cleanup", load)
    retry_count = int(figure(report, "ignored errors"))
    return Result(count / figure(report, "total time"), 1e6 * spent_seconds / count, retry_count)


Results = dict[str, tuple[list[Result], list[Result]]]


def measure(workloads: list[str], servers: tuple[Server, Server], rounds: int, load: Load) -> Results:
    results: Results = {workload: ([], []) for workload in workloads}
    for number in range(rounds):
        for workload in workloads:
            for side in (1, 0) if number % 2 else (0, 1):
                results[workload][side].append(run_once(servers[side], workload, load))
            got, wanted = (side[-1].per_second for side in results[workload])
            print(f"round {number + 1}/{rounds} {workload:<18} {got / wanted:6.2f}", flush=True)
    return results


def print_table(results: Results) -> None:
    print(
        f"\n{'workload':<18} {'HeliosDB':>12} {'MariaDB':>12} {'':<6} {'ratio':>6}"
        f" {'HeliosDB':>10} {'MariaDB':>10} {'':<6} {'ratio':>6}  retries"
    )
    for workload, sides in results.items():
        got, wanted = (statistics.median(result.per_second for result in side) for side in sides)
        spent, allowed = (statistics.median(result.cpu_us for result in side) for side in sides)
        retries = " / ".join(str(sum(result.retry_count for result in side)) for side in sides)
        print(
            f"{workload:<18} {got:>12,.1f} {wanted:>12,.1f} {'rows/s' if workload == BULK_INSERT else 'tps':<6}"
            f" {got / wanted:>6.2f} {spent:>10,.1f} {allowed:>10,.1f} µs CPU {spent / allowed:>6.2f}  {retries}"
        )


def make_server(target: str) -> Server:
    if target == "mariadb":
        return MariaDbServer(durable=True, options=MARIADB_OPTIONS)
    return HeliosServer(options=["--mysql-port", "0"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=10, help="length of a sysbench run")
    parser.add_argument("--clients", type=int, default=8)
    parser.add_argument("--rows", type=int, default=100_000, help=f"of each of the {TABLE_COUNT} tables")
    parser.add_argument("--only", default=",".join(WORKLOADS), help="workloads, separated by commas")
    parser.add_argument(
        "--target",
        choices=("helios", "mariadb"),
        default="helios",
        help="mariadb compares MariaDB with itself, which shows the noise of the machine",
    )
    arguments = parser.parse_args()
    workloads = arguments.only.split(",")
    if set(workloads) - set(WORKLOADS):
        parser.error(f"the workloads are {', '.join(WORKLOADS)}")
    load = Load(arguments.clients, arguments.seconds, arguments.rows)
    with (
        contextlib.closing(make_server(arguments.target)) as ours,
        contextlib.closing(make_server("mariadb")) as reference,
    ):
        for server in (reference, ours):
            server.start()
            prepare(server, load)
        print_table(measure(workloads, (ours, reference), arguments.rounds, load))
    return 0


if __name__ == "__main__":
    sys.exit(main())
