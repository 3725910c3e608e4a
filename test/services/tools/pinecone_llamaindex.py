"""LlamaIndex's store for Pinecone. It leaves the record "second#pear" in the index "items"."""

import os

from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores import FilterOperator, MetadataFilter, MetadataFilters, VectorStoreQuery
from llama_index.vector_stores.pinecone import PineconeVectorStore
from pinecone import Pinecone, ServerlessSpec

pc = Pinecone(host=os.environ["PINECONE_CONTROLLER_HOST"])
pc.create_index("items", ServerlessSpec("aws", "us-east-1"), dimension=2)
store = PineconeVectorStore(pinecone_index=pc.Index("items"))

store.add(
    [
        TextNode(
            id_=name,
            text=f"a ripe {name}",
            embedding=[1.0, float(price)],
            metadata={"price": price},
            relationships={NodeRelationship.SOURCE: RelatedNodeInfo(node_id=source)},
        )
        for name, price, source in [("apple", 1, "first"), ("pear", 2, "second"), ("plum", 3, "first")]
    ]
)
answer = store.query(VectorStoreQuery(query_embedding=[1.0, 2.0], similarity_top_k=2))
assert [node.get_content() for node in answer.nodes] == ["a ripe pear", "a ripe plum"]
cheap = MetadataFilters(filters=[MetadataFilter(key="price", value=2, operator=FilterOperator.LT)])
answer = store.query(VectorStoreQuery(query_embedding=[1.0, 2.0], similarity_top_k=2, filters=cheap))
assert answer.ids == ["first#apple"]
assert [node.node_id for node in store.get_nodes(filters=cheap)] == ["apple"]
store.delete("first")
