"""Clients that move money between accounts, and repeat what drivers are told to repeat."""

import random
import threading
import time
from collections import Counter
from typing import Self

import psycopg

ACCOUNT_COUNT = 10_000
BALANCE = 1_000
SETUP = f"""
CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL) WITH (shards = 48);
INSERT INTO account SELECT g, {BALANCE} FROM generate_series(1, {ACCOUNT_COUNT}) g;
CREATE TABLE transfer (source int, id bigint, PRIMARY KEY (source, id)) WITH (shards = 48, shard_key = 'source');
"""
# The transaction has not taken effect, and the connection goes on.
REPEATED = {"40001", "40P01"}


class Transfers:
    """Runs clients for as long as its block does. Most transfers write in two groups."""

    def __init__(self, dsns: list[str], client_count: int = 4) -> None:
        self._stop = threading.Event()
        self._lock = threading.Lock()
        self._dsn = dsns[0]
        # When each transfer was acknowledged, by its number.
        self.answered_at: dict[int, float] = {}
        # Those that were repeated, by their code; the others by their text.
        self.repeated: Counter[str] = Counter()
        self.failed: Counter[str] = Counter()
        self._threads = [
            threading.Thread(target=self._run, args=(dsns[number % len(dsns)],), daemon=True)
            for number in range(client_count)
        ]

    def __enter__(self) -> Self:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def problems(self) -> list[str]:
        """What is wrong with the data after the clients have stopped."""
        with psycopg.connect(self._dsn) as connection:
            kept = {number for [number] in connection.execute("SELECT id FROM transfer")}
            [(total, count)] = connection.execute("SELECT sum(balance), count(*) FROM account").fetchall()
        problems = [f"transfer {number} is lost" for number in self.answered_at.keys() - kept]
        if (total, count) != (ACCOUNT_COUNT * BALANCE, ACCOUNT_COUNT):
            problems.append(f"{count} accounts hold {total}")
        return problems

    def _run(self, dsn: str) -> None:
        rng = random.Random()
        with psycopg.connect(dsn, autocommit=True) as connection:
            while not self._stop.is_set() and not connection.closed:
                source, target = sorted(rng.sample(range(1, ACCOUNT_COUNT + 1), 2))
                number = rng.getrandbits(62)
                try:
                    # One text is one transaction.
                    connection.execute(
                        f"UPDATE account SET balance = balance - 1 WHERE id = {source};"
                        f"UPDATE account SET balance = balance + 1 WHERE id = {target};"
                        f"INSERT INTO transfer VALUES ({source}, {number})"
                    )
                except psycopg.Error as error:
                    self._note(error)
                else:
                    with self._lock:
                        self.answered_at[number] = time.monotonic()

    def _note(self, error: psycopg.Error) -> None:
        with self._lock:
            if error.sqlstate in REPEATED:
                self.repeated[str(error.sqlstate)] += 1
                return
            self.failed[f"{error.sqlstate}: {error}"] += 1
        self._stop.wait(0.05)
