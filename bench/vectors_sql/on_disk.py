"""Vector search under a cap on memory, beside LanceDB and pgvector."""

import argparse
import math
import multiprocessing
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import lancedb

# isort: split
import blends
import data
import numpy as np
import pyarrow as pa
import servers
from data import Array
from harness.helios import HeliosServer
from harness.postgres import PostgresServer
from memory_cap import evict, memory_cap
from tables import print_table

# LanceDB takes a loaded module of this name for that of Hugging Face.
del sys.modules["datasets"]

RECALL = 0.95
# No query is asked in two of these, so that none finds its own rows in a cache.
TUNED, WARMING, TIMED = slice(0, 60), slice(60, 300), slice(300, 600)
PASS_SECONDS_MAX = 20
PROBES = (4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024)

Effort = tuple[int, ...]
Search = Callable[[Array, int, Effort], list[int]]  # By query, bound of the tenant, and effort.
StartInside = Callable[[Callable[[], object]], None]


def field(path: Path, name: str) -> int:
    return next(int(line.split()[1]) for line in path.read_text().splitlines() if line.startswith(name))


def measure(search: Search, ladders: list[list[Effort]], processes: list[Path], row_count: int) -> list[list[str]]:
    """Of each ladder the first effort that reaches the recall is a candidate, and the fastest is timed."""
    queries, nearest = blends.questions(row_count)

    def ask(place: int, some: slice, effort: Effort) -> tuple[float, float, float]:
        """Recall, queries a second, and KiB read from the disk for each."""
        read_before = sum(field(process / "io", "read_bytes") for process in processes)
        started, hits = time.perf_counter(), []
        for query, wanted in zip(queries[place, some], nearest[place, some].tolist(), strict=True):
            hits.append(len(set(search(query, blends.BOUNDS[place], effort)).intersection(wanted)))
            if time.perf_counter() - started > PASS_SECONDS_MAX:
                break
        rate = len(hits) / (time.perf_counter() - started)
        read = sum(field(process / "io", "read_bytes") for process in processes) - read_before
        return sum(hits) / len(hits) / data.K, rate, read / len(hits) / 1024

    def climb(place: int, ladder: list[Effort]) -> tuple[float, float, Effort]:
        last_recall = 0.0
        for effort in ladder:
            recall, rate, _ = ask(place, TUNED, effort)
            if recall >= RECALL or recall == last_recall:
                break
            last_recall = recall
        return min(recall, RECALL), rate, effort

    lines = []
    for place, bound in enumerate(blends.BOUNDS):
        *_, effort = max(climb(place, ladder) for ladder in ladders)
        ask(place, WARMING, effort)
        recall, rate, kib = ask(place, TIMED, effort)
        share = 100 * bound / blends.TENANT_COUNT
        lines.append([f"{share:g} %", ", ".join(map(str, effort)), f"{recall:.3f}", f"{rate:.1f}", f"{kib:.0f}"])
    return lines


def timed(what: str, work: Callable[[], object]) -> None:
    started = time.perf_counter()
    work()
    print(f"{what}: {time.perf_counter() - started:.1f} s", flush=True)


def load(client: servers.Client, row_count: int) -> None:
    client.execute("CREATE EXTENSION vector")
    client.execute(f"CREATE TABLE item (id int PRIMARY KEY, tenant int, category int, v vector({blends.DIMENSIONS}))")
    for ids, vectors in blends.batches(row_count):
        client.copy("item", data.copy_data(ids, ids % blends.TENANT_COUNT, np.zeros_like(ids), vectors))
    client.execute("ANALYZE item (tenant)")


def sql_search(client: servers.Client) -> Search:
    def search(query: Array, bound: int, effort: Effort) -> list[int]:
        if effort:
            client.execute(f"SET ivfflat.probes = {effort[0]}")
        where = f"WHERE tenant < {bound}" if bound < blends.TENANT_COUNT else ""
        statement = client.prepare(f"SELECT id FROM item {where} ORDER BY v <=> $1 LIMIT {data.K}", ())
        return servers.first_numbers(client.run([servers.request(statement, [data.encode(query)])])[1][0])

    return search


def run_helios(start_inside: StartInside, row_count: int, mebibytes: int) -> list[list[str]]:
    server = HeliosServer(options=["--memory-limit", f"{mebibytes * 3 // 4}MB"])
    try:
        start_inside(server.start)
        client = servers.Client(server)
        timed("load", lambda: load(client, row_count))
        timed("build", lambda: client.execute("CREATE INDEX ON item USING hnsw (v vector_cosine_ops) WITH (on_disk)"))
        print(f"peak memory: {field(Path(f'/proc/{server.pid}/status'), 'VmHWM') >> 10} MiB")
        server.stop()
        print(f"files: {evict(server.data_dir) / 1e9:.1f} GB")
        query = blends.generate([2], 1)[0]

        def restart() -> None:
            start_inside(server.start)
            sql_search(servers.Client(server))(query, blends.TENANT_COUNT, ())

        timed("restart and first answer", restart)
        return measure(sql_search(servers.Client(server)), [[()]], servers.processes(server), row_count)
    finally:
        server.close()


def run_pgvector(start_inside: StartInside, row_count: int, mebibytes: int) -> list[list[str]]:
    settings = servers.POSTGRES_SETTINGS | {"shared_buffers": f"{mebibytes // 4}MB", "max_wal_size": "1GB"}
    server = PostgresServer(settings=settings, programs=servers.postgres_programs())
    try:
        server.start()
        client = servers.Client(server)
        timed("load", lambda: load(client, row_count))
        index = f"CREATE INDEX ON item USING ivfflat (v vector_cosine_ops) WITH (lists = {math.isqrt(row_count)})"
        timed("build", lambda: client.execute(f"{index}; CREATE INDEX ON item (tenant)"))
        server.stop()
        print(f"files: {evict(server.data_dir) / 1e9:.1f} GB")
        start_inside(server.restart)
        search = sql_search(servers.Client(server))
        return measure(search, [[(probes,) for probes in PROBES]], servers.processes(server), row_count)
    finally:
        server.close()


def measure_lancedb(folder: str, row_count: int, mebibytes: int) -> list[list[str]]:
    session = lancedb.Session(index_cache_size_bytes=mebibytes << 19, metadata_cache_size_bytes=mebibytes << 16)
    table = lancedb.connect(folder, session=session).open_table("item")

    def search(query: Array, bound: int, effort: Effort) -> list[int]:
        asked = table.search(query).distance_type("cosine").nprobes(effort[0]).refine_factor(effort[1])
        if bound < blends.TENANT_COUNT:
            asked = asked.where(f"tenant < {bound}", prefilter=True)
        return asked.select(["id", "_distance"]).limit(data.K).to_arrow()["id"].to_pylist()

    ladders = [[(probes, refined) for probes in PROBES] for refined in (2, 4, 8)]
    return measure(search, ladders, [Path("/proc/self")], row_count)


def run_lancedb(start_inside: StartInside, row_count: int, mebibytes: int) -> list[list[str]]:
    schema = pa.schema({"id": pa.int32(), "tenant": pa.int32(), "vector": pa.list_(pa.float32(), blends.DIMENSIONS)})
    batches = (
        pa.record_batch(
            [ids, ids % blends.TENANT_COUNT, pa.FixedSizeListArray.from_arrays(vectors.ravel(), blends.DIMENSIONS)],
            schema=schema,
        )
        for ids, vectors in blends.batches(row_count)
    )
    with tempfile.TemporaryDirectory() as folder, ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        table = lancedb.connect(folder).create_table("item", schema=schema)
        timed("load", lambda: table.add(batches))
        timed("build", lambda: table.create_index("cosine", math.isqrt(row_count), index_type="IVF_RQ"))
        table.create_scalar_index("tenant")
        print(f"files: {evict(Path(folder)) / 1e9:.1f} GB")
        start_inside(lambda: pool.submit(int).result())
        return pool.submit(measure_lancedb, folder, row_count, mebibytes).result()


def main() -> None:
    systems = {"helios": run_helios, "lancedb": run_lancedb, "pgvector": run_pgvector}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=3_000_000)
    parser.add_argument("--cap", type=int, default=2048, help="in MiB")
    parser.add_argument("--systems", nargs="+", choices=systems, default=list(systems))
    arguments = parser.parse_args()
    blends.questions(arguments.rows)
    for name in arguments.systems:
        with memory_cap(arguments.cap) as start_inside:
            lines = systems[name](start_inside, arguments.rows, arguments.cap)
        print_table(name, ["rows that pass", "effort", "recall", "queries/s", "KiB read"], lines)


if __name__ == "__main__":
    main()
