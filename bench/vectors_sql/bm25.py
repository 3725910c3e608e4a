"""The ten best of a million generated texts by BM25, beside Tantivy and PostgreSQL's ts_rank."""

import argparse
import dataclasses
import tempfile
import time
from collections.abc import Iterator

import numpy as np
import servers
import tantivy
from tables import print_table

K, K1, B = 10, 1.2, 0.75
VOCABULARY = 200_000
QUERY_COUNT = 20
PASS_COUNT = 5
BATCH_ROWS = 50_000
# The ranks, by frequency, from which each word of a query is drawn.
FREQUENT, MIDDLING, RARE = (5, 50), (100, 2000), (10_000, 100_000)
KINDS = {
    "one frequent word": [FREQUENT],
    "three frequent words": [FREQUENT] * 3,
    "two middling words": [MIDDLING] * 2,
    "five mixed words": [FREQUENT, FREQUENT, MIDDLING, MIDDLING, RARE],
    "one rare word": [RARE],
}

Query = list[int]
Queries = dict[str, list[Query]]
Milliseconds = dict[str, float]


@dataclasses.dataclass(frozen=True)
class Corpus:
    """Words follow Zipf's law."""

    lengths: np.ndarray
    words: np.ndarray  # Of all texts, one after the other.

    def texts(self) -> Iterator[str]:
        spelled = np.array([spell([word]) for word in range(VOCABULARY)], object)
        for text in np.split(self.words, np.cumsum(self.lengths)[:-1]):
            yield " ".join(spelled[text])

    def scores(self, query: Query) -> np.ndarray:
        """The plain computation, with lengths rounded as Lucene does."""
        excess = np.maximum(self.lengths - 24, 1)
        step = 1 << np.maximum(np.log2(excess).astype(int) - 3, 0)
        saturation = K1 * (1 - B + B * (self.lengths - excess % step) / self.lengths.mean())
        scores = np.zeros(len(self.lengths))
        for word in query:
            places = np.searchsorted(np.cumsum(self.lengths), np.flatnonzero(self.words == word), "right")
            texts, counts = np.unique(places, return_counts=True)
            rarity = np.log(1 + (len(scores) - len(texts) + 0.5) / (len(texts) + 0.5))
            scores[texts] += rarity * counts * (K1 + 1) / (counts + saturation[texts])
        return scores


def spell(query: Query, joint: str = " ") -> str:
    return joint.join(f"w{word}" for word in query)


def load(client: servers.Client, texts: list[str], index: str) -> None:
    started = time.perf_counter()
    for first in range(0, len(texts), BATCH_ROWS):
        rows = "".join(f"{key}\t{text}\n" for key, text in enumerate(texts[first : first + BATCH_ROWS], first))
        for result in client.connection.try_query("COPY doc (id, body) FROM STDIN", copy_data=rows.encode()):
            if result.error is not None:
                raise result.error
    client.execute(f"CREATE INDEX ON doc USING {index}; ANALYZE doc")
    print(f"{client.server.name}: loaded and indexed in {time.perf_counter() - started:.0f} s", flush=True)


def ask(client: servers.Client, sql: str, queries: list[str], pass_count: int) -> tuple[float, list[bytes]]:
    """The mean milliseconds of the best pass, with the round trip."""
    requests = [servers.request(client.prepare(sql, ()), [query.encode()]) for query in queries]
    passes = [client.run(requests) for _ in range(pass_count)]
    return min(times.mean() for times, _ in passes) / 1e6, passes[0][1]


def run_helios(corpus: Corpus, texts: list[str], queries: Queries) -> Milliseconds:
    server = servers.make_server("helios")
    try:
        server.start()
        client = servers.Client(server)
        client.execute("CREATE EXTENSION pg_textsearch; CREATE TABLE doc (id int PRIMARY KEY, body text)")
        load(client, texts, "bm25 (body) WITH (text_config = 'simple')")
        sql, times = f"SELECT id FROM doc ORDER BY body <@> $1 LIMIT {K}", {}
        for kind, some in queries.items():
            for query, answer in zip(some, ask(client, sql, list(map(spell, some)), 1)[1], strict=True):
                scores = corpus.scores(query)
                best = np.sort(scores[scores > 0])[::-1][:K]
                np.testing.assert_allclose(scores[servers.first_numbers(answer)], best, rtol=1e-6)
            times[kind], _ = ask(client, sql, list(map(spell, some)), PASS_COUNT)
        return times
    finally:
        server.close()


def run_postgres(texts: list[str], queries: Queries) -> Milliseconds:
    server = servers.make_server("pg")
    try:
        server.start()
        client = servers.Client(server)
        words = "words tsvector GENERATED ALWAYS AS (to_tsvector('simple', body)) STORED"
        client.execute(f"CREATE TABLE doc (id int PRIMARY KEY, body text, {words})")
        load(client, texts, "gin (words)")
        sql = (
            f"SELECT id FROM doc, to_tsquery('simple', $1) q WHERE words @@ q ORDER BY ts_rank(words, q) DESC LIMIT {K}"
        )
        return {kind: ask(client, sql, [spell(one, "|") for one in some], 2)[0] for kind, some in queries.items()}
    finally:
        server.close()


def run_tantivy(texts: list[str], queries: Queries) -> Milliseconds:
    schema = tantivy.SchemaBuilder()
    schema.add_integer_field("id", stored=True)
    schema.add_text_field("body", index_option="freq")
    with tempfile.TemporaryDirectory() as folder:
        index = tantivy.Index(schema.build(), folder)
        writer = index.writer(2 << 30, 1)
        for key, text in enumerate(texts):
            writer.add_document(tantivy.Document(id=key, body=text))
        writer.commit()
        writer.wait_merging_threads()
        index.reload()
        searcher = index.searcher()

        def one_pass(some: list[Query]) -> float:
            started = time.perf_counter()
            for query in some:
                for _, address in searcher.search(index.parse_query(spell(query), ["body"]), K, count=False).hits:
                    searcher.doc(address)
            return (time.perf_counter() - started) / len(some) * 1e3

        return {kind: min(one_pass(some) for _ in range(PASS_COUNT)) for kind, some in queries.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    rng = np.random.default_rng(25)
    lengths = rng.lognormal(3.5, 0.5, parser.parse_args().rows).astype(int) + 1
    corpus = Corpus(lengths, (VOCABULARY ** rng.random(lengths.sum())).astype(np.int32))
    queries = {
        kind: [[int(rng.integers(*ranks)) for ranks in words] for _ in range(QUERY_COUNT)]
        for kind, words in KINDS.items()
    }
    texts = list(corpus.texts())
    own, peers = run_helios(corpus, texts, queries), (run_tantivy(texts, queries), run_postgres(texts, queries))
    lines = [
        [kind, *(f"{times[kind]:.2f}" for times in (own, *peers)), *(f"{own[kind] / peer[kind]:.2g}" for peer in peers)]
        for kind in KINDS
    ]
    header = ["query", "HeliosDB", "Tantivy", "ts_rank", "ratio to Tantivy", "to ts_rank"]
    print_table("Milliseconds; each top ten equals the plain computation", header, lines)


if __name__ == "__main__":
    main()
