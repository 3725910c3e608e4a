"""Pinecone's data plane with the newest Python client. Each test with `new_index` runs by REST and by gRPC."""

from collections.abc import Callable

import numpy as np
import psycopg
import pytest
from pinecone import ApiError, ConflictError, GrpcIndex, Index, NotFoundError
from pinecone_support import IGNORE_PLAIN_GRPC, ids

pytestmark = [IGNORE_PLAIN_GRPC, pytest.mark.checklist(10)]
NewIndex = Callable[..., Index | GrpcIndex]

FILMS = {
    "alien": {"genre": "horror", "year": 1979, "cast": ["weaver", "hurt"], "seen": True, "stars": 4.5},
    "brazil": {"genre": "satire", "year": 1985, "cast": ["pryce"], "seen": False},
    "contact": {"genre": "drama", "year": 1997, "cast": ["foster", "hurt"], "it's \\ ü": "'); --"},
    "dune": {"genre": ["drama", "epic"], "year": "unknown"},
    "empty": None,
}


def films(new_index: NewIndex) -> Index | GrpcIndex:
    index = new_index(dimension=2, metric="euclidean")
    index.upsert(vectors=[(name, [float(at), 1.0], film) for at, (name, film) in enumerate(FILMS.items())])
    return index


@pytest.mark.checklist(2)
def test_upserts_in_batches_replace_whole_records(new_index: NewIndex) -> None:
    index = new_index(dimension=2)
    vectors = [(f"v{number}", [1.0, number], {"old": number}) for number in range(250)]
    assert index.upsert(vectors=vectors, batch_size=100, show_progress=False).upserted_count == 250
    index.upsert(vectors=[("v7", [9.0, 9.0], {"lost": 1}), ("v7", [0.1, 0.25], {"new": "yes"})])
    record = index.fetch(ids=["v7"]).vectors["v7"]
    assert (record.values, record.metadata) == (pytest.approx([0.1, 0.25]), {"new": "yes"})
    assert index.describe_index_stats().total_vector_count == 250


@pytest.mark.checklist(3, 12)
@pytest.mark.parametrize(
    ("metric", "expected"),
    [
        ("cosine", {"same": 1.0, "long": 0.6, "back": -1.0}),
        ("euclidean", {"same": 1.0, "back": 9.0, "long": 17.0}),
        ("dotproduct", {"long": 6.0, "same": 2.0, "back": -2.0}),
    ],
)
def test_scores_are_those_of_the_metric(new_index: NewIndex, metric: str, expected: dict[str, float]) -> None:
    index = new_index(dimension=2, metric=metric)
    index.upsert(vectors=[("same", [1, 0]), ("long", [3, 4]), ("back", [-1, 0])])
    answer = index.query(vector=[2, 0], top_k=5)
    assert ids(answer) == list(expected)
    assert [match.score for match in answer.matches] == pytest.approx(list(expected.values()))


@pytest.mark.checklist(3)
def test_a_query_shows_what_it_is_asked_for(new_index: NewIndex) -> None:
    index = films(new_index)
    [bare] = index.query(vector=[0, 1], top_k=1).matches
    assert (bare.id, bare.values, bare.metadata) == ("alien", [], None)
    [full] = index.query(id="alien", top_k=1, include_values=True, include_metadata=True).matches
    assert (full.values, full.metadata, full.score) == ([0, 1], FILMS["alien"], 0)
    assert ids(index.query(id="empty", top_k=2)) == ["empty", "dune"]
    assert ids(index.query(id="unknown", top_k=2)) == []


@pytest.mark.checklist(4)
def test_filters(new_index: NewIndex) -> None:
    index = films(new_index)
    # With the first letters of the films that pass.
    for condition, expected in [
        ({"genre": "drama"}, "cd"),
        ({"genre": {"$ne": "drama"}}, "abe"),
        ({"year": {"$eq": 1985.0}}, "b"),
        ({"year": {"$eq": "1985"}}, ""),
        ({"year": {"$gt": 1985}}, "c"),
        ({"year": {"$gte": 1985}}, "bc"),
        ({"year": {"$lt": 1985}}, "a"),
        ({"year": {"$gt": 1970, "$lte": 1985}}, "ab"),
        ({"seen": {"$gt": 0}}, ""),
        ({"stars": {"$gt": 4.25}}, "a"),
        ({"seen": False}, "b"),
        ({"seen": {"$ne": True}}, "bcde"),
        ({"cast": {"$in": ["hurt", "nobody"]}}, "ac"),
        ({"cast": {"$nin": ["hurt"]}}, "bde"),
        ({"year": {"$in": [1979, "unknown"]}}, "ad"),
        ({"year": {"$in": []}}, ""),
        ({"seen": {"$exists": True}}, "ab"),
        ({"seen": {"$exists": False}}, "cde"),
        ({"it's \\ ü": "'); --"}, "c"),
        ({"genre": "drama", "cast": "hurt"}, "c"),
        ({"$or": [{"year": 1979}, {"$and": [{"genre": "drama"}, {"cast": {"$exists": False}}]}]}, "ad"),
    ]:
        found = ids(index.query(vector=[0, 1], top_k=10, filter=condition))
        assert "".join(name[0] for name in found) == expected, condition


@pytest.mark.checklist(5, 8)
def test_namespaces(new_index: NewIndex) -> None:
    index = new_index(dimension=2)
    for space in ("", "a/b", "other"):
        index.upsert(vectors=[("same", [1, 2], {"in": space}), (f"only {space}", [2, 1])], namespace=space)
    index.create_namespace(name="new", schema={"fields": {"genre": {"filterable": True}}})
    with pytest.raises(ConflictError):
        index.create_namespace(name="other")
    assert ids(index.query(vector=[1, 2], top_k=9, namespace="a/b")) == ["same", "only a/b"]
    assert ids(index.query(vector=[1, 2], top_k=9, namespace="new")) == []
    assert index.fetch(ids=["same"], namespace="__default__").vectors["same"].metadata == {"in": ""}
    pages = list(index.list_namespaces(limit=3))
    listed = [[(space.name, space.record_count) for space in page.namespaces] for page in pages]
    assert listed == [[("__default__", 2), ("a/b", 2), ("new", 0)], [("other", 2)]]
    assert list(index.describe_namespace(name="new").schema.fields) == ["genre"]
    passing = index.describe_index_stats(filter={"in": {"$ne": "other"}})
    assert {name: space.vector_count for name, space in passing.namespaces.items()} == {
        "__default__": 2, "a/b": 2, "other": 1,
    }  # fmt: skip
    index.delete_namespace(name="a/b")
    for call in (index.describe_namespace, index.delete_namespace):
        with pytest.raises(NotFoundError):
            call(name="a/b")
    stats = index.describe_index_stats()
    assert (set(stats.namespaces), stats.total_vector_count) == ({"__default__", "new", "other"}, 4)
    assert (stats.dimension, stats.metric, stats.vector_type) == (2, "cosine", "dense")


@pytest.mark.checklist(6)
def test_fetch_update_and_delete(new_index: NewIndex) -> None:
    index = films(new_index)
    index.upsert(vectors=[("alien", [5, 5], {"genre": "drama"})], namespace="other")
    assert {name: v.metadata for name, v in index.fetch(ids=[*FILMS, "unknown"]).vectors.items()} == FILMS
    index.update(id="brazil", values=[7, 7])
    index.update(id="brazil", set_metadata={"seen": True, "new": ["x"]})
    brazil = index.fetch(ids=["brazil"]).vectors["brazil"]
    assert (brazil.values, brazil.metadata) == ([7, 7], FILMS["brazil"] | {"seen": True, "new": ["x"]})
    drama = {"genre": "drama"}
    assert index.update(filter=drama, set_metadata={"sad": True}, dry_run=True).matched_records == 2
    assert index.fetch_by_metadata(filter={"sad": True}).vectors == {}
    assert index.update(filter=drama, set_metadata={"sad": True}).matched_records == 2
    first = index.fetch_by_metadata(filter={"sad": True}, limit=1)
    second = index.fetch_by_metadata(filter={"sad": True}, limit=1, pagination_token=first.pagination.next)
    assert (list(first.vectors), list(second.vectors), second.pagination) == (["contact"], ["dune"], None)
    index.delete(filter=drama)
    index.delete(ids=["alien", "unknown"])
    assert ids(index.query(vector=[7, 7], top_k=9)) == ["brazil", "empty"]
    index.delete(delete_all=True)
    assert list(index.describe_index_stats().namespaces) == ["other"]


@pytest.mark.checklist(7)
def test_ids_are_listed_in_pages(new_index: NewIndex) -> None:
    index = new_index(dimension=1)
    index.create_namespace(name="n")
    names = [f"{start}#{number:02}" for start in ("Z", "a%", "ab", "b") for number in range(6)]
    index.upsert(vectors=[(name, [1.0]) for name in reversed(names)], namespace="n")

    def pages(**options: object) -> list[list[str]]:
        return [[item.id for item in page.vectors] for page in index.list(namespace="n", **options)]

    assert pages(limit=10) == [names[:10], names[10:20], names[20:]]
    assert pages(prefix="a%", limit=3) == [names[6:9], names[9:12]]
    assert not any(pages(prefix="c"))


@pytest.mark.checklist(9)
def test_a_sparse_index_takes_indices_of_32_bits(new_index: NewIndex) -> None:
    index = new_index(vector_type="sparse", metric="dotproduct")
    last = 2**32 - 1
    vectors = {"both": ([last, 3], [2.0, 1.0]), "low": ([3], [4.0]), "none": ([last % 10**9], [9.0])}
    index.upsert(vectors=[{"id": k, "sparse_values": {"indices": i, "values": v}} for k, (i, v) in vectors.items()])
    answer = index.query(sparse_vector={"indices": [3, last], "values": [1.0, 10.0]}, top_k=5, include_values=True)
    assert [(match.id, match.score) for match in answer.matches] == [("both", 21), ("low", 4)]
    assert (answer.matches[0].sparse_values.indices, answer.matches[0].sparse_values.values) == ([3, last], [1, 2])
    assert ids(index.query(id="low", top_k=5)) == ["low", "both"]


@pytest.mark.checklist(9)
def test_a_hybrid_query_ranks_by_the_sum(new_index: NewIndex) -> None:
    index = new_index(dimension=8, metric="dotproduct")
    draw = np.random.default_rng(1)
    dense = draw.normal(size=(1500, 8)).astype(np.float32)
    terms, weights = draw.integers(0, 40, 1500), draw.normal(size=1500).astype(np.float32)
    index.upsert(
        vectors=[
            {"id": str(at), "values": dense[at].tolist(), "metadata": {"odd": at % 2 == 1}}
            | {"sparse_values": {"indices": [int(terms[at])], "values": [float(weights[at])]}}
            for at in range(1500)
        ],
        batch_size=500,
        show_progress=False,
    )
    scores = dense @ dense[0] + np.isin(terms, [1, 2, 3]) * weights * 4
    best = [at for at in np.argsort(-scores) if at % 2 == 1][:10]
    sparse = {"indices": [1, 2, 3], "values": [4.0] * 3}
    answer = index.query(vector=dense[0].tolist(), sparse_vector=sparse, top_k=10, filter={"odd": True})
    assert ids(answer) == [str(at) for at in best]
    assert [match.score for match in answer.matches] == pytest.approx(scores[best], rel=1e-4)


@pytest.mark.checklist(11, 12)
def test_what_does_not_fit_is_refused_and_changes_nothing(new_index: NewIndex) -> None:
    index = new_index(dimension=2)
    good, sparse = ("good", [1, 2]), {"indices": [1], "values": [1.0]}
    for call, words in [
        (lambda: index.upsert(vectors=[good, ("a", [1, 2, 3])]), "dimension 3 does not match .* index 2"),
        (lambda: index.upsert(vectors=[good, ("a", [0, 0])]), "only zeros"),
        (lambda: index.upsert(vectors=[good, ("a", [1, 2], {"t": "x" * 50_000})]), "at most 40960 bytes"),
        (lambda: index.upsert(vectors=[{"id": "a", "values": [1, 2], "sparse_values": sparse}]), "dotproduct"),
        (lambda: index.query(vector=[1], top_k=1), "dimension 1 does not match"),
        (lambda: index.query(vector=[1, 2], top_k=1, filter={"a": {"$like": "ü"}}), r"\$like is not a valid"),
        (lambda: index.query(vector=[1, 2], top_k=1, filter={"a": {"$gt": "x"}}), "takes a number"),
        (lambda: index.list_paginated(pagination_token="foreign"), "pagination token"),
    ]:
        with pytest.raises(ApiError, match=words) as refusal:
            call()
        assert refusal.value.status_code == 400
    assert index.describe_index_stats().total_vector_count == 0


@pytest.mark.checklist(13)
def test_recall_in_a_namespace_among_others(new_index: NewIndex, pg: psycopg.Connection) -> None:
    index = new_index("large", dimension=24, metric="euclidean")
    vectors = np.random.default_rng(2).normal(size=(5040, 24)).astype(np.float32)
    queries, vectors = vectors[:40], vectors[40:]
    tenants = np.arange(4000) % 25
    records = [(str(at), vector.tolist(), {"tenant": at % 25}) for at, vector in enumerate(vectors)]
    index.upsert(vectors=records[:4000], namespace="own", batch_size=500, show_progress=False)
    index.upsert(vectors=records[4000:], namespace="other", batch_size=500, show_progress=False)
    for condition, passes in [(None, tenants >= 0), ({"tenant": 3}, tenants == 3)]:
        found_count = 0
        for query in queries:
            distances = np.where(passes, np.square(vectors[:4000] - query).sum(axis=1), np.inf)
            found = ids(index.query(vector=query.tolist(), top_k=10, namespace="own", filter=condition))
            assert len(found) == 10
            assert all(passes[int(name)] for name in found)
            found_count += len({int(name) for name in found} & set(np.argsort(distances)[:10]))
        assert found_count >= 0.95 * 10 * len(queries)
    assert len(index.query(vector=queries[0].tolist(), top_k=3000, namespace="own").matches) == 3000
    assert len(index.query(vector=queries[0].tolist(), top_k=5, namespace="own", max_candidates=500).matches) == 5
    scans = "SELECT idx_scan FROM pg_stat_user_indexes WHERE indexrelname = 'large_embedding_idx'"
    assert pg.execute(scans).fetchall() >= [(2 * len(queries),)]


@pytest.mark.checklist(18)
def test_sql_reads_writes_and_joins_an_index(new_index: NewIndex, pg: psycopg.Connection) -> None:
    index = new_index("films", dimension=2)
    index.upsert(vectors=[("a", [1, 0], {"studio": 1}), ("b", [0, 1], {"studio": 2})])
    pg.execute("CREATE TABLE studio AS VALUES (1, 'north'), (2, 'south')")
    joined = """SELECT id, column2 FROM films JOIN studio ON column1 = (metadata ->> 'studio')::int
                ORDER BY embedding <=> '[0.1,1]' LIMIT 1"""
    assert pg.execute(joined).fetchall() == [("b", "south")]
    pg.execute("""INSERT INTO films (id, embedding, metadata) VALUES ('c', '[1,1]', '{"deep": {"list": [1, null]}}')""")
    pg.execute("INSERT INTO films (id, metadata) VALUES ('no vector', '7'); DELETE FROM films WHERE id = 'a'")
    answer = index.query(vector=[1, 1], top_k=5, include_metadata=True)
    assert [(m.id, m.metadata) for m in answer.matches] == [("c", {"deep": {"list": [1, None]}}), ("b", {"studio": 2})]
    assert list(index.fetch(ids=["no vector", "b"]).vectors) == ["b"]
    pg.execute("ALTER TABLE films ALTER metadata DROP DEFAULT, ALTER metadata TYPE int USING 1")
    with pytest.raises(ApiError):
        index.fetch(ids=["b"])
    pg.execute("DROP TABLE films")
    with pytest.raises(NotFoundError):
        index.query(vector=[1, 1], top_k=5)
    again = new_index("films", dimension=3, metric="euclidean")
    again.upsert(vectors=[("a", [1, 0, 0])])
    assert len(index.query(vector=[1, 1, 1], top_k=5, include_values=True).matches[0].values) == 3
