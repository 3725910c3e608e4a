"""What each process of a large cluster takes, idle and under a small load, for clusters of several sizes."""

import argparse
import dataclasses
import os
import statistics
import sys
import time
from pathlib import Path

import psycopg
from harness.group import Member
from harness.machines import MachineCluster, Shape
from harness.transfers import SETUP, Transfers

SQL_COUNT = 3
METADATA_COUNT = 3


@dataclasses.dataclass(frozen=True)
class Usage:
    processor_seconds: float
    megabytes: float
    thread_count: int
    socket_count: int


def usage_of(member: Member) -> Usage:
    folder = Path("/proc") / str(member.pid)
    fields = (folder / "stat").read_text().rpartition(")")[2].split()
    # The program's pages count once among all processes.
    [kilobytes] = [line.split()[1] for line in (folder / "smaps_rollup").read_text().splitlines() if line[:4] == "Pss:"]
    sockets = sum(descriptor.is_socket() for descriptor in (folder / "fd").iterdir())
    seconds = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return Usage(seconds, int(kilobytes) / 1024, int(fields[17]), sockets)


def measure(cluster: MachineCluster, seconds: float, title: str) -> None:
    before = {member.name: usage_of(member) for member in cluster.members}
    time.sleep(seconds)
    after = {member.name: usage_of(member) for member in cluster.members}
    for role, members in [("machine", cluster.machines), ("metadata", cluster.first), ("sql", cluster.sql_servers)]:
        usages = [after[member.name] for member in members]
        shares = [100 * (after[m.name].processor_seconds - before[m.name].processor_seconds) / seconds for m in members]
        print(
            f"{len(cluster.machines):>8} {title:<5} {role:<8} {statistics.mean(shares):>6.1f} {max(shares):>6.1f}"
            f" {statistics.mean(usage.megabytes for usage in usages):>6.0f}"
            f" {max(usage.thread_count for usage in usages):>7} {max(usage.socket_count for usage in usages):>7}",
            flush=True,
        )


def run(machine_count: int, group_count: int, seconds: float) -> list[str]:
    shape = Shape(machine_count, group_count, metadata_count=METADATA_COUNT, sql_count=SQL_COUNT)
    started = time.monotonic()
    with MachineCluster(shape) as cluster:
        whole_seconds = time.monotonic() - started
        with psycopg.connect(cluster.dsn, autocommit=True) as connection:
            connection.execute(SETUP)
        measure(cluster, seconds, "idle")
        with Transfers([server.info.dsn for server in cluster.sql_servers], client_count=SQL_COUNT) as transfers:
            measure(cluster, seconds, "load")
        problems = transfers.problems() + [f"{count} times {text}" for text, count in transfers.failed.items()]
        started = time.monotonic()
        server = cluster.make_sql_server()
        server.start()
        with psycopg.connect(server.info.dsn) as connection:
            connection.execute("SELECT count(*) FROM account")
        sql_seconds = time.monotonic() - started
        started = time.monotonic()
        machine = cluster.make_machine()
        machine.launch()
        cluster.change("add", machine.address)
        print(
            f"{'':>8} {group_count} groups whole after {whole_seconds:.1f} s,"
            f" {len(transfers.answered_at) / seconds:.0f} transfers/s; a new SQL server answers after"
            f" {sql_seconds:.2f} s, a new machine has its share after {time.monotonic() - started:.1f} s",
            flush=True,
        )
    return problems


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--machines", default="8,15,30", help="the sizes of the clusters")
    parser.add_argument("--groups-per-machine", type=float, default=1.6)
    parser.add_argument("--seconds", type=float, default=10)
    arguments = parser.parse_args()
    print("machines load  role     % core    max     MB threads sockets")
    problems = []
    for count in map(int, arguments.machines.split(",")):
        problems += run(count, round(count * arguments.groups_per_machine), arguments.seconds)
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
