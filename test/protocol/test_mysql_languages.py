"""Drivers of PHP, Node, Go and Java run programs of their own. Each part of a program is a test."""

from collections.abc import Callable
from pathlib import Path

import pytest
from harness.paths import BUILD
from mysql_database import HERE, HOST, USER, Database, make_tables, new_database
from mysql_java import java_command

pytestmark = pytest.mark.timeout(300)


def run_parts(port: int, command: Callable[[Database], list[str | Path]]) -> dict[str, str]:
    with new_database(port) as database:
        make_tables(database)
        return database.run_parts(*command(database))


@pytest.fixture(scope="module")
def php(mysql_port: int) -> dict[str, str]:
    return run_parts(mysql_port, lambda _: ["php", HERE / "php" / "drivers.php"])


@pytest.mark.parametrize(
    "part",
    [
        "pdo_texts", "pdo_binary", "pdo_transactions", "mysqli_types", "mysqli_columns", "mysqli_counts_and_warnings",
        "mysqli_several_results", "mysqli_change_of_user",
    ],
)  # fmt: skip
def test_php(php: dict[str, str], part: str) -> None:
    assert php[part] == "ok"


@pytest.fixture(scope="module")
def mysql2(mysql_port: int) -> dict[str, str]:
    return run_parts(mysql_port, lambda _: ["node", HERE / "node" / "mysql" / "mysql2.mjs"])


@pytest.mark.parametrize("part", ["texts", "binary", "json", "upserts", "nested_tables", "errors", "streams", "pool"])
def test_mysql2(mysql2: dict[str, str], part: str) -> None:
    assert mysql2[part] == "ok"


@pytest.fixture(scope="module")
def go(mysql_port: int) -> dict[str, str]:
    program = BUILD / "go_mysql_session"
    Database(mysql_port, "").run("go", "build", "-o", program, "./mysql", directory=HERE / "go")
    return run_parts(mysql_port, lambda _: [program])


@pytest.mark.parametrize(
    "part", ["texts", "binary", "unsigned", "columns", "transactions", "long_values", "several_results"]
)
def test_go(go: dict[str, str], part: str) -> None:
    assert go[part] == "ok"


JDBC_DRIVERS = {
    "mariadb_texts": ("mariadb", ""),
    "mariadb_binary": ("mariadb", "useServerPrepStmts=true&useCompression=true"),
    "mysql_by_show": ("mysql", "useInformationSchema=false&rewriteBatchedStatements=true"),
    "mysql_by_information_schema": ("mysql", "useInformationSchema=true&useServerPrepStmts=true"),
}


@pytest.fixture(scope="module", params=JDBC_DRIVERS)
def jdbc(request: pytest.FixtureRequest, mysql_port: int, target: str) -> dict[str, str]:
    driver, options = JDBC_DRIVERS[request.param]
    if (driver, target) == ("mysql", "mariadb"):
        pytest.skip("MySQL's driver takes MariaDB for MySQL 5.5")
    return run_parts(
        mysql_port,
        lambda database: [
            *java_command("MySqlJdbc"),
            f"jdbc:{driver}://{HOST}:{mysql_port}/{database.name}?user={USER}&{options}",
        ],
    )


@pytest.mark.parametrize("part", ["types", "batches", "savepoints", "updatable_rows", "procedures", "tables", "keys"])
def test_jdbc(jdbc: dict[str, str], part: str) -> None:
    assert jdbc[part] == "ok"
