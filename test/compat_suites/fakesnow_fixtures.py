"""Takes the place of conftest.py in a copy of fakesnow's tests, so that they talk to HeliosDB.

Tests without a connection are about fakesnow's own functions, and are left out. What they import is a mock.
"""

import os
import sys
from collections.abc import Iterator
from unittest.mock import MagicMock

import psycopg
import pytest
from harness.services import keep_drivers_on_loopback

keep_drivers_on_loopback()

import snowflake.connector  # noqa: E402
from snowflake.connector import DictCursor, SnowflakeConnection  # noqa: E402
from snowflake.connector.cursor import SnowflakeCursor  # noqa: E402
from sqlalchemy import Engine, create_engine  # noqa: E402

for _module in ("sqlglot", "mypy_boto3_s3", "fakesnow", "fakesnow.copy_into", "fakesnow.transforms"):
    sys.modules[_module] = MagicMock()

DSN = os.environ["HELIOSDB_DSN"]
ADDRESS = {
    "account": "helios",
    "user": "helios",
    "password": "any",
    "host": "127.0.0.1",
    "port": int(os.environ["HELIOSDB_HTTP_PORT"]),
    "protocol": "http",
    "disable_ocsp_checks": True,
    "platform_detection_timeout_seconds": 0,
}
_connect = snowflake.connector.connect
# Whatever a test asks for, it gets this server.
snowflake.connector.connect = lambda **options: _connect(**options | ADDRESS)


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    items[:] = [item for item in items if "_fakesnow_no_auto_create" in item.fixturenames]


@pytest.fixture
def _fakesnow_no_auto_create() -> None:
    with psycopg.connect(DSN, autocommit=True) as pg, _connect(**ADDRESS) as door:
        for _, name, *_ in door.cursor().execute("SHOW DATABASES").fetchall():
            if name not in ("HELIOS", "POSTGRES"):
                others = "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE datname ILIKE %s"
                pg.execute(others, [name])
                # Through the door, so that its stages go too.
                door.cursor().execute(f'DROP DATABASE "{name}"')


@pytest.fixture
def _fakesnow(_fakesnow_no_auto_create: None, monkeypatch: pytest.MonkeyPatch) -> None:
    """As in fakesnow, a connection creates the database and the schema that it names."""

    def connect(**options: object) -> SnowflakeConnection:
        with _connect(**ADDRESS) as first:
            if database := options.get("database"):
                first.cursor().execute(f"CREATE DATABASE IF NOT EXISTS {database}")
                first.cursor().execute(f"CREATE SCHEMA IF NOT EXISTS {options.get('schema') or 'public'}")
        return _connect(**options | ADDRESS)

    monkeypatch.setattr(snowflake.connector, "connect", connect)


@pytest.fixture
def server(_fakesnow: None) -> dict[str, object]:
    return dict(ADDRESS)


@pytest.fixture
def conn(_fakesnow: None) -> Iterator[SnowflakeConnection]:
    with snowflake.connector.connect(database="db1", schema="schema1") as connection:
        yield connection


@pytest.fixture
def cur(conn: SnowflakeConnection) -> SnowflakeCursor:
    return conn.cursor()


@pytest.fixture
def dcur(conn: SnowflakeConnection) -> DictCursor:
    return conn.cursor(DictCursor)


@pytest.fixture
def sconn(conn: SnowflakeConnection) -> SnowflakeConnection:
    return conn


@pytest.fixture
def scur(cur: SnowflakeCursor) -> SnowflakeCursor:
    return cur


@pytest.fixture
def sdcur(dcur: DictCursor) -> DictCursor:
    return dcur


@pytest.fixture
def snowflake_engine(_fakesnow: None) -> Engine:
    return create_engine("snowflake://helios:any@helios/db1/schema1")


@pytest.fixture
def s3_client() -> MagicMock:
    """Stores nothing: HeliosDB reads no buckets."""
    return MagicMock()
