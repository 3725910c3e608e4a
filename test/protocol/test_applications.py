"""Frameworks live the first days of a small application: create, change, read back, run twice."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.paths import BUILD, ROOT, TEST
from harness.target import ConnInfo

HERE = TEST / "protocol"
MODULES = HERE / "node" / "node_modules"
# dbt's packages lie with those of the other Python frameworks.
PYTHON = ROOT / ".venv-frameworks" / "bin" / "python"

pytestmark = pytest.mark.timeout(900)


def run(command: list[str], directory: Path, info: ConnInfo, **more: str) -> str:
    # CI=true: no questions, no spinners. The rest keeps tools from reporting their use.
    environment = os.environ | info.environment | {"CI": "true", "DO_NOT_TRACK": "1"} | more
    done = subprocess.run(
        command, cwd=directory, env=environment, capture_output=True, text=True, timeout=800,
        stdin=subprocess.DEVNULL,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize(
    "program",
    [
        "typeorm.mjs",
        "postgraphile.cjs",
    ],
)
def test_node_framework(info: ConnInfo, schema: str, program: str) -> None:
    assert run(["node", program, schema], HERE / "node", info) == "done\n"


@pytest.fixture
def drizzle_project(info: ConnInfo, tmp_path: Path) -> Iterator[Path]:
    """A copy of node/drizzle whose schemas, which have names of their own, go at the end."""
    project = tmp_path / "drizzle"
    shutil.copytree(HERE / "node" / "drizzle", project)
    (project / "node_modules").symlink_to(MODULES)
    yield project
    with info.connect() as connection:
        connection.query("DROP SCHEMA IF EXISTS drizzle_shop, drizzle_shop_history CASCADE")


def test_drizzle(info: ConnInfo, drizzle_project: Path) -> None:
    def call(program: str, *arguments: str, **more: str) -> str:
        return run([str(MODULES / ".bin" / program), *arguments], drizzle_project, info, **more)

    call("drizzle-kit", "generate")
    call("drizzle-kit", "migrate")
    assert call("tsx", "session.ts") == "done\n"
    schema = drizzle_project / "schema.ts"
    text = schema.read_text()
    schema.write_text(text.replace("// later: ", "").replace('"paid"]', '"paid", "sent"]'))
    call("drizzle-kit", "generate")
    call("drizzle-kit", "migrate")
    call("drizzle-kit", "migrate")
    call("drizzle-kit", "pull", DRIZZLE_OUT="./pulled")
    pulled = (drizzle_project / "pulled" / "schema.ts").read_text()
    for part in (
        """enum("state", ['new', 'paid', 'sent'])""", "note: text()", 'name: "orders_customer_customers_id_fk"',
        'onDelete("cascade")', 'check("total_positive"', "generatedAlwaysAsIdentity", 'index("orders_by_customer")',
        'drizzleShop.view("rich"',
    ):
        assert part in pulled, f"{part} is not in\n{pulled}"


def test_dbt(info: ConnInfo, schema: str, tmp_path: Path) -> None:
    if not PYTHON.exists():
        pytest.fail(f"{PYTHON} is missing; run scripts/bootstrap test-full")
    program = HERE / "frameworks" / "dbt_project.py"
    assert run([str(PYTHON), str(program), str(tmp_path), schema], tmp_path, info).endswith("done\n")


def test_liquibase(info: ConnInfo, schema: str, tmp_path: Path) -> None:
    classes = BUILD / "liquibase_life"
    classpath = f"{BUILD / 'jdbc'}/*"
    run(["javac", "-cp", classpath, "-d", str(classes), "LiquibaseLife.java"], HERE / "java", info)
    url = f"jdbc:postgresql://{info.host}:{info.port}/{info.database}"
    command = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{classes}:{classpath}", "LiquibaseLife"]
    done = run([*command, url, info.user, info.password, schema, str(tmp_path)], tmp_path, info)
    assert done.endswith("done\n")
