"""One statement by each protocol, in a session of its own. Those over HTTP are spoken by hand."""

import base64
import contextlib
import json
import urllib.error
import urllib.request
import uuid
from typing import Any

import drda
import oracledb
import psycopg
import pymssql
import pymysql

from harness.helios import HeliosServer

HOST = "127.0.0.1"
ALL_PORTS = ["--mysql-port", "0", "--tds-port", "0", "--oracle-port", "0", "--db2-port", "0"]
ORACLE_ROWS_MAX = 100_000
Answer = tuple[list[object], list[tuple[object, ...]]]  # Types and rows.


class RefusedError(Exception):
    """With what the protocol has for an error's number."""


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


def fetch_rows(cursor: Any) -> list[Any]:  # noqa: ANN401
    """Oracle's driver fetches in steps, each within statement_timeout, so an endless query would never end."""
    if not isinstance(cursor, oracledb.Cursor):
        return list(cursor.fetchall())
    rows = cursor.fetchmany(ORACLE_ROWS_MAX)
    if len(rows) == ORACLE_ROWS_MAX:
        raise OverflowError(f"the answer has {ORACLE_ROWS_MAX} rows or more")
    return rows


def by_cursor(connection: Any, statement: str) -> Answer:  # noqa: ANN401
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
        rows = [tuple(row) for row in fetch_rows(cursor)] if types else []
        connection.commit()
        return types, rows


def postgres(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    return by_cursor(psycopg.connect(server.info.dsn, user=user), statement)


def mysql(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    return by_cursor(
        pymysql.connect(host=HOST, port=server.mysql_port, user=user, database="public", ssl_disabled=True), statement
    )


def sql_server(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    return by_cursor(pymssql.connect(HOST, user, "any", port=str(server.tds_port)), statement)


def oracle(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    """Its driver needs the password even where users are trusted. A column of the type text is a CLOB."""
    password = (server.data_dir / "initial_password").read_text().strip() if user == "helios" else "any"
    connection = oracledb.connect(f"{HOST}:{server.oracle_port}/helios", user=user, password=password)
    connection.outputtypehandler = lambda cursor, column: (
        cursor.var(oracledb.DB_TYPE_LONG, arraysize=cursor.arraysize) if column.type is oracledb.CLOB else None
    )
    return by_cursor(connection, statement.replace("'2024-02-29'", "DATE '2024-02-29'"))


def db2(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    connection = drda.connect(host=HOST, port=server.db2_port, database="helios", user=user, password="any")
    return by_cursor(connection, statement)


def snowflake(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    token = post(server, "/session/v1/login-request", {"data": {"LOGIN_NAME": user, "PASSWORD": "any"}})["data"][
        "token"
    ]
    path = f"/queries/v1/query-request?requestId={uuid.uuid4()}"
    answer = post(server, path, {"sqlText": statement}, Authorization=f'Snowflake Token="{token}"')
    if not answer["success"]:
        raise RefusedError(answer["code"])
    return [column["type"] for column in answer["data"]["rowtype"]], [tuple(row) for row in answer["data"]["rowset"]]


def databricks(server: HeliosServer, statement: str, user: str = "helios") -> Answer:
    login = base64.b64encode(f"{user}:any".encode()).decode()
    answer = post(server, "/api/2.0/sql/statements", {"statement": statement}, Authorization=f"Basic {login}")
    if answer["status"]["state"] != "SUCCEEDED":
        raise RefusedError(answer["status"]["sql_state"])
    types = [column["type_text"] for column in answer["manifest"]["schema"].get("columns", ())]
    return types, [tuple(row) for row in answer["result"].get("data_array", ())]


SQL_PROTOCOLS = (postgres, mysql, sql_server, oracle, db2, snowflake, databricks)
