"""What the tests of foreign tables share."""

from harness.target import ConnInfo
from harness.wire import Connection

Row = tuple[str | None, ...]


def rows(connection: Connection, sql: str) -> list[Row]:
    return connection.query(sql)[-1].text_rows()


def value(connection: Connection, sql: str) -> str | None:
    return rows(connection, sql)[0][0]


def sqlstate(connection: Connection, sql: str) -> str | None:
    """Of the error that the statement ends in."""
    error = connection.try_query(sql)[-1].error
    return None if error is None else error.sqlstate


def add_server(connection: Connection, remote: ConnInfo, options: str = "") -> None:
    """Makes the server `far`, with a user mapping for the current role."""
    connection.query(
        "CREATE EXTENSION IF NOT EXISTS postgres_fdw;"
        "CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS "
        f"(host '{remote.host}', port '{remote.port}', dbname '{remote.database}'{options});"
        "CREATE USER MAPPING FOR CURRENT_USER SERVER far OPTIONS "
        f"(user '{remote.user}', password '{remote.password}')"
    )


def import_public(connection: Connection, remote: ConnInfo, options: str = "") -> None:
    add_server(connection, remote, options)
    connection.query("IMPORT FOREIGN SCHEMA public FROM SERVER far INTO public")


def new_database(server: ConnInfo, name: str, options: str = "") -> ConnInfo:
    with server.connect() as connection:
        connection.query(f"CREATE DATABASE {name} {options}")
    return server.with_database(name)


def remote_sql(connection: Connection, sql: str) -> list[str]:
    """The statements that the plan sends."""
    lines = [str(row[0]).strip() for row in rows(connection, f"EXPLAIN VERBOSE {sql}")]
    return [line.removeprefix("Remote SQL: ") for line in lines if line.startswith("Remote SQL: ")]
