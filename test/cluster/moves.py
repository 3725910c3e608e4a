"""Moves shards beside transfers, inserts of unique values and sums, and kills servers meanwhile.

Each round begins a move, interrupts it in one of several ways or not at all, and runs it again to its
end. Then the tables are compared with what the clients were told.

    moves.py --rounds 100                    with two SQL servers, and clients at both
    moves.py --rounds 100 --sql-servers 0    group 0 runs SQL
"""

import argparse
import itertools
import random
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable

import psycopg
from cluster.servers import Servers
from cluster.sql_servers import SqlServers
from harness.target import wait_until

ACCOUNTS = 3000
HOT_ACCOUNTS = 200
START = 100
TOTAL = ACCOUNTS * START
WAIT_SECONDS_MAX = 90.0
WAYS = ("none", "cancel", "kill data", "kill mover", "kill first")
# What a driver's retry covers, and what a killed server causes.
CONFLICTS = {"40001", "40P01"}
LOSSES = {"08006", "40003", "57P01", "57P03", None}

SETUP = f"""
CREATE TABLE account (id int PRIMARY KEY, balance int, letter text) WITH (shards = 6);
CREATE INDEX ON account (balance);
INSERT INTO account SELECT g, {START}, CASE WHEN g % 20 = 0 THEN repeat(md5(g::text), 100) END
  FROM generate_series(1, {ACCOUNTS}) g;
CREATE TABLE ticket (id bigint PRIMARY KEY, code int UNIQUE, account int REFERENCES account)
  WITH (shards = 6);
CREATE TABLE journal (account int, change int) WITH (shards = 6, shard_key = 'account');
"""
TABLES = ("account", "ticket", "journal")
# Each of these counts what must not be.
FAULTS = {
    "balances that the journal does not explain": f"""
        SELECT count(*) FROM account
        LEFT JOIN (SELECT account AS id, sum(change) FROM journal GROUP BY 1) j USING (id)
        WHERE balance <> {START} + coalesce(sum, 0)""",
    "lost large values": """
        SELECT count(*) FROM account
        WHERE id % 20 = 0 AND letter IS DISTINCT FROM repeat(md5(id::text), 100)""",
    "accounts that their key does not find": f"""
        SELECT {ACCOUNTS} - count(*) FROM account
        WHERE id IN ({", ".join(str(n) for n in range(1, ACCOUNTS + 1))})""",
    "codes that are there twice": "SELECT count(*) - count(DISTINCT code) FROM ticket",
    "moves under way": "SELECT count(*) FROM helios_shards WHERE is_moving",
}


class Clients:
    """Threads that work until they are closed, and come back after a lost connection."""

    def __init__(self, dsns: list[str], rng: random.Random) -> None:
        self.problems: list[str] = []
        self.counts: Counter[str] = Counter()
        self.tickets: set[int] = set()
        self.expects_losses = False
        self._numbers = itertools.count(1)
        self._stop = threading.Event()
        self._works = [self._transfer, self._transfer, self._insert, self._insert, self._sum]
        self._threads = [
            threading.Thread(target=self._run, args=(dsn, work, random.Random(rng.getrandbits(64))))
            for dsn, work in zip(itertools.cycle(dsns), self._works)
        ]
        for thread in self._threads:
            thread.start()

    def close(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def await_progress(self) -> None:
        """Returns once each kind of work has succeeded again."""
        before = self.counts.copy()
        wait_until(
            lambda: (
                bool(self.problems)
                or all(self.counts[work.__name__] > before[work.__name__] + 1 for work in self._works)
            ),
            WAIT_SECONDS_MAX,
            "the clients' work",
        )

    def _run(self, dsn: str, work: Callable[[psycopg.Connection, random.Random], None], rng: random.Random) -> None:
        while not self._stop.is_set():
            try:
                with psycopg.connect(dsn, autocommit=True) as connection:
                    while not self._stop.is_set():
                        work(connection, rng)
                        self.counts[work.__name__] += 1
            except psycopg.Error as error:
                self.counts[error.sqlstate or "lost"] += 1
                if error.sqlstate not in CONFLICTS and not (self.expects_losses and error.sqlstate in LOSSES):
                    self.problems.append(f"{work.__name__}: {error.sqlstate} {error}")
                self._stop.wait(0.02)

    def _transfer(self, connection: psycopg.Connection, rng: random.Random) -> None:
        connection.execute(f"BEGIN ISOLATION LEVEL {rng.choice(['READ COMMITTED', 'REPEATABLE READ'])}")
        accounts = sorted(rng.sample(range(1, rng.choice([HOT_ACCOUNTS, ACCOUNTS]) + 1), 2))
        for account, change in zip(accounts, (-1, 1), strict=True):
            where = rng.choice([f"id = {account}", f"id >= {account} AND id < {account + 1}"])
            count = connection.execute(f"UPDATE account SET balance = balance + {change} WHERE {where}").rowcount
            if count != 1:
                self.problems.append(f"an update of account {account} found {count} rows")
            connection.execute("INSERT INTO journal VALUES (%s, %s)", (account, change))
        connection.execute("COMMIT")

    def _insert(self, connection: psycopg.Connection, rng: random.Random) -> None:
        """About every second code is taken."""
        number = next(self._numbers)
        try:
            values = (number, rng.randint(0, number), rng.randint(1, ACCOUNTS))
            connection.execute("INSERT INTO ticket VALUES (%s, %s, %s)", values)
        except psycopg.errors.UniqueViolation:
            return
        self.tickets.add(number)

    def _sum(self, connection: psycopg.Connection, rng: random.Random) -> None:
        connection.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        # The snapshot comes before the lock on the table: a move may end in between.
        connection.execute("SELECT pg_sleep(%s)", (rng.random() * 0.1,))
        self.problems += check_sums(connection)
        connection.execute("COMMIT")


def check_sums(connection: psycopg.Connection) -> list[str]:
    connection.execute("SET enable_seqscan = off")
    queries = ("account", "account WHERE balance > -1000000")
    sums = [connection.execute(f"SELECT count(*), sum(balance) FROM {q}").fetchone() for q in queries]
    return [f"accounts and their sum: {found}" for found in sums if found != (ACCOUNTS, TOTAL)]


def check(dsn: str, tickets: set[int]) -> list[str]:
    with psycopg.connect(dsn, autocommit=True) as connection:
        connection.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        counts = {name: connection.execute(query).fetchall()[0][0] for name, query in FAULTS.items()}
        counts["lost tickets"] = len(tickets - {row[0] for row in connection.execute("SELECT id FROM ticket")})
        return [f"{count} {name}" for name, count in counts.items() if count] + check_sums(connection)


def call(dsn: str, statement: str) -> psycopg.Error | None:
    try:
        with psycopg.connect(dsn, autocommit=True, application_name="mover") as connection:
            connection.execute(statement.encode())
    except psycopg.Error as error:
        return error
    return None


def interrupt(servers: Servers, way: str, mover: threading.Thread, rng: random.Random) -> bool:
    """Strikes while rows move. False: the move had ended before."""
    with psycopg.connect(servers.dsn, autocommit=True) as connection:
        moving = "SELECT bool_or(is_moving) FROM helios_shards"
        while mover.is_alive() and not connection.execute(moving).fetchall()[0][0]:
            time.sleep(0.002)
        time.sleep(rng.random() * 0.05)
        was_moving = mover.is_alive()
        if way == "cancel":
            connection.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'mover'")
            return was_moving
    victims = {"kill mover": [servers.sql], "kill first": servers.members[:1], "kill data": servers.members[1:4]}
    victim = rng.choice(victims[way])
    victim.kill()
    victim.start()
    servers.await_whole()
    return was_moving


def play_round(servers: Servers, clients: Clients, number: int, rng: random.Random) -> bool:
    """Whether a move was interrupted."""
    way = WAYS[number % len(WAYS)]
    clients.expects_losses = clients.expects_losses or way.startswith("kill")
    template = rng.choice(
        [
            f"CALL helios_set_shards('{{}}', {rng.randint(1, 12)})",
            f"CALL helios_move_shard('{{}}', 0, 'g{rng.randint(1, 3)}')",
        ]
    )
    statements = [template.format(table) for table in rng.sample(TABLES, len(TABLES))]
    errors: list[psycopg.Error | None] = []
    mover = threading.Thread(target=lambda: errors.extend(call(servers.dsn, s) for s in statements))
    mover.start()
    was_moving = way != "none" and interrupt(servers, way, mover, rng)
    mover.join()
    # The tables serve, however far the move has come.
    clients.await_progress()
    if way != "none":
        errors = [call(servers.dsn, statement) for statement in statements]
    clients.problems += [f"the move: {error}" for error in errors if error is not None]
    clients.problems += check(servers.dsn, clients.tickets.copy())
    return was_moving


def run(rounds: int, seed: int, sql_count: int = 2) -> list[str]:
    """What went wrong."""
    print(f"replay with: test/cluster/moves.py --rounds {rounds} --seed {seed} --sql-servers {sql_count}", flush=True)
    rng = random.Random(seed)
    counts = [1, 1, 1, 1]
    with SqlServers(counts, sql_count) if sql_count > 0 else Servers(counts) as servers:
        with psycopg.connect(servers.dsn, autocommit=True) as connection:
            connection.execute(SETUP.encode())
            places = connection.execute("SELECT DISTINCT relname, tablespace FROM helios_shards").fetchall()
            assert len(places) == len(TABLES) * (len(counts) - 1), places
        runs_sql = servers.computes if isinstance(servers, SqlServers) else [servers.sql]
        clients = Clients([member.info.dsn for member in reversed(runs_sql)], rng)
        interrupted = 0
        try:
            for number in range(rounds):
                interrupted += play_round(servers, clients, number, rng)
                if clients.problems:
                    print(f"round {number} failed; logs: {servers.keep_logs()}")
                    break
        finally:
            clients.close()
    print(f"{interrupted} moves were interrupted; {dict(clients.counts)}")
    return clients.problems


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--sql-servers", type=int, default=2)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().getrandbits(32))
    arguments = parser.parse_args()
    problems = run(arguments.rounds, arguments.seed, arguments.sql_servers)
    print("\n".join(problems[:20]) or f"{arguments.rounds} rounds passed")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
