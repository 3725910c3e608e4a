"""pgbench, and what makes its numbers comparable between servers."""

import contextlib
import math
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo

AUTOGROUP = Path("/proc/sys/kernel/sched_autogroup_enabled")
THREAD_COUNT = 2

# What a careful administrator sets on a machine of this size; fsync and synchronous_commit stay on.
POSTGRES_SETTINGS = {
    "fsync": "on",
    "synchronous_commit": "on",
    "full_page_writes": "on",
    "shared_buffers": "2GB",
    "effective_cache_size": "8GB",
    "work_mem": "64MB",
    "maintenance_work_mem": "512MB",
    "max_wal_size": "8GB",
    "checkpoint_timeout": "30min",
    "wal_buffers": "64MB",
    "wal_compression": "off",
    "random_page_cost": "1.1",
    "effective_io_concurrency": "200",
    "max_parallel_workers_per_gather": "2",
    "jit": "off",
}


def pgbench(info: ConnInfo, arguments: list[str]) -> str:
    done = subprocess.run(
        [str(POSTGRES_BIN / "pgbench"), *arguments],
        env=os.environ | info.environment,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        raise RuntimeError(f"pgbench failed on port {info.port}:\n{done.stdout}{done.stderr}")
    return done.stdout


def transactions_per_second(
    info: ConnInfo, client_count: int, seconds: float, options: list[str]
) -> float:
    out = pgbench(
        info,
        ["-n", "-M", "prepared", "-c", str(client_count), "-j", str(THREAD_COUNT), "-T", str(int(seconds)), *options],
    )
    match = re.search(r"tps = ([\d.]+) \(without initial connection time\)", out)
    if match is None:
        raise RuntimeError(f"pgbench gave no rate:\n{out}")
    return float(match[1])


class Logged(NamedTuple):
    ended: float  # As time.time() tells it.
    ms: float  # With --rate, from the moment at which the transaction was due.


def logged_transactions(prefix: Path) -> list[Logged]:
    """Those that succeeded in a run with --log and --log-prefix."""
    logged = []
    for path in prefix.parent.glob(f"{prefix.name}.*"):
        for line in path.read_text().splitlines():
            _, _, took_us, _, seconds, microseconds, *_ = line.split()
            if took_us.isdigit():
                logged.append(Logged(int(seconds) + int(microseconds) / 1e6, int(took_us) / 1000))
    return logged


def percentile(values: list[float], percent: float) -> float:
    """The least value that this share of them does not exceed."""
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]


@contextlib.contextmanager
def equal_scheduling() -> Iterator[None]:
    """The kernel shares the processors between processes, not between sessions, while this lasts.

    With its autogroups each session has one share. Every process of PostgreSQL is a session, so
    eight connections get eight shares against one of pgbench; HeliosDB gets one, and pgbench, which
    then always goes first, answers each message alone instead of several in a turn. Guides to
    PostgreSQL switch them off too; services of systemd are not in any.
    """
    if not AUTOGROUP.exists() or AUTOGROUP.read_text().strip() == "0":
        yield
        return
    try:
        AUTOGROUP.write_text("0\n")
    except OSError:
        print(
            f"{AUTOGROUP} is 1 and only root may change it: PostgreSQL gets a share of the"
            " processors for each connection, HeliosDB one for all"
        )
        yield
        return
    try:
        yield
    finally:
        AUTOGROUP.write_text("1\n")
