"""Numbered commits, and the check that a restored server has exactly those up to its moment."""

import dataclasses
import datetime as dt
import random
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import psycopg
from harness.helios import HeliosServer
from harness.paths import HELIOSDB

ACCOUNT_COUNT = 20
# Enough to pass by the write set, and to be stored as table files.
LOAD_ROWS = 70_000
SCHEMA = f"""
CREATE TABLE ledger (n int PRIMARY KEY, amount bigint, loaded int, note text);
CREATE TABLE account (id int PRIMARY KEY, balance bigint);
CREATE INDEX ON account (balance);
INSERT INTO account SELECT n, 0 FROM generate_series(1, {ACCOUNT_COUNT}) n;
CREATE TABLE bulk (id bigint PRIMARY KEY, n int, filler text);
CREATE TABLE cold (id int PRIMARY KEY, amount bigint) WITH (storage_format = 'HCC');
INSERT INTO cold SELECT n, 0 FROM generate_series(1, 20000) n;
"""

Row = tuple[object, ...]


def now() -> dt.datetime:
    return dt.datetime.now(dt.UTC)


def ask(dsn: str, sql: str) -> Row:
    """The first row of the answer; empty if there is none."""
    with psycopg.connect(dsn, autocommit=True) as connection:
        cursor = connection.execute(sql.encode())
        return (cursor.fetchone() or ()) if cursor.description else ()


def sync(dsn: str, function: str = "helios_archive_sync") -> dt.datetime:
    """A moment that the archive can restore, not before the call."""
    return dt.datetime.fromisoformat(str(ask(dsn, f"SELECT {function}()")[0]))


def heliosdb(*arguments: object) -> subprocess.CompletedProcess[str]:
    command = [str(HELIOSDB), *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, timeout=100, check=False)


@contextmanager
def restored(*arguments: object, options: Sequence[str] = ()) -> Iterator[HeliosServer]:
    """A running server on what `heliosdb restore` makes of the arguments."""
    home = Path(tempfile.mkdtemp(prefix="heliosdb-restored-"))
    server = HeliosServer(data_dir=home / "data", options=["--tls", "off", *options])
    try:
        result = heliosdb("restore", *arguments, "--data-dir", server.data_dir)
        assert result.returncode == 0, result.stderr
        server.start()
        yield server
    finally:
        server.close()
        shutil.rmtree(home)


@dataclasses.dataclass
class Commit:
    began: dt.datetime  # When COMMIT was sent.
    ended: dt.datetime  # When it was known to be committed.


class Ledger:
    """One client that commits one transaction after the other. Each says in `ledger` what it has done."""

    def __init__(self, dsn: str) -> None:
        self.commits: list[Commit] = []
        self.loads: list[tuple[dt.datetime, dt.datetime]] = []
        self._next_id = 0
        self._connection = psycopg.connect(dsn, autocommit=True)
        self._connection.execute(SCHEMA.encode())

    def reconnect(self, dsn: str) -> None:
        self._connection.close()
        self._connection = psycopg.connect(dsn, autocommit=True)

    def close(self) -> None:
        self._connection.close()

    def commit(self, count: int = 1, note_bytes: int = 0) -> None:
        for _ in range(count):
            amount = random.randrange(1, 1000)
            self._connection.execute("BEGIN")
            for change in ("UPDATE account SET balance = balance + %s", "UPDATE cold SET amount = amount + %s"):
                self._connection.execute(f"{change} WHERE id = %s", (amount, random.randint(1, ACCOUNT_COUNT)))
            self._finish(amount, 0, random.randbytes(note_bytes // 2).hex())

    def load(self, *, instead_of_commit: Callable[[], object] | None = None) -> None:
        began = now()
        self._connection.execute("BEGIN")
        ids = range(self._next_id, self._next_id + LOAD_ROWS)
        self._next_id += LOAD_ROWS
        with self._connection.cursor().copy("COPY bulk FROM STDIN") as copy:
            copy.write("".join(f"{key}\t{len(self.commits) + 1}\t{key:0120}\n" for key in ids))
        if instead_of_commit is None:
            self._finish(0, LOAD_ROWS, "")
        else:
            instead_of_commit()
        self.loads.append((began, now()))

    def roll_back(self) -> None:
        self._connection.execute("ROLLBACK")

    def moments(self, count: int, first: dt.datetime, last: dt.datetime) -> list[dt.datetime]:
        """In turn: any moment, one while a load runs, and one right behind a commit."""
        spans = [[(first, last)], self.loads or [(first, last)], [(c.ended, c.ended) for c in self.commits]]
        chosen = (random.choice(spans[number % len(spans)]) for number in range(count))
        return [min(max(begin + (end - begin) * random.random(), first), last) for begin, end in chosen]

    def check(self, dsn: str, moment: dt.datetime) -> None:
        """Every commit that had ended by then is there, whole, and none that had not begun."""
        least = sum(commit.ended <= moment for commit in self.commits)
        most = sum(commit.began <= moment for commit in self.commits)
        count, highest, amount, loaded = ask(
            dsn,
            "SELECT count(*), coalesce(max(n), 0), coalesce(sum(amount), 0), coalesce(sum(loaded), 0) FROM ledger",
        )
        assert count == highest, moment
        assert count in range(least, most + 1), moment
        assert ask(dsn, "SELECT count(*), sum(balance) FROM account WHERE balance >= 0") == (ACCOUNT_COUNT, amount)
        assert ask(dsn, "SELECT count(*), sum(amount) FROM cold") == (20_000, amount), moment
        assert ask(dsn, "SELECT count(*), count(*) FILTER (WHERE filler::numeric = id) FROM bulk") == (loaded, loaded)

    def _finish(self, amount: int, loaded: int, note: str) -> None:
        number = len(self.commits) + 1
        self._connection.execute("INSERT INTO ledger VALUES (%s, %s, %s, %s)", (number, amount, loaded, note))
        began = now()
        self._connection.execute("COMMIT")
        self.commits.append(Commit(began, now()))
