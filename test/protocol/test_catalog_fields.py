"""What other dialects declare survives a restart and pg_dump, and names are never read as SQL."""

import contextlib
from collections.abc import Callable, Iterator

import pytest
from harness.helios import HeliosServer
from harness.programs import run_program, run_script
from harness.protocols import ALL_PORTS, Answer, RefusedError, databricks, mysql, postgres, snowflake, sql_server

LONG = "orders_" * 10
ODD = "it's $$ ; -- $1"


@contextlib.contextmanager
def new_server() -> Iterator[HeliosServer]:
    with contextlib.closing(HeliosServer(options=ALL_PORTS)) as server:
        server.start()
        yield server


@pytest.fixture(scope="module", params=["restart", "dump"])
def reopened(request: pytest.FixtureRequest, target: str) -> Iterator[HeliosServer]:
    if target != "helios":
        pytest.skip("only HeliosDB speaks all protocols")
    with new_server() as server:
        mysql(server, "CREATE TABLE a (x VARCHAR(9), days SET('mo', 'tu'), KEY `b.c` (x(3))) COLLATE utf8mb4_bin")
        mysql(server, "CREATE TABLE `a.b` (x INT, UNIQUE KEY c (x), CONSTRAINT few CHECK (x < 5) NOT ENFORCED)")
        mysql(server, "INSERT INTO `a.b` VALUES (7)")
        mysql(server, "CREATE DATABASE exact COLLATE utf8mb4_bin")
        for end in ("old", "new"):
            sql_server(server, f"CREATE TABLE {LONG}{end} (word varchar(3) CONSTRAINT {end}_word DEFAULT '{end}')")
            sql_server(server, f"CREATE INDEX by_word ON {LONG}{end} (word) INSERT {LONG}{end} DEFAULT VALUES")
        sql_server(server, f"CREATE VIEW words AS SELECT o.word + n.word AS w FROM {LONG}old o, {LONG}new n")
        if request.param == "restart":
            server.stop()
            server.start()
            yield server
        else:
            with new_server() as restored:
                run_script(restored.info, "SET long_names = on;\n" + run_program(server.info, "pg_dump"))
                yield restored


def test_keys_keep_names_and_prefixes(reopened: HeliosServer) -> None:
    keys = "SELECT INDEX_NAME, SUB_PART FROM information_schema.STATISTICS ORDER BY TABLE_NAME"
    assert mysql(reopened, keys)[1] == [("b.c", 3), ("c", None), ("by_word", None), ("by_word", None)]


def test_a_table_keeps_its_collation_and_a_set_its_members(reopened: HeliosServer) -> None:
    mysql(reopened, "ALTER TABLE a ADD y VARCHAR(9)")
    mysql(reopened, "INSERT INTO a (y, days) VALUES ('y', 'tu,mo')")
    assert mysql(reopened, "SELECT y = 'Y', days FROM a")[1] == [(0, "mo,tu")]


def test_a_database_keeps_its_collation(reopened: HeliosServer) -> None:
    mysql(reopened, "CREATE TABLE exact.words (word VARCHAR(9))")
    mysql(reopened, "INSERT INTO exact.words VALUES ('y')")
    assert mysql(reopened, "SELECT word = 'Y' FROM exact.words")[1] == [(0,)]


def test_a_check_stays_disabled(reopened: HeliosServer) -> None:
    postgres(reopened, 'INSERT INTO "a.b" VALUES (8)')
    with pytest.raises(RefusedError, match="3819"):
        mysql(reopened, "ALTER TABLE `a.b` ALTER CHECK few ENFORCED")
    mysql(reopened, "DELETE FROM `a.b`")
    mysql(reopened, "ALTER TABLE `a.b` ALTER CHECK few ENFORCED")
    with pytest.raises(RefusedError, match="23514"):
        postgres(reopened, 'INSERT INTO "a.b" VALUES (8)')


def test_long_names_stay_apart(reopened: HeliosServer) -> None:
    assert sql_server(reopened, "SELECT * FROM words")[1] == [("oldnew",)]
    assert postgres(reopened, f"SELECT * FROM {LONG}old, {LONG}new")[1] == [("old", "new")]
    defaults = f"SELECT name FROM sys.default_constraints WHERE parent_object_id = OBJECT_ID('{LONG}new')"
    assert sql_server(reopened, defaults)[1] == [("new_word",)]


def test_a_disabled_check_is_not_inherited(all_ports: HeliosServer) -> None:
    mysql(all_ports, "CREATE TABLE lax (n INT, CHECK (n > 0) NOT ENFORCED)")
    for statement in (
        "CREATE TABLE other () INHERITS (lax)",
        "CREATE TABLE other (n int); ALTER TABLE lax INHERIT other",
        "CREATE TABLE other (n int) PARTITION BY LIST (n); ALTER TABLE other ATTACH PARTITION lax DEFAULT",
    ):
        with pytest.raises(RefusedError, match="0A000"):
            postgres(all_ports, statement)


def test_a_relation_is_found_by_its_row_type(all_ports: HeliosServer) -> None:
    postgres(all_ports, "CREATE TYPE pair AS (a int, b int); CREATE TABLE pairs (p pair)")
    find = "SELECT relname FROM pg_class WHERE reltype = '{}'::regtype::oid"
    for name in ("pair", "pairs", "pg_class"):
        assert postgres(all_ports, find.format(name))[1] == [(name,)]
    assert postgres(all_ports, find.format("pairs[]"))[1] == []


def test_postgresql_cuts_its_own_names(all_ports: HeliosServer) -> None:
    postgres(all_ports, f"CREATE TABLE {LONG} AS SELECT 1")
    assert postgres(all_ports, f"TABLE {LONG[:63]} UNION TABLE {LONG}other")[1] == [(1,)]


@pytest.mark.parametrize(("ask", "quote"), [(mysql, "`"), (snowflake, '"'), (databricks, "`")])
def test_a_name_is_no_sql(all_ports: HeliosServer, ask: Callable[[HeliosServer, str], Answer], quote: str) -> None:
    name = quote + ODD + quote
    ask(all_ports, f"CREATE TABLE {name} ({name} INT PRIMARY KEY)")
    assert ODD in ask(all_ports, f"SHOW COLUMNS IN {name}")[1][0]
    ask(all_ports, f"ALTER TABLE {name} DROP PRIMARY KEY")
    ask(all_ports, f"DROP TABLE {name}")
