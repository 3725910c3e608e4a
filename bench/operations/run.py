#!/usr/bin/env python3
"""What statistics, archive, audit log, encryption and traces cost, each beside a server without them.

All servers are loaded at the same time, so that a slow phase of the machine meets each. A figure is
the server's processor time for a transaction over that of `off`: the median of the rounds. Loads take
turns, and their figure is elapsed time. `off again` shows the noise.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import http.server
import re
import secrets
import statistics
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from harness.helios import HeliosServer
from harness.pgbench import equal_scheduling, pgbench
from harness.process_time import cpu_seconds

CLIENT_COUNT = "4"
SCALE = "10"
MARK = "CREATE ROLE auditor; GRANT SELECT, UPDATE ON pgbench_accounts TO auditor"


@dataclasses.dataclass(frozen=True)
class Setup:
    name: str
    options: list[str]
    marks_accounts: bool = False


class Collector(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.send_header("Content-Length", "0")
        self.end_headers()


@contextlib.contextmanager
def collector_url() -> Iterator[str]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Collector) as collector:
        threading.Thread(target=collector.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{collector.server_port}"
        collector.shutdown()


def make_setups(home: Path, collector: str) -> list[Setup]:
    key = home / "key"
    key.touch(0o600)
    key.write_text(secrets.token_hex(32))
    uncounted = ["--set", "pg_stat_statements.track=none"]
    encryption = ["--encryption-key-file", str(key)]
    traces = ["--trace-endpoint", collector, "--trace-share", "0.01"]

    def audit(name: str) -> list[str]:
        return ["--audit-file", str(home / name), "--audit-role", "auditor"]

    return [
        Setup("off", uncounted),
        Setup("off again", uncounted),
        Setup("statistics", []),
        Setup("archive", [*uncounted, "--archive", str(home / "archive")]),
        Setup("audit", [*uncounted, *audit("audit")]),
        Setup("audit, marked", [*uncounted, *audit("marked")], marks_accounts=True),
        Setup("encryption", [*uncounted, *encryption]),
        Setup("traces", [*uncounted, *traces]),
        Setup("all", ["--archive", str(home / "all"), *audit("all.json"), *encryption, *traces]),
    ]


def load_seconds(server: HeliosServer) -> float:
    started = time.monotonic()
    pgbench(server.info, ["-i", "-q", "-s", SCALE, "-I", "dtpg"])
    return time.monotonic() - started


def transaction_seconds(server: HeliosServer, options: list[str]) -> float:
    before = cpu_seconds(server.pid)
    out = pgbench(server.info, ["-n", "-M", "prepared", "-c", CLIENT_COUNT, *options])
    return (cpu_seconds(server.pid) - before) / int(re.findall(r"actually processed: (\d+)", out)[0])


def side_by_side(servers: list[HeliosServer], options: list[str]) -> list[float]:
    with concurrent.futures.ThreadPoolExecutor(len(servers)) as pool:
        return list(pool.map(lambda server: transaction_seconds(server, options), servers))


def median_ratios(rounds: list[list[float]]) -> list[float]:
    """For each server, its cost over that of the first."""
    return [statistics.median(costs[index] / costs[0] for costs in rounds) for index in range(len(rounds[0]))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=6, help="length of a pgbench run")
    parser.add_argument("--only", default="", help="setups beside `off`, separated by semicolons")
    arguments = parser.parse_args()
    with contextlib.ExitStack() as stack:
        stack.enter_context(equal_scheduling())
        home = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="heliosdb-bench-")))
        setups = make_setups(home, stack.enter_context(collector_url()))
        if arguments.only:
            setups = [setup for setup in setups if setup.name in {"off", *arguments.only.split(";")}]
        servers = [HeliosServer(options=["--memory-limit", "2GB", *setup.options]) for setup in setups]
        for server in servers:
            stack.callback(server.close)
            server.start()
        columns = {"load": median_ratios([[load_seconds(server) for server in servers] for _ in range(3)])}
        for setup, server in zip(setups, servers, strict=True):
            if setup.marks_accounts:
                with server.info.connect() as admin:
                    admin.query(MARK)
        for server in servers:
            with server.info.connect() as admin:
                admin.query("VACUUM ANALYZE")  # Or the work that follows a load would count.
        for name, options in (("-S", ["-S"]), ("TPC-B", [])):
            timed = [*options, "-T", str(arguments.seconds)]
            side_by_side(servers, timed)  # Fills the caches.
            columns[name] = median_ratios([side_by_side(servers, timed) for _ in range(arguments.rounds)])
    print(f"{'cost over that of off':<22}", *(f"{name:>7}" for name in columns))
    for index, setup in enumerate(setups[1:], 1):
        print(f"{setup.name:<22}", *(f"{ratios[index]:>7.2f}" for ratios in columns.values()))


if __name__ == "__main__":
    main()
