"""Oracle's drivers for Node, Go and Java run programs of their own. Each part of a program is a test."""

import subprocess
from pathlib import Path

import pytest
from harness.paths import BUILD
from mysql_java import QUICK_START
from oracle_site import OracleSite

HERE = Path(__file__).parent
PARTS = ["types", "tls", "fetch", "arrays", "lobs", "outputs", "transactions", "timeout"]
pytestmark = pytest.mark.timeout(300)


class SharedPort(OracleSite):
    """All three use the port that tells protocols apart. Python's tests use the other one."""

    @property
    def port(self) -> int:
        return int(self.server.any_port)


@pytest.fixture(scope="module")
def node(oracle_site: OracleSite) -> dict[str, str]:
    trust = f"NODE_EXTRA_CA_CERTS={oracle_site.certificate()}"
    return SharedPort(oracle_site.server).run_parts("env", trust, "node", HERE / "node" / "oracledb.mjs")


@pytest.mark.parametrize("part", [*PARTS, "pool"])
def test_node(node: dict[str, str], part: str) -> None:
    assert node[part] == "ok"


@pytest.fixture(scope="module")
def go(oracle_site: OracleSite) -> dict[str, str]:
    program = BUILD / "go_oracle_session"
    subprocess.run(["go", "build", "-o", program, "./oracle"], cwd=HERE / "go", check=True, timeout=200)
    return SharedPort(oracle_site.server).run_parts(program)


@pytest.mark.parametrize("part", [*PARTS, "locators", "null_at_first"])
def test_go(go: dict[str, str], part: str) -> None:
    assert go[part] == "ok"


@pytest.fixture(scope="module")
def jdbc(oracle_site: OracleSite) -> dict[str, str]:
    classes = BUILD / "oracle_java"
    sources = [HERE / "java" / name for name in ("Parts.java", "OracleJdbc.java")]
    jars = ":".join(map(str, (BUILD / "jdbc").glob("ojdbc11-*.jar")))
    options = [*(f"-J{option}" for option in QUICK_START), "-encoding", "UTF-8", "-cp", jars, "-d", str(classes)]
    subprocess.run(["javac", *options, *sources], check=True, timeout=110)
    return SharedPort(oracle_site.server).run_parts("java", *QUICK_START, "-cp", f"{classes}:{jars}", "OracleJdbc")


@pytest.mark.parametrize("part", [*PARTS, "dictionary", "keys", "logins"])
def test_jdbc(jdbc: dict[str, str], part: str) -> None:
    assert jdbc[part] == "ok"
