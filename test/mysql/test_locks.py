"""Who waits for whom. MySQL 8.4 runs the same cases where it is installed."""

import contextlib
import dataclasses
import random
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest
from clients import Rows, ask, connect, in_new_database
from harness.helios import HeliosServer
from harness.target import wait_until
from harness.wire import ServerError

SCHEMA = (
    "CREATE TABLE t (id INT PRIMARY KEY, k INT, u VARCHAR(9), v INT DEFAULT 0, KEY (k), UNIQUE (u))",
    "INSERT INTO t (id, k, u) VALUES " + ", ".join(f"({n}, {n}, 'u{n}')" for n in range(10, 100, 10)),
    "CREATE TABLE log (id INT)",
)
WAITS = {
    "helios": "SELECT 1 FROM pg_catalog.pg_locks WHERE NOT granted",
    "cluster": "SELECT 1 FROM pg_catalog.pg_locks WHERE NOT granted",
    "mysql": "SELECT 1 FROM performance_schema.data_lock_waits UNION "
    "SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'",
}
READ_COMMITTED = "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"
LAST = "SELECT id FROM t ORDER BY id DESC LIMIT 1 FOR UPDATE"
NEXT_JOB = "SELECT id FROM t ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED"


@dataclasses.dataclass(frozen=True)
class Case:
    """`first` and `then` run in one transaction, and `other` between them. It ends with this `answer`."""

    first: str
    other: str
    waits: bool = True
    then: str = "DO 0"
    answer: Rows = dataclasses.field(default_factory=list)


def insert(key: int, k: int = 0) -> str:
    return f"INSERT INTO t (id, k, u) VALUES ({key}, {k}, 'u{key}')"


CASES = {
    "archive": Case(
        "INSERT INTO log SELECT v FROM t", f"{insert(95)}; SELECT id FROM t", then="DELETE FROM t", answer=[("95",)]
    ),
    "archive_by_index": Case("INSERT INTO log SELECT v FROM t WHERE k = 20", "UPDATE t SET v = 1 WHERE id = 20"),
    "without_a_key": Case("DELETE FROM log", "INSERT INTO log VALUES (1)"),
    "absent_key": Case("SELECT * FROM t WHERE id = 15 FOR UPDATE", insert(15)),
    "absent_text": Case("SELECT * FROM t WHERE u = 'U15' FOR UPDATE", insert(15)),
    "range": Case("DELETE FROM t WHERE id > 20 AND id < 40", insert(25)),
    "beside_a_range": Case("DELETE FROM t WHERE id > 20 AND id < 40", insert(55), waits=False),
    "range_of_an_index": Case("UPDATE t SET v = 1 WHERE k = 20", insert(95, k=20)),
    "moved_into_a_range": Case("UPDATE t SET v = 1 WHERE k = 20", "UPDATE t SET k = 20 WHERE id = 70"),
    "beside_an_index_range": Case("UPDATE t SET v = 1 WHERE k = 20", insert(21, k=75), waits=False),
    "open_insert": Case(insert(5), "UPDATE t SET v = 9 WHERE id = 5; SELECT SUM(v) FROM t", answer=[("9",)]),
    "open_insert_by_index": Case(
        insert(5),
        f"{READ_COMMITTED}; UPDATE t SET v = v * 9 WHERE u = 'u5'; SELECT SUM(v) FROM t",
        then="UPDATE t SET v = 2 WHERE id = 5",
        answer=[("18",)],
    ),
    "last_number": Case(f"{LAST}; {insert(91)}", LAST, answer=[("91",)]),
    "behind_a_limit": Case("DELETE FROM t ORDER BY id LIMIT 2", insert(95), waits=False),
    "before_the_last": Case(LAST, "UPDATE t SET v = 1 WHERE id = 10", waits=False),
    "queue": Case(NEXT_JOB, NEXT_JOB, waits=False, answer=[("20",)]),
    "shared": Case("SELECT * FROM t FOR SHARE", "INSERT INTO log SELECT id FROM t", waits=False),
    "holder_goes_on": Case(
        "SELECT * FROM t WHERE id = 20 FOR UPDATE",
        "UPDATE t SET v = v + 1 WHERE k = 20; SELECT SUM(v) FROM t",
        then="UPDATE t SET v = 5 WHERE id = 20",
        answer=[("6",)],
    ),
    "read_committed": Case(f"COMMIT; {READ_COMMITTED}; BEGIN; DELETE FROM t", insert(15), waits=False),
    "plain_query": Case("SELECT * FROM t", insert(15), waits=False),
    "table_for_writing": Case(
        "LOCK TABLES t WRITE; COMMIT",
        "SELECT SUM(v) FROM t",
        then="ALTER TABLE t ADD KEY (v); UPDATE t SET v = 1; UNLOCK TABLES",
        answer=[("9",)],
    ),
    "table_for_reading": Case("LOCK TABLES t READ", insert(5), then="SELECT * FROM t; BEGIN"),
    "table_with_readers": Case("LOCK TABLES t READ", "SELECT MAX(v) FROM t", waits=False, answer=[("0",)]),
}


@pytest.fixture(params=WAITS)
def product(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture
def port(product: str, request: pytest.FixtureRequest) -> Iterator[int]:
    number = request.getfixturevalue(product).mysql_port
    with in_new_database(number, "locks") as connection:
        ask(connection, *SCHEMA)
        yield number


@pytest.mark.parametrize("name", CASES)
def test_two_sessions(name: str, product: str, port: int) -> None:
    case = CASES[name]
    with connect(port, "locks") as second, ThreadPoolExecutor() as pool, connect(port, "locks") as first:
        ask(first, "BEGIN", *case.first.split("; "))
        other = pool.submit(ask, second, *case.other.split("; "))
        with connect(port) as watcher:
            wait_until(lambda: other.done() or bool(ask(watcher, WAITS[product])), 60, "the other session")
        assert other.done() != case.waits, other.done() and other.exception()
        ask(first, *case.then.split("; "), "COMMIT")
        assert other.result() == case.answer


def test_a_primary_key_of_text_shows_one_row(port: int) -> None:
    with connect(port, "locks") as first, connect(port, "locks") as second:
        ask(first, "CREATE TABLE w (k CHAR PRIMARY KEY, n INT)", "INSERT INTO w VALUES ('k', 1)", "BEGIN", "TABLE w")
        ask(second, "REPLACE INTO w VALUES ('k', 2)")
        assert ask(first, "UPDATE w SET n = n + 10", "TABLE w") == [("k", "12")]


def test_random_schedules_archive_each_row_once(port: int) -> None:
    def work(seed: int) -> list[int]:
        chance, added = random.Random(seed), []
        with connect(port, "locks") as connection:
            for key in range(1000 + seed, 1800, 4):
                where = chance.choice(["TRUE", f"k = {key % 5}", f"id > {key - 20}", f"u LIKE 'u{key // 10}%'"])
                archive = [f"INSERT INTO log SELECT id FROM t WHERE {where}", f"DELETE FROM t WHERE {where}"]
                steps = chance.choice([[], [f"UPDATE t SET k = (k + 1) % 5 WHERE id = {key - 3}"], archive])
                with contextlib.suppress(pymysql.OperationalError):  # A deadlock.
                    ask(connection, "BEGIN", *steps, insert(key, key % 5), "COMMIT")
                    added.append(key)
        return added

    with ThreadPoolExecutor(4) as pool, connect(port, "locks") as connection:
        added = sorted(key for keys in pool.map(work, range(4)) for key in keys)
        found = ask(connection, "SELECT id FROM t UNION ALL SELECT id FROM log ORDER BY 1")
    assert added
    assert found == [(str(key),) for key in [*range(10, 100, 10), *added]]


def test_writers_of_postgresql_wait_for_ranges(helios: HeliosServer) -> None:
    with in_new_database(helios.mysql_port, "locks") as first, helios.info.connect() as other:
        ask(first, *SCHEMA, "BEGIN", "DELETE FROM t WHERE k = 20")
        other.query("SET lock_timeout = 1; SET search_path = locks")
        other.query(insert(1, k=21))
        with pytest.raises(ServerError, match="lock timeout"):
            other.query(insert(2, k=20))
