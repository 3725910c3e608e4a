"""mysqldump writes a database out, and the command line reads it in: from MariaDB, to MariaDB, and back."""

from collections.abc import Iterator
from decimal import Decimal

import pymysql
import pytest
from harness.mariadb import MariaDbServer
from mysql_database import HERE, Database, new_database

EVERYTHING = ("--routines", "--events", "--triggers")


def fill(database: Database) -> Database:
    database.load((HERE / "mysql_shop.sql").read_text())
    return database


def dump(database: Database, *options: str) -> str:
    return database.run("mysqldump", *database.options, "--default-character-set=utf8mb4", *options, database.name)


def check_copy(copy: Database, original: Database) -> None:
    for table in ("products", "`order`", "sales", "best_sales"):
        rows = f"SELECT * FROM {table} ORDER BY 1"
        assert copy.ask(rows) == original.ask(rows) != []
    assert copy.ask("SELECT with_tax(10)") == [(Decimal("12.00"),)]
    # The numbers go on behind that of a deleted row, and the trigger fires.
    assert copy.ask("CALL place('fig', 3)", "SELECT max(id) FROM `order`") == [(103,)]
    assert copy.ask("SELECT stock FROM products WHERE MATCH (title, story) AGAINST ('lines')") == [(1,)]
    for sql, number in (("CALL place('fig', 2)", 1644), ("DELETE FROM products", 1451)):
        with pytest.raises(pymysql.MySQLError) as caught:
            copy.ask(sql)
        assert caught.value.args[0] == number


@pytest.fixture(scope="module")
def shop(module_db: Database) -> Database:
    return fill(module_db)


@pytest.fixture
def in_mariadb(mariadb: MariaDbServer) -> Iterator[Database]:
    with new_database(mariadb.mysql_port) as database:
        yield database


def test_a_dump_of_mariadb_is_read(in_mariadb: Database, db: Database) -> None:
    db.load(dump(fill(in_mariadb), *EVERYTHING))
    check_copy(db, in_mariadb)


def test_mariadb_reads_a_dump(shop: Database, in_mariadb: Database) -> None:
    # MariaDB 10.11 lacks the default collation of MySQL 8.
    in_mariadb.load(dump(shop, *EVERYTHING).replace("utf8mb4_0900_ai_ci", "utf8mb4_unicode_ci"))
    check_copy(in_mariadb, shop)


@pytest.mark.parametrize(
    "options",
    [(), ("--single-transaction", "--hex-blob", "--complete-insert", "--skip-extended-insert", "--order-by-primary")],
    ids=["locks", "snapshot"],
)
def test_a_dump_is_read_back(shop: Database, db: Database, options: tuple[str, ...]) -> None:
    db.load(dump(shop, *EVERYTHING, *options))
    check_copy(db, shop)


def test_the_dump_of_a_copy_is_the_same(shop: Database, db: Database) -> None:
    script = dump(shop, *EVERYTHING, "--skip-comments")
    db.load(script)
    assert dump(db, *EVERYTHING, "--skip-comments") == script


def test_a_dump_replaces_what_is_there(shop: Database, db: Database) -> None:
    fill(db).ask("DELETE FROM `order`")
    db.load(dump(shop, *EVERYTHING))
    check_copy(db, shop)


def test_a_dump_makes_its_database(db: Database) -> None:
    db.ask("CREATE TABLE t (a INT)", "INSERT INTO t VALUES (1), (2)")
    script = dump(db, "--where=a > 1", "--databases")
    db.ask(f"DROP DATABASE {db.name}")
    db.run("mysql", *db.options, text=script)
    assert db.ask("SELECT a FROM t") == [(2,)]


def test_the_other_programs_of_the_package(shop: Database) -> None:
    assert "best_sales" in shop.run("mysqlshow", *shop.options, shop.name)
    assert "It's on the label" in shop.run("mysqlshow", *shop.options, shop.name, "products")
    assert shop.run("mysqlcheck", *shop.options, "--analyze", shop.name, "products").split()[-1] == "OK"
    said = shop.run("mysqladmin", *shop.options, "ping", "processlist", "variables", "extended-status")
    assert "is alive" in said and "max_allowed_packet" in said and "Threads_connected" in said
