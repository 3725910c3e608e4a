"""Millions of vectors of 768 dimensions, generated from real embeddings of 384.

Each half of a vector is a random blend of four embeddings of package descriptions. All eight are drawn
from the 100 nearest to one description, so the vectors have the topics of the real ones.
"""

import functools
from collections.abc import Iterator

import data
import datasets
import debian
import numpy as np
from data import Array

DIMENSIONS = 2 * debian.DIMENSIONS
REAL_COUNT = 16_384
TOPIC_SIZE = 100
BATCH_ROWS = 10_000
TENANT_COUNT = 1000
# Filters are `tenant < bound`.
BOUNDS = (1000, 100, 10, 1)
QUERY_COUNT = 600


@functools.cache
def topics() -> tuple[Array, Array]:
    real = debian.embed_packages(REAL_COUNT)
    nearest = [np.argpartition(-some @ real.T, TOPIC_SIZE)[:, :TOPIC_SIZE].copy() for some in np.split(real, 64)]
    return real, np.concatenate(nearest)


def generate(seed: list[int], count: int) -> Array:
    real, nearest = topics()
    rng = np.random.default_rng(seed)
    drawn = nearest[rng.integers(REAL_COUNT, size=(count, 1, 1)), rng.integers(TOPIC_SIZE, size=(count, 2, 4))]
    blends = rng.standard_exponential((count, 2, 1, 4), np.float32) @ real[drawn]
    return datasets.normalize(blends.reshape(count, DIMENSIONS))


def batches(row_count: int) -> Iterator[tuple[Array, Array]]:
    """Ids and vectors. The tenant of a row is its id modulo TENANT_COUNT."""
    for first in range(0, row_count, BATCH_ROWS):
        ids = np.arange(first, min(first + BATCH_ROWS, row_count), dtype=np.int32)
        yield ids, generate([0, first], len(ids))


def questions(row_count: int) -> tuple[Array, Array]:
    """For each filter its own queries, and the ids of their true neighbours."""
    path = debian.CACHE / f"blends-{row_count}.npz"
    if not path.exists():
        queries = np.stack([generate([1, bound], QUERY_COUNT) for bound in BOUNDS])
        products = np.full((*queries.shape[:2], data.K), -np.inf, np.float32)
        nearest = np.zeros(products.shape, np.int32)
        for ids, vectors in batches(row_count):
            for place, bound in enumerate(BOUNDS):
                passes = ids % TENANT_COUNT < bound
                found = queries[place] @ vectors[passes].T
                for query in np.flatnonzero(found.max(axis=1) > products[place].min(axis=1)):
                    both = np.concatenate((products[place, query], found[query]))
                    best = np.argpartition(-both, data.K)[: data.K]
                    products[place, query] = both[best]
                    nearest[place, query] = np.concatenate((nearest[place, query], ids[passes]))[best]
        np.savez(path, queries=queries, nearest=nearest)
    saved = np.load(path)
    return saved["queries"], saved["nearest"]
