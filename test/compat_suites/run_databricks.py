"""Runs the end-to-end tests of Databricks' Python connector, unmodified, against a server.

    run_databricks.py --source CHECKOUT
    run_databricks.py --source CHECKOUT --match transactions

The connector's source distribution has no tests: name a checkout of databricks/databricks-sql-python.
Its own connector runs. The tests know only port 443, so all runs in a network namespace with nothing
but loopback. `exclusions/databricks.txt` lists the tests that cannot pass and why, as for run.py.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path

from harness.helios import HeliosServer
from harness.paths import ROOT
from run import read_exclusions, report, run_pytest

HTTPS_PORT = 443
# Of the connector's telemetry, and of a client in Rust that is installed apart.
OTHER_SUBJECTS = ("circuit_breaker", "concurrent_telemetry", "telemetry_e2e", "kernel_backend", "kernel_tls")
# They format thousands of millions of dates, to keep a cluster busy.
LEFT_OUT = (
    "tests/e2e/test_driver.py::TestPySQLLongRunningQuery",
    "tests/e2e/test_driver.py::TestPySQLAsyncQueriesSuite::test_execute_async__long_running",
)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--source", type=Path, required=True, help="a checkout of the connector")
    parser.add_argument("--match", default="", help="pytest's -k expression")
    parser.add_argument("--in-namespace", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if not arguments.in_namespace:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv, "--in-namespace"])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    exclusions = read_exclusions("databricks")
    command = ["tests/e2e", "-k", arguments.match, "--tb=short", "--timeout=60", "-c", "/dev/null"]
    command += [f"--ignore=tests/e2e/test_{subject}.py" for subject in OTHER_SUBJECTS]
    command += [f"--deselect={test}" for test in LEFT_OUT]
    server = HeliosServer(auth="scram")
    try:
        server.start(HTTPS_PORT)
        with server.info.connect() as connection:
            [(token,)] = connection.query("SELECT helios_create_token('suite')")[0].text_rows()
        environment = {
            "DATABRICKS_SERVER_HOSTNAME": "localhost",
            "DATABRICKS_HTTP_PATH": "/sql/1.0/warehouses/helios",
            "DATABRICKS_TOKEN": str(token),
            "DATABRICKS_CATALOG": "helios",
            "SSL_CERT_FILE": str(server.data_dir / "server.crt"),
            "NO_PROXY": "localhost",
            "PYTHONPATH": str(arguments.source.resolve() / "src"),
        }
        python = ROOT / ".venv-services/bin/python"
        outcomes = run_pytest("databricks", command, arguments.source.resolve(), environment, python=python)
    finally:
        server.close()
    return report(outcomes, exclusions, "helios")


if __name__ == "__main__":
    sys.exit(main())
