"""faults.py with clients on two SQL servers, and with DDL beside their writes.

Group 0 has the role metadata. Half of the rounds kill, pause or stop a SQL server, the others a server of a
group. One more client changes the schema all the time. It builds the journal's index anew, adds and drops a
column, and under READ COMMITTED moves a table of lists to another group. A write with an old plan, or of a
server that has lost its locks, would then be missing from the table or from the index.

    sql_faults.py --rounds 100                      group 0 has three servers, each data group one
    sql_faults.py --rounds 100 --servers 1,3,1,1    of group 0, g1, g2 and g3
"""

import argparse
import dataclasses
import random
import sys
import threading
import time

import psycopg
from cluster.clients import CLIENT_COUNT, SpreadClient
from cluster.sql_servers import SqlServers
from group.clients import Load, Task, Work
from group.history import Outcome

from cluster import faults

SERVERS = (3, 1, 1, 1)
# Between two changes of the schema, so that the others get their turn.
CHANGE_SECONDS = 0.1
BY_INDEX_AND_SCAN = """
SELECT (SELECT count(*) FROM journal WHERE size = 10), (SELECT count(*) FROM journal WHERE size + 0 = 10)
"""
CHANGES = (
    ["DROP INDEX IF EXISTS journal_size; CREATE INDEX journal_size ON journal (size)"],
    ["DROP INDEX IF EXISTS journal_size", "CREATE INDEX CONCURRENTLY journal_size ON journal (size)"],
    ["ALTER TABLE in_g2 ADD COLUMN IF NOT EXISTS extra int DEFAULT 7"],
    ["ALTER TABLE in_g2 DROP COLUMN IF EXISTS extra"],
)
# As in PostgreSQL, an older snapshot does not show the rows of a table that was written anew.
MOVES = (["ALTER TABLE in_g3 SET TABLESPACE g1"], ["ALTER TABLE in_g3 SET TABLESPACE g3"])


class Changer(SpreadClient):
    """Changes the schema while the others write."""

    writes = False
    patience_seconds = 30.0

    def _read(self, connection: psycopg.Connection, work: Work) -> None:
        self._execute(connection, "SET enable_seqscan = off")
        by_index, by_scan = self._execute(connection, BY_INDEX_AND_SCAN).fetchone()
        if by_index != by_scan:
            self.problems.append(f"the journal's index finds {by_index} rows, a scan {by_scan}")
        for statement in self._random.choice(CHANGES + MOVES * (self._level == "READ COMMITTED")):
            self._execute(connection, statement)
        work.outcome = Outcome.COMMITTED
        self._halted.wait(CHANGE_SECONDS)


class SqlTrial(faults.Trial):
    def __init__(self, servers: SqlServers, rng: random.Random) -> None:
        super().__init__(servers, None, rng)
        self._sql_servers = servers
        self._changer: Changer | None = None

    def run_round(self) -> tuple[str, list[str]]:
        summary, problems = super().run_round()
        assert self._changer is not None
        changes = sum(work.outcome is Outcome.COMMITTED for work in self._changer.history)
        return f"{summary}, {changes} changes of the schema", problems

    def _load(self, level: str) -> Load:
        task = Task("", level, self._keys, threading.Event())

        def task_from(number: int) -> Task:
            return dataclasses.replace(task, dsn=self._sql_servers.dsn_from(number))

        rng = self._random
        clients = [SpreadClient(f"client-{n}", task_from(n), rng.getrandbits(64)) for n in range(CLIENT_COUNT)]
        self._changer = Changer("changer", task_from(rng.randrange(2)), rng.getrandbits(64))
        return Load([*clients, self._changer], task.stop)

    def _strike(self) -> tuple[str, str]:
        if self._random.random() < 0.5:
            return super()._strike()
        member = self._random.choice(self._sql_servers.computes)
        name, strike, heal = self._random.choice(self._weapons(member))
        strike()
        time.sleep(self._random.uniform(*faults.STRUCK_SECONDS))
        heal()
        return f"{name} SQL server", f"{name} {member.name}"


def run(rounds: int, seed: int, counts: tuple[int, ...] = SERVERS) -> tuple[int, int]:
    """As faults.run."""
    print(f"seed {seed}", flush=True)
    servers = SqlServers(list(counts))
    return faults.run_rounds(servers, lambda: SqlTrial(servers, random.Random(seed)), rounds)


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().getrandbits(32))
    parser.add_argument("--servers", type=faults.parse_counts, default=SERVERS, help="of group 0 and each data group")
    arguments = parser.parse_args()
    passed, failed = run(arguments.rounds, arguments.seed, arguments.servers)
    if failed:
        options = f"--rounds {arguments.rounds} --servers {','.join(map(str, arguments.servers))}"
        print(f"replay: test/cluster/sql_faults.py --seed {arguments.seed} {options}")
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
