"""An expression means the same in a query, a view, a check and a generated column, and after a dump."""

import datetime as dt
import itertools
from collections.abc import Callable
from typing import NamedTuple

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.protocols import Answer, RefusedError, databricks, db2, mysql, oracle, postgres, snowflake, sql_server


class Case(NamedTuple):
    ask: Callable[[HeliosServer, str], Answer]
    column_type: str  # Of the column v.
    value: str
    expression: str
    result_type: str = ""


def of_mysql(column_type: str, value: str, *expressions: str) -> list[Case]:
    return [Case(mysql, column_type, value, f"CAST({one} AS CHAR)", "TEXT") for one in expressions]


OF_MYSQL = [
    *of_mysql("INT", "6", "v & 3", "v | 3", "v ^ 3", "~v", "v << 1", "v >> 1", "v DIV 4", "(v > 1) + (v > 2)"),
    *of_mysql("DECIMAL(6,2)", "12.35", "CAST(v AS DECIMAL(4,1))", "CAST(v AS CHAR(3))", "NULLIF(v & 1, 1)"),
    *of_mysql("DATE", "'2024-01-31'", "v + 1", "v + INTERVAL 1 MONTH", "v - INTERVAL '1:2' HOUR_MINUTE"),
    *of_mysql("DATE", "'2024-01-31'", "EXTRACT(YEAR_MONTH FROM v)", "TIMESTAMPDIFF(DAY, v, '2025-01-01')"),
    *of_mysql("TEXT", "'a%a'", "TRIM('a' FROM v)", "TRIM(LEADING 'a' FROM v)", "v LIKE 'a|%_' ESCAPE '|'"),
    *of_mysql("TEXT", "'a'", "BINARY v = 'A'", "v COLLATE utf8mb4_bin = 'A'", "(v = 'A') IS NOT TRUE"),
    *of_mysql("JSON", "'[1.26]'", "1 MEMBER OF (v)", "JSON_VALUE(v, '$[0]' RETURNING DECIMAL(3,1))"),
    *of_mysql("JSON", "'[1.26]'", "JSON_VALUE(v, '$[1]' DEFAULT 'none' ON EMPTY)", "v->'$[0]' > 1"),
    *of_mysql("ENUM('z','a')", "'z'", "v + 0", "v > 'a'"),
]
CASES = [
    *OF_MYSQL,
    Case(sql_server, "money", "1.5", "CAST(v AS int)"),
    Case(sql_server, "money", "1.5", "v / 7"),
    Case(sql_server, "datetime", "'2024-01-02'", "DATEADD(ms, 2, v)"),
    Case(sql_server, "smalldatetime", "'2024-01-02'", "DATEADD(second, 40, v)"),
    Case(sql_server, "datetime2(3)", "'2024-01-02'", "CAST(v AS varchar(30))"),
    Case(sql_server, "datetime", "'2024-01-02'", "CASE WHEN v = '2024-01-01 23:59:59.999' THEN 1 ELSE 0 END"),
    Case(oracle, "VARCHAR2(5)", "'10'", "CASE WHEN v > 9 THEN 1 ELSE 0 END", "NUMBER"),
    Case(oracle, "DATE", "DATE '2024-01-02'", "v - DATE '2024-01-01'", "NUMBER"),
    Case(db2, "CHAR(4)", "'a'", "v || 'b'", "VARCHAR(9)"),
    Case(db2, "CHAR(4)", "'a'", "LENGTH(v)", "INTEGER"),
    Case(snowflake, "INT", "10", "CASE WHEN v / 4 > 2 THEN 'yes' END", "STRING"),
    Case(databricks, "INT", "10", "CASE WHEN v / 4 > 2 THEN 'yes' END", "STRING"),
]
_numbers = itertools.count()


def name_of(case: Case) -> str:
    return f"{case.ask.__name__}: {case.expression}"


def create_with_row(server: HeliosServer, case: Case) -> str:
    table = f"stored_{next(_numbers)}"
    column = f"g {case.result_type} GENERATED ALWAYS" if case.result_type else "g"
    case.ask(server, f"CREATE TABLE {table} (v {case.column_type}, {column} AS ({case.expression}))")
    case.ask(server, f"INSERT INTO {table} (v) VALUES ({case.value})")
    return table


@pytest.mark.parametrize("case", CASES, ids=name_of)
def test_definitions_agree_with_the_query(all_ports: HeliosServer, case: Case) -> None:
    table = create_with_row(all_ports, case)
    case.ask(all_ports, f"CREATE VIEW {table}_view AS SELECT v, g, {case.expression} AS w FROM {table}")
    [(queried, generated, viewed)] = case.ask(all_ports, f"SELECT {case.expression}, g, w FROM {table}_view")[1]
    assert queried is not None
    assert repr(queried) == repr(generated) == repr(viewed)
    case.ask(all_ports, f"ALTER TABLE {table} ADD CONSTRAINT {table}_same CHECK (g = {case.expression})")
    with pytest.raises(RefusedError):
        case.ask(all_ports, f"ALTER TABLE {table} ADD CONSTRAINT {table}_other CHECK (g <> {case.expression})")


@pytest.mark.parametrize("case", OF_MYSQL, ids=name_of)
def test_show_create_table_keeps_the_meaning(all_ports: HeliosServer, case: Case) -> None:
    table = create_with_row(all_ports, case)
    rows = mysql(all_ports, f"SELECT g FROM {table}")[1]
    [(_, definition)] = mysql(all_ports, f"SHOW CREATE TABLE {table}")[1]
    for statement in (f"DROP TABLE {table}", str(definition), f"INSERT INTO {table} (v) VALUES ({case.value})"):
        mysql(all_ports, statement)
    assert mysql(all_ports, f"SELECT g FROM {table}")[1] == rows


@pytest.mark.parametrize(
    "default", ["(now() + interval 30 day)", "curdate()", "curtime(3)", "utc_timestamp(6)", "utc_date()", "uuid()"]
)
def test_show_create_table_keeps_a_default(all_ports: HeliosServer, default: str) -> None:
    table = f"stored_{next(_numbers)}"
    mysql(all_ports, f"CREATE TABLE {table} (v VARCHAR(40) DEFAULT ({default}))")
    assert f"DEFAULT ({default})" in str(mysql(all_ports, f"SHOW CREATE TABLE {table}")[1][0][1])


def test_a_generated_column_is_the_same_for_other_clients(all_ports: HeliosServer) -> None:
    mysql(all_ports, "CREATE TABLE stored_all (j JSON, n TINYINT AS (j->>'$.n'), CHECK (n > 0))")
    postgres(all_ports, "ALTER TABLE stored_all RENAME j TO body")
    postgres(all_ports, "INSERT INTO stored_all SELECT jsonb_build_object('n', 2.5) FROM generate_series(1, 50000)")
    assert postgres(all_ports, "SELECT sum(n) FROM stored_all")[1] == [(150000,)]
    with pytest.raises(RefusedError):
        postgres(all_ports, "INSERT INTO stored_all SELECT jsonb_build_object('n', 300)")
    checks = "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'stored_all'::regclass"
    assert postgres(all_ports, checks)[1] == [("CHECK ((n > 0))",)]


@pytest.mark.parametrize(
    "case",
    [
        Case(sql_server, "decimal(6,2)", "1.505", "{} / 7"),
        Case(sql_server, "time(2)", "'10:00'", "{}"),
        Case(sql_server, "datetime", "'2024-01-02'", "CONVERT(varchar(30), DATEADD(ms, 2, {}), 121)"),
        Case(sql_server, "binary(3)", "0x01", "CONVERT(varchar(30), {}, 1)"),
        Case(databricks, "DECIMAL(6,2)", "1.505", "{} / 7"),
    ],
    ids=name_of,
)
def test_parameters_and_results_compute_as_columns_do(all_ports: HeliosServer, case: Case) -> None:
    name = f"stored_{next(_numbers)}"
    schema, v, body = ("dbo.", "@v", "AS BEGIN RETURN {} END") if case.ask is sql_server else ("", "v", "RETURN {}")
    shown = f"CAST({case.expression} AS varchar(40))".format
    for statement in (
        f"CREATE TABLE {name} (v {case.column_type})",
        f"INSERT INTO {name} VALUES ({case.value})",
        f"CREATE FUNCTION {name}_in({v} {case.column_type}) RETURNS varchar(40) {body.format(shown(v))}",
        f"CREATE FUNCTION {name}_out() RETURNS {case.column_type} {body.format(case.value)}",
    ):
        case.ask(all_ports, statement)
    query = f"SELECT {shown('v')}, {schema}{name}_in({case.value}), {shown(f'{schema}{name}_out()')} FROM {name}"
    [(of_column, of_parameter, of_result)] = case.ask(all_ports, query)[1]
    assert of_column == of_parameter == of_result


def test_the_text_of_a_timestamp_without_a_fraction_has_its_time(all_ports: HeliosServer) -> None:
    oracle(all_ports, "CREATE TABLE stored_seconds (v TIMESTAMP(0))")
    oracle(all_ports, "INSERT INTO stored_seconds VALUES (TIMESTAMP '2024-01-02 10:20:30')")
    assert "10.20.30" in str(oracle(all_ports, "SELECT TO_CHAR(v) FROM stored_seconds")[1])


SECONDS = "TIMESTAMP '2024-01-02 10:20:30.7'"
# How a routine gets `v`: its declarations, and the statement that assigns it.
WHOLE_SECONDS = {
    "initial": (f"v TIMESTAMP(0) := {SECONDS};", "NULL;", "v"),
    "assigned": ("v TIMESTAMP(0);", f"v := {SECONDS};", "v"),
    "selected": ("v TIMESTAMP(0);", f"SELECT {SECONDS} INTO v FROM dual;", "v"),
    "type of a column": ("v {0}.v%TYPE;", f"v := {SECONDS};", "v"),
    "type of a row": ("r {0}%ROWTYPE;", f"r.v := {SECONDS};", "r.v"),
}


def create_seconds(server: HeliosServer) -> str:
    table = f"stored_{next(_numbers)}"
    oracle(server, f"CREATE TABLE {table} (v TIMESTAMP(0), note VARCHAR2(50))")
    return table


def test_a_timestamp_without_a_fraction_is_rounded_and_is_no_date(all_ports: HeliosServer) -> None:
    table, cast = create_seconds(all_ports), f"CAST({SECONDS} AS TIMESTAMP(0))"
    oracle(all_ports, f"CREATE TRIGGER {table}_t BEFORE INSERT ON {table} FOR EACH ROW BEGIN :NEW.note := :NEW.v; END;")
    oracle(all_ports, f"INSERT INTO {table} (v) VALUES ({SECONDS})")
    [texts] = oracle(all_ports, f"SELECT TO_CHAR(v), TO_CHAR({cast}), note FROM {table}")[1]
    assert all("10.20.31" in str(text) for text in texts), texts
    query = f"SELECT {cast} - v, CAST(v AS DATE) - CAST({SECONDS} AS DATE) > 0, TO_CHAR(CAST(v AS DATE)) FROM {table}"
    assert oracle(all_ports, query)[1] == [(dt.timedelta(0), 1, "02-JAN-24")]


@pytest.mark.parametrize("way", WHOLE_SECONDS)
def test_a_variable_of_that_type_is_the_same_in_a_block_and_a_query(all_ports: HeliosServer, way: str) -> None:
    table = create_seconds(all_ports)
    declarations, statement, value = WHOLE_SECONDS[way]
    body = f"{declarations.format(table)} BEGIN {statement} RETURN TO_CHAR({value}); END;"
    oracle(all_ports, f"CREATE FUNCTION {table}_f RETURN VARCHAR2 IS {body}")
    insert = f"INSERT INTO {table} (note) VALUES"
    oracle(all_ports, f"DECLARE t VARCHAR2(50); BEGIN t := {table}_f(); {insert} (t); END;")
    [texts] = oracle(all_ports, f"SELECT note, {table}_f() FROM {table}")[1]
    assert all("10.20.31" in str(text) for text in texts), texts


def test_json_as_a_condition_is_the_same_in_a_generated_column(all_ports: HeliosServer) -> None:
    """The answers are those of MySQL 8.4."""
    mysql(all_ports, "CREATE TABLE stored_json (id INT, j JSON, a INT AS (NOT j), b INT AS (IF(j, 1, 0)))")
    mysql(all_ports, """INSERT INTO stored_json (id, j) VALUES (1, '0'), (2, '2'), (3, '"0"'), (4, 'false')""")
    rows = mysql(all_ports, "SELECT a, NOT j, b, IF(j, 1, 0) FROM stored_json ORDER BY id")[1]
    assert rows == [(1, 1, 0, 0), (0, 0, 1, 1), (0, 0, 0, 0), (0, 0, 0, 0)]


def test_a_literal_beside_an_instant_keeps_the_zone_of_its_definition(all_ports: HeliosServer) -> None:
    columns = "ts TIMESTAMP NULL, e ENUM('z','a'), g INT AS ((ts > '2020-01-01') + (e > 'b'))"
    mysql(all_ports, f"CREATE TABLE stored_zone ({columns})")
    insert = "INSERT INTO stored_zone (ts, e) VALUES ('2020-01-01 01:00+00', 'z')"
    with psycopg.connect(all_ports.info.dsn, autocommit=True, options="-c TimeZone=America/Denver") as connection:
        assert connection.execute(f"{insert} RETURNING g").fetchall() == [(2,)]


def test_a_key_that_would_order_labels_by_their_places_is_refused(all_ports: HeliosServer) -> None:
    mysql(all_ports, "CREATE TABLE stored_labels (e ENUM('z','a'), UNIQUE KEY ((COALESCE(e, 'a'))))")
    with pytest.raises(RefusedError):
        mysql(all_ports, "CREATE UNIQUE INDEX later ON stored_labels ((e > 'a'))")
