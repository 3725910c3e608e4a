"""Derby's JDBC client, and a script that Derby must answer alike."""

import subprocess
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import BUILD, TEST
from mysql_java import QUICK_START

CLASSES = BUILD / "db2_java"
CLASSPATH = f"{CLASSES}:/usr/share/java/derbyclient.jar:/usr/share/java/derby.jar"
SCRIPT = TEST / "protocol" / "db2_script.sql"
PARTS = (
    "logins", "types", "countsAndKeys", "longResults", "largeObjects", "transactions", "schemas", "errors", "metaData",
)


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """For Derby's log. The programs are compiled."""
    sources = TEST / "protocol" / "java"
    options = [*(f"-J{option}" for option in QUICK_START), "-encoding", "UTF-8", "-d", str(CLASSES)]
    subprocess.run(["javac", *options, sources / "Parts.java", *sources.glob("Derby*.java")], check=True, timeout=110)
    return tmp_path_factory.mktemp("derby")


def run_java(folder: Path, *arguments: object) -> list[list[str]]:
    command = ["java", *QUICK_START, "-Dfile.encoding=UTF-8", "-cp", CLASSPATH, *map(str, arguments)]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=110, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return [line.split("\t") for line in done.stdout.splitlines()]


@pytest.fixture(scope="module")
def outcomes(db2: HeliosServer, folder: Path) -> dict[str, str]:
    return {line[0]: line[1] for line in run_java(folder, "DerbyJdbc", db2.db2_port, db2.any_port, db2.info.password)}


@pytest.mark.parametrize("part", PARTS)
def test_derby_client(outcomes: dict[str, str], part: str) -> None:
    assert outcomes[part] == "ok", outcomes[part]


def comparable(answer: str) -> str:
    """Errors agree in the class of their SQLSTATE. Derby's own class X0 is about objects, as is 42."""
    return answer[:8].replace("X0", "42") if answer.startswith("error ") else answer


def test_derby_answers_the_script_alike(db2: HeliosServer, folder: Path) -> None:
    url = f"jdbc:derby://127.0.0.1:{db2.db2_port}/helios;user=helios;password={db2.info.password}"
    lines = run_java(folder, "DerbyScript", url, SCRIPT)
    statements = [line for line in SCRIPT.read_text().splitlines() if line and not line.startswith("--")]
    assert [line[0] for line in lines] == statements
    differences = [line for line in lines if comparable(line[1]) != comparable(line[2])]
    assert not differences, "\n".join("{}\n  HeliosDB: {}\n  Derby:    {}".format(*line) for line in differences)
