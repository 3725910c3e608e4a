"""Members of a group change their release one by one, under load.

With HELIOSDB_OTHER_BINARY=PATH the group begins with that program, whose data format may be older.
"""

import contextlib
import itertools
import os
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pytest
from harness.group import Group, Host, Member
from harness.paths import HELIOSDB
from harness.target import wait_until

WRITER_COUNT = 4
SECONDS_MAX = 60.0
# So many commits go through the group between two of its steps.
STEP_COMMITS = 50


def speaking(versions: str) -> Host:
    """Where a server poses as a release with these versions of the protocol between servers."""
    return Host(prefix=("env", f"HELIOSDB_TEST_PROTOCOL={versions}"))


class Writers:
    """Clients that insert numbers, and connect again when they must."""

    def __init__(self, group: Group) -> None:
        self._dsn = group.dsn(connect_timeout=2)
        self._numbers = itertools.count()
        self.is_over = threading.Event()
        self.acknowledged: dict[int, float] = {}  # When each number was.

    def write(self) -> None:
        while not self.is_over.wait(0.01):
            with contextlib.suppress(psycopg.Error), psycopg.connect(self._dsn, autocommit=True) as connection:
                while not self.is_over.is_set():
                    number = next(self._numbers)
                    connection.execute("INSERT INTO numbers VALUES (%s, repeat('x', 500))", [number])
                    self.acknowledged[number] = time.monotonic()

    def await_progress(self) -> None:
        wanted = len(self.acknowledged) + STEP_COMMITS
        wait_until(lambda: len(self.acknowledged) >= wanted, SECONDS_MAX, "commits")


def numbers_of(member: Member) -> set[int]:
    with psycopg.connect(member.info.dsn) as connection:
        return {row[0] for row in connection.execute("SELECT number FROM numbers")}


@contextlib.contextmanager
def under_load(group: Group) -> Iterator[Writers]:
    """At the end, each copy must have every commit that a client was told of."""
    with psycopg.connect(group.dsn()) as connection:
        connection.execute("CREATE TABLE numbers (number bigint PRIMARY KEY, filler text)")
    writers = Writers(group)
    threads = [threading.Thread(target=writers.write) for _ in range(WRITER_COUNT)]
    for thread in threads:
        thread.start()
    try:
        writers.await_progress()
        yield writers
    finally:
        writers.is_over.set()
        for thread in threads:
            thread.join()
    group.await_applied()
    for member in group.copies:
        wait_until(lambda m=member: numbers_of(m) >= set(writers.acknowledged), SECONDS_MAX, f"all on {member.name}")
    times = sorted(writers.acknowledged.values())
    pause = max(later - earlier for earlier, later in itertools.pairwise(times))
    print(f"{len(times)} commits, none lost; the longest pause took {pause:.2f} s")


def restart_all(group: Group, writers: Writers, change: Callable[[Member], None]) -> None:
    """As docs/operate/high-availability.md says: the leader last."""
    leader = group.await_leader()
    for member in [*(other for other in reversed(group.members) if other is not leader), leader]:
        member.stop()
        change(member)
        member.start()
        group.await_whole()
        writers.await_progress()


def test_a_group_changes_its_release_forth_and_back() -> None:
    other = Path(os.environ.get("HELIOSDB_OTHER_BINARY", HELIOSDB))
    group = Group()
    for member in group.members:
        member.binary = other
    with group, under_load(group) as writers:
        restart_all(group, writers, lambda member: setattr(member, "binary", HELIOSDB))
        if other == HELIOSDB:
            restart_all(group, writers, lambda member: setattr(member, "binary", other))


@pytest.mark.skipif("HELIOSDB_OTHER_BINARY" not in os.environ, reason="needs the last release")
def test_objects_of_a_new_format_wait_until_the_last_release_is_gone() -> None:
    statements = (
        "CREATE TABLE t (n int); CREATE RULE r AS ON DELETE TO t DO INSTEAD NOTHING",
        "CREATE TABLE u (code text CHECK (mysql._own(code > 9)))",
    )
    group = Group()
    for member in group.members:
        member.binary = Path(os.environ["HELIOSDB_OTHER_BINARY"])

    def restart(member: Member, binary: Path) -> None:
        member.stop()
        member.binary = binary
        member.start()
        group.await_whole()

    with group:
        old, [new] = group.await_leader(), group.followers()
        restart(new, HELIOSDB)
        restart(old, old.binary)
        with psycopg.connect(new.info.dsn, autocommit=True) as connection:
            for statement in statements:
                with pytest.raises(psycopg.errors.FeatureNotSupported, match="needs data format 5"):
                    connection.execute(statement)
            restart(old, HELIOSDB)
            for statement in statements:
                connection.execute(statement)


def test_members_speak_the_newest_version_in_common_and_name_who_is_too_old() -> None:
    with Group(hosts=[speaking("1-3"), speaking("1-2"), speaking("1-1")]) as group, under_load(group) as writers:
        first, second, witness = group.members

        def await_log(member: Member, *parts: str) -> None:
            def is_there() -> bool:
                return any(all(part in line for part in parts) for line in member.log_path.read_text().splitlines())

            wait_until(is_there, SECONDS_MAX, f"{parts} in {member.log_path}")

        leader, [follower] = group.await_leader(), group.followers()
        await_log(leader, follower.address, "protocol=2")
        await_log(leader, witness.address, "protocol=1")

        # The copies go on to releases that have dropped version 1. They still have each other.
        for member in (first, second):
            member.stop()
            member.host = speaking("2-4")
            member.start()
            writers.await_progress()
        await_log(group.await_leader(), witness.address, "the other server is too old (HeliosDB 0.1.0")
        witness.stop()
        witness.host = speaking("2-2")
        witness.start()
        group.await_whole()
