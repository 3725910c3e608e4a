"""Servers for the tests of Snowflake's, Databricks' and Pinecone's clients.

    .venv-services/bin/python -m pytest test/services -k snowflake
"""

import itertools
from collections.abc import Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.services import keep_drivers_on_loopback
from harness.target import ConnInfo

keep_drivers_on_loopback()

pytest_plugins = ["pinecone_support"]

_database_numbers = itertools.count(1)


def _serve(auth: str) -> Iterator[HeliosServer]:
    server = HeliosServer(auth=auth)
    try:
        server.start()
        yield server
    finally:
        server.close()


@pytest.fixture(scope="session")
def server() -> Iterator[HeliosServer]:
    """Takes any password or token. The doors are on `http_port`, plain and with TLS."""
    yield from _serve("trust")


@pytest.fixture(scope="session")
def password_server() -> Iterator[HeliosServer]:
    """Checks passwords and tokens. The superuser's password is `info.password`."""
    yield from _serve("scram")


@pytest.fixture
def own_server() -> Iterator[HeliosServer]:
    """A trusting server for one test, which may stop it or fill it."""
    yield from _serve("trust")


@pytest.fixture
def database(server: HeliosServer) -> Iterator[ConnInfo]:
    """An empty database of `server`, dropped at the end."""
    name = f"database_{next(_database_numbers)}"
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
        yield server.info.with_database(name)
        connection.execute(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)")


@pytest.fixture
def pg(database: ConnInfo) -> Iterator[psycopg.Connection]:
    """The same database through PostgreSQL's door, with autocommit."""
    with psycopg.connect(database.dsn, autocommit=True) as connection:
        yield connection


@pytest.fixture
def admin(password_server: HeliosServer) -> Iterator[psycopg.Connection]:
    """The superuser of `password_server` through PostgreSQL's door, for roles and tokens."""
    with psycopg.connect(password_server.info.dsn, autocommit=True) as connection:
        yield connection
