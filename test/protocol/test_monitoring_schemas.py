"""The schemas of Zabbix and Icinga, as Debian ships them, load unchanged and are dumped as by PostgreSQL."""

import re
from collections.abc import Iterator

import pytest
from harness import monitoring_schemas
from harness.postgres import PostgresServer
from harness.programs import dump_lines, run_program
from harness.target import ConnInfo

# When a schema was loaded: it notes that, in milliseconds or as text.
NOW = re.compile(r"\b(\d{13}|20\d\d-\d\d-\d\d \d\d:\d\d:\d\d\.\d+(\+00)?)\b")


@pytest.fixture(scope="module")
def reference() -> Iterator[ConnInfo]:
    """A PostgreSQL whose dumps are the ones to reach."""
    server = PostgresServer()
    try:
        server.start()
        yield server.info
    finally:
        server.close()


def dump(info: ConnInfo) -> list[str]:
    return dump_lines(info, change_row=lambda row: NOW.sub("now", row))


@pytest.mark.timeout(300)
@pytest.mark.parametrize("product", monitoring_schemas.PRODUCTS)
def test_schema(database: ConnInfo, reference: ConnInfo, product: str) -> None:
    expected = reference.with_database(product)
    run_program(reference, "createdb", product)
    for info in (expected, database):
        monitoring_schemas.load(info, product)
    assert dump(database) == dump(expected)
