"""HeliosDB and PostgreSQL with pgvector, side by side over loopback: prepared, binary, one session.

    make bench-vectors-sql
    make bench-vectors-sql ARGS="--rows 1000000 --rounds 5"
    make bench-vectors-sql ARGS="--sets debian --only filters --csv points.csv"

Rates are compared at recall@10 0.95 of the exact answer: ef_search grows until both have it, the two
values around it are measured in rounds that swap who goes first, and what lies between is
interpolated. Above 1 HeliosDB is faster.
"""

import argparse
import csv
import dataclasses
import itertools
import os
import platform
import statistics
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import data
import numpy as np
import servers
from data import Array, Cell, Table
from harness.target import Server
from harness.wire import ServerError
from measure import Point, rate_at
from servers import Client
from tables import print_table

EXPERIMENTS = ("searches", "first", "filters", "costs", "inserts", "deletes")
EFFORTS = (10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640, 1000)
RECALL = 0.95
# A pass over the queries ends after so long, though not before it has asked a few.
PASS_SECONDS_MAX = 2.0
PASS_QUERIES_MIN = 10
FIRST_QUERY_COUNT = 20
INSERT_BATCH_ROWS = 100
DELETE_MODULUS = 5  # One row of five.
DELETE_SLICE_COUNT = 50
IDLE_SECONDS_MAX = 120


@dataclasses.dataclass
class Side:
    title: str
    server: Server
    client: Client
    vector_oid: int = 0

    @property
    def is_postgres(self) -> bool:
        return self.server.name == "pg"


@dataclasses.dataclass(frozen=True)
class Settings:
    rounds: int
    kinds: list[str]
    shares: list[float]
    m: int
    ef_construction: int
    insert_rows: int
    vacuum_seconds_max: float


class Report:
    """Tables as Markdown, and single measurements for --csv."""

    def __init__(self) -> None:
        self.points: list[list[object]] = []

    table = staticmethod(print_table)

    def write(self, path: Path) -> None:
        with path.open("w", newline="") as file:
            writer = csv.writer(file)
            writer.writerow(["set", "cell", "engine", "ef_search", "recall", "round", "queries_per_second"])
            writer.writerows(self.points)


def load(side: Side, table: Table, settings: Settings) -> list[str]:
    """Rows, indexes and statistics; returns the line of the table."""
    client = side.client
    client.execute("CREATE EXTENSION IF NOT EXISTS vector")
    client.execute("DROP TABLE IF EXISTS item")
    client.execute(
        "CREATE TABLE item (id int PRIMARY KEY, tenant int NOT NULL, category int NOT NULL,"
        f" embedding vector({table.base.shape[1]}) NOT NULL)"
    )
    side.vector_oid = int(client.execute("SELECT oid FROM pg_type WHERE typname = 'vector'")[0][0] or 0)
    started = time.perf_counter()
    step = 20_000
    for first in range(0, len(table.base), step):
        ids = np.arange(first, min(first + step, len(table.base)))
        client.copy(
            "item", data.copy_data(ids, table.tenant[ids], table.category[ids], table.base[ids])
        )
    loaded = time.perf_counter() - started
    client.execute("CREATE INDEX item_tenant ON item (tenant)")
    started, worked = time.perf_counter(), servers.processor_seconds(side.server)
    client.execute(
        f"CREATE INDEX item_embedding ON item USING hnsw (embedding {table.operator_class})"
        f" WITH (m = {settings.m}, ef_construction = {settings.ef_construction})"
    )
    built = time.perf_counter() - started
    # Workers of PostgreSQL are gone with their time by now.
    worked = servers.processor_seconds(side.server) - worked
    client.execute("ANALYZE item")
    return [
        side.title,
        f"{len(table.base) / loaded:,.0f}",
        f"{built:.1f}",
        "" if side.is_postgres else f"{worked:.1f}",
        f"{servers.resident_mib(side.server):,.0f}",
    ]


def search_sql(table: Table, cell: Cell) -> str:
    return f"SELECT id FROM item {cell.condition} ORDER BY embedding {table.operator} $1 LIMIT {data.K}"


def messages(side: Side, table: Table, cell: Cell) -> list[bytes]:
    types = (side.vector_oid,) + (servers.INT4,) * cell.parameters.shape[1]
    name = side.client.prepare(search_sql(table, cell), types)
    return [
        servers.request(
            name, [data.encode(query), *(int(value).to_bytes(4, "big") for value in values)]
        )
        for query, values in zip(table.queries, cell.parameters, strict=True)
    ]


def ask(side: Side, requests: list[bytes]) -> tuple[Array, list[list[int]]]:
    """One pass; a slow one ends early."""
    times, answers = side.client.run(requests[:PASS_QUERIES_MIN])
    left = int(PASS_SECONDS_MAX * 1e9 / max(times.mean(), 1)) - len(times)
    if left > 0:
        more, rest = side.client.run(requests[PASS_QUERIES_MIN : PASS_QUERIES_MIN + left])
        times, answers = np.concatenate([times, more]), answers + rest
    return times, [servers.first_numbers(answer) for answer in answers]


def set_defaults(side: Side) -> None:
    for name in ("hnsw.ef_search", "hnsw.iterative_scan"):
        side.client.execute(f"RESET {name}")


def tune(side: Side, cell: Cell) -> None:
    """What a careful user sets for a query with a filter."""
    side.client.execute("SET hnsw.iterative_scan = relaxed_order")
    if side.is_postgres:
        # A generic plan does not know how many rows a tenant has.
        mode = "force_custom_plan" if cell.condition else "auto"
        side.client.execute(f"SET plan_cache_mode = {mode}")


def explore(side: Side, table: Table, cell: Cell, requests: list[bytes]) -> list[Point]:
    points: list[Point] = []
    for effort in EFFORTS:
        side.client.execute(f"SET hnsw.ef_search = {effort}")
        _, answers = ask(side, requests)
        found = [data.recall(table, cell, query, ids) for query, ids in enumerate(answers)]
        short = sum(len(ids) < cell.counts[query] for query, ids in enumerate(answers))
        points.append(
            Point(effort, slice(0, len(answers)), statistics.mean(found), None, short, {})
        )
        if points[-1].recall >= 0.99:
            break
    return points


def around(points: list[Point], recall: float) -> list[Point]:
    """The points that a rate at this recall follows from."""
    for low, high in itertools.pairwise(points):
        if low.recall < recall <= high.recall:
            return [low, high]
    return [points[0] if points[0].recall >= recall else max(points, key=lambda p: p.recall)]


def measure_cell(
    sides: list[Side], table: Table, cell: Cell, settings: Settings, report: Report
) -> list[str]:
    requests = {side.title: messages(side, table, cell) for side in sides}
    filled = []
    for side in sides:
        set_defaults(side)
        _, answers = ask(side, requests[side.title])
        wanted = sum(cell.counts[: len(answers)])
        filled.append(f"{10 * sum(map(len, answers)) / max(wanted, 1):.1f}")
    explored = []
    for side in sides:
        tune(side, cell)
        explored.append(explore(side, table, cell, requests[side.title]))
    # Where one finds more with the least effort, the other has to find as much.
    recall = max(RECALL, explored[1][0].recall)
    chosen = [around(points, recall) for points in explored]
    for number in range(settings.rounds):
        turns = list(zip(sides, chosen, strict=True))
        for side, points in turns if number % 2 == 0 else turns[::-1]:
            for point in points:
                side.client.execute(f"SET hnsw.ef_search = {point.effort}")
                times, _ = ask(side, requests[side.title])
                point.rates.append(1e9 * len(times) / times.sum())
                report.points.append(
                    [table.name, cell.name, side.title, point.effort, point.recall, number, point.rates[-1]]
                )
    rates = [rate_at(points, recall) for points in chosen]
    shown = [show_rate(rate, points) for rate, points in zip(rates, chosen, strict=True)]
    ratio = "–"
    if rates[0] is not None:
        theirs = rates[1].rate if rates[1] is not None else chosen[1][0].rate
        # Theirs finds less than it should and is as slow as this: ours is at least so much faster.
        ratio = f"{'' if rates[1] is not None else '> '}{rates[0].rate / theirs:.1f}"
    plan = plan_of(sides[1], table, cell)
    return [cell.name, *shown, ratio, f"{recall:.3f}", *filled, plan]


def show_rate(rate: object, points: list[Point]) -> str:
    if rate is None:
        return f"{points[0].rate:,.0f} at {points[0].recall:.2f}"
    return f"{rate.rate:,.0f}"  # type: ignore[attr-defined]


def plan_of(side: Side, table: Table, cell: Cell) -> str:
    """How a server without tricks answers: its planner may prefer an exact scan."""
    sql = search_sql(table, cell).replace("$1", f"'{[float(x) for x in table.queries[0]]}'")
    for number, value in enumerate(cell.parameters[0]):
        sql = sql.replace(f"${number + 2}", str(value))
    plan = "\n".join(line or "" for (line,) in side.client.execute(f"EXPLAIN {sql}"))
    return next(
        (name for mark, name in (("item_embedding", "hnsw"), ("item_tenant", "btree")) if mark in plan),
        "scan",
    )


def run_cells(
    sides: list[Side], table: Table, kinds: list[str], settings: Settings, report: Report
) -> None:
    lines = []
    for cell in data.make_cells(table, kinds, settings.shares):
        lines.append(measure_cell(sides, table, cell, settings, report))
        print("  " + "  ".join(lines[-1]), flush=True)
    ours, theirs = (side.title for side in sides)
    report.table(
        f"{table.name}, {len(table.base):,} x {table.base.shape[1]}: queries a second at equal recall,"
        f" and rows of {data.K} with default settings",
        ["condition", ours, theirs, "ratio", "recall", f"{ours}, rows", f"{theirs}, rows", f"{theirs}'s plan"],
        lines,
    )


def run_first_filter(sides: list[Side], table: Table, report: Report) -> None:
    """The first searches that filter by a column, of which no server has kept anything yet."""
    (cell,) = data.make_cells(table, ["far"], [min(data.SHARES)])
    lines = []
    for side in sides:
        tune(side, cell)
        times, answers = side.client.run(messages(side, table, cell)[:FIRST_QUERY_COUNT])
        row_count = statistics.mean(len(servers.first_numbers(answer)) for answer in answers)
        lines.append([side.title, *(f"{ns / 1e6:,.1f}" for ns in (times[0], times.sum())), f"{row_count:.1f}"])
    report.table(
        f"{table.name}: the first searches with a filter, {cell.name}",
        ["", "the first, ms", f"the first {FIRST_QUERY_COUNT}, ms", "rows"],
        lines,
    )


def run_costs(sides: list[Side], table: Table, settings: Settings, report: Report) -> None:
    """What a query costs without a search, and what the search adds."""
    (cell,) = data.make_cells(table, ["all"], [])
    lines = []
    for side in sides:
        client = side.client
        set_defaults(side)
        constant = client.prepare("SELECT $1", (servers.INT4,))
        lookup = client.prepare("SELECT id FROM item WHERE id = $1", (servers.INT4,))
        ids = [number.to_bytes(4, "big") for number in range(1000)]
        for name, requests in (
            ("SELECT $1", [servers.request(constant, [number]) for number in ids]),
            ("by primary key", [servers.request(lookup, [number]) for number in ids]),
            ("10 nearest, ef 40", messages(side, table, cell)),
        ):
            ask(side, requests)
            rounds = []
            sent, received = client.bytes_sent, client.bytes_received
            count = 0
            for _ in range(max(3, settings.rounds)):
                worked = servers.processor_seconds(side.server)
                times, _ = ask(side, requests)
                worked = servers.processor_seconds(side.server) - worked
                rounds.append((np.median(times) / 1000, 1e6 * worked / len(times)))
                count += len(times)
            wall, worked = (statistics.median(values) for values in zip(*rounds, strict=True))
            lines.append(
                [
                    f"{side.title}: {name}",
                    f"{wall:,.0f}",
                    f"{worked:,.0f}",
                    f"{(client.bytes_sent - sent) / count:,.0f}",
                    f"{(client.bytes_received - received) / count:,.0f}",
                ]
            )
    report.table(
        f"{table.name}: where the time of a query goes",
        ["statement", "µs, median", "µs of the server's processors", "bytes sent", "received"],
        lines,
    )


def insert_batches(side: Side, table: Table, first: int, count: int) -> list[bytes]:
    name = side.client.prepare(
        "INSERT INTO item VALUES ($1, $2, $3, $4)", (servers.INT4,) * 3 + (side.vector_oid,)
    )
    batches = []
    for start in range(first, first + count, INSERT_BATCH_ROWS):
        rows = [
            servers.request(
                name,
                [
                    *(value.to_bytes(4, "big") for value in (len(table.base) + number, 100, 0)),
                    data.encode(table.extra[number]),
                ],
            )[: -len(servers.SYNC)]
            for number in range(start, start + INSERT_BATCH_ROWS)
        ]
        batches.append(b"".join(rows) + servers.SYNC)
    return batches


def run_inserts(sides: list[Side], table: Table, settings: Settings, report: Report) -> None:
    rates: dict[str, list[float]] = {side.title: [] for side in sides}
    for number in range(settings.rounds):
        for side in sides if number % 2 == 0 else sides[::-1]:
            count = settings.insert_rows // settings.rounds // INSERT_BATCH_ROWS * INSERT_BATCH_ROWS
            batches = insert_batches(side, table, number * count, count)
            times, answers = side.client.run(batches)
            for answer in answers:
                servers.first_numbers(answer)  # Raises an error.
            # What was put off until after the commit would slow the other side down.
            late = wait_until_idle(side)
            rates[side.title].append(count / (times.sum() / 1e9))
            print(f"  {side.title}: {rates[side.title][-1]:,.0f} rows/s, idle {late:.1f} s later", flush=True)
    medians = [statistics.median(rates[side.title]) for side in sides]
    report.table(
        f"{table.name}: rows a second into the indexed table, {INSERT_BATCH_ROWS} a transaction",
        [*(side.title for side in sides), "ratio"],
        [[*(f"{rate:,.0f}" for rate in medians), f"{medians[0] / medians[1]:.1f}"]],
    )


def wait_until_idle(side: Side) -> float:
    """Seconds until the server hardly works any more."""
    started = time.monotonic()
    worked = servers.processor_seconds(side.server)
    while time.monotonic() - started < IDLE_SECONDS_MAX:
        time.sleep(0.25)
        now = servers.processor_seconds(side.server)
        if now - worked < 0.0125:
            break
        worked = now
    return time.monotonic() - started - 0.25


def run_deletes(sides: list[Side], table: Table, settings: Settings, report: Report) -> None:
    (cell,) = data.make_cells(table, ["all"], [])
    lines = []
    for side in sides:
        set_defaults(side)
        requests = messages(side, table, cell)
        ask(side, requests)
        quiet = np.concatenate([ask(side, requests)[0] for _ in range(3)])
        deleter = Deleter(side.server, len(table.base), settings.vacuum_seconds_max)
        deleter.start()
        beside = []
        while deleter.is_alive():
            times, _ = side.client.run(requests[:50])
            beside.append(times)
        deleter.join()
        if deleter.error is not None:
            raise deleter.error
        _, answers = ask(side, requests)
        dead = sum(
            number < len(table.base) and number % DELETE_MODULUS == 0
            for ids in answers
            for number in ids
        )
        if dead:
            print(f"  {side.title} returned {dead} deleted rows", flush=True)
        values = [np.percentile(times, share) / 1e6 for times in (quiet, np.concatenate(beside)) for share in (50, 99)]
        lines.append(
            [
                side.title,
                *(f"{value:.2f}" for value in values),
                f"{values[3] / values[1]:.1f}",
                f"{deleter.delete_seconds:.1f}",
                deleter.vacuum_text,
            ]
        )
    report.table(
        f"{table.name}: searches while one row of {DELETE_MODULUS} is deleted, then VACUUM; milliseconds",
        ["", "p50 before", "p99 before", "p50 beside", "p99 beside", "p99, times", "DELETE, s", "VACUUM, s"],
        lines,
    )


class Deleter(threading.Thread):
    """Deletes in slices, each a transaction, and cleans up."""

    def __init__(self, server: Server, row_count: int, vacuum_seconds_max: float) -> None:
        super().__init__(name="deleter", daemon=True)
        self._client = Client(server)
        self._row_count = row_count
        self._vacuum_seconds_max = vacuum_seconds_max
        self.delete_seconds = 0.0
        self.vacuum_text = ""
        self.error: Exception | None = None

    def run(self) -> None:
        try:
            started = time.perf_counter()
            bounds = np.linspace(0, self._row_count, DELETE_SLICE_COUNT + 1).astype(int)
            for first, end in itertools.pairwise(bounds):
                self._client.execute(
                    f"DELETE FROM item WHERE id >= {first} AND id < {end} AND id % {DELETE_MODULUS} = 0"
                )
            self.delete_seconds = time.perf_counter() - started
            self._vacuum()
        except Exception as error:  # noqa: BLE001 - the main thread raises it.
            self.error = error
        finally:
            self._client.close()

    def _vacuum(self) -> None:
        started = time.perf_counter()
        self._client.execute(f"SET statement_timeout = {int(1000 * self._vacuum_seconds_max)}")
        try:
            self._client.execute("VACUUM item")
        except ServerError as error:
            if error.sqlstate != "57014":
                raise
            self.vacuum_text = "> "
        self.vacuum_text += f"{time.perf_counter() - started:.1f}"


def describe_machine(sides: list[Side]) -> None:
    model = next(
        (
            line.partition(":")[2].strip()
            for line in Path("/proc/cpuinfo").read_text().splitlines()
            if line.startswith("model name")
        ),
        platform.machine(),
    )
    print(f"{os.cpu_count()} processors ({model}), load {os.getloadavg()[0]:.1f}")
    for side in sides:
        version = side.client.execute("SELECT version()")[0][0]
        side.client.execute("CREATE EXTENSION IF NOT EXISTS vector")
        extension = side.client.execute("SELECT extversion FROM pg_extension WHERE extname = 'vector'")
        print(f"{side.title}: {version}; vector {extension[0][0]}", flush=True)


def names(text: str, allowed: tuple[str, ...]) -> list[str]:
    chosen = text.split(",")
    if unknown := set(chosen) - set(allowed):
        raise argparse.ArgumentTypeError(f"{', '.join(sorted(unknown))}: there are {', '.join(allowed)}")
    return chosen


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add = parser.add_argument
    add("--sets", type=lambda text: names(text, ("clustered", "debian")), default=["clustered"])
    add("--only", type=lambda text: names(text, EXPERIMENTS), default=list(EXPERIMENTS))
    add("--rows", type=int, default=100_000)
    add("--queries", type=int, default=200, help="at most 1000")
    add("--rounds", type=int, default=3)
    add("--kinds", type=lambda text: names(text, ("tenant", "near", "far")), default=["tenant", "near", "far"])
    add("--shares", default="0.1,1,3,10,30", help="percent of the rows that pass a filter")
    add("--m", type=int, default=16)
    add("--ef-construction", type=int, default=64)
    add("--insert-rows", type=int, default=6000)
    add("--vacuum-seconds", type=float, default=120, help="a longer VACUUM is stopped")
    add("--csv", type=Path, help="a file for single measurements")
    add("--target", choices=("helios", "pg"), default="helios", help="pg compares PostgreSQL with itself")
    arguments = parser.parse_args()
    arguments.shares = [float(share) / 100 for share in arguments.shares.split(",")]
    if unknown := [share for share in arguments.shares if share not in data.SHARES]:
        parser.error(f"no tenant has {unknown[0]:.2%} of the rows")
    return arguments


def start(arguments: argparse.Namespace) -> Iterator[Side]:
    for title, name in (("HeliosDB", arguments.target), ("pgvector", "pg")):
        server = servers.make_server(name)
        server.start()
        yield Side(title, server, Client(server))


def main() -> int:
    arguments = parse_arguments()
    settings = Settings(
        arguments.rounds, arguments.kinds, arguments.shares, arguments.m, arguments.ef_construction,
        arguments.insert_rows, arguments.vacuum_seconds,
    )
    report = Report()
    sides: list[Side] = []
    try:
        for side in start(arguments):
            sides.append(side)  # noqa: PERF402 - those that have started are stopped after a failure.
        describe_machine(sides)
        for name in arguments.sets:
            table = data.load(name, arguments.rows, arguments.queries, settings.insert_rows)
            run(sides, table, arguments.only, settings, report)
    finally:
        for side in sides:
            side.server.close()
        if arguments.csv:
            report.write(arguments.csv)
    return 0


def run(
    sides: list[Side], table: Table, experiments: list[str], settings: Settings, report: Report
) -> None:
    report.table(
        f"{table.name}, {len(table.base):,} x {table.base.shape[1]}: loading and building, m {settings.m},"
        f" ef_construction {settings.ef_construction}",
        ["", "rows/s", "index, s", "index, processor s", "server, MiB"],
        [load(side, table, settings) for side in sides],
    )
    if "searches" in experiments:
        run_cells(sides, table, ["all"], settings, report)
    if "first" in experiments:
        run_first_filter(sides, table, report)
    if "filters" in experiments:
        run_cells(sides, table, settings.kinds, settings, report)
    if "costs" in experiments:
        run_costs(sides, table, settings, report)
    if "inserts" in experiments:
        run_inserts(sides, table, settings, report)
    if "deletes" in experiments:
        run_deletes(sides, table, settings, report)


if __name__ == "__main__":
    sys.exit(main())
