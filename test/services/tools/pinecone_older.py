"""Version 7 of Pinecone's client, by REST, asyncio and gRPC. It leaves the record "b" in the index "items"."""

import asyncio
import os

import pytest
from pinecone import Pinecone, PineconeAsyncio, PodSpec, ServerlessSpec
from pinecone.db_data import Index
from pinecone.exceptions import NotFoundException, PineconeException
from pinecone.grpc import GRPCClientConfig, GRPCIndex, PineconeGRPC

HOST = os.environ["PINECONE_CONTROLLER_HOST"]


def check_control_plane(pc: Pinecone) -> None:
    pc.create_index("items", ServerlessSpec("aws", "us-west-2"), dimension=2, metric="dotproduct", tags={"a": "1"})
    pc.create_index("pods", PodSpec(environment="here", replicas=2), dimension=3)
    pc.create_index("words", ServerlessSpec("aws", "us-west-2"), metric="dotproduct", vector_type="sparse")
    pc.configure_index("pods", replicas=3, tags={"b": "2"})
    items, pods, words = pc.list_indexes()
    assert (items.dimension, items.spec.serverless.region, items.tags["a"]) == (2, "us-west-2", "1")
    assert (pods.metric, pods.spec.pod.replicas, pods.tags["b"]) == ("cosine", 3, "2")
    assert words.vector_type == "sparse"
    pc.delete_index("pods")
    with pytest.raises(NotFoundException):
        pc.describe_index("pods")


def check_data_plane(index: Index | GRPCIndex) -> None:
    sparse = {"indices": [9], "values": [5.0]}
    vectors = [("a", [1.0, 0.0], {"n": 1}), {"id": "b", "values": [0.0, 1.0], "sparse_values": sparse}]
    index.upsert(vectors, namespace="shop")
    answer = index.query(vector=[2.0, 1.0], sparse_vector=sparse, top_k=2, namespace="shop", include_values=True)
    assert [(m.id, m.score, m.values) for m in answer.matches] == [("b", 26, [0, 1]), ("a", 2, [1, 0])]
    index.update(id="a", set_metadata={"list": ["x"]}, namespace="shop")
    assert index.fetch(["a"], "shop").vectors["a"].metadata == {"n": 1, "list": ["x"]}
    assert list(index.list(limit=1, namespace="shop")) == [["a"], ["b"]]
    index.delete(filter={"n": {"$gte": 1}}, namespace="shop")
    assert index.describe_index_stats().namespaces["shop"].vector_count == 1
    with pytest.raises(PineconeException, match="dimension 1 does not match"):
        index.upsert([("c", [1.0])])


async def check_asyncio() -> None:
    async with PineconeAsyncio(host=HOST) as pc, pc.IndexAsyncio((await pc.describe_index("items")).host) as index:
        answer = await index.query(vector=[1.0, 1.0], top_k=2, namespace="shop")
        assert [match.id for match in answer.matches] == ["b"]


client = Pinecone(host=HOST)
check_control_plane(client)
check_data_plane(client.Index("items"))
assert [space.name for space in client.Index("items").list_namespaces()] == ["shop"]
plain = GRPCClientConfig(secure=False)
grpc_index = PineconeGRPC(host=HOST).Index(name="items", host=HOST.removeprefix("http://"), grpc_config=plain)
check_data_plane(grpc_index)
asyncio.run(check_asyncio())
