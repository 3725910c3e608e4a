"""Connector/J, which runs a program of its own."""

import subprocess
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import BUILD, TEST

CLASSPATH = f"{BUILD / 'jdbc'}/*"


@pytest.fixture(scope="module")
def classes() -> Path:
    classes = BUILD / "mysql_session"
    subprocess.run(
        ["javac", "-d", str(classes), "MySqlSession.java"], cwd=TEST / "protocol" / "java", check=True, timeout=110
    )
    return classes


@pytest.mark.parametrize(
    "options",
    [
        "sslMode=DISABLED",
        "useServerPrepStmts=true&useCursorFetch=true",
        "rewriteBatchedStatements=true&useCompression=true",
    ],
    ids=["texts", "binary", "batches"],
)
def test_connector_j(mysql: HeliosServer, classes: Path, options: str) -> None:
    address = f"jdbc:mysql://127.0.0.1:{mysql.mysql_port}/shop?user=helios&{options}"
    done = subprocess.run(
        ["java", "-cp", f"{classes}:{CLASSPATH}", "MySqlSession", address],
        capture_output=True, check=False, text=True, timeout=110,
    )  # fmt: skip
    assert (done.returncode, done.stdout) == (0, "done\n"), done.stderr
