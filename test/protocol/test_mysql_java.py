"""Connector/J, which runs a program of its own."""

import subprocess

import pytest
from harness.helios import HeliosServer
from mysql_java import java_command


@pytest.mark.parametrize(
    "options",
    [
        "sslMode=DISABLED",
        "useServerPrepStmts=true&useCursorFetch=true",
        "rewriteBatchedStatements=true&useCompression=true",
    ],
    ids=["texts", "binary", "batches"],
)
def test_connector_j(mysql: HeliosServer, options: str) -> None:
    address = f"jdbc:mysql://127.0.0.1:{mysql.mysql_port}/shop?user=helios&{options}"
    done = subprocess.run(
        [*java_command("MySqlSession"), address],
        capture_output=True, check=False, text=True, timeout=110,
    )  # fmt: skip
    assert (done.returncode, done.stdout) == (0, "done\n"), done.stderr
