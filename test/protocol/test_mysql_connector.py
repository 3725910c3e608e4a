"""MySQL's own driver for Python: prepared statements, compression, files.

Its C library is left out, since it needs a newer OpenSSL than Debian 12 has loaded by then.
"""

import datetime as dt
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import mysql.connector
import pytest
from harness.helios import HeliosServer
from mysql.connector.abstracts import MySQLConnectionAbstract


def connect(server: HeliosServer, **options: object) -> MySQLConnectionAbstract:
    wanted = {"user": "helios", "database": "shop", "use_pure": True} | options
    return mysql.connector.connect(host="127.0.0.1", port=server.mysql_port, **wanted)


@pytest.fixture
def shop(mysql: HeliosServer) -> Iterator[MySQLConnectionAbstract]:
    with connect(mysql) as connection:
        yield connection


def prepared(connection: MySQLConnectionAbstract, sql: str, *arguments: object) -> list[tuple]:
    with connection.cursor(prepared=True) as cursor:
        cursor.execute(sql, arguments)
        return cursor.fetchall() if cursor.with_rows else []


def test_prepared_statements(shop: MySQLConnectionAbstract) -> None:
    assert prepared(shop, "SELECT id, price FROM items WHERE name = %s", "pear") == [(2, Decimal("0.75"))]
    with shop.cursor(prepared=True) as cursor:
        for number, name in ((1, "apple"), (3, "grüße"), (4, None)):
            cursor.execute("SELECT name FROM items WHERE id = %s", (number,))
            assert cursor.fetchall() == ([] if name is None else [(name,)])
    # A number may come as a text, and a text that is none equals no number.
    assert prepared(shop, "SELECT name FROM items WHERE id = %s", "2") == [("pear",)]
    assert prepared(shop, "SELECT name FROM items WHERE id = %s", "x") == []


def test_prepared_writes(shop: MySQLConnectionAbstract) -> None:
    with shop.cursor(prepared=True) as cursor:
        cursor.execute("INSERT INTO items VALUES (%s, %s, %s)", (20, "lime", Decimal("1.25")))
        assert cursor.rowcount == 1
    assert prepared(shop, "SELECT price FROM items WHERE id = %s", 20) == [(Decimal("1.25"),)]
    shop.rollback()
    assert prepared(shop, "SELECT price FROM items WHERE id = %s", 20) == []


def test_kinds_of_values_in_binary(shop: MySQLConnectionAbstract) -> None:
    [row] = prepared(shop, "SELECT b, i2, i8, f4, f8, d, ts, ts6, t FROM kinds")
    assert row == (
        1, -2, 2**63 - 1, 0.5, 1e20, dt.date(2024, 2, 29), dt.datetime.fromisoformat("2024-02-29 01:02:03"),
        dt.datetime.fromisoformat("2024-02-29 01:02:03.000004"), dt.timedelta(hours=1, minutes=2, seconds=3),
    )  # fmt: skip


def test_errors_name_their_state(shop: MySQLConnectionAbstract) -> None:
    with pytest.raises(mysql.connector.Error) as caught:
        prepared(shop, "SELECT 1 FROM nowhere")
    assert (caught.value.errno, caught.value.sqlstate) == (1146, "42S02")
    shop.cmd_reset_connection()
    assert prepared(shop, "SELECT database()") == [("shop",)]


def test_compressed_connections(mysql: HeliosServer) -> None:
    with connect(mysql, compress=True) as connection, connection.cursor() as cursor:
        text = "long " * 100_000
        cursor.execute("SELECT %s", (text,))
        assert cursor.fetchall() == [(text,)]


def test_load_data_local(mysql: HeliosServer, tmp_path: Path) -> None:
    file = tmp_path / "items.tsv"
    file.write_text("30\tplum\t1.5\n31\tfig\t\\N\n")
    with connect(mysql, allow_local_infile=True) as connection, connection.cursor() as cursor:
        cursor.execute(f"LOAD DATA LOCAL INFILE '{file}' INTO TABLE items")
        assert cursor.rowcount == 2
        cursor.execute("SELECT name, price FROM items WHERE id >= 30 ORDER BY id")
        assert cursor.fetchall() == [("plum", Decimal("1.50")), ("fig", None)]
        connection.rollback()
