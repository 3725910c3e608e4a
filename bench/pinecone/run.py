"""Searches by Pinecone's protocol beside the same searches by PostgreSQL's, on one server and one table.

    make bench-pinecone
    make bench-pinecone ARGS="--rows 20000 --rounds 1"

Vectors, filters and exact answers are those of bench/vectors_sql. At 1 both protocols are equally fast.
"""

import argparse
import dataclasses
import statistics
import sys
import time
import warnings
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "vectors_sql"))

import clients
import data
import servers
from clients import INDEX, Search, Way
from harness.helios import HeliosServer
from pinecone import GrpcIndex, Index, Pinecone, ServerlessSpec
from tables import print_table

SPEC = ServerlessSpec(cloud="aws", region="us-east-1")
BATCH_ROWS = 500
IDLE_SECONDS_MAX = 120
FIELDS = {"all": "", "tenant": "tenant", "near": "category", "far": "category"}


@dataclasses.dataclass(frozen=True)
class Pass:
    recall: float
    queries_per_second: float
    server_us: float  # Processor time for each query.


def processor_seconds(server: HeliosServer) -> float:
    """With that of threads which have ended: the server's come and go with its requests."""
    process_clock = ~server.pid << 3 | 2  # As clock_getcpuclockid gives it on Linux.
    return time.clock_gettime(process_clock)


def upsert(index: Index | GrpcIndex, table: data.Table, rows: range) -> float:
    """Gives the rows a second."""
    seconds = 0.0
    for first in range(0, len(rows), BATCH_ROWS):
        batch = [
            (str(at), table.base[at].tolist(), {"tenant": int(table.tenant[at]), "category": int(table.category[at])})
            for at in rows[first : first + BATCH_ROWS]
        ]
        started = time.perf_counter()
        index.upsert(vectors=batch)
        seconds += time.perf_counter() - started
    return len(rows) / seconds


def wait_until_idle(server: HeliosServer) -> None:
    """The graph links new vectors in the background."""
    deadline = time.monotonic() + IDLE_SECONDS_MAX
    while time.monotonic() < deadline:
        before = processor_seconds(server)
        time.sleep(0.5)
        if processor_seconds(server) - before < 0.02:
            return


def measure(server: HeliosServer, way: Way, table: data.Table, cell: data.Cell) -> Pass:
    field = FIELDS[cell.name.split()[-1]] if cell.condition else ""
    searches = zip(table.queries, cell.parameters.tolist(), strict=True)
    questions = [way.prepare(Search(vector, field, bounds)) for vector, bounds in searches]
    before, started = processor_seconds(server), time.perf_counter()
    answers = [way.ask(question) for question in questions]
    seconds, server_seconds = time.perf_counter() - started, processor_seconds(server) - before
    recall = statistics.mean(data.recall(table, cell, at, way.read_ids(answer)) for at, answer in enumerate(answers))
    return Pass(recall, len(answers) / seconds, 1e6 * server_seconds / len(answers))


def compare(
    server: HeliosServer, ways: list[Callable[[], Way]], table: data.Table, cell: data.Cell, rounds: int
) -> list[str]:
    """A line of the table. The first way is PostgreSQL's. Each pass connects anew, as idle connections end."""
    # The server reads a filter's columns once, and remembers which rows pass each statement.
    for way in ways[:2]:
        measure(server, way(), table, cell)
    wait_until_idle(server)
    passes = [[measure(server, way(), table, cell) for way in ways] for _ in range(rounds)]
    of_ways = list(zip(*passes, strict=True))
    rates = [statistics.median(one.queries_per_second for one in some) for some in of_ways]
    return [
        cell.name,
        f"{min(one.recall for some in of_ways[1:] for one in some):.3f}",
        *(f"{rate:,.0f}" for rate in rates),
        *(f"{rate / rates[0]:.2f}" for rate in rates[1:]),
        " / ".join(f"{statistics.median(one.server_us for one in some):.0f}" for some in of_ways),
    ]


def run(server: HeliosServer, arguments: argparse.Namespace) -> None:
    table = data.load("clustered", arguments.rows, arguments.queries, 0)
    cells = data.make_cells(table, arguments.kinds.split(","), [float(s) / 100 for s in arguments.shares.split(",")])
    key = str(servers.Client(server).execute("SELECT helios_create_token('bench')")[0][0])
    pc = Pinecone(api_key=key, host=f"http://127.0.0.1:{server.http_port}", grpc_scheme="http")
    pc.create_index(name=INDEX, dimension=table.base.shape[1], metric="euclidean", spec=SPEC)
    rest, grpc = pc.index(INDEX), pc.index(INDEX, grpc=True)
    started, half = time.perf_counter(), len(table.base) // 2
    rates = upsert(rest, table, range(half)), upsert(grpc, table, range(half, len(table.base)))
    print(f"{len(table.base):,} vectors of {table.base.shape[1]} dimensions, in batches of {BATCH_ROWS}:")
    print(f"{rates[0]:,.0f} a second by REST, {rates[1]:,.0f} by gRPC", flush=True)
    wait_until_idle(server)
    print(f"all are in the graph after {time.perf_counter() - started:.1f} s")
    header = ["filter", "recall", "SQL", "REST", "gRPC", "REST / SQL", "gRPC / SQL", "server µs: SQL / REST / gRPC"]
    for title, ways in {
        "bare sockets": [
            lambda: clients.bare_postgresql(server, table.operator),
            lambda: clients.bare_rest(server, key),
            lambda: clients.bare_grpc(server, key),
        ],
        "psycopg and Pinecone's Python client": [
            lambda: clients.by_psycopg(server, table.operator),
            lambda: clients.by_pinecone(rest),
            lambda: clients.by_pinecone(grpc),
        ],
    }.items():
        lines = [compare(server, ways, table, cell, arguments.rounds) for cell in cells]
        print_table(f"Queries a second with {title}", header, lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--queries", type=int, default=200)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--kinds", default="all,tenant,near", help=f"of {', '.join(FIELDS)}")
    parser.add_argument("--shares", default="1,30", help="percent of the rows that pass: 0.1, 1, 3, 10 or 30")
    warnings.filterwarnings("ignore", "The gRPC data plane is configured")
    arguments = parser.parse_args()
    server = HeliosServer(auth="scram")
    try:
        server.start()
        run(server, arguments)
    finally:
        server.close()


if __name__ == "__main__":
    main()
