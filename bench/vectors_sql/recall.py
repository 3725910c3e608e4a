"""Recall@10 with default settings on noise and on real embeddings, also after all rows were replaced twice."""

import itertools

import data
import datasets
import debian
import numpy as np
import servers
from data import Array
from harness.helios import HeliosServer
from harness.target import wait_until
from tables import print_table

ROW_COUNT = 16_000
QUERY_COUNT = 384
BATCH_COUNT = 32


def recall(client: servers.Client, base: Array, queries: Array) -> str:
    # Vectors that are not linked yet are found for sure, which would flatter.
    waiting = "SELECT 1 FROM helios_vector_indexes WHERE unlinked_vectors > 0"
    wait_until(lambda: not client.execute(waiting), 600, "the index")
    statement = client.prepare(f"SELECT id FROM item ORDER BY v <=> $1 LIMIT {data.K}", ())
    _, answers = client.run(servers.request(statement, [data.encode(query)]) for query in queries)
    exact = np.argpartition(-queries @ base.T, data.K)[:, : data.K].tolist()
    hits = [len(set(servers.first_numbers(answer)) & set(ids)) for answer, ids in zip(answers, exact, strict=True)]
    return f"{np.mean(hits) / data.K:.3f}"


def replace_rows(client: servers.Client, base: Array) -> None:
    for ids in np.split(np.arange(len(base)), BATCH_COUNT):
        client.execute(f"DELETE FROM item WHERE id BETWEEN {ids[0]} AND {ids[-1]}")
        client.copy("item", data.copy_data(ids, ids, ids, base[ids]))


def run(vectors: Array, *, on_disk: bool) -> list[str]:
    queries, base = vectors[:QUERY_COUNT], vectors[QUERY_COUNT:]
    server = HeliosServer()
    try:
        server.start()
        client = servers.Client(server)
        client.execute("CREATE EXTENSION vector")
        client.execute(f"CREATE TABLE item (id int PRIMARY KEY, tenant int, category int, v vector({base.shape[1]}))")
        replace_rows(client, base)
        client.execute(f"CREATE INDEX ON item USING hnsw (v vector_cosine_ops) WITH (on_disk = {on_disk})")
        ((effort, estimate),) = client.execute("SELECT effort, estimated_recall FROM helios_vector_indexes")
        fresh = recall(client, base, queries)
        for _ in range(2):
            # New vectors with the same distances between them.
            base, queries = np.roll(base, 1, axis=1), np.roll(queries, 1, axis=1)
            replace_rows(client, base)
        return [str(effort), str(estimate), fresh, recall(client, base, queries)]
    finally:
        server.close()


def main() -> None:
    count = ROW_COUNT + QUERY_COUNT
    noise = datasets.normalize(np.random.default_rng(data.SEED).standard_normal((count, 128), np.float32))
    sets = {"noise": noise, "embeddings": debian.embed_packages(count)}
    lines = [
        [name, "disk" if on_disk else "memory", *run(sets[name], on_disk=on_disk)]
        for name, on_disk in itertools.product(sets, (False, True))
    ]
    print_table("Recall@10", ["vectors", "index", "effort", "estimate", "new", "replaced twice"], lines)


if __name__ == "__main__":
    main()
