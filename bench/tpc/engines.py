"""The servers and DuckDB behind one interface: load the tables, run a query with a time limit."""

import contextlib
import dataclasses
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Protocol

import duckdb
import psycopg
from benchmark import Benchmark
from harness.helios import HeliosServer
from harness.pgbench import POSTGRES_SETTINGS
from harness.postgres import PostgresServer
from harness.process_time import cpu_seconds
from harness.target import Server
from results import Rows

PIECE_BYTES = 1 << 20

# DuckDB divides integers to fractions and puts NULLs last in any order, unless it is told not to.
POSTGRES_SEMANTICS = (
    "SET integer_division = true",
    "SET default_null_order = 'nulls_last_on_asc_first_on_desc'",
    "CREATE TYPE jsonb AS json",
)


class TimeLimitError(Exception):
    """The query was canceled at its time limit."""


class QueryError(Exception):
    """The query was refused or ended in an error."""


@dataclasses.dataclass(frozen=True)
class Seconds:
    """What a query took. Processor time is that of all threads, in a server without its client."""

    elapsed: float
    processor: float


class Engine(Protocol):
    name: str

    def load(self, benchmark: Benchmark, files: dict[str, Path]) -> float:
        """Seconds until the tables are loaded, indexed and analysed."""

    def run(self, sql: str, seconds_max: float) -> tuple[Rows, Seconds]:
        """The result and its seconds. Raises TimeLimitError and QueryError."""

    def close(self) -> None: ...


class RowServer:
    """HeliosDB or PostgreSQL, over the protocol that they share."""

    def __init__(self, name: str, server: Server) -> None:
        self.name = name
        self._server = server
        server.start()
        self._connection = psycopg.connect(server.info.dsn, autocommit=True)

    def load(self, benchmark: Benchmark, files: dict[str, Path]) -> float:
        started = time.perf_counter()
        for table, columns in benchmark.tables.items():
            self._connection.execute(f"CREATE TABLE {table} ({columns})")
            with (
                files[table].open("rb") as file,
                self._connection.cursor().copy(
                    f"COPY {table} FROM STDIN WITH (FORMAT csv, HEADER)"
                ) as copy,
            ):
                while piece := file.read(PIECE_BYTES):
                    copy.write(piece)
            for indexed in benchmark.indexes.get(table, ()):
                self._connection.execute(f"CREATE INDEX ON {table} ({indexed})")
        self._connection.execute("VACUUM ANALYZE")
        return time.perf_counter() - started

    def run(self, sql: str, seconds_max: float) -> tuple[Rows, Seconds]:
        self._connection.execute(f"SET statement_timeout = {int(seconds_max * 1000)}")
        worked = cpu_seconds(self._server.pid)
        started = time.perf_counter()
        try:
            for statement in sql.split("; "):
                cursor = self._connection.execute(statement)
            rows = cursor.fetchall() if cursor.description else []
        except psycopg.errors.QueryCanceled as error:
            raise TimeLimitError from error
        except psycopg.Error as error:
            raise QueryError(str(error).splitlines()[0]) from error
        return rows, Seconds(time.perf_counter() - started, cpu_seconds(self._server.pid) - worked)

    def explain(self, sql: str) -> str:
        plan = self._connection.execute("EXPLAIN ANALYZE " + sql).fetchall()
        return "\n".join(line for (line,) in plan)

    def close(self) -> None:
        self._connection.close()
        self._server.close()


class DuckDb:
    name = "duckdb"

    def __init__(self, thread_count: int) -> None:
        self._connection = duckdb.connect(config={"threads": thread_count})
        for setting in POSTGRES_SEMANTICS:
            self._connection.execute(setting)

    def load(self, benchmark: Benchmark, files: dict[str, Path]) -> float:
        started = time.perf_counter()
        for table, columns in benchmark.tables.items():
            self._connection.execute(f"CREATE TABLE {table} ({columns})")
            self._connection.execute(
                f"COPY {table} FROM '{files[table]}' (HEADER, ALLOW_QUOTED_NULLS false)"
            )
        return time.perf_counter() - started

    def run(self, sql: str, seconds_max: float) -> tuple[Rows, Seconds]:
        with self._interrupted_after(seconds_max):
            worked = time.process_time()
            started = time.perf_counter()
            try:
                rows = self._connection.execute(sql).fetchall()
            except duckdb.InterruptException as error:
                raise TimeLimitError from error
            except duckdb.Error as error:
                raise QueryError(str(error).splitlines()[0]) from error
            return rows, Seconds(time.perf_counter() - started, time.process_time() - worked)

    def close(self) -> None:
        self._connection.close()

    @contextlib.contextmanager
    def _interrupted_after(self, seconds: float) -> Iterator[None]:
        timer = threading.Timer(seconds, self._connection.interrupt)
        timer.start()
        try:
            yield
        finally:
            timer.cancel()


def make_engine(name: str, thread_count: int, options: list[str]) -> Engine:
    if name == "helios":
        return RowServer(name, HeliosServer(options=["--threads", str(thread_count), *options]))
    if name == "pg":
        settings = POSTGRES_SETTINGS | {
            "jit": "on",
            "max_parallel_workers_per_gather": str(thread_count),
        }
        return RowServer(name, PostgresServer(durable=True, settings=settings))
    return DuckDb(thread_count)
