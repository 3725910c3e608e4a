"""Clients whose lists and accounts lie in several groups of a cluster."""

import random
import threading
import time
from collections import defaultdict

import psycopg
from group.clients import SETUP, Client, Keys, Load, Task, Work
from group.history import Outcome, Read

CLIENT_COUNT = 8
SHARDS = 12
# The table of each list, by its number. `list` lies in group 0, and `spread` in all data groups.
TABLES = ("list", "spread", "in_g1", "spread", "in_g2", "spread", "in_g3", "spread")

PLACES = f"""
CREATE TABLE spread (LIKE list INCLUDING ALL) WITH (shards = {SHARDS});
CREATE TABLE in_g1 (LIKE list INCLUDING ALL) TABLESPACE g1;
CREATE TABLE in_g2 (LIKE list INCLUDING ALL) TABLESPACE g2;
CREATE TABLE in_g3 (LIKE list INCLUDING ALL) TABLESPACE g3;
ALTER TABLE account SET (shards = {SHARDS});
ALTER TABLE journal SET (shards = {SHARDS});
"""
ALL_LISTS = " UNION ALL ".join(f"SELECT key, items FROM {table}" for table in sorted(set(TABLES)))


def set_up(dsn: str) -> None:
    with psycopg.connect(dsn, autocommit=True) as connection:
        connection.execute(SETUP)
        connection.execute(PLACES)


class SpreadClient(Client):
    """Most of its transactions work in several groups."""

    # The server for SQL itself gives up a group that is silent for 3 s.
    patience_seconds = 5.0

    def _table_of(self, key: int) -> str:
        return TABLES[key % len(TABLES)]

    def _choose_keys(self, count: int) -> list[int]:
        return self._random.choices(list(self._keys.active()), k=count)

    def _wants_txid(self) -> bool:
        # Group 0 decides over transactions that have asked. Others are to decide as well.
        return  self._random.random() < 0.5

    def _read(self, connection: psycopg.Connection, work: Work) -> None:
        work.began = time.monotonic()
        self._execute(connection, f"BEGIN ISOLATION LEVEL {self._level}")
        for statement in range(2):
            self._read_together(connection, work, self._random.sample(self._keys.active(), 4), statement)
        self._execute(connection, "COMMIT")
        work.outcome = Outcome.COMMITTED
        self._note_answer()

    def _read_together(
        self, connection: psycopg.Connection, work: Work, keys: list[int], statement: int
    ) -> None:
        """Reads lists of several tables with one statement."""
        by_table: dict[str, list[int]] = defaultdict(list)
        for key in keys:
            by_table[self._table_of(key)].append(key)
        parts = [
            f"SELECT key, items FROM {table} WHERE key IN ({', '.join(map(str, some))})"
            for table, some in by_table.items()
        ]
        lists = dict(self._execute(connection, " UNION ALL ".join(parts)).fetchall())
        work.operations += [Read(key, tuple(lists.get(key, ())), statement) for key in keys]


def load_cluster(dsn: str, level: str, keys: Keys, rng: random.Random) -> Load:
    task = Task(dsn, level, keys, threading.Event())
    clients = [SpreadClient(f"client-{number}", task, rng.getrandbits(64)) for number in range(CLIENT_COUNT)]
    return Load([*clients], task.stop)
