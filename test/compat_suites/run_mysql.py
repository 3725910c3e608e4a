"""Runs the test suites that drivers of MySQL's protocol ship, unmodified, against HeliosDB or MariaDB.

    run_mysql.py --suite mysqlclient --target mariadb
    run_mysql.py --suite mysqlclient
    run_mysql.py --suite pymysql --source CHECKOUT

A run against MariaDB notes what passes there. Later runs against HeliosDB tell their share of that.
The packages of PyMySQL and mysql2 have no tests, so --source names a checkout; that of mysql2 needs its
node_modules. `exclusions/<suite>.txt` is as for run.py.
"""

import argparse
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import pymysql
from harness.helios import HeliosServer
from harness.mariadb import MariaDbServer
from outcomes import Outcome
from run import RESULTS, fetch, log_path_of, read_exclusions, report, run_pytest

HOST = "127.0.0.1"
USER = "helios"
HELIOS_OPTIONS = ["--mysql-port", "0", "--mysql-local-infile", "on"]
PYTEST_OPTIONS = ("--timeout=30", "--tb=short")
FILE_SECONDS_MAX = 30


def create_databases(port: int, *names: str) -> None:
    with pymysql.connect(host=HOST, port=port, user=USER) as connection, connection.cursor() as cursor:
        for name in names:
            cursor.execute(f"CREATE DATABASE {name} DEFAULT CHARACTER SET utf8mb4")


def run_pymysql(source: Path, port: int, match: str) -> list[Outcome]:
    create_databases(port, "test1", "test2")
    address = {"host": HOST, "port": port, "user": USER, "password": ""}
    first = address | {"database": "test1", "use_unicode": True, "local_infile": True}
    databases = [first, address | {"database": "test2"}]
    # The suite reads its servers from a file among its tests, which the checkout is not to get.
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder)
        shutil.copytree(source / "pymysql", copy / "pymysql")
        (copy / "pymysql" / "tests" / "databases.json").write_text(json.dumps(databases))
        return run_pytest("pymysql", ["pymysql/tests", *PYTEST_OPTIONS, "-k", match], copy, {})


def run_mysqlclient(source: Path, port: int, match: str) -> list[Outcome]:
    create_databases(port, "test")
    with tempfile.NamedTemporaryFile("w", suffix=".cnf") as settings:
        settings.write(f"[MySQLdb-tests]\nhost = {HOST}\nport = {port}\nuser = {USER}\ndatabase = test\n")
        settings.write("default-character-set = utf8mb4\n")
        settings.flush()
        return run_pytest("mysqlclient", ["tests", *PYTEST_OPTIONS, "-k", match], source, {"TESTDB": settings.name})


def run_mysql2(source: Path, port: int, match: str) -> list[Outcome]:
    """Each file is a program, and counts as one test."""
    create_databases(port, "test")
    environment = os.environ | {"MYSQL_HOST": HOST, "MYSQL_PORT": str(port), "MYSQL_USER": USER}
    left_out = {name for name, reason in read_exclusions("mysql2").items() if reason.startswith("not run:")}
    folder = source / "test" / "integration"
    outcomes = []
    with log_path_of("mysql2").open("w") as log:
        for file in sorted(folder.rglob(f"*{match}*.test.mts" if match else "*.test.mts")):
            name = str(file.relative_to(folder)).removesuffix(".test.mts")
            if name in left_out:
                outcomes.append(Outcome(name, "skipped"))
                continue
            print(f"== {name}", file=log, flush=True)
            command = ["timeout", str(FILE_SECONDS_MAX), "node", "--import", "tsx", file]
            code = subprocess.run(command, cwd=source, env=environment, stdout=log, stderr=log, check=False).returncode
            outcomes.append(Outcome(name, "failed", f"exit code {code}") if code else Outcome(name, "passed"))
    return outcomes


SUITES: dict[str, Callable[[Path, int, str], list[Outcome]]] = {
    "pymysql": run_pymysql,
    "mysqlclient": run_mysqlclient,
    "mysql2": run_mysql2,
}


def print_share(outcomes: list[Outcome], reference: Path) -> None:
    if not reference.exists():
        print("a run with --target mariadb would let this one tell its share of what passes there")
        return
    wanted = set(reference.read_text().splitlines())
    count = sum(outcome.verdict == "passed" and outcome.test in wanted for outcome in outcomes)
    print(f"{count} of the {len(wanted)} tests that pass on MariaDB: {100 * count / len(wanted):.1f} %")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--suite", choices=sorted(SUITES), required=True)
    parser.add_argument("--target", choices=("helios", "mariadb"), default="helios")
    parser.add_argument("--match", default="", help="pytest's -k expression; for mysql2, a part of a file's name")
    parser.add_argument("--source", type=Path, help="a checkout of the driver")
    arguments = parser.parse_args()
    if arguments.source is None and arguments.suite != "mysqlclient":
        parser.error(f"the package of {arguments.suite} has no tests: name a checkout with --source")
    # Without its own sources, which would hide the compiled package.
    source = arguments.source.resolve() if arguments.source else fetch("mysqlclient", ("tests",))
    is_reference = arguments.target == "mariadb"
    server = MariaDbServer() if is_reference else HeliosServer(options=HELIOS_OPTIONS)
    with contextlib.closing(server):
        server.start()
        outcomes = SUITES[arguments.suite](source, server.mysql_port, arguments.match)
    reference = RESULTS / f"{arguments.suite}-mariadb.txt"
    if not arguments.match:
        if is_reference:
            reference.write_text("".join(f"{outcome.test}\n" for outcome in outcomes if outcome.verdict == "passed"))
        else:
            print_share(outcomes, reference)
    return report(outcomes, read_exclusions(arguments.suite), arguments.target)


if __name__ == "__main__":
    sys.exit(main())
