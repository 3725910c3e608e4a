"""mysqlclient, which speaks through MariaDB's C library."""

import datetime as dt
from collections.abc import Iterator
from decimal import Decimal

import MySQLdb
import MySQLdb.cursors
import pytest
from mysql_database import HOST, USER, Database, ask, make_tables

ROW = {
    "flag": 1, "tiny": 255, "medium": -(2**23), "big": -(2**63), "huge": 2**63 - 1,
    "price": Decimal("12345678901234567890.0123456789"), "single": 0.5, "wide": 1e100, "bits": b"\x0a\x01",
    "day": dt.date(2024, 2, 29), "moment": dt.datetime.fromisoformat("2024-02-29 01:02:03.000004"),
    "stamp": dt.datetime.fromisoformat("2024-02-29 01:02:03.5"), "span": dt.timedelta(hours=100, seconds=3),
    "yr": 2024, "code": "ab", "name": "it's \\ \"🍎\"", "story": "", "raw": b"\0\xff'", "picture": None,
    "state": "paid", "tags": "a,c", "doc": '{"a": [1, null]}',
}  # fmt: skip


@pytest.fixture
def connection(db: Database) -> Iterator[MySQLdb.Connection]:
    make_tables(db)
    with MySQLdb.connect(host=HOST, port=db.port, user=USER, database=db.name, charset="utf8mb4") as opened:
        yield opened


def test_values_come_back_as_they_went(connection: MySQLdb.Connection) -> None:
    with connection.cursor(MySQLdb.cursors.DictCursor) as cursor:
        cursor.execute(f"INSERT INTO kinds ({', '.join(ROW)}) VALUES %s", [tuple(ROW.values())])
        cursor.execute("SELECT * FROM kinds")
        assert cursor.fetchall() == ({"id": 1} | ROW,)


def test_many_rows_are_written_and_streamed(connection: MySQLdb.Connection) -> None:
    with connection.cursor(MySQLdb.cursors.SSCursor) as cursor:
        rows = [(f"item {number}", number) for number in range(5000)]
        assert cursor.executemany("INSERT INTO items (name, stock) VALUES (%s, %s)", rows) == 5000
        cursor.execute("SELECT name, stock FROM items ORDER BY id")
        assert list(cursor) == rows
    connection.rollback()
    assert ask(connection, "SELECT count(*) FROM items") == [(0,)]


def test_errors_have_their_classes(connection: MySQLdb.Connection) -> None:
    for sql, kind, number in (
        ("INSERT INTO orders (item) VALUES (1)", MySQLdb.IntegrityError, 1452),
        ("INSERT INTO kinds (tiny) VALUES (256)", MySQLdb.DataError, 1264),
        ("INSERT INTO kinds (state) VALUES ('lost')", MySQLdb.DataError, 1265),
        ("INSERT INTO kinds (day) VALUES ('2023-02-29')", MySQLdb.OperationalError, 1292),
        ("CREATE TABLE items (a INT)", MySQLdb.OperationalError, 1050),
        ("SELECT * FROM nowhere", MySQLdb.ProgrammingError, 1146),
    ):
        with pytest.raises(kind) as caught:
            ask(connection, sql)
        assert caught.value.args[0] == number


def test_a_procedure_is_called(connection: MySQLdb.Connection) -> None:
    ask(connection, "CREATE PROCEDURE twice(INOUT n INT) BEGIN SELECT n; SET n = n * 2; END")
    with connection.cursor() as cursor:
        cursor.callproc("twice", (21,))
        assert cursor.fetchall() == ((21,),)
    assert ask(connection, "SELECT @_twice_0") == [(42,)]
