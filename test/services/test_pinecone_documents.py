"""Pinecone's documents: indexes with named fields, full-text search and fused rankings."""

import math
from typing import Any

import psycopg
import pytest
from pinecone import ApiError, Pinecone, SearchDocumentsResponse
from pinecone.client.documents import Documents
from pinecone_support import ids

FIELDS = {
    "meaning": {"type": "dense_vector", "dimension": 2, "metric": "euclidean"},
    "terms": {"type": "sparse_vector"},
    "title": {"type": "string", "full_text_search": {}},
    "body": {"type": "string", "full_text_search": {"language": "en", "stemming": True, "stop_words": True}},
}
DOCUMENTS = [
    {"_id": "a", "meaning": [0.0, 0.0], "title": "Black hole", "body": "Stars are falling", "year": 1},
    {"_id": "b", "meaning": [1.0, 0.0], "title": "A hole in black black socks", "year": 2},
    {"_id": "c", "meaning": [2.0, 0.0], "title": "White star", "terms": {"indices": [7], "values": [2.0]}},
]


@pytest.fixture
def documents(pc: Pinecone) -> Documents:
    pc.indexes.create(name="pages", schema={"fields": FIELDS})
    documents = pc.index("pages").documents
    assert documents.upsert(namespace="n", documents=DOCUMENTS).upserted_count == 3
    return documents


def search(documents: Documents, *clauses: dict[str, Any], **options: object) -> SearchDocumentsResponse:
    return documents.search(namespace="n", top_k=5, score_by=list(clauses), **options)


def test_fetch_update_list_and_delete(documents: Documents, pg: psycopg.Connection) -> None:
    def stored(**options: object) -> list[dict[str, Any]]:
        return [document.to_dict() for document in documents.fetch(namespace="n", **options).documents.values()]

    assert stored(ids=["a", "b", "c", "unknown"]) == DOCUMENTS
    assert stored(filter={"year": {"$gt": 1}}, include_fields=["year"]) == [{"_id": "b", "year": 2}]
    documents.update(namespace="n", documents=[{"_id": "c", "meaning": [5, 5], "_remove_fields": ["terms", "title"]}])
    assert stored(ids=["c"]) == [{"_id": "c", "meaning": [5, 5]}]
    assert documents.update(namespace="n", filter={"year": 2}, set_fields={"title": "Red"}).matched_records == 1
    assert pg.execute("SELECT id, meaning::text FROM pages WHERE title_words @@ 'red'").fetchall() == [("b", "[1,0]")]
    assert documents.delete(namespace="n", filter={"year": 1}).matched_records == 1
    assert [listed.id for listed in documents.list(namespace="n", limit=1)] == ["b", "c"]
    with pytest.raises(ApiError, match='lacks the dense vector "meaning"'):
        documents.upsert(namespace="n", documents=[{"_id": "d", "title": "Alone"}])


def test_text_is_scored_by_bm25(documents: Documents) -> None:
    def bm25(frequency: int, length: int) -> float:
        rarity = math.log(1 + (3 - 2 + 0.5) / (2 + 0.5))
        return rarity * frequency * 2.2 / (frequency + 1.2 * (0.25 + 0.75 * length / (10 / 3)))

    answer = search(documents, {"type": "text", "fields": ["title"], "query": "BLACK"})
    assert {match.id: match.score for match in answer.matches} == pytest.approx({"a": bm25(1, 2), "b": bm25(2, 6)})


def test_query_strings_and_text_filters(documents: Documents) -> None:
    for query, expected in [
        ("star", {"a", "c"}),
        ("title:star", {"c"}),
        ("body:(the fall)", {"a"}),
        ('"black hole"', {"a"}),
        ("hole AND socks", {"b"}),
        ("title:(+hole NOT socks) OR white", {"a", "c"}),
        ("-hole", set()),
    ]:
        assert set(ids(search(documents, {"type": "query_string", "query": query}))) == expected, query
    assert ids(search(documents, {"type": "query_string", "query": "white socks^9"})) == ["b", "c"]
    with pytest.raises(ApiError, match="does not support"):
        search(documents, {"type": "query_string", "query": "bla*"})
    near = {"type": "dense_vector", "field": "meaning", "values": [0, 0]}
    for test, expected in [("$match_phrase", ["a"]), ("$match_all", ["a", "b"])]:
        assert ids(search(documents, near, filter={"title": {test: "black hole"}})) == expected
    assert ids(search(documents, near, filter={"title": {"$match_any": "white socks"}})) == ["b", "c"]


def test_rankings_are_fused(documents: Documents) -> None:
    near = {"type": "dense_vector", "field": "meaning", "values": [0, 0], "alias": "near"}
    terms = {"type": "sparse_vector", "field": "terms", "sparse_values": {"indices": [7], "values": [3.0]}}
    assert [(match.id, match.score) for match in search(documents, terms).matches] == [("c", 6)]
    fusion = {"type": "rrf", "rank_constant": 1, "clauses": {"near": {"weight": 1}, "terms": {"weight": 2}}}
    answer = search(documents, near, terms | {"alias": "terms"}, fusion=fusion, include_fields=["title"])
    assert ids(answer) == ["c", "a", "b"]
    assert [match.score for match in answer.matches] == pytest.approx([1 / 4 + 2 / 2, 1 / 2, 1 / 3])
    assert answer.matches[0].title == "White star"


@pytest.mark.parametrize("name", ["it's", 'a"b', "back\\", "@0", "'@1'", "Select", "é" * 32])
def test_a_field_may_have_any_name(pc: Pinecone, name: str) -> None:
    pc.indexes.create(name="order", schema={"fields": {name: FIELDS["title"]}})
    documents = pc.index("order").documents
    documents.upsert(namespace="n", documents=[{"_id": "a", name: "red"}, {"_id": "b", name: "blue", "other": "red"}])
    assert ids(search(documents, {"type": "text", "fields": [name], "query": "blue"})) == ["b"]
    # These two differ in nothing but a placeholder's text.
    assert list(documents.fetch(namespace="n", filter={name: "red"}).documents) == ["a"]
    assert list(documents.fetch(namespace="n", filter={"other": "red"}).documents) == ["b"]
