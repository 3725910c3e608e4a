"""Snowflake's Python driver: statements, types and results. test_snowflake_drivers.py has 4.x run most too."""

import datetime as dt
import json
import math
from collections.abc import Iterator
from decimal import Decimal

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo, wait_until
from snowflake_clients import ENDLESS, SnowflakeConnection, connect, rows, value

from snowflake.connector import DictCursor, errors  # isort: skip

KINDS = """
CREATE TABLE kinds (id int, b boolean, i2 int2, i8 int8, n numeric(10,2), wide numeric(38,0), f4 float4, f8 float8,
  s varchar(20), x bytea, d date, t time, ntz timestamp, ltz timestamptz, v jsonb, a int[], u uuid);
INSERT INTO kinds VALUES (1, true, -2, 9223372036854775807, -12.5, repeat('9', 38)::numeric, 0.1, '-Infinity',
  'grüße "\\', '\\x00ff', '1969-12-31', '01:02:03.000004', '1969-12-31 23:59:58.25', '2024-02-29 12:00:00+02',
  '{"bb": [1, null], "c": {}}', '{1,2}', '00000000-0000-0000-0000-000000000001');
INSERT INTO kinds (id) VALUES (2);
"""
FORMATS = ["ARROW", "JSON"]


@pytest.fixture
def sf(server: HeliosServer, database: ConnInfo) -> Iterator[SnowflakeConnection]:
    with connect(server, database=database.database, paramstyle="qmark") as connection:
        yield connection


def use_format(connection: SnowflakeConnection, name: str) -> None:
    rows(connection, f"ALTER SESSION SET PYTHON_CONNECTOR_QUERY_RESULT_FORMAT = '{name}'")


def await_sleep(pg: psycopg.Connection, count: int = 1) -> None:
    sql = "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query = %s"
    wait_until(lambda: pg.execute(sql, [ENDLESS]).fetchone() == (count,), 20, "the endless query")


@pytest.mark.checklist(3)
def test_definitions_give_a_status_and_writes_a_count(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    assert value(sf, "CREATE TABLE t (id INT, name STRING)") == "Table T successfully created."
    assert value(sf, "CREATE TABLE IF NOT EXISTS t (id INT)") == "T already exists, statement succeeded."
    cursor = sf.cursor(DictCursor)
    assert cursor.execute("INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c')").rowcount == 3
    assert cursor.fetchall() == [{"number of rows inserted": 3}]
    assert cursor.execute("UPDATE t SET name = 'z' WHERE id > 1").rowcount == 2
    assert cursor.execute("DELETE FROM t WHERE id = 3").rowcount == 1
    assert pg.execute("SELECT * FROM t ORDER BY id").fetchall() == [(1, "a"), (2, "z")]
    assert value(sf, "DROP TABLE t") == "T successfully dropped."
    assert "already dropped" in value(sf, "DROP TABLE IF EXISTS t")


@pytest.mark.checklist(4, 11)
@pytest.mark.parametrize("result_format", FORMATS)
def test_all_types_come_with_their_nulls(sf: SnowflakeConnection, pg: psycopg.Connection, result_format: str) -> None:
    pg.execute(KINDS)
    use_format(sf, result_format)
    cursor = sf.cursor().execute("SELECT * FROM kinds ORDER BY id")
    assert cursor.fetchall() == [
        (
            *(1, True, -2, 2**63 - 1, Decimal("-12.50"), 10**38 - 1, 0.1, -math.inf, 'grüße "\\', b"\x00\xff"),
            *(dt.date(1969, 12, 31), dt.time(1, 2, 3, 4), dt.datetime.fromisoformat("1969-12-31 23:59:58.25")),
            dt.datetime(2024, 2, 29, 10, tzinfo=dt.UTC),
            json.dumps({"bb": [1, None], "c": {}}, indent=2),
            "[\n  1,\n  2\n]",
            "00000000-0000-0000-0000-000000000001",
        ),
        (2, *[None] * 16),
    ]
    described = {column.name: column for column in cursor.description}
    assert (described["N"].precision, described["N"].scale, described["S"].internal_size) == (10, 2, 20)
    assert rows(sf, "SELECT * FROM kinds WHERE id = 0") == []


@pytest.mark.checklist(4)
def test_binds_of_all_types_come_back(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t (i int8, n numeric(9,3), f float8, s text, x bytea, b bool, d date, t time, "
               "ntz timestamp, ltz timestamptz, nothing date)")
    moment = dt.datetime(1960, 5, 6, 7, 8, 9, 123456, tzinfo=dt.timezone(dt.timedelta(hours=2)))
    given = (2**40, Decimal("1.250"), 1.5, "it's ?", b"\x00\x01", False, moment.date(), moment.time(),
             moment.replace(tzinfo=None), moment, None)
    rows(sf, f"INSERT INTO t VALUES ({', '.join('?' * 11)})", (*given[:9], ("TIMESTAMP_TZ", moment), None))
    assert rows(sf, "SELECT * FROM t") == [given]
    assert value(sf, "SELECT s FROM IDENTIFIER(?) WHERE i = ? AND '?' = '?'", ("public.t", 2**40)) == "it's ?"


@pytest.mark.checklist(4)
def test_numbered_binds_may_repeat(server: HeliosServer) -> None:
    with connect(server, paramstyle="numeric") as connection:
        assert rows(connection, "SELECT :2, :1 + :1", (20, "b")) == [("b", 40)]
        with pytest.raises(errors.ProgrammingError, match="001003"):
            rows(connection, "SELECT ?, :1", (1,))


@pytest.mark.checklist(4)
def test_an_array_of_binds_goes_in_whole_or_not_at_all(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t (id int, name text NOT NULL)")
    many = [(number, f"n{number}") for number in range(5000)]
    assert sf.cursor().executemany("INSERT INTO t VALUES (?, ?)", many).rowcount == 5000
    with pytest.raises(errors.Error, match="100072"):
        sf.cursor().executemany("INSERT INTO t VALUES (?, ?)", [(1, "a"), (2, None)])
    assert rows(sf, "SELECT * FROM t ORDER BY id") == many


def test_a_bind_cannot_add_sql(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    text = "x\\'; DROP TABLE t; --"
    rows(sf, "CREATE TABLE t AS SELECT ? AS s, ? AS n", (text, -1))
    with pytest.raises(errors.ProgrammingError, match="001003"):
        rows(sf, "SELECT * FROM IDENTIFIER(?)", ("t WHERE false",))
    assert pg.execute("SELECT * FROM t").fetchall() == [(text, -1)]


@pytest.mark.checklist(5)
def test_describing_runs_nothing(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t (id int NOT NULL, price numeric(8,2))")
    columns = sf.cursor().describe("SELECT id, price FROM t")
    assert [(c.name, c.scale, c.is_nullable) for c in columns] == [("ID", 0, False), ("PRICE", 2, True)]
    assert sf.cursor().describe("INSERT INTO t VALUES (1, 1)")[0].name == "number of rows inserted"
    sf.cursor().describe("DROP TABLE t")
    assert value(sf, "SELECT count(*) FROM t") == 0


@pytest.mark.checklist(6)
def test_an_asynchronous_result_outlives_its_session(server: HeliosServer) -> None:
    with connect(server) as first:
        query_id = first.cursor().execute_async("SELECT 42 AS answer")["queryId"]
        wait_until(lambda: not first.is_still_running(first.get_query_status(query_id)), 20, "the query")
    with connect(server) as second:
        cursor = second.cursor()
        cursor.get_results_from_sfqid(query_id)
        assert cursor.fetchall() == [(42,)]


@pytest.mark.checklist(6, 13)
def test_an_asynchronous_error_is_told(sf: SnowflakeConnection) -> None:
    query_id = sf.cursor().execute_async("SELECT * FROM missing")["queryId"]
    wait_until(lambda: not sf.is_still_running(sf.get_query_status(query_id)), 20, "the query")
    with pytest.raises(errors.ProgrammingError, match="MISSING"):
        sf.get_query_status_throw_if_error(query_id)


@pytest.mark.checklist(6)
@pytest.mark.parametrize("way", ["driver", "function"])
def test_a_query_is_canceled_by_its_id(sf: SnowflakeConnection, pg: psycopg.Connection, way: str) -> None:
    query_id = sf.cursor().execute_async(ENDLESS)["queryId"]
    await_sleep(pg)
    if way == "driver":
        assert sf.cursor().abort_query(query_id)
    else:
        assert value(sf, f"SELECT SYSTEM$CANCEL_QUERY('{query_id}')") == f"query [{query_id}] terminated."
    assert value(sf, "SELECT 1") == 1
    assert sf.is_an_error(sf.get_query_status(query_id))


@pytest.mark.checklist(6)
def test_time_limits_end_a_statement(sf: SnowflakeConnection) -> None:
    with pytest.raises(errors.Error) as raised:
        sf.cursor().execute(ENDLESS, timeout=1)
    assert raised.value.sqlstate == "57014"
    rows(sf, "ALTER SESSION SET STATEMENT_TIMEOUT_IN_SECONDS = 1")
    with pytest.raises(errors.Error, match="000630"):
        rows(sf, ENDLESS)


@pytest.mark.checklist(7)
def test_an_error_undoes_its_statement_alone(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t (id int NOT NULL)")
    rows(sf, "BEGIN")
    rows(sf, "INSERT INTO t VALUES (1)")
    with pytest.raises(errors.Error):
        rows(sf, "INSERT INTO t VALUES (2), (NULL)")
    assert pg.execute("SELECT * FROM t").fetchall() == []
    sf.commit()
    assert pg.execute("SELECT * FROM t").fetchall() == [(1,)]


@pytest.mark.checklist(7)
def test_without_autocommit_a_write_begins_the_transaction(
    server: HeliosServer, database: ConnInfo, pg: psycopg.Connection
) -> None:
    pg.execute("CREATE TABLE t (id int); CREATE SCHEMA other; SET lock_timeout = '10s'")
    with connect(server, database=database.database, autocommit=False) as connection:
        rows(connection, "SELECT * FROM t")
        pg.execute("TRUNCATE t")
        rows(connection, "INSERT INTO t VALUES (1)")
        rows(connection, "USE SCHEMA other")
        connection.rollback()
        assert value(connection, "SELECT CURRENT_SCHEMA()") == "OTHER"
        rows(connection, "INSERT INTO public.t VALUES (2)")
        assert pg.execute("SELECT * FROM t").fetchall() == []
        connection.autocommit(True)
        assert pg.execute("SELECT * FROM t").fetchall() == [(2,)]


@pytest.mark.checklist(7)
def test_several_statements_give_a_result_each(sf: SnowflakeConnection) -> None:
    script = "CREATE TABLE t (s STRING); INSERT INTO t VALUES (?), (';'); SELECT * FROM t WHERE s = ?"
    with pytest.raises(errors.Error, match="Actual statement count 3"):
        rows(sf, script, ("a", "a"))
    cursor = sf.cursor().execute(script, ("a", "a"), num_statements=3)
    results = [cursor.fetchall()]
    while cursor.nextset():
        results.append(cursor.fetchall())
    assert results == [[("Table T successfully created.",)], [(2,)], [("a",)]]


@pytest.mark.checklist(8)
def test_the_context_follows_use(sf: SnowflakeConnection, pg: psycopg.Connection, database: ConnInfo) -> None:
    pg.execute("CREATE SCHEMA sales; CREATE TABLE sales.t AS SELECT 1 AS id")
    name = database.database.upper()
    assert (sf.database, sf.schema, sf.role) == (name, "PUBLIC", "HELIOS")
    rows(sf, "USE WAREHOUSE small")
    rows(sf, "ALTER SESSION SET TIMEZONE = 'Asia/Tokyo'")
    rows(sf, "USE DATABASE helios")
    assert (sf.database, sf.warehouse) == ("HELIOS", "SMALL")
    for missing in ("DATABASE missing", f"SCHEMA {name}.missing"):
        with pytest.raises(errors.ProgrammingError, match="002043"):
            rows(sf, f"USE {missing}")
    assert value(sf, "SELECT CURRENT_DATABASE()") == "HELIOS"
    rows(sf, f"USE SCHEMA {name}.sales")
    assert (sf.database, sf.schema, value(sf, "SELECT id FROM t")) == (name, "SALES", 1)
    assert value(sf, "SELECT '2024-01-01 00:00:00'::TIMESTAMP_LTZ").isoformat() == "2024-01-01T00:00:00+09:00"


@pytest.mark.checklist(8)
def test_a_missing_database_can_be_created_after_the_login(server: HeliosServer) -> None:
    with connect(server, database="fresh") as connection:
        with pytest.raises(errors.ProgrammingError, match="does not have a current database"):
            rows(connection, "CREATE TABLE t (id INT)")
        rows(connection, "CREATE DATABASE fresh")
        rows(connection, "CREATE TABLE t (id INT)")
        assert value(connection, "SELECT CURRENT_DATABASE()") == "FRESH"
        assert value(connection, "DROP DATABASE fresh") == "FRESH successfully dropped."


def test_a_repeated_query_follows_the_parameters_of_weeks_and_formats(sf: SnowflakeConnection) -> None:
    query = "SELECT DATE_TRUNC('week', '2024-01-03'::date)::varchar"
    assert [value(sf, query) for _ in range(3)] == ["2024-01-01"] * 3
    rows(sf, "ALTER SESSION SET WEEK_START = 7")
    assert value(sf, query) == "2023-12-31"
    rows(sf, "ALTER SESSION SET DATE_OUTPUT_FORMAT = 'DD.MM.YYYY'")
    assert value(sf, query) == "31.12.2023"
    rows(sf, "ALTER SESSION UNSET WEEK_START, DATE_OUTPUT_FORMAT")
    assert value(sf, query) == "2024-01-01"


def test_parameters_are_shown_and_wrong_ones_refused(sf: SnowflakeConnection) -> None:
    rows(sf, "ALTER SESSION SET QUERY_TAG = 'nightly', JSON_INDENT = 0")
    assert [row[:4] for row in rows(sf, "SHOW PARAMETERS LIKE 'query_t%' IN SESSION")] == [
        ("QUERY_TAG", "nightly", "", "SESSION")
    ]
    assert value(sf, """SELECT PARSE_JSON('{"a": [1, 2]}')""") == '{"a":[1,2]}'
    rows(sf, "ALTER SESSION UNSET QUERY_TAG")
    assert rows(sf, "SHOW PARAMETERS LIKE 'QUERY_TAG'")[0][1] == ""
    for wrong, told in [("NO_SUCH = 1", "invalid parameter"), ("TIMEZONE = 'Mars'", "invalid value"),
                        ("TWO_DIGIT_CENTURY_START = 1980", "not supported")]:
        with pytest.raises(errors.Error, match=told):
            rows(sf, f"ALTER SESSION SET {wrong}")


@pytest.mark.checklist(9)
def test_show_describe_and_the_information_schema_agree(sf: SnowflakeConnection) -> None:
    rows(sf, "CREATE TABLE orders (id NUMBER(9), note VARCHAR(5))")
    rows(sf, "SHOW TABLES")
    assert value(sf, 'SELECT "name" FROM TABLE(RESULT_SCAN(LAST_QUERY_ID()))') == "ORDERS"
    assert [row[:2] for row in rows(sf, "DESCRIBE TABLE orders")] == [("ID", "NUMBER(9,0)"), ("NOTE", "VARCHAR(5)")]
    listed = "SELECT column_name FROM information_schema.columns WHERE table_name = 'ORDERS' ORDER BY 1"
    assert rows(sf, listed) == [("ID",), ("NOTE",)]
    rows(sf, f"CREATE VIEW listed AS {listed}")
    assert rows(sf, "SELECT * FROM listed") == [("ID",), ("NOTE",)]


@pytest.mark.checklist(10)
def test_the_dialect_is_snowflakes(sf: SnowflakeConnection) -> None:
    rows(sf, """CREATE TABLE docs AS SELECT PARSE_JSON('{"who": "Ann", "tags": [3, 1, 2]}') AS v""")
    highest = """SELECT IFF(v:who::STRING ILIKE 'a%', f.value::INT, 0) FROM docs, LATERAL FLATTEN(input => v:tags) f
                 QUALIFY ROW_NUMBER() OVER (ORDER BY f.value::INT DESC) = 1"""
    assert value(sf, highest) == 3
    rows(sf, "CREATE TABLE t AS SELECT 1 AS id, 'old' AS s")
    merge = """MERGE INTO t USING (SELECT * FROM VALUES (1), (2)) AS n (id) ON t.id = n.id
               WHEN MATCHED THEN UPDATE SET s = 'met' WHEN NOT MATCHED THEN INSERT VALUES (n.id, 'new')"""
    assert sf.cursor().execute(merge).rowcount == 2
    assert rows(sf, "SELECT * FROM t ORDER BY id") == [(1, "met"), (2, "new")]


def test_a_result_can_be_queried_again(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute(KINDS)
    cursor = sf.cursor().execute("SELECT * FROM kinds ORDER BY id")
    first = cursor.fetchone()
    pg.execute("DROP TABLE kinds")
    assert value(sf, "SELECT LAST_QUERY_ID()") == cursor.sfqid
    assert rows(sf, "SELECT r.* FROM TABLE(RESULT_SCAN(?)) r WHERE id = ?", (cursor.sfqid, 1)) == [first]
    rows(sf, "CREATE TABLE kept AS SELECT id FROM TABLE(RESULT_SCAN(LAST_QUERY_ID(-3)))")
    assert pg.execute("SELECT relname FROM pg_class WHERE relname ~ 'kept|helios_rows'").fetchall() == [("kept",)]


@pytest.mark.checklist(11)
@pytest.mark.parametrize("result_format", FORMATS)
def test_a_large_result_comes_in_chunks(sf: SnowflakeConnection, pg: psycopg.Connection, result_format: str) -> None:
    pg.execute("CREATE TABLE t AS SELECT n, repeat('x', 200) || n AS s FROM generate_series(1, 50000) n")
    use_format(sf, result_format)
    cursor = sf.cursor().execute("SELECT * FROM t ORDER BY n")
    assert cursor.rowcount == 50000
    assert cursor.fetchall() == [(n, "x" * 200 + str(n)) for n in range(1, 50001)]
    assert len(sf.cursor().execute("SELECT * FROM t").get_result_batches()) > 2


@pytest.mark.checklist(11)
def test_pandas_gets_its_types(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    pg.execute("""CREATE TABLE t AS SELECT n::int8, (n / 4.0)::numeric(9,2) AS price, 'n' || n AS s,
                  timestamp '2024-01-01' + n * interval '1.5s' AS at FROM generate_series(1, 100000) n""")
    frame = sf.cursor().execute("SELECT * FROM t ORDER BY n").fetch_pandas_all()
    assert [frame[name].dtype.kind for name in ("N", "PRICE", "AT")] == ["i", "f", "M"]
    assert list(frame.iloc[-1]) == [100000, 25000.0, "n100000", dt.datetime.fromisoformat("2024-01-02 17:40:00")]
    assert list(sf.cursor().execute("SELECT n, s FROM t WHERE n < 0").fetch_pandas_all().columns) == ["N", "S"]


@pytest.mark.checklist(13)
@pytest.mark.parametrize(
    ("sql", "number", "sqlstate", "words"),
    [
        ("SELECT * FROM missing", 2003, "42S02", "Object 'MISSING' does not exist or not authorized."),
        ("SELEC 1", 1003, "42000", "syntax error"),
        ("SELECT nothing", 904, "42000", "invalid identifier 'NOTHING'"),
        ("SELECT 1 / 0", 100051, "22012", "ivision by zero"),
        ("SELECT 'a'::INT", 100038, "22018", "a"),
    ],
)
def test_errors_have_snowflakes_numbers(
    sf: SnowflakeConnection, sql: str, number: int, sqlstate: str, words: str
) -> None:
    with pytest.raises(errors.DatabaseError) as raised:
        rows(sf, sql)
    assert (raised.value.errno, raised.value.sqlstate, len(raised.value.sfqid)) == (number, sqlstate, 36)
    assert words in raised.value.msg
