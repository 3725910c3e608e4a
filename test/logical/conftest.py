"""One HeliosDB and one PostgreSQL for the tests of logical replication, and empty databases in them."""

import itertools
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.postgres import PostgresServer
from harness.target import ConnInfo, wait_until

_database_numbers = itertools.count(1)

POSTGRES_SETTINGS = {
    "wal_level": "logical",
    "max_wal_senders": "20",
    "max_replication_slots": "20",
    "max_worker_processes": "16",
    "max_logical_replication_workers": "10",
    "wal_retrieve_retry_interval": "50ms",
    # Small transactions are streamed too, where a subscription asks for that.
    "logical_decoding_work_mem": "64kB",
    # Changes are sent once they are flushed.
    "synchronous_commit": "on",
}


@pytest.fixture(scope="session")
def helios_server() -> Iterator[HeliosServer]:
    server = HeliosServer()
    try:
        server.start()
        yield server
    finally:
        server.close()


@pytest.fixture(scope="session")
def postgres_server() -> Iterator[PostgresServer]:
    programs = Path(os.environ.get("HELIOSDB_PUBLISHER_BIN", POSTGRES_BIN))
    server = PostgresServer(settings=POSTGRES_SETTINGS, programs=programs)
    try:
        server.start()
        yield server
    finally:
        server.close()


def _new_database(info: ConnInfo) -> Iterator[ConnInfo]:
    name = f"logical_{next(_database_numbers)}"
    with info.connect() as connection:
        connection.query(f"CREATE DATABASE {name}")
    yield info.with_database(name)
    # A server has few slots. The database itself stays, with whatever a failed test has left.
    slots = f"FROM pg_replication_slots WHERE database = '{name}'"
    with info.with_database(name).connect() as connection:

        def are_slots_gone() -> bool:
            connection.try_query(f"SELECT pg_terminate_backend(active_pid) {slots} AND active")
            connection.try_query(f"SELECT pg_drop_replication_slot(slot_name) {slots}")
            return not connection.query(f"SELECT 1 {slots}")[0].rows

        wait_until(are_slots_gone, 30, "the end of the test's slots")


@pytest.fixture
def helios_db(helios_server: HeliosServer) -> Iterator[ConnInfo]:
    """An empty database, whose slots are dropped at the end."""
    yield from _new_database(helios_server.info)


@pytest.fixture
def second_helios_db(helios_server: HeliosServer) -> Iterator[ConnInfo]:
    """Another one on the same server."""
    yield from _new_database(helios_server.info)


@pytest.fixture
def postgres_db(postgres_server: PostgresServer) -> Iterator[ConnInfo]:
    """The same in PostgreSQL."""
    yield from _new_database(postgres_server.info)
