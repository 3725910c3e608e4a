"""Plays random transactions on tables in several groups, and compares the tables with PostgreSQL's.

    HELIOSDB_GROUPS=g1,g2 group_transactions.py                          those of CI
    HELIOSDB_GROUPS=g1,g2 group_transactions.py --seed 7 --rounds 500    others

Small writes take turns with what passes by the write set, or stages it: bulk loads, index builds and
rewrites. Savepoints take some of them back. A failure prints the statements of its round.
"""

import argparse
import random
import sys
from collections.abc import Iterator

from compare import describe, outcome
from harness.target import add_target_option, running
from harness.wire import Connection

# More than a bulk load needs.
LOAD_ROW_COUNT = 52_000
TRANSACTIONS_OF_ROUND = 3
STEPS_MAX = 7

# The key of each table, and its place in HeliosDB.
TABLES = {
    "here": ("PRIMARY KEY", ""),
    "here_heap": ("", ""),
    "there": ("PRIMARY KEY", "TABLESPACE g1"),
    "there_heap": ("", "TABLESPACE g2"),
    "spread": ("PRIMARY KEY", "WITH (shards = 4)"),
}
# The second goes through an index, where the table has one.
READS = ("count(*), sum(id), sum(n), sum(length(note)) FROM {}", "count(*), sum(id) FROM {} WHERE n = 3")


class DifferenceError(Exception):
    """The servers do not agree."""


class Round:
    """New tables, and a few transactions on them."""

    def __init__(self, reference: Connection, ours: Connection, seed: str) -> None:
        self.log: list[str] = []
        self._random = random.Random(seed)
        self._reference = reference
        self._ours = ours
        self._next_id = 1

    def play(self, *, has_groups: bool) -> None:
        for table, (key, place) in TABLES.items():
            self._both(f"DROP TABLE IF EXISTS {table}")
            create = f"CREATE TABLE {table} (id int {key}, n int, note text)"
            self._both(create, f"{create} {place if has_groups else ''}")
        for _ in range(TRANSACTIONS_OF_ROUND):
            for sql in self._transaction():
                self._both(sql)
            for table in TABLES:
                for read in READS:
                    self._both(f"SELECT {read.format(table)}")

    def _transaction(self) -> Iterator[str]:
        yield "BEGIN"
        yield "SAVEPOINT s"
        for _ in range(self._random.randint(2, STEPS_MAX)):
            yield self._step()
        yield "COMMIT" if self._random.random() < 0.85 else "ROLLBACK"

    def _step(self) -> str:
        table, other = self._random.sample(sorted(TABLES), 2)
        some = f"id % {self._random.choice((7, 7, 997))} = 1"
        weights = {
            self._insert(table, 20, "''"): 8,
            self._insert(table, 2, "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 900) i)"): 1,
            self._insert(table, LOAD_ROW_COUNT, "'loaded'"): 5,
            f"UPDATE {table} SET n = n + 1 WHERE {some}": 3,
            f"DELETE FROM {table} WHERE {some}": 2,
            f"INSERT INTO {table} SELECT * FROM {other} ORDER BY id ON CONFLICT DO NOTHING": 1,
            f"CREATE INDEX ON {table} (n)": 3,
            f"ALTER TABLE {table} ALTER n TYPE {self._random.choice(('int', 'bigint'))} USING n + 1": 1,
            f"TRUNCATE {table}": 1,
            f"SELECT {self._random.choice(READS).format(table)}": 2,
            "SAVEPOINT s": 2,
            "ROLLBACK TO s": 2,
        }
        return self._random.choices(list(weights), list(weights.values()))[0]

    def _insert(self, table: str, row_count: int, note: str) -> str:
        first = self._next_id
        self._next_id += row_count
        return f"INSERT INTO {table} SELECT g, g % 100, {note} FROM generate_series({first}, {self._next_id - 1}) g"

    def _both(self, sql: str, our_sql: str = "") -> None:
        self.log.append(our_sql or sql)
        wanted = self._reference.query(sql)[-1]
        got = self._ours.try_query(our_sql or sql)[-1]
        if outcome(wanted, is_ordered=True) != outcome(got, is_ordered=True):
            raise DifferenceError(f"wanted {describe(wanted)}, got {describe(got)}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add_target_option(parser)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=20)
    arguments = parser.parse_args()
    failed_count = 0
    with running("pg") as reference, running(arguments.target) as server:
        for number in range(arguments.rounds):
            with reference.info.connect() as theirs, server.info.connect() as ours:
                played = Round(theirs, ours, f"{arguments.seed} {number}")
                try:
                    played.play(has_groups=arguments.target != "pg")
                except DifferenceError as difference:
                    failed_count += 1
                    print(f"round {number}: {difference}", *played.log, sep="\n    ", flush=True)
    print(f"{arguments.rounds - failed_count} passed, {failed_count} failed, 0 skipped")
    return 1 if failed_count else 0


if __name__ == "__main__":
    sys.exit(main())
