"""LangChain's store for Pinecone. It leaves the records "async" and "pear" in the index "items"."""

import asyncio
import os

from langchain_core.documents import Document
from langchain_core.embeddings import DeterministicFakeEmbedding
from langchain_pinecone import PineconeVectorStore
from pinecone import Pinecone, ServerlessSpec


class Embedding(DeterministicFakeEmbedding):
    """Version 7 of the client refuses numpy's floats."""

    def _get_embedding(self, seed: int) -> list[float]:
        return [float(value) for value in super()._get_embedding(seed)]


pc = Pinecone(host=os.environ["PINECONE_CONTROLLER_HOST"])
pc.create_index("items", ServerlessSpec("aws", "us-east-1"), dimension=16)
store = PineconeVectorStore(index=pc.Index("items"), embedding=Embedding(size=16), namespace="fruit")

prices = {"apple": 1, "pear": 2, "plum": 3}
store.add_documents([Document(f"a ripe {k}", metadata={"price": v}) for k, v in prices.items()], ids=list(prices))
[(best, score)] = store.similarity_search_with_score("a ripe pear", k=1)
assert (best.id, best.page_content, best.metadata, round(score, 4)) == ("pear", "a ripe pear", {"price": 2}, 1)
assert {found.id for found in store.similarity_search("a ripe pear", filter={"price": {"$ne": 2}})} == {"apple", "plum"}
assert store.max_marginal_relevance_search("a ripe plum", k=2)[0].page_content == "a ripe plum"
store.delete(ids=["apple"])
store.delete(filter={"price": {"$gt": 2}})


async def add_and_search() -> None:
    async with store:
        await store.aadd_texts(["added later"], ids=["async"])
        assert [found.id for found in await store.asimilarity_search("added later")] == ["async", "pear"]


asyncio.run(add_and_search())
