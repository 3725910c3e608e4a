"""Money that moves between the groups of a cluster, and a journal that says how."""

import contextlib
import itertools
import random
import threading
import time
from collections.abc import Iterator

import psycopg

from harness.target import wait_until

ACCOUNT_COUNT = 30
BALANCE = 1000
SECONDS_MAX = 60.0


def set_up(connection: psycopg.Connection, tablespaces: tuple[str, ...]) -> None:
    """One table of accounts in each tablespace, and a journal in all data groups."""
    for number, tablespace in enumerate(tablespaces):
        connection.execute(f"CREATE TABLE account{number} (id int PRIMARY KEY, balance int) TABLESPACE {tablespace}")
        connection.execute(f"INSERT INTO account{number} SELECT generate_series(1, {ACCOUNT_COUNT}), {BALANCE}")
    parts = (f"SELECT {number} AS bank, * FROM account{number}" for number in range(len(tablespaces)))
    connection.execute(f"CREATE VIEW account AS {' UNION ALL '.join(parts)}")
    # Without a primary key, so that its rows have ids.
    connection.execute(
        "CREATE TABLE journal (entry bigserial UNIQUE, transfer bigint, bank int, id int, amount int) WITH (shards = 6)"
    )


def transfer(connection: psycopg.Connection, number: int, bank_count: int) -> None:
    """Moves money between two of the tables."""
    amount = random.randint(1, 9)
    with connection.transaction():
        for bank, change in zip(sorted(random.sample(range(bank_count), 2)), (amount, -amount), strict=True):
            account = random.randint(1, ACCOUNT_COUNT)
            connection.execute(f"UPDATE account{bank} SET balance = balance + {change} WHERE id = {account}")
            connection.execute(f"INSERT INTO journal VALUES (DEFAULT, {number}, {bank}, {account}, {change})")


def check(connection: psycopg.Connection) -> set[int]:
    """Asserts that each transfer is there wholly or not at all, and returns their numbers."""
    halves = connection.execute("SELECT transfer, count(*), sum(amount) FROM journal GROUP BY 1").fetchall()
    assert [row for row in halves if row[1:] != (2, 0)] == []
    wrong = f"""
        SELECT * FROM account LEFT JOIN (SELECT bank, id, sum(amount) FROM journal GROUP BY 1, 2) j USING (bank, id)
        WHERE balance <> {BALANCE} + coalesce(sum, 0)"""
    assert connection.execute(wrong).fetchall() == []
    banks = connection.execute("SELECT DISTINCT count(*) FROM account GROUP BY bank").fetchall()
    assert banks == [(ACCOUNT_COUNT,)]
    return {row[0] for row in halves}


class Transfers:
    """Clients that move money, and connect again when they must."""

    def __init__(self, dsn: str, bank_count: int, first_number: int) -> None:
        self._dsn = dsn
        self._bank_count = bank_count
        self._numbers = itertools.count(first_number)
        self.is_over = threading.Event()
        self.acknowledged: dict[int, float] = {}  # When each transfer was.
        self.errors: list[psycopg.Error] = []

    def run(self) -> None:
        while not self.is_over.wait(0.02):
            try:
                with psycopg.connect(self._dsn, autocommit=True) as connection:
                    while not self.is_over.is_set():
                        number = next(self._numbers)
                        transfer(connection, number, self._bank_count)
                        self.acknowledged[number] = time.monotonic()
            except psycopg.Error as error:
                self.errors.append(error)

    def await_progress(self, count: int = 20) -> None:
        wanted = len(self.acknowledged) + count
        wait_until(lambda: len(self.acknowledged) >= wanted, SECONDS_MAX, "transfers")


@contextlib.contextmanager
def transfers(dsn: str, bank_count: int, first_number: int = 0) -> Iterator[Transfers]:
    """They go on while the block runs."""
    load = Transfers(dsn, bank_count, first_number)
    threads = [threading.Thread(target=load.run) for _ in range(3)]
    for thread in threads:
        thread.start()
    try:
        load.await_progress()
        yield load
    finally:
        load.is_over.set()
        for thread in threads:
            thread.join()
