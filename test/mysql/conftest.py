"""The servers of the tests in this folder."""

import contextlib
import dataclasses
from collections.abc import Iterator

import pytest
from harness.helios import HeliosServer
from harness.mariadb import MariaDbServer
from harness.mysql import MySqlServer
from harness.nodes import Nodes
from harness.peers import MYSQL
from harness.ports import free_port


@pytest.fixture(scope="session")
def helios() -> Iterator[HeliosServer]:
    with contextlib.closing(HeliosServer(options=["--mysql-port", "0"])) as server:
        server.start()
        yield server


@pytest.fixture(scope="session")
def mariadb() -> Iterator[MariaDbServer]:
    options = ["--log-bin=binlog", "--binlog-format=ROW", "--server-id=1"]
    with contextlib.closing(MariaDbServer(durable=True, options=options)) as server:
        server.start()
        yield server


@pytest.fixture(scope="session")
def mysql() -> Iterator[MySqlServer]:
    if reason := MYSQL.why_missing():
        pytest.skip(reason)
    options = ["--log-bin=binlog", "--collation-server=utf8mb4_0900_ai_ci"]
    with contextlib.closing(MySqlServer(durable=True, options=options)) as server:
        server.start()
        yield server


@dataclasses.dataclass(frozen=True)
class Endpoint:
    mysql_port: int


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Endpoint]:
    """A node that keeps no metadata, so that each lock takes a call."""
    with contextlib.closing(Nodes(tmp_path_factory.mktemp("nodes"))) as nodes:
        port = free_port()
        nodes.add("--mysql-port", str(port))
        nodes.start()
        yield Endpoint(port)
