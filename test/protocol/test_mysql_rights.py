"""What GRANT gives to MySQL's users, and with whose rights stored programs run."""

from collections.abc import Iterator

import pymysql
import pytest
from mysql_database import Database, Rows, ask, new_database

DENIED = {1044, 1142, 1227, 1370}


@pytest.fixture
def shop(db: Database, target: str) -> Iterator[Database]:
    if target == "mariadb":
        pytest.skip("the test's MariaDB asks for no rights")
    db.ask(
        "CREATE TABLE parent (id INT PRIMARY KEY)",
        "CREATE TABLE child (id SERIAL, parent INT, FOREIGN KEY (parent) REFERENCES parent (id))",
        "INSERT INTO parent VALUES (1)",
        "CREATE USER reader, writer",
    )
    yield db
    db.ask(f"DROP DATABASE {db.name}", "DROP USER reader, writer")


def ask_as(db: Database, user: str, *statements: str) -> Rows:
    with db.connect(user=user) as connection:
        return [ask(connection, sql) for sql in statements][-1]


def error_as(db: Database, user: str, *statements: str) -> int:
    with pytest.raises(pymysql.MySQLError) as caught:
        ask_as(db, user, *statements)
    return caught.value.args[0]


def test_select_on_a_database_goes_for_later_tables_and_for_nothing_else(shop: Database) -> None:
    assert error_as(shop, "reader", "SELECT * FROM parent") in DENIED | {1146, 1046}
    shop.ask(f"GRANT SELECT ON {shop.name}.* TO reader", f"GRANT ALL ON {shop.name}.* TO writer")
    ask_as(shop, "writer", "CREATE TABLE later (a INT)", "INSERT INTO later VALUES (7)")
    assert ask_as(shop, "reader", "SELECT * FROM later, parent") == [(7, 1)]
    for sql in ("DELETE FROM later", "DROP TABLE later", "CREATE TABLE own (a INT)", "TRUNCATE later"):
        assert error_as(shop, "reader", sql) in DENIED


def test_all_on_a_database_changes_its_tables_until_it_is_revoked(shop: Database) -> None:
    shop.ask(f"GRANT ALL ON {shop.name}.* TO writer")
    ask_as(shop, "writer", "ALTER TABLE parent ADD note TEXT", "CREATE TABLE own (a INT)")
    with new_database(shop.port) as other:
        other.ask("CREATE TABLE secret (a INT)")
        assert error_as(shop, "writer", f"SELECT * FROM {other.name}.secret") in DENIED
    shop.ask(f"REVOKE ALL ON {shop.name}.* FROM writer")
    assert error_as(shop, "writer", f"SELECT * FROM {shop.name}.own") in DENIED


def test_only_owners_pass_foreign_keys_by(shop: Database) -> None:
    shop.ask(f"GRANT SELECT, INSERT ON {shop.name}.* TO reader", f"GRANT ALL ON {shop.name}.* TO writer")
    orphan = ("SET foreign_key_checks = 0", "INSERT INTO child (parent) VALUES (9)")
    assert error_as(shop, "reader", *orphan) == 1452
    assert ask_as(shop, "writer", *orphan, "SELECT parent FROM child") == [(9,)]


def test_a_procedure_runs_with_the_rights_of_its_definer(shop: Database) -> None:
    shop.ask(
        "CREATE PROCEDURE lends() SELECT * FROM parent",
        "CREATE PROCEDURE asks() SQL SECURITY INVOKER SELECT * FROM parent",
        "CREATE DEFINER = writer PROCEDURE lacks() SELECT * FROM parent",
        "GRANT SELECT ON child TO reader, writer",
    )
    assert error_as(shop, "reader", "CALL lends()") in DENIED
    shop.ask(f"GRANT EXECUTE ON {shop.name}.* TO reader")
    assert ask_as(shop, "reader", "CALL lends()") == [(1,)]
    assert error_as(shop, "reader", "CALL asks()") in DENIED
    assert error_as(shop, "reader", "CALL lacks()") in DENIED


def test_nobody_takes_the_rights_of_another(shop: Database) -> None:
    shop.ask(f"GRANT ALL ON {shop.name}.* TO writer")
    for sql in (
        "CREATE DEFINER = helios PROCEDURE climbs() SELECT 1",
        "CREATE DEFINER = helios VIEW climbs AS SELECT 1",
        "GRANT ALL ON *.* TO writer",
        "GRANT SELECT ON *.* TO writer",
        "GRANT ALL ON public.* TO writer",
    ):
        assert error_as(shop, "writer", sql) in DENIED
    assert shop.ask("SHOW PROCEDURE STATUS LIKE 'climbs'") == []


def test_a_trigger_writes_where_its_user_may_not(shop: Database) -> None:
    shop.ask(
        "CREATE TRIGGER follows_parent AFTER INSERT ON parent FOR EACH ROW INSERT INTO child (parent) VALUES (NEW.id)",
        "GRANT INSERT ON parent TO reader",
    )
    ask_as(shop, "reader", "INSERT INTO parent VALUES (2)")
    assert shop.ask("SELECT parent FROM child") == [(2,)]
    assert error_as(shop, "reader", "SELECT * FROM child") in DENIED


def test_a_caller_gets_no_statement_into_a_definers_procedure(shop: Database) -> None:
    shop.ask("CREATE PROCEDURE loads() SET foreign_key_checks = 1", f"GRANT EXECUTE ON {shop.name}.* TO reader")
    shop.ask(f"GRANT CREATE ON {shop.name}.* TO reader", "CREATE PROCEDURE makes() CREATE TABLE late (id INT KEY)")
    waits = "CREATE TABLE own (id INT, FOREIGN KEY (id) REFERENCES late (id))"
    ask_as(shop, "reader", "SET foreign_key_checks = 0", waits, "CALL makes()", "CALL loads()")
    assert "FOREIGN KEY" not in str(shop.ask("SHOW CREATE TABLE own"))


def test_a_view_waits_for_its_table_whatever_its_text_holds(shop: Database) -> None:
    text = ";\n,\x1eDELETE FROM parent\x1e,;\n"
    shop.ask("CREATE TABLE t (a INT)", f"CREATE VIEW v AS SELECT a, '{text}' AS b FROM t")
    again = ("DROP TABLE t", "CREATE TABLE t (a INT)", "INSERT INTO t VALUES (3)")
    shop.ask("SET foreign_key_checks = 0", *again, "SET foreign_key_checks = 1")
    assert shop.ask("SELECT * FROM v, parent") == [(3, text, 1)]
