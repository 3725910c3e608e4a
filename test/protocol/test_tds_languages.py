"""SQL Server's drivers for Node, Go and Java run programs of their own. Each part of a program is a test."""

import subprocess
from pathlib import Path

import pytest
from harness.paths import BUILD
from mysql_java import QUICK_START
from tds_site import Site

HERE = Path(__file__).parent
pytestmark = pytest.mark.timeout(300)


@pytest.fixture(scope="module")
def tedious(tds_site: Site) -> dict[str, str]:
    return tds_site.run_parts("node", HERE / "node" / "tedious.mjs")


@pytest.mark.parametrize(
    "part", ["types", "strict", "prepared", "outputs", "transactions", "errors", "cancel", "reset", "bulk_load"]
)
def test_tedious(tedious: dict[str, str], part: str) -> None:
    assert tedious[part] == "ok"


@pytest.fixture(scope="module")
def go(tds_site: Site) -> dict[str, str]:
    program = BUILD / "go_sqlserver_session"
    subprocess.run(["go", "build", "-o", program, "./sqlserver"], cwd=HERE / "go", check=True, timeout=200)
    return tds_site.run_parts(program)


@pytest.mark.parametrize("part", ["types", "strict", "outputs", "transactions", "cancel", "pool", "bulk_load"])
def test_go(go: dict[str, str], part: str) -> None:
    assert go[part] == "ok"


@pytest.fixture(scope="module")
def jdbc(tds_site: Site) -> dict[str, str]:
    classes = BUILD / "sqlserver_java"
    sources = [HERE / "java" / name for name in ("Parts.java", "SqlServerJdbc.java")]
    jars = ":".join(map(str, (BUILD / "jdbc").glob("mssql-jdbc-*.jar")))
    options = [*(f"-J{option}" for option in QUICK_START), "-encoding", "UTF-8", "-cp", jars, "-d", str(classes)]
    subprocess.run(["javac", *options, *sources], check=True, timeout=110)
    return tds_site.run_parts("java", *QUICK_START, "-cp", f"{classes}:{jars}", "SqlServerJdbc")


@pytest.mark.parametrize(
    "part", ["types", "strict", "batches", "procedures", "savepoints", "cursors", "metadata", "timeout", "bulk_load"]
)
def test_jdbc(jdbc: dict[str, str], part: str) -> None:
    assert jdbc[part] == "ok"
