"""Runs the test suites that drivers ship, unmodified, against a server.

    run.py --suite asyncpg
    run.py --suite sqlalchemy --match reflection

The source distributions are fetched once into .cache/ at the version that test/requirements.txt
pins; pgx lies in Go's module cache at the version of test/protocol/go/go.mod. That of psycopg has
no tests: its suite runs from a checkout that --source names. `exclusions/<suite>.txt` lists the
tests that cannot pass and why; such a test runs all the same, and counts as skipped while it fails.
One whose reason begins with "not run:" would spoil others and is left out.
"""

import argparse
import dataclasses
import fnmatch
import os
import re
import subprocess
import sys
import tarfile
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path

from go_suite import find_source, run_go
from harness.helios import HeliosServer
from harness.paths import ROOT, TEST
from harness.postgres import PostgresServer
from harness.target import Server
from outcomes import Outcome

HERE = TEST / "compat_suites"
CACHE = ROOT / ".cache" / "suites"
RESULTS = ROOT / "build" / "compat_suites"
FAILURES_SHOWN_MAX = 400


@dataclasses.dataclass(frozen=True)
class Suite:
    package: str
    files: tuple[str, ...]
    # Given the server, what pytest gets besides the common options, and the environment.
    command: Callable[[Server], tuple[list[str], dict[str, str]]]
    prepare: tuple[str, ...] = ()
    # Run only with --full: long, and mostly about the client.
    more_files: tuple[str, ...] = ()
    # Folders to unpack; none means all.
    folders: tuple[str, ...] = ()
    # The name in test/requirements.txt where the tests use another build of the package.
    pinned_as: str = ""
    # What the suite's makers install, made where the server has it.
    extensions: tuple[str, ...] = ()
    # The package's source distribution has no tests.
    needs_checkout: bool = False
    is_go: bool = False


def sqlalchemy_command(server: Server) -> tuple[list[str], dict[str, str]]:
    url = f"postgresql+psycopg://{server.info.url}"
    return ["--dburi", url, "--maxfail=100000", "--tb=line"], {}


def asyncpg_command(server: Server) -> tuple[list[str], dict[str, str]]:
    # The suite looks for lint tools in this one file; it says nothing about a server.
    options = ["--ignore=tests/test__sourcecode.py", "--timeout=60", "--tb=native"]
    if server.name == "pg":
        return options, server.info.environment
    # As the suite's own clusters: without TLS, whose transport keeps objects that tests expect gone.
    environment = server.info.environment | {"PGSSLMODE": "disable", "PYTHONPATH": str(HERE)}
    return [*options, "-p", "asyncpg_plugin"], environment


def psycopg_command(server: Server) -> tuple[list[str], dict[str, str]]:
    # The asynchronous files are the originals of the others and ask the server the same. Slow tests
    # wait, the next two kinds want a proxy or a name server, and the files ask the client alone.
    options = ["-m", "not slow and not proxy and not dns and not subprocess and not gevent"]
    options += ["-p", "no:asyncio", "-p", "no:anyio", "--timeout=60", "--tb=line"]
    options += [f"--ignore-glob=tests/{name}" for name in PSYCOPG_CLIENT_FILES]
    return options, {"PSYCOPG_TEST_DSN": server.info.dsn}


PSYCOPG_CLIENT_FILES = (
    "*_async.py", "test_dns*.py", "test_conninfo*.py", "test_typing.py", "test_windows.py", "test_module.py",
)


def psycopg2_command(server: Server) -> tuple[list[str], dict[str, str]]:
    environment = server.info.environment | {"PSYCOPG2_TESTDB": server.info.database}
    return ["--timeout=60", "--tb=line"], environment


def pgx_command(server: Server) -> tuple[list[str], dict[str, str]]:
    return [], server.info.environment | {"PGX_TEST_DATABASE": f"postgres://{server.info.url}"}


SUITES = {
    "sqlalchemy": Suite(
        "SQLAlchemy",
        ("test/dialect/test_suite.py",),
        sqlalchemy_command,
        more_files=("test/dialect/postgresql",),
        # What SQLAlchemy's README.unittests.rst asks for.
        prepare=("CREATE SCHEMA test_schema", "CREATE SCHEMA test_schema_2"),
    ),
    # Without its own sources, which would hide the compiled package.
    "asyncpg": Suite("asyncpg", ("tests",), asyncpg_command, folders=("tests",)),
    "psycopg": Suite("psycopg", ("tests",), psycopg_command, needs_checkout=True),
    "psycopg2": Suite(
        "psycopg2", ("tests",), psycopg2_command, folders=("tests",), pinned_as="psycopg2-binary"
    ),
    "pgx": Suite(
        "github.com/jackc/pgx/v5",
        (".", "./pgconn", "./pgtype/...", "./pgxpool", "./stdlib", "./tracelog"),
        pgx_command,
        # What pgx's CONTRIBUTING.md asks for.
        prepare=("CREATE DOMAIN uint64 AS numeric(20,0)",),
        extensions=("hstore", "ltree"),
        is_go=True,
    ),
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--suite", choices=sorted(SUITES), required=True)
    parser.add_argument("--target", choices=("helios", "pg"), default="helios")
    parser.add_argument("--match", default="", help="pytest's -k expression")
    parser.add_argument("--full", action="store_true", help="run the suite's longer part too")
    parser.add_argument("--source", type=Path, help="a checkout of the driver instead of what is pinned")
    arguments = parser.parse_args()
    suite = SUITES[arguments.suite]
    if suite.needs_checkout and arguments.source is None:
        parser.error(f"the source distribution of {suite.package} has no tests: name a checkout with --source")
    source = arguments.source or (
        find_source(suite.package) if suite.is_go else fetch(suite.package, suite.folders, suite.pinned_as)
    )
    server = PostgresServer() if arguments.target == "pg" else HeliosServer()
    try:
        server.start()
        with server.info.connect() as connection:
            for sql in suite.prepare:
                connection.query(sql)
            available = {row[0] for row in connection.query("SELECT name FROM pg_available_extensions")[0].text_rows()}
            for extension in available.intersection(suite.extensions):
                connection.query(f"CREATE EXTENSION {extension}")
        files = suite.files + (suite.more_files if arguments.full else ())
        command, environment = suite.command(server)
        exclusions = read_exclusions(arguments.suite)
        left_out = left_out_tests(exclusions) if arguments.target == "helios" else []
        if suite.is_go:
            log_path = log_path_of(arguments.suite)
            outcomes = run_go(source, files, arguments.match, environment, log_path)
        else:
            command = [*files, *command, "-k", arguments.match]
            command += [f"--deselect={test}" for test in left_out]
            outcomes = run_pytest(arguments.suite, command, source, environment)
    finally:
        server.close()
    outcomes += [Outcome(test, "skipped") for test in left_out]
    return report(outcomes, exclusions, arguments.target)


def fetch(package: str, folders: tuple[str, ...], pinned_as: str = "") -> Path:
    """The unpacked source distribution of the pinned version."""
    pins = (TEST / "requirements.txt").read_text() + (TEST / "protocol" / "requirements.txt").read_text()
    pin = re.search(rf"^{pinned_as or package}==(\S+)$", pins, re.MULTILINE)
    if pin is None:
        raise LookupError(f"{package} is not pinned")
    folder = CACHE / f"{package.lower()}-{pin[1]}"
    if folder.exists():
        return folder
    CACHE.mkdir(parents=True, exist_ok=True)
    print(f"fetching the source of {package} {pin[1]}", flush=True)
    subprocess.run(
        [
            *(sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--dest", str(CACHE)),
            *("--no-binary", package, f"{package}=={pin[1]}"),
        ],
        check=True,
    )
    with tarfile.open(f"{folder}.tar.gz") as archive:
        wanted = tuple(f"{folder.name}/{name}/" for name in folders)
        members = [m for m in archive if not wanted or m.name.startswith(wanted)]
        archive.extractall(CACHE, members, filter="data")
    return folder


def log_path_of(name: str) -> Path:
    RESULTS.mkdir(parents=True, exist_ok=True)
    return RESULTS / f"{name}.log"


def run_pytest(
    name: str, arguments: list[str], source: Path, environment: dict[str, str], python: Path | None = None
) -> list[Outcome]:
    log_path = log_path_of(name)
    result = RESULTS / f"{name}.xml"
    result.unlink(missing_ok=True)
    command = [python or sys.executable, "-m", "pytest", *arguments, f"--junitxml={result}"]
    # A run that was broken off must not speak to the next one, nor a checkout get files.
    command += ["-q", "--cache-clear", "-o", f"cache_dir={RESULTS / 'pytest'}"]
    # Tests are named from here on, whatever lies above.
    command.append(f"--rootdir={source}")
    print(f"running; the log is {log_path.relative_to(ROOT)}", flush=True)
    with log_path.open("w") as log:
        subprocess.run(
            command, cwd=source, env=os.environ | environment, stdout=log, stderr=log, check=False
        )
    if not result.exists():
        raise RuntimeError(f"the suite did not run:\n{log_path.read_text()[-3000:]}")
    return [read_case(case) for case in ET.parse(result).iter("testcase")]


def read_case(case: ET.Element) -> Outcome:
    test = f"{case.get('classname')}.{case.get('name')}"
    for tag in ("failure", "error"):
        found = case.find(tag)
        if found is not None:
            return Outcome(test, "failed", (found.get("message") or "").split("\n")[0][:200])
    return Outcome(test, "skipped" if case.find("skipped") is not None else "passed")


def read_exclusions(name: str) -> dict[str, str]:
    """Patterns of test names with their reasons; each line is `pattern | reason`."""
    exclusions = {}
    for line in (HERE / "exclusions" / f"{name}.txt").read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            pattern, _, reason = line.partition(" | ")
            if not reason.strip():
                raise ValueError(f"no reason for {pattern!r}")
            exclusions[pattern.strip()] = reason.strip()
    return exclusions


def left_out_tests(exclusions: dict[str, str]) -> list[str]:
    """Those that are not to run, as pytest names them."""
    left_out = []
    for pattern, reason in exclusions.items():
        if reason.startswith("not run:"):
            *module, suite, test = pattern.split(".")
            left_out.append(f"{'/'.join(module)}.py::{suite}::{test}")
    return left_out


def report(outcomes: list[Outcome], exclusions: dict[str, str], target: str) -> int:
    passed = sum(outcome.verdict == "passed" for outcome in outcomes)
    skipped = sum(outcome.verdict == "skipped" for outcome in outcomes)
    excluded, failures = 0, []
    for outcome in outcomes:
        if outcome.verdict == "failed":
            if any(fnmatch.fnmatchcase(outcome.test, pattern) for pattern in exclusions):
                excluded += 1
            else:
                failures.append(outcome)
    for outcome in failures[:FAILURES_SHOWN_MAX]:
        print(f"  FAILED {outcome.test}: {outcome.message}")
    print(f"{target}: {excluded} of the {skipped + excluded} skipped are on our list of exclusions")
    print(f"{passed} passed, {len(failures)} failed, {skipped + excluded} skipped")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
