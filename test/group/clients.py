"""Clients that move money and append to lists, come back by themselves, and note what they saw.

Those of a cluster (test/cluster/clients.py) build on them.
"""

import contextlib
import dataclasses
import os
import random
import socket
import threading
import time

import psycopg
from group.history import Append, Outcome, Read, Txn
from harness.group import Group
from psycopg.conninfo import conninfo_to_dict, make_conninfo

CLIENT_COUNT = 8
READER_COUNT = 2
ACCOUNT_COUNT = 100
ACCOUNT_START = 1_000
# Clients meet at few lists at a time, and move on to new ones before the lists grow long.
ACTIVE_KEY_COUNT = 8
VALUES_PER_KEY = 50
WRITING_SHARE = 0.8

# What a client of a real application would set: a paused server accepts connections and keeps them
# alive, so nobody else tells that it does not answer. Whoever asks it again at once waits for the
# connection too, and libpq gives up after two seconds at the earliest: so it is left out for a while.
PATIENCE_SECONDS = 1.0
RECHECK_SECONDS = 1.0
CONNECT_SECONDS_MAX = 2
# Within which txid_status must know what became of a transaction.
SETTLE_SECONDS_MAX = 30.0

SETUP = f"""
CREATE TABLE list (key bigint PRIMARY KEY, items bigint[] NOT NULL);
CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO account SELECT g, {ACCOUNT_START} FROM generate_series(1, {ACCOUNT_COUNT}) g;
CREATE TABLE journal (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, value bigint UNIQUE NOT NULL, size int NOT NULL,
  body text NOT NULL);
CREATE INDEX journal_size ON journal (size);
"""
# What a row of `journal` has in `body`: up to 6 KB, which lie outside the row.
BODY = "repeat(md5({value}::text), {size})"
BODY_SIZES = (0, 1, 10, 200)

# COMMIT may have taken effect although it ends like this; None: the connection broke.
DOUBTFUL = {None, "08006", "40003", "57P01"}
# A member that has stopped leading, or a conflict with another transaction.
EXPECTED = DOUBTFUL | {"25006", "40001", "40P01", "57P03"}


class Keys:
    """Gives out unique values, and the lists that they go to."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._issued = 0

    def next_value(self) -> int:
        with self._lock:
            self._issued += 1
            return self._issued

    def active(self) -> range:
        first = self._issued // (ACTIVE_KEY_COUNT * VALUES_PER_KEY) * ACTIVE_KEY_COUNT
        return range(first, first + ACTIVE_KEY_COUNT)

    def retire(self) -> None:
        """From now on other lists are active."""
        with self._lock:
            size = ACTIVE_KEY_COUNT * VALUES_PER_KEY
            self._issued = (self._issued // size + 1) * size


@dataclasses.dataclass(eq=False)
class Work(Txn):
    """A transaction of a client."""

    # 0: the client has not asked for it, and cannot find out what became of the transaction.
    txid: int = 0
    # From, to, amount; noted in `journal` under this value, which is in a list as well.
    transfer: tuple[int, int, int] | None = None
    journal: int = 0


@dataclasses.dataclass(frozen=True)
class Task:
    """What the clients of a load have in common."""

    dsn: str
    level: str
    keys: Keys
    stop: threading.Event


def without(dsn: str, host: str, port: int) -> str:
    """The other members, if there are any."""
    settings = conninfo_to_dict(dsn)
    members = zip(str(settings["host"]).split(","), str(settings["port"]).split(","), strict=True)
    others = [member for member in members if member != (host, str(port))]
    if not others:
        return dsn
    settings["host"], settings["port"] = (",".join(part) for part in zip(*others, strict=True))
    return make_conninfo(**settings)


class Client(threading.Thread):
    """Runs transactions until `stop` is set and it knows what became of each of them."""

    writes = True
    # How long the server may owe an answer.
    patience_seconds = PATIENCE_SECONDS

    def __init__(self, name: str, task: Task, seed: int) -> None:
        super().__init__(name=name, daemon=True)
        self.history: list[Work] = []
        self.problems: list[str] = []
        self.pause_seconds_max = 0.0
        self.in_doubt_count = 0
        self._dsn = f"{task.dsn} connect_timeout={CONNECT_SECONDS_MAX} application_name={name}"
        self._level = task.level
        self._keys = task.keys
        self._random = random.Random(seed)
        self._halted = task.stop
        self._in_doubt: Work | None = None
        self._answered_at = time.monotonic()
        # Another descriptor of the connection's socket, for whoever loses patience.
        self._line: socket.socket | None = None
        self._waits_since: float | None = None
        # The server of the last connection, and until when it is left out.
        self._server = ("", 0)
        self._left_out_until = 0.0

    def run(self) -> None:
        while self._in_doubt is not None or not self._halted.is_set():
            try:
                with psycopg.connect(self._choose_members(), autocommit=True) as connection:
                    self._server = connection.info.host, connection.info.port
                    with socket.socket(fileno=os.dup(connection.fileno())) as self._line:
                        self._work(connection)
            except psycopg.Error as error:
                self._note(error)
            except TimeoutError as error:
                self.problems.append(f"{self.name}: {error}")
                return
            # Nobody may lead at the moment; the next attempt tells.
            self._halted.wait(0.02)
        # Whoever got no answer to the end has waited as well.
        self._note_answer()

    def hang_up_if_late(self) -> None:
        """Ends the connection if the server owes an answer for too long. Called by another thread."""
        since, line = self._waits_since, self._line
        if since is not None and line is not None and time.monotonic() - since > self.patience_seconds:
            self._left_out_until = time.monotonic() + RECHECK_SECONDS
            with contextlib.suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)

    def _choose_members(self) -> str:
        if time.monotonic() < self._left_out_until:
            return without(self._dsn, *self._server)
        return self._dsn

    def _work(self, connection: psycopg.Connection) -> None:
        """Returns when the client shall end, or connect anew."""
        while True:
            if self._in_doubt is not None:
                self._settle(connection, self._in_doubt)
                self._in_doubt = None
            if self._halted.is_set():
                return
            work = Work([], Outcome.ABORTED, f"{self.name}/{len(self.history)}")
            self.history.append(work)
            try:
                if self.writes and self._random.random() < WRITING_SHARE:
                    self._write(connection, work)
                else:
                    self._read(connection, work)
            except psycopg.Error as error:
                self._note(error)
                if work.outcome is Outcome.UNKNOWN:
                    if error.sqlstate in DOUBTFUL:
                        self._in_doubt = work if work.txid else None
                        self.in_doubt_count += 1
                    else:
                        work.outcome = Outcome.ABORTED
                if connection.closed or error.sqlstate not in ("40001", "40P01"):
                    return
                self._execute(connection, "ROLLBACK")

    def _read(self, connection: psycopg.Connection, work: Work) -> None:
        """Only reads: what a member answers that others have deposed shows here."""
        if self.writes:
            work.began = time.monotonic()
        self._execute(connection, f"BEGIN ISOLATION LEVEL {self._level}")
        for key in self._choose_keys(3):
            self._read_list(connection, work, key)
        self._execute(connection, "COMMIT")
        work.outcome = Outcome.COMMITTED
        self._note_answer()

    def _write(self, connection: psycopg.Connection, work: Work) -> None:
        work.began = time.monotonic()
        self._execute(connection, f"BEGIN ISOLATION LEVEL {self._level}")
        if self._wants_txid():
            work.txid = self._execute(connection, "SELECT txid_current()").fetchone()[0]
        # In the order of the keys, accounts last, so that no deadlock arises.
        for key in sorted(self._choose_keys(self._random.randint(1, 4))):
            if self._random.random() < 0.4:
                self._read_list(connection, work, key)
            else:
                self._append(connection, work, key)
        if self._random.random() < 0.5:
            self._finish(connection, work)
        work.outcome = Outcome.UNKNOWN
        self._execute(connection, "COMMIT")
        work.outcome = Outcome.COMMITTED
        work.ended = time.monotonic()
        self._note_answer()

    def _choose_keys(self, count: int) -> list[int]:
        return self._random.choices(self._keys.active(), k=count)

    def _wants_txid(self) -> bool:
        return True

    def _table_of(self, _key: int) -> str:
        return "list"

    def _finish(self, connection: psycopg.Connection, work: Work) -> None:
        """What half of the writing transactions do at their end."""
        self._move(connection, work, self._append(connection, work, max(self._keys.active())))

    def _read_list(self, connection: psycopg.Connection, work: Work, key: int) -> None:
        sql = f"SELECT items FROM {self._table_of(key)} WHERE key = {key}"
        row = self._execute(connection, sql).fetchone()
        work.operations.append(Read(key, tuple(row[0]) if row else ()))

    def _append(self, connection: psycopg.Connection, work: Work, key: int) -> int:
        value = self._keys.next_value()
        work.operations.append(Append(key, value))
        self._execute(
            connection,
            f"INSERT INTO {self._table_of(key)} AS list VALUES ({key}, ARRAY[{value}]) "
            "ON CONFLICT (key) DO UPDATE SET items = list.items || EXCLUDED.items",
        )
        return value

    def _move(self, connection: psycopg.Connection, work: Work, value: int) -> None:
        source, target = self._random.sample(range(1, ACCOUNT_COUNT + 1), 2)
        amount = self._random.randint(1, 5)
        work.transfer, work.journal = (source, target, amount), value
        for account, change in sorted([(source, -amount), (target, amount)]):
            self._execute(
                connection, f"UPDATE account SET balance = balance + {change} WHERE id = {account}"
            )
        size = self._random.choice(BODY_SIZES)
        body = BODY.format(value=value, size=size)
        self._execute(
            connection, f"INSERT INTO journal (value, size, body) VALUES ({value}, {size}, {body})"
        )

    def _settle(self, connection: psycopg.Connection, work: Work) -> None:
        """Asks the server what became of a transaction whose answer was lost."""
        deadline = time.monotonic() + SETTLE_SECONDS_MAX
        status = "in progress"
        while status == "in progress":
            if time.monotonic() > deadline:
                raise TimeoutError(f"txid_status({work.txid}) is {status} for {SETTLE_SECONDS_MAX} s")
            status = self._execute(connection, f"SELECT txid_status({work.txid})").fetchone()[0]
        work.name += f" (txid_status: {status})"
        if status in ("committed", "aborted"):
            work.outcome = Outcome(status)
            work.ended = time.monotonic()
        else:
            self.problems.append(f"{work}: txid_status({work.txid}) is {status}")

    def _execute(self, connection: psycopg.Connection, sql: str) -> psycopg.Cursor:
        self._waits_since = time.monotonic()
        try:
            return connection.execute(sql)
        finally:
            self._waits_since = None

    def _note_answer(self) -> None:
        now = time.monotonic()
        self.pause_seconds_max = max(self.pause_seconds_max, now - self._answered_at)
        self._answered_at = now

    def _note(self, error: psycopg.Error) -> None:
        if error.sqlstate not in EXPECTED:
            self.problems.append(f"{self.name}: {error.sqlstate}: {error}")


class Reader(Client):
    """Reads from a follower."""

    writes = False


class Builder(Client):
    """Builds an index while the others write."""

    writes = False

    def _read(self, connection: psycopg.Connection, work: Work) -> None:
        self._execute(connection, "DROP INDEX IF EXISTS journal_online")
        self._execute(connection, "CREATE INDEX CONCURRENTLY journal_online ON journal (size, value)")
        work.outcome = Outcome.COMMITTED


class Load:
    """Clients that run at the same time."""

    def __init__(self, clients: list[Client], stop: threading.Event) -> None:
        self.clients = clients
        self._stop = stop
        self._watch = threading.Thread(target=self._lose_patience, daemon=True)

    def start(self) -> None:
        for thread in (*self.clients, self._watch):
            thread.start()

    def stop(self) -> None:
        """Returns when every client knows what became of its transactions."""
        self._stop.set()
        for client in self.clients:
            client.join(timeout=2 * SETTLE_SECONDS_MAX)
            if client.is_alive():
                client.problems.append(f"{client.name} does not end")

    @property
    def writers(self) -> list[Client]:
        return [client for client in self.clients if client.writes]

    @property
    def history(self) -> list[Work]:
        return [work for client in self.clients for work in client.history]

    @property
    def problems(self) -> list[str]:
        return [problem for client in self.clients for problem in client.problems]

    def _lose_patience(self) -> None:
        while any(client.is_alive() for client in self.clients):
            for client in self.clients:
                client.hang_up_if_late()
            time.sleep(0.05)  # How exactly clients keep to their patience.


def load_group(group: Group, level: str, keys: Keys, rng: random.Random) -> Load:
    """The clients of a round, and, where the level allows it, two that read from followers."""
    task = Task(group.dsn(), level, keys, threading.Event())
    clients = [Client(f"client-{number}", task, rng.getrandbits(64)) for number in range(CLIENT_COUNT)]
    clients.append(Builder("builder", task, rng.getrandbits(64)))
    # A snapshot that is a little old may show an order that no serial one explains.
    if level != "SERIALIZABLE":
        followers = dataclasses.replace(task, dsn=group.dsn(target_session_attrs="standby"))
        clients += [
            Reader(f"reader-{number}", followers, rng.getrandbits(64)) for number in range(READER_COUNT)
        ]
    return Load(clients, task.stop)
