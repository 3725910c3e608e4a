"""databricks-sql-connector over Thrift."""

import concurrent.futures
import datetime as dt
import decimal
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from databricks import sql
from databricks.sql import exc
from databricks.sql.backend import thrift_backend
from databricks.sql.client import Connection
from databricks_clients import HTTP_PATH, connect, rows
from harness.helios import HeliosServer
from harness.target import ConnInfo, wait_until

KINDS = """
CREATE TABLE kinds (id int, b bool, s int2, l int8, f float4, d float8, n numeric(10,2), t text, x bytea,
  day date, ntz timestamp, ts timestamptz, u uuid);
INSERT INTO kinds VALUES (1, true, -2, 1099511627776, 0.5, 1.5, -12.5, 'grüße', '\\x00ff', '1969-12-31',
  '2023-11-14 22:13:20.123456', '2023-11-14 22:13:20+01', '00000000-0000-0000-0000-000000000001');
INSERT INTO kinds (id) VALUES (2)
"""
VALUES = (
    *(1, True, -2, 1 << 40, 0.5, 1.5, decimal.Decimal("-12.50"), "grüße", b"\x00\xff", dt.date(1969, 12, 31)),
    dt.datetime(2023, 11, 14, 22, 13, 20, 123456, tzinfo=dt.UTC),
    dt.datetime(2023, 11, 14, 21, 13, 20, tzinfo=dt.UTC),
    "00000000-0000-0000-0000-000000000001",
)


@pytest.fixture
def warehouse(server: HeliosServer, database: ConnInfo) -> Iterator[Connection]:
    with connect(server, catalog=database.database, ignore_transactions=False) as connection:
        yield connection


def in_utc(row: tuple[Any, ...]) -> tuple[Any, ...]:
    return tuple(
        value.replace(tzinfo=value.tzinfo or dt.UTC) if isinstance(value, dt.datetime) else value for value in row
    )


@pytest.mark.checklist(1)
def test_tokens_bring_their_roles_rights(password_server: HeliosServer, admin: psycopg.Connection) -> None:
    admin.execute("CREATE ROLE bricks_reader LOGIN; CREATE TABLE bricks_secret (n int)")
    (token,) = admin.execute("SELECT helios_create_token('t', 'bricks_reader')").fetchall()[0]
    with pytest.raises(exc.RequestError, match="token is wrong"):
        connect(password_server, "wrong")
    with pytest.raises(urllib.error.HTTPError, match="401"):
        urllib.request.urlopen(f"http://127.0.0.1:{password_server.http_port}{HTTP_PATH}", b"")
    connection = connect(password_server, token)
    with pytest.raises(exc.ServerOperationError, match="INSUFFICIENT_PERMISSIONS"):
        rows(connection, "SELECT * FROM bricks_secret")
    admin.execute("SELECT helios_revoke_token('t', 'bricks_reader')")
    with pytest.raises(exc.RequestError, match="revoked"):
        rows(connection, "SELECT 1")


@pytest.mark.checklist(1)
def test_tls_on_the_same_port(server: HeliosServer) -> None:
    with sql.connect(
        "localhost",
        HTTP_PATH,
        "any",
        _port=server.http_port,
        _tls_trusted_ca_file=str(server.data_dir / "server.crt"),
        enable_telemetry=False,
    ) as connection:
        assert rows(connection, "SELECT ssl FROM pg_catalog.pg_stat_ssl WHERE ssl") == [(True,)]


@pytest.mark.checklist(2, 14, 15)
def test_catalogs_and_schemas(server: HeliosServer, database: ConnInfo, pg: psycopg.Connection) -> None:
    pg.execute('CREATE SCHEMA shop; CREATE TABLE shop.t AS SELECT 5 AS "my col"')
    name = database.database
    where = "SELECT current_catalog(), current_schema()"
    with connect(server, catalog=name, schema="shop") as connection:
        assert rows(connection, where) == [(name, "shop")]
        assert rows(connection, f"SELECT `my col`::string FROM {name}.`shop`.T") == [("5",)]
        assert rows(connection, "SHOW TABLES") == [("shop", "t", False)]
        assert rows(connection, "DESCRIBE t") == [("my col", "int", None)]
        assert rows(connection, "SELECT table_name FROM information_schema.tables WHERE table_schema = 'shop'") == [
            ("t",)
        ]
        rows(connection, "USE CATALOG HELIOS")
        assert rows(connection, where) == [("helios", "default")]
        rows(connection, f"USE {name}.shop")
        with pytest.raises(exc.ServerOperationError, match="NO_SUCH_CATALOG"):
            rows(connection, "USE CATALOG nowhere")
        assert rows(connection, where) == [(name, "shop")]
    with pytest.raises(exc.DatabaseError, match="NO_SUCH_CATALOG"):
        connect(server, catalog="nowhere")


@pytest.mark.checklist(3)
def test_a_short_query_takes_one_request(warehouse: Connection, monkeypatch: pytest.MonkeyPatch) -> None:
    backend = warehouse.session.backend
    asked: list[str] = []
    ask = backend.make_request
    monkeypatch.setattr(backend, "make_request", lambda call, *rest: asked.append(call.__name__) or ask(call, *rest))

    def takes_one() -> bool:
        asked.clear()
        return rows(warehouse, "SELECT 1") == [(1,)] and asked == ["ExecuteStatement"]

    wait_until(takes_one, 60, "direct results")


@pytest.mark.checklist(4)
def test_a_statement_outlives_its_request_and_is_canceled(warehouse: Connection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t AS SELECT 7 AS n")
    cursor = warehouse.cursor()
    with pg.transaction():
        pg.execute("LOCK t")
        cursor.execute_async("SELECT n FROM t")
        assert cursor.is_query_pending()
    cursor.get_async_execution_result()
    assert cursor.fetchall()[0].n == 7

    with concurrent.futures.ThreadPoolExecutor() as pool, pg.transaction():
        pg.execute("LOCK t")
        cursor = warehouse.cursor()
        running = pool.submit(cursor.execute, "SELECT n FROM t")
        wait_until(lambda: cursor.active_command_id is not None, 60, "a handle")
        cursor.cancel()
        with pytest.raises(exc.ServerOperationError, match="OPERATION_CANCELED"):
            running.result()


@pytest.mark.checklist(5, 6)
@pytest.mark.parametrize("form", ["columns", "arrow", "lz4"])
def test_all_types_with_nulls(
    server: HeliosServer, database: ConnInfo, pg: psycopg.Connection, form: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    pg.execute(KINDS)
    if form == "columns":
        monkeypatch.setattr(thrift_backend, "pyarrow", None)  # It asks as it does where pyarrow is missing.
    with connect(server, catalog=database.database) as connection, connection.cursor() as cursor:
        connection.lz4_compression = form == "lz4"
        full, empty = cursor.execute("SELECT * FROM kinds ORDER BY id").fetchall()
        assert in_utc(full) == VALUES
        assert tuple(empty) == (2, *[None] * 12)
        assert cursor.description[6] == ("n", "decimal", None, None, 10, 2, None)
        assert cursor.active_result_set.lz4_compressed == (form == "lz4")


@pytest.mark.checklist(6)
def test_arrays_maps_and_structs(server: HeliosServer, database: ConnInfo, warehouse: Connection) -> None:
    rows(
        warehouse,
        "CREATE TABLE t (a ARRAY<INT>, m MAP<STRING, DECIMAL(4,1)>, s STRUCT<day: DATE, tags: ARRAY<STRING>>)",
    )
    rows(
        warehouse,
        "INSERT INTO t VALUES (NULL, NULL, NULL),"
        " (array(1, NULL), map('k', 1.5), named_struct('day', date'2024-02-29', 'tags', array('x')))",
    )
    assert warehouse.cursor().execute("SELECT * FROM t ORDER BY a NULLS LAST").fetchall_arrow().to_pylist() == [
        {"a": [1, None], "m": [("k", decimal.Decimal("1.5"))], "s": {"day": dt.date(2024, 2, 29), "tags": ["x"]}},
        {"a": None, "m": None, "s": None},
    ]
    with connect(server, catalog=database.database, _use_arrow_native_complex_types=False) as connection:
        assert rows(connection, "SELECT a, m FROM t WHERE a IS NOT NULL") == [("[1,null]", '{"k":1.5}')]


@pytest.mark.checklist(7)
@pytest.mark.parametrize(("arraysize", "buffer_size_bytes"), [(70_001, 1 << 30), (1_000_000, 300_000)])
def test_paging(warehouse: Connection, pg: psycopg.Connection, arraysize: int, buffer_size_bytes: int) -> None:
    pg.execute("CREATE TABLE t AS SELECT n, nullif(n % 3, 0)::text AS t FROM generate_series(1, 300000) n")
    cursor = warehouse.cursor(arraysize=arraysize, buffer_size_bytes=buffer_size_bytes)
    cursor.execute("SELECT * FROM t ORDER BY n")
    assert cursor.active_result_set.has_more_rows
    frame = cursor.fetchall_arrow().to_pandas()
    assert frame.n.tolist() == list(range(1, 300_001))
    assert (frame.t.isna() == (frame.n % 3 == 0)).all()
    assert len(warehouse.cursor(row_limit=10).execute("SELECT * FROM t").fetchall()) == 10


@pytest.mark.checklist(8, 9)
def test_parameters_and_rowcount(warehouse: Connection, pg: psycopg.Connection) -> None:
    given = (None, True, 1 << 40, 1.5, decimal.Decimal("12.50"), "it's", dt.date(2024, 2, 29))
    assert rows(warehouse, "SELECT ?, ?, ?, ?, ?, ?, ?", given) == [given]
    assert rows(warehouse, "SELECT :b, :a, :b + 1", {"a": "x", "b": 1, "unused": 0}) == [(1, "x", 2)]
    with pytest.raises(exc.ServerOperationError, match="UNBOUND_SQL_PARAMETER"):
        rows(warehouse, "SELECT :a, :b", {"a": 1})
    pg.execute("CREATE TABLE t (n int, tags text[])")
    cursor = warehouse.cursor()
    cursor.execute("INSERT INTO t VALUES (?, ?), (2, NULL)", [1, ['a"b', "c"]])
    assert (cursor.rowcount, cursor.fetchone().num_inserted_rows) == (2, 2)
    assert cursor.execute("DELETE FROM t WHERE n = :n", {"n": 2}).rowcount == 1
    assert pg.execute("SELECT * FROM t").fetchall() == [(1, ['a"b', "c"])]


def test_transactions(warehouse: Connection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t (n int)")
    warehouse.autocommit = False
    rows(warehouse, "INSERT INTO t VALUES (1)")
    warehouse.rollback()
    rows(warehouse, "INSERT INTO t VALUES (2)")
    assert pg.execute("SELECT * FROM t").fetchall() == []
    pg.execute("INSERT INTO t VALUES (3)")
    assert rows(warehouse, "SELECT * FROM t") == [(2,)]
    warehouse.commit()
    assert pg.execute("SELECT * FROM t ORDER BY n").fetchall() == [(2,), (3,)]


def test_a_session_has_its_zone_and_may_make_its_schema(server: HeliosServer, database: ConnInfo) -> None:
    zone = {"timezone": "Europe/Amsterdam"}
    with connect(server, catalog=database.database, schema="later", session_configuration=zone) as connection:
        rows(connection, "CREATE SCHEMA later")
        assert rows(connection, "CREATE TABLE t AS SELECT timestamp'2024-07-01 12:00:00' AS at") == []
        assert rows(connection, "SELECT * FROM later.t")[0][0].isoformat() == "2024-07-01T12:00:00+02:00"


@pytest.mark.checklist(10)
def test_catalog_calls_with_patterns(warehouse: Connection, database: ConnInfo, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE orders (id int8 NOT NULL, total numeric(8,2)); CREATE VIEW order_view AS SELECT 1 AS n")
    name = database.database
    cursor = warehouse.cursor()
    assert {name, "helios"} <= {row.TABLE_CAT for row in cursor.catalogs().fetchall()}
    assert [tuple(row) for row in cursor.schemas(name, "def%").fetchall()] == [("default", name)]
    tables = cursor.tables(table_name="ORDER%", catalog_name=name).fetchall()
    assert [row[:4] for row in tables] == [
        (name, "default", "orders", "TABLE"),
        (name, "default", "order_view", "VIEW"),
    ]
    assert len(cursor.tables(name, "default", table_types=["VIEW"]).fetchall()) == 1
    columns = cursor.columns(name, table_name="orders").fetchall()
    assert [(c.COLUMN_NAME, c.DATA_TYPE, c.TYPE_NAME, c.NULLABLE) for c in columns] == [
        ("id", -5, "BIGINT", 0),
        ("total", 3, "DECIMAL(8,2)", 1),
    ]


@pytest.mark.checklist(11)
def test_errors_have_class_and_sqlstate(warehouse: Connection) -> None:
    with pytest.raises(exc.ServerOperationError, match=r"^\[TABLE_OR_VIEW_NOT_FOUND\].*missing.*SQLSTATE: 42P01$"):
        rows(warehouse, "SELECT * FROM missing")
    with pytest.raises(exc.ServerOperationError, match="PARSE_SYNTAX_ERROR"):
        rows(warehouse, "SELECT 1; SELECT 2")
    assert rows(warehouse, "SELECT 1;") == [(1,)]


@pytest.mark.checklist(13)
def test_after_a_restart_the_error_says_what_to_do(own_server: HeliosServer) -> None:
    connection = connect(own_server)
    cursor = connection.cursor(arraysize=10).execute("SELECT * FROM range(100)")
    own_server.stop()
    own_server.restart(keeps_http_port=True)
    with pytest.raises(exc.DatabaseError, match=r"Invalid OperationHandle.*Run the statement again"):
        cursor.fetchall()
    with pytest.raises(exc.DatabaseError, match=r"Invalid SessionHandle.*Connect again"):
        rows(connection, "SELECT 1")
    connection.close()
    connection.close()


def test_health_checks_answer_while_statements_wait(
    server: HeliosServer, database: ConnInfo, pg: psycopg.Connection
) -> None:
    pg.execute("CREATE TABLE t (n int)")

    def count() -> list[tuple[Any, ...]]:
        with connect(server, catalog=database.database) as connection:
            return rows(connection, "SELECT count(*) FROM t")

    with psycopg.connect(database.dsn) as locking, concurrent.futures.ThreadPoolExecutor(80) as pool:
        locking.execute("LOCK t")
        counts = [pool.submit(count) for _ in range(80)]
        waiting = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'databricks' AND state = 'active'"
        wait_until(lambda: len(pg.execute(waiting).fetchall()) == 80, 100, "all statements")
        assert urllib.request.urlopen(f"http://127.0.0.1:{server.http_port}/health/readiness").status == 200
        locking.commit()
        assert all(done.result() == [(0,)] for done in counts)
