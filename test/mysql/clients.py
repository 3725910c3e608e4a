"""Connections whose values stay texts."""

import pymysql
from harness.helios import USER

Rows = list[tuple[str | bytes | None, ...]]


def connect(port: int, database: str | None = None) -> pymysql.Connection:
    return pymysql.connect(
        host="127.0.0.1", port=port, user=USER, database=database, autocommit=True, conv={}, ssl_disabled=True
    )


def ask(connection: pymysql.Connection, *statements: str) -> Rows:
    """The rows of the last statement."""
    cursor = connection.cursor()
    for statement in statements:
        cursor.execute(statement)
    return list(cursor.fetchall())


def in_new_database(port: int, name: str) -> pymysql.Connection:
    connection = connect(port)
    ask(connection, f"DROP DATABASE IF EXISTS {name}", f"CREATE DATABASE {name}", f"USE {name}")
    return connection
