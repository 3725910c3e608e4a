"""Sequelize, TypeORM, Prisma and Hibernate live the first days of an application over MySQL's protocol.

Each part of a program is a test, and builds on the parts before it.
"""

import shutil

import pytest
from mysql_database import HERE, HOST, USER, new_database
from mysql_java import java_command

NODE = HERE / "node"

pytestmark = pytest.mark.timeout(300)


@pytest.fixture(scope="module")
def sequelize(mysql_port: int) -> dict[str, str]:
    with new_database(mysql_port) as database:
        return database.run_parts("node", NODE / "mysql" / "sequelize.mjs")


@pytest.mark.parametrize("part", ["create", "read", "write", "alter", "migrate", "drop"])
def test_sequelize(sequelize: dict[str, str], part: str) -> None:
    assert sequelize[part] == "ok"


@pytest.fixture(scope="module")
def typeorm(mysql_port: int, target: str) -> dict[str, str]:
    with new_database(mysql_port) as database:
        return database.run_parts("node", NODE / "mysql" / "typeorm.mjs", target)


@pytest.mark.parametrize("part", ["create", "work", "alter", "migrate", "drop"])
def test_typeorm(typeorm: dict[str, str], part: str) -> None:
    assert typeorm[part] == "ok"


@pytest.fixture(scope="module")
def prisma(mysql_port: int, tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    project = tmp_path_factory.mktemp("prisma")
    shutil.copytree(NODE / "prisma" / "mysql", project, dirs_exist_ok=True)
    shutil.copy(NODE / "prisma" / "package.json", project)
    shutil.copy(NODE / "mysql" / "parts.mjs", project)
    (project / "node_modules").symlink_to(NODE / "prisma" / "node_modules")
    with new_database(mysql_port) as database:
        database.load((project / "tables.sql").read_text())
        database.run(project / "node_modules" / ".bin" / "prisma", "generate", directory=project)
        return database.run_parts(NODE / "node_modules" / ".bin" / "tsx", "session.ts", directory=project)


@pytest.mark.parametrize("part", ["create", "read", "write"])
def test_prisma(prisma: dict[str, str], part: str) -> None:
    assert prisma[part] == "ok"


@pytest.fixture(scope="module")
def hibernate(mysql_port: int, target: str) -> dict[str, str]:
    # Hibernate chooses its dialect by what the driver calls the server.
    driver = "mariadb" if target == "mariadb" else "mysql"
    with new_database(mysql_port) as database:
        address = f"jdbc:{driver}://{HOST}:{mysql_port}/{database.name}?user={USER}"
        return database.run_parts(*java_command("MySqlHibernate"), address)


@pytest.mark.parametrize("part", ["work", "validate", "update", "drop"])
def test_hibernate(hibernate: dict[str, str], part: str, target: str) -> None:
    if (part, target) == ("validate", "mariadb"):
        pytest.skip("MariaDB calls a column of JSON a text")
    assert hibernate[part] == "ok"
