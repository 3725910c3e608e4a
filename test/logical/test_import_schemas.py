"""`heliosdb import` moves the schemas of Zabbix and Icinga with their data."""

from collections.abc import Iterator

import pytest
from harness import monitoring_schemas
from moves import Servers, running_servers


@pytest.fixture(scope="module")
def servers() -> Iterator[Servers]:
    with running_servers() as running:
        yield running


@pytest.mark.parametrize("product", monitoring_schemas.PRODUCTS)
def test_a_schema_moves_with_its_data(servers: Servers, product: str) -> None:
    move = servers.new_move()
    monitoring_schemas.load(move.source, product)
    move.run("--switch", "--replica-identity-full")
    move.assert_moved()
