"""A table with a BM25 index and a vector index on disk, and the answers that its rows call for."""

import math
import random
from collections import Counter

import psycopg
import pytest

DIMENSIONS = 16
WORDS = [f"w{rank}" for rank in range(300)]
FREQUENCIES = [1 / (rank + 1) for rank in range(len(WORDS))]
TENANT_COUNT = 40
K1, B = 1.2, 0.75
# Longer texts have their lengths rounded.
LENGTH_MAX = 40
INDEXES = {
    "by_words": "bm25 (body) WITH (text_config = 'simple')",
    "by_meaning": "hnsw (embedding vector_l2_ops) WITH (on_disk = on)",
}

Scores = dict[int, float]


def connect(dsn: str) -> psycopg.Connection:
    """Its vector searches look at all lists."""
    return psycopg.connect(dsn, autocommit=True, options="-c hnsw.ef_search=1000")


def create(session: psycopg.Connection, rng: random.Random, row_count: int = 3000) -> None:
    session.execute("CREATE EXTENSION vector")
    session.execute("CREATE EXTENSION pg_textsearch")
    session.execute(
        f"CREATE TABLE doc (id int PRIMARY KEY, tenant int, body text, embedding vector({DIMENSIONS}))"
    )
    put(session, rng, list(range(row_count)))
    for name, method in INDEXES.items():
        session.execute(f"CREATE INDEX {name} ON doc USING {method}")


def any_vector(rng: random.Random) -> str:
    return str([round(rng.gauss(0, 1), 3) for _ in range(DIMENSIONS)])


def any_text(rng: random.Random, length: int) -> str:
    return " ".join(rng.choices(WORDS, FREQUENCIES, k=length))


def put(session: psycopg.Connection, rng: random.Random, ids: list[int]) -> None:
    session.execute(
        "INSERT INTO doc SELECT i, t, b, e::vector"
        " FROM unnest(%s::int[], %s::int[], %s::text[], %s::text[]) AS new (i, t, b, e)"
        " ON CONFLICT (id) DO UPDATE SET (tenant, body, embedding)"
        " = (excluded.tenant, excluded.body, excluded.embedding)",
        (
            ids,
            [rng.randrange(TENANT_COUNT) for _ in ids],
            [any_text(rng, rng.randrange(LENGTH_MAX)) if rng.random() > 0.02 else None for _ in ids],
            [any_vector(rng) for _ in ids],
        ),
    )


def plain_scores(texts: dict[int, list[str]], query: str) -> Scores:
    """Negated, of the texts that have a word of the query."""
    average = sum(map(len, texts.values())) / len(texts)
    scores: Scores = {}
    for word, repeats in Counter(query.split()).items():
        counts = {key: text.count(word) for key, text in texts.items() if word in text}
        rarity = math.log(1 + (len(texts) - len(counts) + 0.5) / (len(counts) + 0.5))
        for key, count in counts.items():
            saturation = K1 * (1 - B + B * len(texts[key]) / average)
            scores[key] = scores.get(key, 0) - repeats * rarity * count * (K1 + 1) / (count + saturation)
    return scores


def assert_best(found: list[tuple[int, float]], wanted: Scores, limit: int) -> None:
    assert len(dict(found)) == len(found)
    assert [score for _, score in found] == pytest.approx(sorted(wanted.values())[:limit], rel=1e-5)
    assert [score for _, score in found] == pytest.approx([wanted[key] for key, _ in found], rel=1e-5)


def assert_nearest(session: psycopg.Connection, distances: str, vector: str, passing: Scores, limit: int) -> None:
    """The index ranks by short codes first, so a search may miss a row. One for more rows must then have it."""
    found = session.execute(f"{distances} ORDER BY 2 LIMIT {limit}", (vector,)).fetchall()
    missed = set(sorted(passing, key=passing.__getitem__)[:limit]) - set(dict(found))
    assert len(missed) <= 1
    assert len(found) == min(limit, len(passing))
    assert_best(found, {key: distance for key, distance in passing.items() if key not in missed}, limit)
    if missed:
        more = session.execute(f"{distances} ORDER BY 2 LIMIT {4 * limit}", (vector,)).fetchall()
        assert_best(more[:limit], passing, limit)


def check(session: psycopg.Connection, rng: random.Random) -> None:
    """Both indexes answer as the rows that the session sees."""
    texts = {key: body.split() for key, body in session.execute("SELECT id, body FROM doc WHERE body IS NOT NULL")}
    for condition in ("true", f"tenant = {rng.randrange(TENANT_COUNT)}", "tenant < 20"):
        limit, query, vector = rng.choice((1, 10, 100)), any_text(rng, rng.randint(1, 5)), any_vector(rng)
        distances = f"SELECT id, embedding <-> %s::vector FROM doc WHERE {condition}"
        passing = dict(session.execute(distances, (vector,)).fetchall())
        assert_nearest(session, distances, vector, passing, limit)
        found = session.execute(f"SELECT id, body <@> %s FROM doc WHERE {condition} ORDER BY 2 LIMIT {limit}", (query,))
        wanted = {key: score for key, score in plain_scores(texts, query).items() if key in passing}
        assert_best(found.fetchall(), wanted, limit)
