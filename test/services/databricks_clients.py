"""Connections of databricks-sql-connector to a test server."""

from typing import Any

from databricks import sql
from databricks.sql.client import Connection
from harness.helios import HeliosServer

HTTP_PATH = "/sql/1.0/warehouses/helios"


def connect(server: HeliosServer, token: str = "any", **options: object) -> Connection:
    """Without TLS, which Thrift and REST are told in different ways."""
    origin = f"http://127.0.0.1:{server.http_port}"
    return sql.connect(
        server_hostname="http://127.0.0.1" if options.get("use_sea") else origin,
        _connection_uri=origin + HTTP_PATH,
        _port=server.http_port,
        http_path=HTTP_PATH,
        access_token=token,
        enable_telemetry=False,
        _retry_stop_after_attempts_count=2,
        **options,
    )


def rows(connection: Connection, statement: str, parameters: object = None) -> list[tuple[Any, ...]]:
    with connection.cursor() as cursor:
        return [tuple(row) for row in cursor.execute(statement, parameters).fetchall()]
