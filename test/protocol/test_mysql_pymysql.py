"""PyMySQL, which speaks MySQL's protocol in Python: logins, texts, types, errors, several results."""

import datetime as dt
from collections.abc import Iterator
from decimal import Decimal

import pymysql
import pytest
from harness.helios import HeliosServer
from pymysql.constants import CLIENT, SERVER_STATUS


def connect(server: HeliosServer, **options: object) -> pymysql.Connection:
    wanted = {"user": "helios", "database": "shop"} | options
    return pymysql.connect(host="127.0.0.1", port=server.mysql_port, **wanted)


def ask(connection: pymysql.Connection, sql: str, arguments: object = None) -> tuple:
    with connection.cursor() as cursor:
        cursor.execute(sql, arguments)
        return cursor.fetchall()


@pytest.fixture
def shop(mysql: HeliosServer) -> Iterator[pymysql.Connection]:
    with connect(mysql) as connection:
        yield connection


def test_rows_and_arguments(shop: pymysql.Connection) -> None:
    assert shop.get_server_info().startswith("8.0.")
    assert ask(shop, "SELECT id, name, price FROM items ORDER BY id") == (
        (1, "apple", Decimal("0.50")), (2, "pear", Decimal("0.75")), (3, "grüße", None),
    )  # fmt: skip
    assert ask(shop, "SELECT name FROM items WHERE id = %s AND name = %s", (3, "grüße")) == (("grüße",),)


def test_kinds_of_values(shop: pymysql.Connection) -> None:
    [row] = ask(shop, "SELECT * FROM kinds")
    assert row[:5] == (1, -2, 2**63 - 1, 0.5, 1e20)
    assert row[5:8] == (
        dt.date(2024, 2, 29),
        dt.datetime.fromisoformat("2024-02-29 01:02:03"),
        dt.datetime.fromisoformat("2024-02-29 01:02:03.000004"),
    )
    assert row[8:10] == (dt.timedelta(hours=1, minutes=2, seconds=3), b"\x00\xff")
    assert row[10:] == ('{"a": [1, null]}', "00000000-0000-0000-0000-000000000001")


def test_the_connection_has_the_id_of_its_session(mysql: HeliosServer, shop: pymysql.Connection) -> None:
    assert ask(shop, "SELECT connection_id()") == ((shop.thread_id(),),)
    with mysql.info.connect() as other:
        [found] = other.query(f"SELECT usename FROM pg_stat_activity WHERE pid = {shop.thread_id()}")
        assert found.text_rows() == [("helios",)]


def test_transactions_follow_autocommit(mysql: HeliosServer, shop: pymysql.Connection) -> None:
    # PyMySQL turns autocommit off.
    assert not shop.server_status & SERVER_STATUS.SERVER_STATUS_AUTOCOMMIT
    with shop.cursor() as cursor:
        assert cursor.execute("INSERT INTO items VALUES (10, 'plum', 1), (11, 'fig', 2)") == 2
        assert shop.server_status & SERVER_STATUS.SERVER_STATUS_IN_TRANS
        # An error undoes its statement alone.
        with pytest.raises(pymysql.err.IntegrityError):
            cursor.execute("INSERT INTO items VALUES (12, 'kiwi', 1), (10, 'again', 1)")
    with connect(mysql) as other:
        assert ask(other, "SELECT count(*) FROM items WHERE id >= 10") == ((0,),)
        shop.commit()
        other.rollback()
        assert ask(other, "SELECT id FROM items WHERE id >= 10 ORDER BY id") == ((10,), (11,))
    with shop.cursor() as cursor:
        # What an UPDATE leaves as it is does not count, unless the client asks for that.
        assert cursor.execute("UPDATE items SET price = 1 WHERE id >= 10") == 1
        assert cursor.execute("DELETE FROM items WHERE id >= 10") == 2
    shop.autocommit(True)
    with connect(mysql) as other:
        assert ask(other, "SELECT count(*) FROM items") == ((3,),)


@pytest.mark.parametrize(
    ("sql", "kind", "number", "text"),
    [
        ("SELECT nothing FROM items", pymysql.err.OperationalError, 1054, "Unknown column 'nothing' in 'field list'"),
        ("SELECT 1 FROM nothing", pymysql.err.ProgrammingError, 1146, "Table 'shop.nothing' doesn't exist"),
        ("SELEC 1", pymysql.err.ProgrammingError, 1064, "near 'SELEC 1' at line 1"),
        ("INSERT INTO items VALUES (1, 'x', 0)", pymysql.err.IntegrityError, 1062,
         "Duplicate entry '1' for key 'items.PRIMARY'"),
        ("INSERT INTO items VALUES (9, NULL, 0)", pymysql.err.IntegrityError, 1048, "Column 'name' cannot be null"),
        ("", pymysql.err.OperationalError, 1065, "Query was empty"),
        ("USE nowhere", pymysql.err.OperationalError, 1049, "Unknown database 'nowhere'"),
        ("SELECT 1; SELECT 2", pymysql.err.ProgrammingError, 1064, "SELECT 2"),
    ],
)  # fmt: skip
def test_errors(shop: pymysql.Connection, sql: str, kind: type, number: int, text: str) -> None:
    with pytest.raises(kind) as caught:
        ask(shop, sql)
    assert caught.value.args[0] == number
    assert text in caught.value.args[1]
    assert ask(shop, "SELECT 1") == ((1,),)


def test_several_statements(mysql: HeliosServer) -> None:
    with connect(mysql, client_flag=CLIENT.MULTI_STATEMENTS) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT 1; SELECT 2 FROM items; SELECT nothing")
        assert cursor.fetchall() == ((1,),)
        assert cursor.nextset()
        assert cursor.fetchall() == ((2,), (2,), (2,))
        with pytest.raises(pymysql.err.OperationalError):
            cursor.nextset()


def test_rows_may_be_read_as_they_come(mysql: HeliosServer) -> None:
    with connect(mysql, cursorclass=pymysql.cursors.SSCursor) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT a.id FROM items a, items b, items c")
        assert len(list(cursor)) == 27


def test_long_texts_go_in_parts(shop: pymysql.Connection) -> None:
    # Longer than a packet of 16 MB, both ways.
    text = "x" * 20_000_000
    assert ask(shop, "SELECT %s", text) == ((text,),)


def test_databases_and_reset(mysql: HeliosServer) -> None:
    with connect(mysql, database=None) as connection:
        assert ask(connection, "SELECT database()") == ((None,),)
        with pytest.raises(pymysql.err.OperationalError) as caught:
            ask(connection, "SELECT 1 FROM items")
        assert caught.value.args == (1046, "No database selected")
        connection.select_db("shop")
        assert ask(connection, "SELECT count(*) FROM items") == ((3,),)
        connection.ping()


def test_other_character_sets(mysql: HeliosServer) -> None:
    with connect(mysql, charset="latin1") as connection:
        assert ask(connection, "SELECT name FROM items WHERE name = 'grüße'") == (("grüße",),)


def test_a_statement_can_be_killed(mysql: HeliosServer, shop: pymysql.Connection) -> None:
    with connect(mysql) as victim:
        shop.kill(victim.thread_id())
        with pytest.raises(pymysql.err.MySQLError):
            ask(victim, "SELECT 1")


# --- passwords


@pytest.fixture(scope="module")
def guarded(target: str) -> Iterator[HeliosServer]:
    if target != "helios":
        pytest.skip("only HeliosDB speaks both protocols")
    server = HeliosServer(auth="scram", options=["--mysql-port", "0"])
    try:
        server.start()
        with server.info.connect() as connection:
            connection.query("CREATE ROLE tls LOGIN PASSWORD 'secret'")
            connection.query("CREATE ROLE plain LOGIN PASSWORD 'secret'")
            connection.query("SET mysql_native_passwords = on")
            connection.query("CREATE ROLE old LOGIN PASSWORD 'secret'")
        yield server
    finally:
        server.close()


@pytest.mark.parametrize(("user", "options"), [("tls", {"ssl": {"check_hostname": False}}), ("plain", {}), ("old", {})])
def test_passwords(guarded: HeliosServer, user: str, options: dict) -> None:
    # The second login proves the password by a hash.
    for _ in range(2):
        with connect(guarded, user=user, password="secret", database=None, **options) as connection:
            assert ask(connection, "SELECT current_user()")[0][0].startswith(user)


@pytest.mark.parametrize(
    ("options", "version"), [({"ssl": {"check_hostname": False}}, "TLSv1.3"), ({"ssl_disabled": True}, "")]
)
def test_status_tells_the_version_of_tls(guarded: HeliosServer, options: dict, version: str) -> None:
    with connect(guarded, user="old", password="secret", database=None, **options) as connection:
        assert ask(connection, "SHOW STATUS LIKE 'Ssl_version'")[0][1] == version


@pytest.mark.parametrize("user", ["tls", "nobody"])
def test_wrong_passwords(guarded: HeliosServer, user: str) -> None:
    for password, has_one in (("wrong", "YES"), ("", "NO")):
        with pytest.raises(pymysql.err.OperationalError) as caught:
            connect(guarded, user=user, password=password, database=None)
        assert caught.value.args == (
            1045, f"Access denied for user '{user}'@'127.0.0.1' (using password: {has_one})",
        )  # fmt: skip
