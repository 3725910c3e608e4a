"""One table through all protocols. Those over HTTP are spoken by hand: their drivers are in test/services."""

import contextlib
import dataclasses
import datetime as dt
import json
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable, Iterator
from decimal import Decimal
from typing import Any

import drda
import oracledb
import psycopg
import pymssql
import pymysql
import pytest
from harness.helios import HeliosServer

HOST = "127.0.0.1"
DAY = dt.date(2024, 2, 29)
# It is an index for Pinecone, whose clients write only the columns that they know.
COLUMNS = """ALTER TABLE films ALTER namespace SET DEFAULT '', ALTER embedding SET DEFAULT '[1,2]',
  ADD seats int DEFAULT 7, ADD price numeric(8,2) DEFAULT 12.50, ADD shown date DEFAULT '2024-02-29',
  ADD title varchar(20) DEFAULT 'grüße'"""


class RefusedError(Exception):
    """With what the protocol has for an error's number."""


@dataclasses.dataclass(frozen=True)
class Door:
    # Gives the types and the rows of a statement.
    ask: Callable[[HeliosServer, str], tuple[list[object], list[tuple[object, ...]]]]
    types: list[object]
    values: tuple[object, ...]
    duplicate_key: object
    unknown_table: object


def post(server: HeliosServer, path: str, body: object, **headers: str) -> Any:  # noqa: ANN401
    """A GET without a body."""
    data = None if body is None else json.dumps(body).encode()
    headers = {"Content-Type": "application/json", "Api-Key": "any"} | headers
    request = urllib.request.Request(f"http://{HOST}:{server.http_port}{path}", data, headers)
    try:
        with urllib.request.urlopen(request) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        raise RefusedError(error.code) from error


def by_cursor(connection: Any, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:  # noqa: ANN401
    with contextlib.closing(connection):
        cursor = connection.cursor()
        try:
            cursor.execute(statement)
        except psycopg.Error as error:
            raise RefusedError(error.sqlstate) from error
        except drda.OperationalError as error:
            raise RefusedError(error.sqlcode) from error
        except oracledb.Error as error:
            raise RefusedError(error.args[0].code) from error
        except (pymysql.Error, pymssql.Error) as error:
            raise RefusedError(error.args[0]) from error
        types = [column[1] for column in cursor.description or ()]
        rows = [tuple(row) for row in cursor.fetchall()] if types else []
        connection.commit()
        return types, rows


def postgres(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    return by_cursor(psycopg.connect(server.info.dsn), statement)


def mysql(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    return by_cursor(pymysql.connect(host=HOST, port=server.mysql_port, user="helios", database="public"), statement)


def sql_server(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    return by_cursor(pymssql.connect(HOST, "helios", "any", port=str(server.tds_port)), statement)


def oracle(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    """Its driver needs the password even where users are trusted. A column of the type text is a CLOB."""
    password = (server.data_dir / "initial_password").read_text().strip()
    connection = oracledb.connect(f"{HOST}:{server.oracle_port}/helios", user="helios", password=password)
    connection.outputtypehandler = lambda cursor, column: (
        cursor.var(oracledb.DB_TYPE_LONG, arraysize=cursor.arraysize) if column.type is oracledb.CLOB else None
    )
    return by_cursor(connection, statement.replace("'2024-02-29'", "DATE '2024-02-29'"))


def db2(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    connection = drda.connect(host=HOST, port=server.db2_port, database="helios", user="helios", password="any")
    return by_cursor(connection, statement)


def snowflake(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    token = post(server, "/session/v1/login-request", {"data": {"LOGIN_NAME": "helios", "PASSWORD": "any"}})["data"][
        "token"
    ]
    path = f"/queries/v1/query-request?requestId={uuid.uuid4()}"
    answer = post(server, path, {"sqlText": statement}, Authorization=f'Snowflake Token="{token}"')
    if not answer["success"]:
        raise RefusedError(answer["code"])
    return [column["type"] for column in answer["data"]["rowtype"]], [tuple(row) for row in answer["data"]["rowset"]]


def databricks(server: HeliosServer, statement: str) -> tuple[list[object], list[tuple[object, ...]]]:
    answer = post(server, "/api/2.0/sql/statements", {"statement": statement}, Authorization="Bearer any")
    if answer["status"]["state"] != "SUCCEEDED":
        raise RefusedError(answer["status"]["sql_state"])
    types = [column["type_text"] for column in answer["manifest"]["schema"].get("columns", ())]
    return types, [tuple(row) for row in answer["result"].get("data_array", ())]


TYPED = (7, Decimal("12.50"), DAY, "grüße")
DOORS = {
    "postgres": Door(postgres, [23, 1700, 1082, 1043], TYPED, "23505", "42P01"),
    "mysql": Door(mysql, [3, 246, 10, 253], TYPED, 1062, 1146),
    "sql_server": Door(sql_server, [pymssql.NUMBER, pymssql.DECIMAL, pymssql.BINARY, pymssql.STRING], TYPED, 2627, 208),
    "oracle": Door(
        oracle,
        [oracledb.DB_TYPE_NUMBER, oracledb.DB_TYPE_NUMBER, oracledb.DB_TYPE_DATE, oracledb.DB_TYPE_VARCHAR],
        (7, 12.5, dt.datetime.combine(DAY, dt.time()), "grüße"),
        1,
        942,
    ),
    "db2": Door(db2, [497, 485, 385, 449], TYPED, -803, -204),
    "snowflake": Door(
        snowflake, ["fixed", "fixed", "date", "text"], ("7", "12.50", "19782", "grüße"), "200001", "002003"
    ),
    "databricks": Door(
        databricks, ["INT", "DECIMAL(8,2)", "DATE", "STRING"], ("7", "12.50", "2024-02-29", "grüße"), "23505", "42P01"
    ),
}
WRITERS = sorted([*DOORS, "pinecone"])


def insertion(name: str) -> str:
    return f"INSERT INTO films (id, seats, price, shown, title) VALUES ('{name}', 7, 12.5, '2024-02-29', 'grüße')"


@pytest.fixture(scope="module")
def written(target: str) -> Iterator[HeliosServer]:
    """Each protocol has written a row with its name."""
    if target != "helios":
        pytest.skip("only HeliosDB speaks all protocols")
    server = HeliosServer(options=["--mysql-port", "0", "--tds-port", "0", "--oracle-port", "0", "--db2-port", "0"])
    try:
        server.start()
        place = {"serverless": {"cloud": "aws", "region": "us-east-1"}}
        post(server, "/indexes", {"name": "films", "dimension": 2, "metric": "cosine", "spec": place})
        postgres(server, COLUMNS)
        post(server, "/pinecone/films/vectors/upsert", {"vectors": [{"id": "pinecone", "values": [1, 2]}]})
        for name, door in DOORS.items():
            door.ask(server, insertion(name))
        yield server
    finally:
        server.close()


@pytest.mark.parametrize("name", DOORS)
def test_each_reads_what_all_have_written_in_its_own_types(written: HeliosServer, name: str) -> None:
    door = DOORS[name]
    types, rows = door.ask(written, "SELECT seats, price, shown, title, id FROM films")
    assert types[:-1] == door.types
    assert sorted(rows) == [(*door.values, writer) for writer in WRITERS]


@pytest.mark.parametrize("name", DOORS)
def test_each_has_its_own_numbers_for_errors(written: HeliosServer, name: str) -> None:
    door = DOORS[name]
    for statement, number in (
        (insertion("pinecone"), door.duplicate_key),
        ("SELECT * FROM missing", door.unknown_table),
    ):
        with pytest.raises(RefusedError) as caught:
            door.ask(written, statement)
        assert caught.value.args == (number,)


def test_pinecone_finds_the_rows_of_all(written: HeliosServer) -> None:
    found = post(written, "/pinecone/films/query", {"vector": [1, 2], "topK": 20, "includeValues": True})["matches"]
    assert sorted((match["id"], match["values"]) for match in found) == [(writer, [1, 2]) for writer in WRITERS]
    with pytest.raises(RefusedError, match="404"):
        post(written, "/indexes/missing", None)
