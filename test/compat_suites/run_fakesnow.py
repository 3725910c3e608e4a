"""Runs the tests of fakesnow, a mock of Snowflake, against HeliosDB with Snowflake's own driver.

    .venv-service-tools/bin/python test/compat_suites/run_fakesnow.py --source CHECKOUT

Its package has no tests, so --source names a checkout of tekumara/fakesnow, of version 0.11. The tests stay as they
are, and fakesnow_fixtures.py takes the place of their fixtures. `exclusions/fakesnow.txt` is as for run.py.
"""

import argparse
import contextlib
import shutil
import sys
import tempfile
from pathlib import Path

from harness.helios import HeliosServer
from harness.services import LOOPBACK_ONLY
from run import HERE, read_exclusions, report, run_pytest

# The other files are about fakesnow's own functions and command line.
TOPICS = (
    "connect", "copy_into", "cursor", "describe", "fakes", "flatten", "info_schema", "merge", "semis", "sequence",
    "server", "show", "sqlalchemy", "stage", "timestamp", "transactions", "users", "write_pandas",
)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--source", type=Path, required=True, help="a checkout of fakesnow")
    parser.add_argument("--match", default="", help="pytest's -k expression")
    arguments = parser.parse_args()
    with contextlib.closing(HeliosServer()) as server, tempfile.TemporaryDirectory() as folder:
        server.start()
        tests = shutil.copytree(arguments.source / "tests", Path(folder) / "tests")
        shutil.copy(HERE / "fakesnow_fixtures.py", tests / "conftest.py")
        environment = LOOPBACK_ONLY | {"HELIOSDB_DSN": server.info.dsn, "HELIOSDB_HTTP_PORT": str(server.http_port)}
        files = [f"tests/test_{topic}.py" for topic in TOPICS]
        options = ["--timeout=30", "--tb=short", "-k", arguments.match]
        outcomes = run_pytest("fakesnow", [*files, *options], Path(folder), environment)
    passed = sum(outcome.verdict == "passed" for outcome in outcomes)
    ran = sum(outcome.verdict != "skipped" for outcome in outcomes)
    print(f"{passed} of the {ran} tests that use a connection pass: {100 * passed / max(ran, 1):.1f} %")
    return report(outcomes, read_exclusions("fakesnow"), "helios")


if __name__ == "__main__":
    sys.exit(main())
