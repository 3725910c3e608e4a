"""The drivers of HTTP and gRPC at the port that all protocols share."""

import copy
from collections.abc import Iterator

import databricks_clients
import pinecone_support
import pytest
import snowflake_clients
from harness.helios import HeliosServer


@pytest.fixture(scope="module")
def shared() -> Iterator[HeliosServer]:
    """Its `http_port` is the shared port."""
    server = HeliosServer(options=["--any-port", "0"])
    try:
        server.start()
        seen = copy.copy(server)
        seen.http_port = server.any_port
        yield seen
    finally:
        server.close()


def test_snowflake(shared: HeliosServer) -> None:
    with snowflake_clients.connect(shared) as connection:
        assert snowflake_clients.value(connection, "SELECT IFF(1 < 2, 'yes', 'no')") == "yes"


@pytest.mark.parametrize("use_sea", [False, True])
def test_databricks(shared: HeliosServer, use_sea: bool) -> None:
    with databricks_clients.connect(shared, use_sea=use_sea) as connection:
        assert databricks_clients.rows(connection, "SELECT 7 DIV 2") == [(3,)]


@pytest.mark.parametrize("transport", ["rest", "grpc"])
def test_pinecone(shared: HeliosServer, transport: str) -> None:
    with pinecone_support.connect(shared, pinecone_support.key_for(shared.info)) as client:
        client.create_index(name=transport, dimension=2, metric="cosine", spec=pinecone_support.SPEC)
        assert f":{shared.any_port}/" in client.describe_index(transport).host
        index = client.index(transport, grpc=transport == "grpc")
        index.upsert(vectors=[("east", [1.0, 0.0]), ("north", [0.0, 1.0])])
        assert pinecone_support.ids(index.query(vector=[0.1, 0.9], top_k=1)) == ["north"]
