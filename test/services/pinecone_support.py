"""What the tests of Pinecone's clients share. Every client is told the server's address."""

import itertools
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo
from pinecone import Pinecone, ServerlessSpec

# The older driver, in whose environment some tests run again, lacks these names.
if TYPE_CHECKING:
    from pinecone import GrpcIndex, Index, QueryResponse

SPEC = ServerlessSpec(cloud="aws", region="us-east-1")
# The client warns of plain gRPC to a host that it does not take for loopback: "movies@127.0.0.1".
IGNORE_PLAIN_GRPC = pytest.mark.filterwarnings("ignore:The gRPC data plane is configured")

_index_numbers = itertools.count(1)


def url_of(server: HeliosServer) -> str:
    return f"http://127.0.0.1:{server.http_port}"


def connect(server: HeliosServer, key: str, **options: object) -> Pinecone:
    return Pinecone(api_key=key, host=url_of(server), grpc_scheme="http", **options)


def key_for(database: ConnInfo) -> str:
    """Of a server that takes any token."""
    return f"any@{database.database}"


def environment_for(server: HeliosServer, database: ConnInfo) -> dict[str, str]:
    return {"PINECONE_API_KEY": key_for(database), "PINECONE_CONTROLLER_HOST": url_of(server)}


def ids(answer: "QueryResponse") -> list[str]:
    return [match.id for match in answer.matches]


@pytest.fixture
def pc(server: HeliosServer, database: ConnInfo) -> Iterator[Pinecone]:
    """The client of an empty database."""
    with connect(server, key_for(database)) as client:
        yield client


@pytest.fixture(params=["rest", "grpc"])
def new_index(request: pytest.FixtureRequest, pc: Pinecone) -> Callable[..., "Index | GrpcIndex"]:
    """Creates an index, and opens it by each of the two transports."""

    def create(name: str = "", **options: object) -> "Index | GrpcIndex":
        name = name or f"index-{next(_index_numbers)}"
        pc.create_index(name=name, spec=SPEC, **options)
        return pc.index(name, grpc=request.param == "grpc")

    return create
