"""Python's drivers for SQL Server: pymssql, python-tds, mssql-python, and pyodbc with two ODBC drivers."""

import contextlib
import datetime as dt
import uuid
from collections.abc import Iterator
from decimal import Decimal

import pyodbc
import pytds
import pytest
from tds_site import Connection, Site, ask

pyodbc.pooling = False
DRIVERS = ["pymssql", "pytds", "freetds", "microsoft", "mssql_python"]
ROW = {
    "flag": True, "tiny": 255, "small": -32768, "big": 2**63 - 1,
    "price": Decimal("-12345678901234567.0123456789"), "cash": Decimal("-922337203.5807"), "single": 0.5,
    "wide": 1e100, "day": dt.date(2024, 2, 29), "clock": dt.time(1, 2, 3),
    "moment": dt.datetime.fromisoformat("2024-02-29 01:02:03.120"),
    "old": dt.datetime.fromisoformat("1753-01-01 01:02:03.007"), "code": "abc", "name": "it's 🍎", "plain": "grüße",
    "story": "ä€" * 50_000, "raw": b"\x00\xff", "picture": bytes(range(256)) * 400,
    "guid": uuid.UUID("00010203-0405-0607-0809-0a0b0c0d0e0f"),
}  # fmt: skip


@pytest.fixture(params=DRIVERS)
def driver(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture
def connection(tds: Site, driver: str) -> Iterator[Connection]:
    with contextlib.closing(tds.connect(driver)) as opened:
        yield opened


def set_autocommit(connection: Connection, driver: str, *, is_on: bool) -> None:
    if driver == "pymssql":
        connection.autocommit(is_on)
    else:
        connection.autocommit = is_on


def test_values_of_each_type_come_back(connection: Connection, driver: str) -> None:
    # python-tds takes bytes for a text.
    values = [pytds.Binary(v) if driver == "pytds" and isinstance(v, bytes) else v for v in ROW.values()]
    names, marks = ", ".join(ROW), ", ".join("?" * len(ROW))
    assert ask(connection, f"INSERT INTO kinds (id, {names}) VALUES (1, {marks})", *values) == [(1,)]
    ask(connection, "INSERT INTO kinds (id) VALUES (2)")
    full, empty = ask(connection, f"SELECT {names} FROM kinds ORDER BY id")
    found = dict(zip(ROW, full, strict=True))
    assert found | {"guid": uuid.UUID(str(found["guid"]))} == ROW
    assert empty == (None,) * len(ROW)


def test_empty_texts_are_not_null(connection: Connection) -> None:
    ask(connection, "INSERT INTO kinds (id, name, story) VALUES (?, ?, ?)", 1, "", "")
    assert ask(connection, "SELECT name, story FROM kinds") == [("", "")]


def test_statements_tell_their_counts(connection: Connection) -> None:
    assert ask(connection, "INSERT INTO items VALUES (1, N'a'), (2, N'b'), (3, N'c')") == [(3,)]
    assert ask(connection, "UPDATE items SET name = ? WHERE id > ?", "x", 1) == [(2,)]
    assert ask(connection, "DELETE FROM items WHERE id = ?", 9) == [(0,)]


def test_a_batch_has_several_results(connection: Connection) -> None:
    cursor = connection.cursor()
    cursor.execute("SELECT 1 AS a; SELECT n FROM numbers ORDER BY n; SELECT id FROM items")
    assert cursor.description[0][0] == "a"
    assert [row[0] for row in cursor.fetchall()] == [1]
    assert cursor.nextset()
    assert [row[0] for row in cursor.fetchall()] == list(range(1, 10001))
    assert cursor.nextset()
    assert list(cursor.fetchall()) == []
    assert not cursor.nextset()


def test_a_transaction_commits_or_rolls_back(tds: Site, connection: Connection, driver: str) -> None:
    set_autocommit(connection, driver, is_on=False)
    ask(connection, "INSERT INTO items VALUES (?, ?)", 1, "gone")
    connection.rollback()
    ask(connection, "INSERT INTO items VALUES (?, ?)", 2, "kept")
    assert tds.admin("SELECT name FROM items") == []
    connection.commit()
    assert tds.admin("SELECT name FROM items") == [("kept",)]
    set_autocommit(connection, driver, is_on=True)
    ask(connection, "DELETE FROM items")
    assert tds.admin("SELECT name FROM items") == []


def test_an_error_has_its_class_and_leaves_the_connection_usable(connection: Connection) -> None:
    ask(connection, "INSERT INTO items VALUES (1, N'a')")
    with pytest.raises(Exception, match=r"(?i)duplicate key") as caught:
        ask(connection, "INSERT INTO items VALUES (?, ?)", 1, "b")
    assert type(caught.value).__name__ == "IntegrityError"
    with pytest.raises(Exception, match="missing") as caught:
        ask(connection, "SELECT * FROM missing")
    assert type(caught.value).__name__ == "ProgrammingError"
    assert ask(connection, "SELECT name FROM items") == [("a",)]


def test_a_wrong_password_and_an_unknown_database_are_told_apart(tds: Site, driver: str) -> None:
    with pytest.raises(Exception, match="Login failed for user 'app'"):
        tds.connect(driver, password="wrong")
    if driver != "pytds":  # It tries again until its time is over.
        with pytest.raises(Exception, match='Cannot open database "nowhere"'):
            tds.connect(driver, database="nowhere")


@pytest.mark.parametrize(
    ("driver", "options", "version"),
    [
        ("pytds", {}, None),
        ("pymssql", {"encryption": "request"}, None),
        ("freetds", {"Encryption": "off"}, None),
        ("freetds", {"Encryption": "require"}, "TLSv1.2"),
        ("microsoft", {"Encrypt": "no"}, None),
        ("microsoft", {"Encrypt": "yes"}, "TLSv1.2"),
        ("microsoft", {"Encrypt": "strict"}, "TLSv1.3"),
    ],
)
def test_the_client_chooses_what_is_encrypted(
    tds: Site, driver: str, options: dict[str, str], version: str | None
) -> None:
    if options.get("Encrypt") == "strict":
        options = options | {"ServerCertificate": tds.certificate()}
    with contextlib.closing(tds.connect(driver, **options)) as connection:
        ((process_id,),) = ask(connection, "SELECT @@SPID")
        assert tds.admin(f"SELECT version FROM pg_stat_ssl WHERE pid = {process_id}") == [(version,)]


@pytest.mark.parametrize("encryption", ["no", "yes", "strict"])
def test_the_port_for_all_protocols_serves_them_too(tds: Site, encryption: str) -> None:
    options = {"Server": f"127.0.0.1,{tds.server.any_port}", "Encrypt": encryption}
    if encryption == "strict":
        options["ServerCertificate"] = tds.certificate()
    with contextlib.closing(tds.connect("microsoft", **options)) as connection:
        assert ask(connection, "SELECT @@TRANCOUNT") == [(0,)]


@pytest.mark.parametrize("driver", ["freetds", "microsoft"])
def test_a_timeout_cancels_the_statement(tds: Site, connection: Connection) -> None:
    connection.timeout = 1
    with pytest.raises(pyodbc.Error, match="HYT00"):
        ask(connection, "SELECT n FROM slow")
    tds.await_count("pg_stat_activity WHERE state = 'active' AND query LIKE '%FROM' || ' slow%'", 0)
    connection.timeout = 0
    assert ask(connection, "SELECT 2") == [(2,)]


@pytest.mark.parametrize("driver", ["pytds", "microsoft"])
def test_a_result_that_nobody_wants_any_more_is_canceled(connection: Connection) -> None:
    cursor = connection.cursor()
    cursor.execute("SELECT n FROM endless")
    assert cursor.fetchone()[0] == 1
    cursor.cancel()
    cursor.close()
    assert ask(connection, "SELECT 2") == [(2,)]


@pytest.mark.parametrize("driver", ["freetds", "microsoft"])
def test_a_client_that_wishes_for_mars_goes_on_without(tds: Site, driver: str) -> None:
    with contextlib.closing(tds.connect(driver, MARS_Connection="yes")) as connection:
        assert ask(connection, "SELECT 1") == [(1,)]


@pytest.mark.parametrize("driver", ["microsoft"])
def test_print_comes_as_a_message(connection: Connection) -> None:
    cursor = connection.execute("PRINT N'grüße'")
    assert cursor.messages[0][1].endswith("grüße")


@pytest.mark.parametrize("driver", ["pytds"])
def test_a_procedure_gives_rows_outputs_and_its_code(tds: Site, connection: Connection) -> None:
    tds.run(
        "CREATE PROCEDURE doubled @twice int OUTPUT, @word nvarchar(max) OUTPUT, @n int AS "
        "BEGIN SELECT @n AS n; SET @twice = 2 * @n; SET @word = N'ä'; RETURN 7; END"
    )
    cursor = connection.cursor()
    cursor.callproc("dbo.doubled", (pytds.output(param_type=int), pytds.output(param_type="nvarchar(max)"), 21))
    assert cursor.fetchall() == [(21,)]
    assert cursor.get_proc_outputs() == [42, "ä"]
    assert cursor.get_proc_return_status() == 7


@pytest.mark.parametrize("driver", ["pymssql", "pytds", "mssql_python"])
def test_a_bulk_load_inserts_its_rows(tds: Site, connection: Connection, driver: str) -> None:
    rows = [(n, f"ä{n}") for n in range(5000)]
    if driver == "pymssql":
        connection.bulk_copy("items", rows)
    elif driver == "pytds":
        columns = [
            pytds.Column("id", type=pytds.tds_types.IntType()),
            pytds.Column("name", type=pytds.tds_types.NVarCharType(20)),
        ]
        connection.cursor().copy_to(table_or_view="items", columns=columns, data=rows)
    else:
        connection.cursor().bulkcopy("items", rows)
    assert tds.admin("SELECT count(*), max(name) FROM items") == [(5000, "ä999")]


@pytest.fixture(scope="module")
def _shelves(tds_site: Site) -> None:
    tds_site.run(
        "CREATE TABLE shelves (room int, place int, label nvarchar(9) DEFAULT N'x', load decimal(5,2) NOT NULL, "
        "CONSTRAINT shelf_key PRIMARY KEY (place, room))",
        "CREATE TABLE books (id int IDENTITY PRIMARY KEY, room int, place int, CONSTRAINT stands_on "
        "FOREIGN KEY (place, room) REFERENCES shelves (place, room) ON DELETE CASCADE)",
    )


@pytest.mark.usefixtures("_shelves")
@pytest.mark.parametrize("driver", ["freetds", "microsoft"])
def test_odbc_finds_tables_columns_and_keys(connection: Connection) -> None:
    cursor = connection.cursor()
    assert [tuple(row[:4]) for row in cursor.tables("shel%")] == [("helios", "dbo", "shelves", "TABLE")]
    assert [row.table_name for row in cursor.tables("%s", tableType="VIEW") if row[2][0] == "n"] == ["numbers"]
    assert [
        (c.column_name, c.data_type, c.column_size, c.decimal_digits, c.nullable) for c in cursor.columns("shelves")
    ] == [
        ("room", pyodbc.SQL_INTEGER, 10, 0, 0),
        ("place", pyodbc.SQL_INTEGER, 10, 0, 0),
        ("label", pyodbc.SQL_WVARCHAR, 9, None, 1),
        ("load", pyodbc.SQL_DECIMAL, 5, 2, 0),
    ]
    assert [tuple(row[3:]) for row in cursor.primaryKeys("shelves")] == [
        ("place", 1, "shelf_key"),
        ("room", 2, "shelf_key"),
    ]
    assert [(k.fkcolumn_name, k.key_seq, k.delete_rule, k.fk_name) for k in cursor.foreignKeys("shelves")] == [
        ("place", 1, 0, "stands_on"),
        ("room", 2, 0, "stands_on"),
    ]
    assert [row.column_name for row in cursor.statistics("shelves", unique=True)] == ["place", "room"]
    # With Microsoft's driver, pyodbc's rowIdColumns does not send the name of the table.
    assert [row.COLUMN_NAME for row in connection.execute("EXEC sp_special_columns_100 'books'")] == ["id"]
    assert [row.type_name for row in cursor.getTypeInfo(pyodbc.SQL_TYPE_TIMESTAMP)][:2] == ["datetime2", "datetime"]


@pytest.mark.parametrize("driver", ["pytds"])
def test_types_that_tsql_lacks_come_as_text(tds: Site, connection: Connection) -> None:
    tds.admin("CREATE VIEW foreign_kinds AS SELECT ARRAY[1, 2] a, '{}'::jsonb j, interval '1 day' i, 1.50 n")
    assert ask(connection, "SELECT * FROM foreign_kinds") == [("{1,2}", "{}", "1 day", Decimal("1.50"))]


@pytest.mark.parametrize("driver", ["pytds"])
def test_a_value_that_the_wire_cannot_carry_is_an_error(tds: Site, connection: Connection) -> None:
    tds.admin("INSERT INTO kinds (id, day, price) VALUES (1, 'infinity', 'NaN')")
    for column in ("day", "price"):
        with pytest.raises(pytds.Error):
            ask(connection, f"SELECT {column} FROM kinds")
    assert ask(connection, "SELECT id FROM kinds") == [(1,)]
