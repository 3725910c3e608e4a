"""Snowflake's other drivers: Python 4, Node and JDBC."""

from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.paths import BUILD, TEST
from harness.services import TOOLS_BIN, run_client
from harness.target import ConnInfo

HERE = Path(__file__).parent


@pytest.fixture
def arguments(server: HeliosServer, database: ConnInfo, pg: psycopg.Connection, tmp_path: Path) -> list[str]:
    """What the programs in Node and Java want."""
    pg.execute("CREATE TABLE big AS SELECT n, repeat('x', 200) AS s FROM generate_series(1, 50000) n")
    (tmp_path / "rows.csv").write_text("10,a\n11,b\n")
    return [str(server.http_port), database.database, str(tmp_path / "rows.csv")]


def test_the_python_driver_4_passes_the_same_tests() -> None:
    # These tests are about the server, whatever the driver.
    left_out = ("thousand", "polls", "refused", "dialect", "show_describe", "cannot_add", "users_alone", "repeated",
                "json_goes", "on_their_way", "bad_rows", "loaded_once", "csv_is_read", "no_name_leads", "private")
    files = [HERE / f"test_snowflake_{topic}.py" for topic in ("python", "sessions", "stages")]
    pytest_4 = [TOOLS_BIN / "python", "-m", "pytest", "-q", "-k", f"not ({' or '.join(left_out)})", *files]
    assert " passed" in run_client(*pytest_4, environment={"PYTHONPATH": str(TEST)})


@pytest.mark.checklist(14)
def test_node(arguments: list[str], tmp_path: Path) -> None:
    assert run_client("node", HERE / "node" / "snowflake.mjs", *arguments, cwd=tmp_path).endswith("done\n")


@pytest.mark.checklist(14)
@pytest.mark.parametrize("result_format", ["JSON", "ARROW"])
def test_jdbc(arguments: list[str], result_format: str) -> None:
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{BUILD}/service-jdbc/*"]
    if result_format == "ARROW":
        java.append("--add-opens=java.base/java.nio=ALL-UNNAMED")
    assert run_client(*java, HERE / "java" / "SnowflakeSession.java", *arguments, result_format).endswith("done\n")
