"""No commit is lost that a driver has been told of, although its transactions begin READ WRITE, as those of lib/pq do.

HELIOSDB_IMPORTS=30 repeats the import so often.
"""

import asyncio
import contextlib
import itertools
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import asyncpg
import psycopg
import psycopg2
from harness.target import ConnInfo, wait_until
from moves import Move, rows, running_servers

WRITE = "BEGIN READ WRITE; INSERT INTO sales VALUES ({0}); INSERT INTO receipts VALUES ({0}); COMMIT"
Writer = Callable[[ConnInfo, Iterator[int], list[int]], None]


def by_psycopg(info: ConnInfo, numbers: Iterator[int], acknowledged: list[int]) -> None:
    with contextlib.suppress(psycopg.Error), psycopg.connect(info.dsn, autocommit=True) as connection:
        for number in numbers:
            connection.execute(WRITE.format(number))
            acknowledged.append(number)


def by_psycopg2(info: ConnInfo, numbers: Iterator[int], acknowledged: list[int]) -> None:
    with contextlib.suppress(psycopg2.Error), contextlib.closing(psycopg2.connect(info.dsn)) as connection:
        connection.autocommit = True
        for number in numbers:
            connection.cursor().execute(WRITE.format(number))
            acknowledged.append(number)


def by_asyncpg(info: ConnInfo, numbers: Iterator[int], acknowledged: list[int]) -> None:
    async def write() -> None:
        connection = await asyncpg.connect(f"postgresql://{info.url}")
        try:
            for number in numbers:
                await connection.execute(WRITE.format(number))
                acknowledged.append(number)
        finally:
            connection.terminate()

    with contextlib.suppress(asyncpg.PostgresError, asyncpg.InterfaceError, asyncpg.InternalClientError, OSError):
        asyncio.run(write())


def import_under_writers(move: Move) -> set[int]:
    """The writers connect again at once after each error. Gives the numbers of their commits."""
    numbers, is_over = itertools.count(), threading.Event()
    acknowledged: dict[Writer, list[int]] = {by_psycopg: [], by_psycopg2: [], by_asyncpg: []}

    def keep_writing(writer: Writer) -> None:
        while not is_over.is_set():
            writer(move.source, itertools.takewhile(lambda _: not is_over.wait(0.005), numbers), acknowledged[writer])

    with ThreadPoolExecutor(len(acknowledged)) as pool:
        ends = pool.map(keep_writing, acknowledged)
        try:
            wait_until(lambda: all(acknowledged.values()), 60, "a commit of each driver")
            move.run("--switch", "--pause-limit", "60s")
        finally:
            is_over.set()
        list(ends)
    return set(itertools.chain(*acknowledged.values()))


def test_each_acknowledged_commit_arrives() -> None:
    with running_servers() as servers:
        for _ in range(int(os.environ.get("HELIOSDB_IMPORTS", "1"))):
            move = servers.new_move()
            rows(move.source, "CREATE TABLE receipts (n int PRIMARY KEY); CREATE TABLE sales (n int PRIMARY KEY)")
            acknowledged = import_under_writers(move)
            arrived = {n for (n,) in rows(move.target, "SELECT n FROM sales JOIN receipts USING (n)")}
            assert set(map(str, acknowledged)) - arrived == set()
