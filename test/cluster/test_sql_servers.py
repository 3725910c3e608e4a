"""Two servers with the role compute are one database, also when one of them, or the metadata group, is lost."""

import concurrent.futures
import json
import re
import subprocess
import urllib.request
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pymysql
import pytest
from cluster.sql_servers import SqlServers, await_serving
from harness.group import NOT_READY, Member
from harness.paths import HELIOSDB
from harness.ports import free_port
from harness.target import wait_until

SECONDS_MAX = 30.0
CALLS = re.compile(r'heliosdb_remote_call_seconds_count\{group="g0",call="(\w+)"\} (\d+)')
Pair = tuple[psycopg.Connection, psycopg.Connection]


@pytest.fixture(scope="module")
def servers() -> Iterator[SqlServers]:
    """Whole at the start of each test: whoever strikes a server heals it."""
    with SqlServers([3, 1, 1]) as servers:
        yield servers


@pytest.fixture
def pair(servers: SqlServers) -> Iterator[Pair]:
    """A client of each compute node."""
    servers.await_whole()
    a, b = map(connect, servers.computes)
    yield a, b
    a.close()
    b.close()


def connect(member: Member, **options: str) -> psycopg.Connection:
    return psycopg.connect(member.info.dsn, autocommit=True, **options)


def pause_whole(member: Member) -> None:
    """Returns once all threads stand: some run on for a moment after the signal."""
    member.pause()
    tasks = Path(f"/proc/{member.pid}/task")

    def stands() -> bool:
        try:
            return all("\nState:\tT" in status.read_text() for status in tasks.glob("*/status"))
        except OSError:
            return False  # A thread has ended.

    wait_until(stands, SECONDS_MAX, f"{member.name} to stand still")


def value(connection: psycopg.Connection, sql: str, *parameters: object) -> object:
    [(found,)] = connection.execute(sql, parameters or None).fetchall()
    return found


def test_ddl_is_in_force_on_the_other_server_when_it_returns(pair: Pair) -> None:
    a, b = pair
    for number in range(10):
        a.execute(f"CREATE TABLE fresh{number} AS SELECT {number} AS v")
        assert value(b, f"SELECT v FROM fresh{number}") == number
        # Neither takes a lock on a table. From the fifth time on, the driver has prepared the statement.
        a.execute(f"CREATE OR REPLACE FUNCTION answer() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT {number}'")
        assert value(b, "SELECT answer()") == number
        b.execute(f"DROP TABLE fresh{number}")
        with pytest.raises(psycopg.errors.UndefinedTable):
            a.execute(f"SELECT v FROM fresh{number}")


def test_a_new_value_of_an_enum_is_a_parameter_at_once(pair: Pair) -> None:
    a, b = pair
    a.execute("CREATE TYPE mood AS ENUM ('m')")
    for number in range(10):
        a.execute(f"ALTER TYPE mood ADD VALUE 'm{number}'")
        assert value(b, "SELECT %s::mood::text", f"m{number}") == f"m{number}"


@pytest.mark.parametrize("prepare", [False, True])
def test_kept_plans_keep_up_an_index_of_the_other_server(pair: Pair, prepare: bool) -> None:
    a, b = pair
    a.execute("DROP TABLE IF EXISTS kept; CREATE TABLE kept (id int PRIMARY KEY, v int)")

    def insert(number: int, v: int) -> None:
        if prepare:
            b.execute("INSERT INTO kept VALUES (%s, %s)", (number, v), prepare=True)
        else:
            b.execute(f"INSERT INTO kept VALUES ({number}, {v})")

    for number in range(5):
        insert(number, number)
    a.execute("CREATE UNIQUE INDEX ON kept (v)")
    with pytest.raises(psycopg.errors.UniqueViolation):
        insert(5, 0)


def test_privileges_and_roles_hold_at_once_also_within_a_transaction(servers: SqlServers, pair: Pair) -> None:
    a, _ = pair
    a.execute("CREATE TABLE secret (id int PRIMARY KEY); CREATE ROLE reader LOGIN; GRANT SELECT ON secret TO reader")
    with connect(servers.computes[1], user="reader") as reader:
        reader.execute("BEGIN")
        for _ in range(3):
            reader.execute("SELECT id FROM secret WHERE id = 1")
        a.execute("REVOKE SELECT ON secret FROM reader")
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            reader.execute("SELECT id FROM secret WHERE id = 1")
        reader.execute("ROLLBACK")
    a.execute("ALTER ROLE reader NOLOGIN")
    with pytest.raises(psycopg.OperationalError, match="not permitted to log in"):
        connect(servers.computes[1], user="reader")


def test_an_older_snapshot_does_without_an_index_of_the_other_server(pair: Pair) -> None:
    a, b = pair
    a.execute("CREATE TABLE late AS SELECT g AS id, g AS v FROM generate_series(1, 100) g")
    b.execute("SET enable_seqscan = off; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
    a.execute("CREATE INDEX ON late (v)")
    assert value(b, "SELECT id FROM late WHERE v = 7") == 7
    b.execute("COMMIT")
    assert "Index" in str(b.execute("EXPLAIN SELECT id FROM late WHERE v = 7").fetchall())


def test_ddl_on_both_servers_at_once_does_not_fail(servers: SqlServers, pair: Pair) -> None:
    a, b = pair
    a.execute("CREATE TABLE slow (id int)")
    a.execute("BEGIN; ALTER TABLE slow ADD COLUMN v int")
    # For a new database, the other server reads the whole catalog.
    b.execute("CREATE DATABASE other")

    def create(number: int) -> None:
        with connect(servers.computes[number % 2]) as connection:
            for table in range(5):
                connection.execute(f"CREATE TABLE many_{number}_{table} AS SELECT 1 AS v")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(create, range(4)))
    a.execute("COMMIT")
    assert value(b, "SELECT count(*) FROM pg_class WHERE relname LIKE 'many_%'") == 20
    assert value(b, "SELECT count(v) FROM slow") == 0
    with connect(servers.computes[0], dbname="other") as other:
        assert value(other, "SELECT current_database()") == "other"


def test_a_deadlock_over_servers_and_groups_ends(pair: Pair) -> None:
    for number in (1, 2):
        pair[0].execute(f"CREATE TABLE knot{number} TABLESPACE g{number} AS SELECT 0 AS v")

    def cross(number: int) -> str | None:
        try:
            pair[number - 1].execute(f"UPDATE knot{3 - number} SET v = 1; COMMIT")
        except psycopg.Error as error:
            return error.sqlstate
        return None

    for number in (1, 2):
        pair[number - 1].execute(f"BEGIN; UPDATE knot{number} SET v = 1")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        assert Counter(pool.map(cross, (1, 2))) == Counter([None, "40P01"])


def test_tables_go_to_data_groups_and_rows_of_both_servers_differ(pair: Pair) -> None:
    a, b = pair
    a.execute("CREATE TABLE placed (id serial, v int)")
    for tablespace in ("g1", None):
        b.execute(f"ALTER TABLE placed SET TABLESPACE {tablespace or 'pg_default'}")
        assert value(b, "SELECT tablespace FROM pg_tables WHERE tablename = 'placed'") == tablespace
        assert value(b, "SELECT tablespace FROM helios_shards WHERE relname = 'placed'") in ("g1", "g2")
    for connection in (a, b, a, b):
        connection.execute("INSERT INTO placed (v) SELECT generate_series(1, 700)")
    assert a.execute("SELECT count(*), count(DISTINCT id) FROM placed").fetchone() == (2800, 2800)


def test_statements_make_few_calls_at_group_0(servers: SqlServers, pair: Pair) -> None:
    a, _ = pair
    a.execute("CREATE TABLE counted (id int PRIMARY KEY, v int); INSERT INTO counted VALUES (1, 0)")
    repeats = 50

    def read_calls() -> Counter[str]:
        return Counter({call: int(count) for call, count in CALLS.findall(servers.computes[0].fetch("/metrics"))})

    def calls_of(statement: str) -> dict[str, int]:
        for _ in range(6):
            a.execute(statement)
        before = read_calls()
        for _ in range(repeats):
            a.execute(statement)
        made = read_calls() - before
        # Nobody waits for releases. Renewals of the lease are far fewer than the statements.
        return {call: count // repeats for call, count in made.items() if count >= repeats and call != "release"}

    alone = {"begin_statement": 1}
    assert calls_of("SELECT v FROM counted WHERE id = 1") == alone
    assert calls_of("UPDATE counted SET v = v + 1 WHERE id = 1") == alone
    with a.transaction():
        assert calls_of("SELECT v FROM counted WHERE id = 1") == alone


@pytest.mark.parametrize("strike", ["kill", "pause"])
def test_locks_of_a_lost_server_end_and_its_writes_never_come(servers: SqlServers, pair: Pair, strike: str) -> None:
    a, b = pair
    lost = servers.computes[0]
    a.execute(f"CREATE TABLE held_{strike} (id int PRIMARY KEY, v int); INSERT INTO held_{strike} VALUES (1, 0)")
    a.execute(f"BEGIN; UPDATE held_{strike} SET v = -1; INSERT INTO held_{strike} VALUES (2, -1)")
    lost.kill() if strike == "kill" else pause_whole(lost)
    try:
        # It waits in the socket, and comes before the server has found out anything.
        a.pgconn.send_query(b"COMMIT")
        b.execute(f"ALTER TABLE held_{strike} ADD CHECK (v >= 0)")
        b.execute(f"UPDATE held_{strike} SET v = v + 1")
    finally:
        lost.launch() if strike == "kill" else lost.resume()
    assert a.pgconn.get_result().status == psycopg.pq.ExecStatus.FATAL_ERROR
    await_serving(lost)
    with connect(lost) as again:
        assert again.execute(f"SELECT * FROM held_{strike}").fetchall() == [(1, 1)]
    assert lost.metrics()["heliosdb_leases_lost_total"] == (1 if strike == "pause" else 0)


def test_servers_serve_again_under_the_next_leader_of_group_0(servers: SqlServers, pair: Pair) -> None:
    a, b = pair
    a.execute("CREATE TABLE survivor AS SELECT 1 AS v")
    b.execute("BEGIN; UPDATE survivor SET v = -1")
    first = servers.groups[0]
    leader = first.await_leader()
    other = next(member for member in first.members if member is not leader)
    # Without two of three, nobody leads.
    other.kill()
    leader.kill()
    try:
        for compute in servers.computes:
            wait_until(lambda c=compute: c.health()["status"] == NOT_READY, SECONDS_MAX, "a server that is not ready")
            assert "the metadata group" in compute.health()["reason"]
            with pytest.raises(psycopg.OperationalError, match="waiting for the metadata group"):
                connect(compute)
    finally:
        other.launch()
    try:
        with pytest.raises(psycopg.OperationalError):
            b.execute("COMMIT")
        for compute in servers.computes:
            wait_until(lambda c=compute: c.health()["status"] != NOT_READY, SECONDS_MAX, "a ready server")
            await_serving(compute)
            with connect(compute) as connection:
                connection.execute("UPDATE survivor SET v = v + 1")
        with connect(servers.sql) as connection:
            assert value(connection, "SELECT v FROM survivor") == 3
    finally:
        leader.launch()


def test_a_group_0_that_runs_sql_is_one_more_sql_server() -> None:
    with SqlServers([1, 1], compute_count=1, first_runs_sql=True) as servers:
        first = servers.groups[0].await_leader()
        with connect(first) as a, connect(servers.sql) as b:
            for number, (maker, user) in enumerate([(a, b), (b, a)] * 2):
                maker.execute(f"CREATE TABLE t{number} {'TABLESPACE g1' * (number > 1)} AS SELECT 1 AS v")
                user.execute(f"ALTER TABLE t{number} ADD COLUMN w int DEFAULT 2")
                assert value(maker, f"SELECT v + w FROM t{number}") == 3
            assert value(b, "SELECT count(*) FROM pg_tables WHERE tablespace = 'g1'") == 2
            b.execute("CREATE TEMPORARY TABLE own AS SELECT 1 AS v")
            assert value(b, "SELECT v FROM own") == 1
        servers.sql.stop()
        assert not list(servers.sql.home.glob("heliosdb-compute-*"))


def test_clients_of_all_protocols_log_in_with_a_password_of_the_other_server() -> None:
    servers = SqlServers([1, 1])
    guarded, mysql_port = servers.computes[1], free_port()
    guarded.options = [*guarded.options[:-2], "--auth", "scram", "--mysql-port", str(mysql_port)]
    servers.computes.remove(guarded)
    with servers, connect(servers.sql) as a:
        guarded.start()
        try:
            a.execute("CREATE TABLE shown AS SELECT 7 AS v; CREATE ROLE app LOGIN SUPERUSER PASSWORD 'first'")
            with connect(guarded, user="app", password="first", sslmode="require") as b:
                assert value(b, "SELECT v FROM shown") == 7
            a.execute("ALTER ROLE app PASSWORD 'second'")
            with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
                connect(guarded, user="app", password="first")
            with pymysql.connect(port=mysql_port, user="app", password="second", database="public") as b:
                cursor = b.cursor()
                cursor.execute("SELECT v FROM shown")
                assert cursor.fetchall() == ((7,),)
            login = {"data": {"LOGIN_NAME": "app", "PASSWORD": "second"}}
            request = urllib.request.Request(
                f"http://127.0.0.1:{guarded.http_port}/session/v1/login-request",
                json.dumps(login).encode(),
                {"Content-Type": "application/json"},
            )
            with urllib.request.urlopen(request) as answer:
                assert json.load(answer)["success"]
        finally:
            guarded.stop()


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--roles compute", "the role compute needs --cluster"),
        ("--roles compute --cluster 127.0.0.1:1 --data-dir d", "--data-dir says nothing"),
        ("--roles compute --cluster 127.0.0.1:1 --data-group g1=127.0.0.1:2", "--data-group says nothing"),
        ("--roles metadata --pg-port 0", "serves no SQL"),
        ("--roles metadata --auth trust", "--auth says nothing"),
        ("--roles compute,metadata", "beside others"),
    ],
)
def test_settings_that_do_not_fit_a_role_are_refused(options: str, message: str) -> None:
    done = subprocess.run([HELIOSDB, "start", *options.split()], capture_output=True, text=True, check=False)
    assert done.returncode != 0
    assert message in done.stderr
