"""The functions of sessions mean the same whichever SQL server a client has reached."""

import contextlib
import dataclasses
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import psycopg
import pymysql
import pytest
from cluster.balancer import balance
from cluster.sql_servers import SqlServers, await_serving
from harness.group import Member
from harness.ports import free_port
from harness.target import wait_until
from psycopg import errors
from psycopg.conninfo import make_conninfo

WAIT_SECONDS = 30.0
LEASE_SECONDS = 3.0
PROCESS_ID_BITS = 22

Connection = psycopg.Connection[Any]
Connect = Callable[..., Connection]
# Two servers, of which the tests make no difference.
Pair = tuple[Member, Member]

SETUP = """
CREATE TABLE counter (id int PRIMARY KEY, n int) TABLESPACE g1;
INSERT INTO counter VALUES (1, 0), (2, 0);
CREATE TABLE event (id int PRIMARY KEY);
CREATE ROLE ann LOGIN;
CREATE ROLE bob LOGIN;
CREATE ROLE single LOGIN CONNECTION LIMIT 1;
"""


@pytest.fixture(scope="module")
def servers() -> Iterator[SqlServers]:
    """Whole at the start of each test: whoever strikes a server heals it."""
    servers = SqlServers([1, 1], first_runs_sql=True)
    for server in [leader_of(servers), *servers.computes]:
        server.options = [*server.options, "--max-prepared-transactions", "5", "--mysql-port", str(free_port())]
    with servers:
        with psycopg.connect(servers.dsn, autocommit=True) as connection:
            connection.execute(SETUP)
        yield servers


@pytest.fixture(params=["compute-compute", "leader-compute", "compute-leader"])
def pair(request: pytest.FixtureRequest, servers: SqlServers) -> Pair:
    one, other = request.param.split("-")
    leader = leader_of(servers)
    return (leader if one == "leader" else servers.computes[0], leader if other == "leader" else servers.computes[1])


@pytest.fixture
def pool() -> Iterator[ThreadPoolExecutor]:
    executor = ThreadPoolExecutor(8)
    yield executor
    executor.shutdown(wait=False)


@pytest.fixture
def connect() -> Iterator[Connect]:
    with contextlib.ExitStack() as stack:

        def open_one(server: Member, **options: str | int) -> Connection:
            connection = psycopg.connect(make_conninfo(server.info.dsn, **options), autocommit=True)
            stack.callback(connection.close)
            return connection

        yield open_one


def leader_of(servers: SqlServers) -> Member:
    return servers.groups[0].members[0]


def value(connection: Connection, query: str) -> Any:  # noqa: ANN401 - any value of SQL
    [(only,)] = connection.execute(query).fetchall()
    return only


def await_value(connection: Connection, query: str, wanted: object) -> None:
    wait_until(lambda: value(connection, query) == wanted, WAIT_SECONDS, f"{wanted} from {query}")


def await_running(watcher: Connection, pid: int, start: str) -> None:
    running = f"SELECT count(*) FROM pg_stat_activity WHERE pid = {pid} AND state = 'active' AND query LIKE '{start}%'"
    await_value(watcher, running, 1)


def pid_of(connection: Connection) -> int:
    return connection.info.backend_pid


# --- process ids and signals


def test_process_ids_name_their_server(servers: SqlServers, connect: Connect) -> None:
    members = [leader_of(servers), *servers.computes]
    for member in members:
        connection = connect(member)
        rows = connection.execute("SELECT address, server, is_current FROM helios_sql_servers").fetchall()
        assert sorted(row[0] for row in rows) == sorted(f"127.0.0.1:{one.info.port}" for one in members)
        assert len({row[1] for row in rows}) == len(members)
        own = (f"127.0.0.1:{member.info.port}", pid_of(connection) >> PROCESS_ID_BITS, True)
        assert [row for row in rows if row[2]] == [own]
    with pytest.raises(errors.InsufficientPrivilege):
        connect(servers.sql, user="ann").execute("TABLE helios_sql_servers")


def test_a_cancel_request_finds_its_session_through_a_balancer(
    pair: Pair, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    with balance([server.info.port for server in pair]) as port:
        client = connect(pair[0], port=port)
        pid = pid_of(client)
        sleep = pool.submit(client.execute, "SELECT pg_sleep(60)")
        await_running(connect(pair[1]), pid, "SELECT pg_sleep")
        client.cancel_safe()
        assert isinstance(sleep.exception(WAIT_SECONDS), errors.QueryCanceled)


def test_signals_need_the_same_rights_everywhere(pair: Pair, connect: Connect, pool: ThreadPoolExecutor) -> None:
    victim, ann, bob = connect(pair[0], user="ann"), connect(pair[1], user="ann"), connect(pair[1], user="bob")
    pid = pid_of(victim)
    sleep = pool.submit(victim.execute, "SELECT pg_sleep(60)")
    await_running(ann, pid, "SELECT pg_sleep")
    hidden = f"SELECT usename, state, query FROM pg_stat_activity WHERE pid = {pid}"
    assert bob.execute(hidden).fetchall() == [("ann", None, "<insufficient privilege>")]
    assert [value(one, f"SELECT count(*) FROM pg_stat_ssl WHERE pid = {pid}") for one in (ann, bob)] == [1, 0]
    for function in ("pg_cancel_backend", "pg_terminate_backend"):
        with pytest.raises(errors.InsufficientPrivilege):
            bob.execute(f"SELECT {function}({pid})")
        with pytest.raises(errors.InsufficientPrivilege, match="superuser"):
            ann.execute(f"SELECT {function}({pid_of(connect(pair[0]))})")
        for nobody in (pid + 100_000, 400 << PROCESS_ID_BITS, -1):
            assert value(ann, f"SELECT {function}({nobody})") is False
    assert value(ann, f"SELECT pg_cancel_backend({pid})") is True
    assert isinstance(sleep.exception(WAIT_SECONDS), errors.QueryCanceled)
    assert value(ann, f"SELECT pg_terminate_backend({pid})") is True
    with pytest.raises(psycopg.OperationalError):
        victim.execute("SELECT pg_sleep(60)")


def test_mysql_lists_locks_and_kills_across_servers(pair: Pair) -> None:
    def open_mysql(server: Member) -> pymysql.Connection:
        port = int(server.options[server.options.index("--mysql-port") + 1])
        return pymysql.connect(host="127.0.0.1", port=port, user=server.info.user, autocommit=True)

    def ask(connection: pymysql.Connection, query: str) -> list[Any]:
        with connection.cursor() as cursor:
            cursor.execute(query)
            return [row[0] for row in cursor.fetchall()]

    holder, other = open_mysql(pair[0]), open_mysql(pair[1])
    assert ask(holder, "SELECT GET_LOCK('job', 10)") == [1]
    assert ask(other, "SELECT GET_LOCK('job', 0.05)") == [0]
    assert {holder.thread_id(), other.thread_id()} <= set(ask(other, "SHOW PROCESSLIST"))
    ask(other, f"KILL {holder.thread_id()}")
    assert ask(other, "SELECT GET_LOCK('job', 30)") == [1]
    other.close()


def test_connection_limits_count_the_sessions_of_all_servers(pair: Pair, connect: Connect) -> None:
    first = connect(pair[0], user="single")
    with pytest.raises(psycopg.OperationalError, match="too many connections for role"):
        connect(pair[1], user="single")
    first.close()
    await_value(connect(pair[1]), "SELECT count(*) FROM pg_stat_activity WHERE usename = 'single'", 0)


# --- notifications


def test_notifications_come_in_commit_order_and_after_their_data(
    servers: SqlServers, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    members, round_count = [leader_of(servers), *servers.computes], 25
    listeners = [connect(member) for member in members]
    for listener in listeners:
        listener.execute("LISTEN counted")
    elsewhere = connect(servers.sql, dbname="postgres")
    elsewhere.execute("LISTEN counted")

    def count(writer: Connection) -> None:
        for _ in range(round_count):
            writer.execute("BEGIN; NOTIFY counted, 'rolled back'; ROLLBACK")
            with writer.transaction():
                number = value(writer, "UPDATE counter SET n = n + 1 WHERE id = 1 RETURNING n")
                writer.execute(f"NOTIFY counted, '{number}'")

    def hear(listener: Connection, reader: Connection) -> list[tuple[int, int]]:
        heard = []
        for note in listener.notifies(timeout=WAIT_SECONDS * 2, stop_after=len(writers) * round_count):
            assert value(reader, "SELECT n FROM counter WHERE id = 1") >= int(note.payload)
            heard.append((int(note.payload), note.pid))
        return heard

    writers = [connect(member) for member in members]
    hearing = [pool.submit(hear, one, connect(member)) for one, member in zip(listeners, members, strict=True)]
    list(pool.map(count, writers))
    for heard in (one.result() for one in hearing):
        assert [number for number, _ in heard] == list(range(1, len(writers) * round_count + 1))
        assert {pid for _, pid in heard} == {pid_of(writer) for writer in writers}
    elsewhere.execute("NOTIFY counted, 'own'")
    assert [note.payload for note in elsewhere.notifies(timeout=0)] == ["own"]


# --- advisory locks


def test_advisory_locks_are_counted_shared_and_shown(pair: Pair, connect: Connect) -> None:
    one, other = connect(pair[0]), connect(pair[1])
    one.execute("SELECT pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2)")
    tries = "SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2), pg_try_advisory_xact_lock_shared(2)"
    assert other.execute(tries).fetchone() == (False, False, True)
    assert value(connect(pair[1], dbname="postgres"), "SELECT pg_try_advisory_xact_lock(1)") is True
    assert value(other, "SELECT pg_advisory_unlock(1)") is False
    shown = f"SELECT objid, mode FROM pg_locks WHERE locktype = 'advisory' AND pid = {pid_of(one)} ORDER BY 1"
    assert other.execute(shown).fetchall() == [(1, "ExclusiveLock"), (2, "ShareLock")]
    one.execute("SELECT pg_advisory_unlock(1)")
    assert other.execute(tries).fetchone() == (False, False, True)
    one.execute("SELECT pg_advisory_unlock(1)")
    assert other.execute(tries).fetchone() == (True, False, True)
    one.execute("DISCARD ALL")
    assert other.execute(tries).fetchone() == (True, True, True)


def test_locks_of_a_transaction_follow_its_savepoints_and_its_two_phases(pair: Pair, connect: Connect) -> None:
    one, other = connect(pair[0]), connect(pair[1])
    tries = "SELECT pg_try_advisory_xact_lock(3), pg_try_advisory_xact_lock(4)"
    one.execute("BEGIN; SELECT pg_advisory_xact_lock(3); SAVEPOINT s; SELECT pg_advisory_xact_lock(4)")
    assert other.execute(tries).fetchone() == (False, False)
    one.execute("ROLLBACK TO s")
    assert other.execute(tries).fetchone() == (False, True)
    one.execute("PREPARE TRANSACTION 'locks'")
    assert other.execute(tries).fetchone() == one.execute(tries).fetchone() == (False, True)
    other.execute("COMMIT PREPARED 'locks'")
    assert one.execute(tries).fetchone() == (True, True)


def test_a_wait_for_an_advisory_lock_is_shown_and_ends(pair: Pair, connect: Connect, pool: ThreadPoolExecutor) -> None:
    holder, waiter = connect(pair[0]), connect(pair[1])
    holder.execute("SELECT pg_advisory_lock(5)")
    for setting, error in (("lock_timeout", errors.LockNotAvailable), ("statement_timeout", errors.QueryCanceled)):
        with pytest.raises(error, match=setting.replace("_", " ")):
            waiter.execute(f"SET LOCAL {setting} = 50; SELECT pg_advisory_lock(5)")
    blockers = f"SELECT pg_blocking_pids({pid_of(waiter)})"
    wait = pool.submit(waiter.execute, "SELECT pg_advisory_lock(5)")
    await_value(holder, blockers, [pid_of(holder)])
    waiter.cancel_safe()
    assert isinstance(wait.exception(WAIT_SECONDS), errors.QueryCanceled)
    # As tools for migrations do.
    wait = pool.submit(waiter.execute, "DO $$ BEGIN PERFORM pg_advisory_lock(5); DROP TABLE migrated; END $$")
    await_value(holder, blockers, [pid_of(holder)])
    holder.execute("CREATE TABLE migrated (id int)")
    holder.close()
    wait.result(WAIT_SECONDS)
    waiter.execute("SELECT pg_advisory_unlock_all()")


@pytest.mark.parametrize("second", ["SELECT pg_advisory_xact_lock(7)", "UPDATE counter SET n = 0 WHERE id = 2"])
def test_a_deadlock_over_two_servers_ends_one_transaction(
    servers: SqlServers, connect: Connect, pool: ThreadPoolExecutor, second: str
) -> None:
    first = "SELECT pg_advisory_xact_lock(6)"
    one, other = (connect(server) for server in servers.computes)
    one.execute(f"BEGIN; {first}")
    other.execute(f"BEGIN; {second}")
    waits = [pool.submit(one.execute, f"{second}; COMMIT"), pool.submit(other.execute, f"{first}; COMMIT")]
    failures = [failure for wait in waits if (failure := wait.exception(WAIT_SECONDS)) is not None]
    assert [type(failure) for failure in failures] == [errors.DeadlockDetected]


def test_a_wait_for_a_row_names_the_session_of_the_other_server(
    pair: Pair, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    holder, waiter = connect(pair[0]), connect(pair[1])
    pid = pid_of(waiter)
    holder.execute("BEGIN; UPDATE counter SET n = 0 WHERE id = 2")
    wait = pool.submit(waiter.execute, "UPDATE counter SET n = 0 WHERE id = 2")
    await_value(holder, f"SELECT pg_blocking_pids({pid})", [pid_of(holder)])
    waiting = "SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE NOT granted"
    assert holder.execute(waiting).fetchall() == [(pid,)]
    holder.execute("COMMIT")
    wait.result(WAIT_SECONDS)


# --- snapshots

REPEATABLE = "BEGIN ISOLATION LEVEL REPEATABLE READ"


def test_a_snapshot_is_imported_at_another_server(pair: Pair, connect: Connect) -> None:
    exporter, importer, late = connect(pair[0]), connect(pair[1]), connect(pair[1])
    exporter.execute(REPEATABLE)
    name = value(exporter, "SELECT pg_export_snapshot()")
    both = "SELECT (SELECT sum(n) FROM counter) + (SELECT count(*) FROM event)"
    then = value(exporter, both)
    late.execute("UPDATE counter SET n = n + 1 WHERE id = 2; INSERT INTO event SELECT count(*) FROM event")
    with pytest.raises(errors.FeatureNotSupported, match="different database"):
        connect(pair[1], dbname="postgres").execute(f"{REPEATABLE}; SET TRANSACTION SNAPSHOT '{name}'")
    importer.execute(f"{REPEATABLE}; SET TRANSACTION SNAPSHOT '{name}'")
    exporter.execute("COMMIT")
    assert (value(importer, both), value(late, both)) == (then, then + 2)
    for wrong in (name, "7FFFFFFF-00000001-1", "nonsense"):
        with pytest.raises(errors.InvalidParameterValue, match="invalid snapshot identifier"):
            late.execute(f"{REPEATABLE}; SET TRANSACTION SNAPSHOT '{wrong}'")
        late.execute("ROLLBACK")


def test_pg_dump_runs_its_jobs_behind_a_balancer(servers: SqlServers, tmp_path: Path) -> None:
    with balance([server.info.port for server in [*servers.computes, leader_of(servers)]]) as port:
        dsn = dataclasses.replace(servers.sql.info, port=port).dsn
        subprocess.run(["pg_dump", "--jobs=3", "--format=directory", "--file", tmp_path / "dump", dsn], check=True)
    script = subprocess.run(["pg_restore", "--file=-", tmp_path / "dump"], check=True, capture_output=True, text=True)
    assert "COPY public.counter (id, n) FROM stdin;\n1\t" in script.stdout


# --- statistics


def test_statistics_are_summed_and_reset_everywhere(pair: Pair, connect: Connect) -> None:
    one, other = connect(pair[0]), connect(pair[1])
    one.execute("DROP TABLE IF EXISTS counted; CREATE TABLE counted (id int PRIMARY KEY)")
    one.execute("SELECT pg_stat_statements_reset(), pg_stat_reset()")
    for number, connection in enumerate((one, other, other)):
        connection.execute(f"INSERT INTO counted VALUES ({number})")
    sums = """SELECT (SELECT array_agg(calls) FROM pg_stat_statements WHERE query LIKE 'INSERT INTO counted%'),
        (SELECT n_tup_ins FROM pg_stat_user_tables WHERE relname = 'counted'),
        (SELECT tup_inserted FROM pg_stat_database WHERE datname = current_database())"""
    assert one.execute(sums).fetchone() == other.execute(sums).fetchone() == ([3], 3, 3)
    one.execute("SELECT pg_stat_reset_single_table_counters('counted'::regclass)")
    assert other.execute(sums).fetchone() == ([3], 0, 3)
    one.execute("SELECT pg_stat_statements_reset(), pg_stat_reset()")
    assert other.execute(sums).fetchone() == (None, 0, 0)


def test_the_progress_of_a_query_shows_at_another_server(
    pair: Pair, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    worker = connect(pair[0])
    steps = f"SELECT count(*) > 0 FROM helios_progress WHERE pid = {pid_of(worker)}"
    query = pool.submit(worker.execute, "SELECT count(pg_sleep(60)::text) FROM counter")
    await_value(connect(pair[1]), steps, True)
    worker.cancel_safe()
    assert isinstance(query.exception(WAIT_SECONDS), errors.QueryCanceled)


# --- databases and temporary tables


def test_a_database_is_in_use_by_sessions_of_other_servers(
    servers: SqlServers, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    one, other = servers.computes
    admin = connect(one)
    # At once, since each waits for some seconds.
    statements = {
        "dropped": (one, "DROP DATABASE dropped"),
        "renamed": (leader_of(servers), "ALTER DATABASE renamed RENAME TO other"),
        "copied": (one, "CREATE DATABASE copy TEMPLATE copied"),
    }
    for name in statements:
        admin.execute(f"CREATE DATABASE {name}")
    users = {name: connect(other, dbname=name) for name in statements}
    for attempt in [pool.submit(connect(server).execute, text) for server, text in statements.values()]:
        failure = attempt.exception(WAIT_SECONDS)
        assert isinstance(failure, errors.ObjectInUse)
        assert failure.diag.message_detail == "There is 1 other session using the database."
    admin.execute("DROP DATABASE dropped WITH (FORCE)")
    with pytest.raises(psycopg.OperationalError):
        users["dropped"].execute("SELECT 1")
    with pytest.raises(psycopg.OperationalError, match="does not exist"):
        connect(other, dbname="dropped")
    users["copied"].execute("CREATE TABLE late AS SELECT 7 AS n")
    users["copied"].close()
    admin.execute(statements["copied"][1])
    assert value(connect(other, dbname="copy"), "TABLE late") == 7


def test_temporary_tables_outlive_the_restart_of_another_server(servers: SqlServers, connect: Connect) -> None:
    one, other = (connect(server) for server in servers.computes)
    for number, connection in enumerate((one, other)):
        connection.execute(f"CREATE TEMP TABLE own AS SELECT {number} AS n")
    schema = "SELECT pg_my_temp_schema()::regnamespace::text"
    assert value(one, schema) != value(other, schema)
    servers.computes[1].stop()
    servers.computes[1].start()
    await_serving(servers.computes[1])
    assert value(one, "TABLE own") == 0


# --- servers that are lost


def test_all_that_a_killed_server_held_is_freed(
    servers: SqlServers, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    doomed, survivor = servers.computes[1], connect(servers.computes[0])
    survivor.execute("CREATE DATABASE deserted")
    connect(doomed, dbname="deserted")
    holder, exporter, committer = connect(doomed), connect(doomed), connect(doomed)
    holder.execute("BEGIN; SELECT pg_advisory_xact_lock(9); PREPARE TRANSACTION 'stays'")
    holder.execute("SELECT pg_advisory_lock(8)")
    exporter.execute(REPEATABLE)
    importer = connect(servers.computes[0])
    importer.execute(f"{REPEATABLE}; SET TRANSACTION SNAPSHOT '{value(exporter, 'SELECT pg_export_snapshot()')}'")
    then = value(exporter, "SELECT count(*) FROM event")
    survivor.execute("INSERT INTO event VALUES (-1)")
    listener = connect(leader_of(servers))
    listener.execute("LISTEN doubtful")
    survivor.execute("LISTEN another")
    # A commit that notifies is under way for as long as its data group stands still.
    committer.execute("BEGIN; UPDATE counter SET n = 0 WHERE id = 2; NOTIFY doubtful")
    lasts = f"SELECT now() - query_start > '0.5 s' FROM pg_stat_activity WHERE pid = {pid_of(committer)}"
    data = servers.groups[1].members[0]
    data.pause()
    try:
        pool.submit(committer.execute, "COMMIT")
        await_value(survivor, lasts.replace("SELECT", "SELECT state = 'active' AND"), True)
        doomed.kill()
    finally:
        data.resume()
    try:
        survivor.execute("SELECT pg_advisory_xact_lock(8)")
        with pytest.raises(psycopg.OperationalError, match="may have missed a notification"):
            listener.execute("SELECT pg_sleep(60)")
        await_value(survivor, "SELECT count(*) FROM helios_sql_servers", 2)
        survivor.execute("DROP DATABASE deserted")
        assert value(importer, "SELECT count(*) FROM event") == then
        assert value(survivor, "SELECT pg_try_advisory_xact_lock(9)") is False
        survivor.execute("ROLLBACK PREPARED 'stays'")
        assert value(survivor, "SELECT pg_try_advisory_xact_lock(9)") is True
    finally:
        doomed.start()
        servers.await_whole()


def test_a_server_that_hangs_delays_others_for_its_lease_and_then_ends_its_sessions(
    servers: SqlServers, connect: Connect, pool: ThreadPoolExecutor
) -> None:
    hanging = servers.computes[1]
    holder = connect(hanging)
    holder.execute("SELECT pg_advisory_lock(10)")
    texts = ["SELECT pg_advisory_lock(10)", "TABLE pg_stat_activity", "NOTIFY anybody", "TABLE pg_stat_statements"]
    others = [connect(servers.computes[0]) for _ in texts]
    hanging.pause()
    try:
        start = time.monotonic()
        for done in [pool.submit(one.execute, text) for one, text in zip(others, texts, strict=True)]:
            done.result(WAIT_SECONDS)
        # The lock must not come earlier. The upper bound leaves room for a busy machine.
        assert LEASE_SECONDS / 2 < time.monotonic() - start < LEASE_SECONDS * 3
        write = pool.submit(holder.execute, "INSERT INTO event VALUES (-2)")
    finally:
        hanging.resume()
    assert isinstance(write.exception(WAIT_SECONDS), psycopg.OperationalError)
    await_serving(hanging)
    again = connect(hanging)
    assert value(again, "SELECT count(*) FROM event WHERE id = -2") == 0
    assert value(again, "SELECT pg_try_advisory_lock(10)") is False


def test_sessions_end_with_the_hub_and_prepared_locks_come_back(servers: SqlServers, connect: Connect) -> None:
    holder = connect(servers.computes[0])
    holder.execute("BEGIN; SELECT pg_advisory_xact_lock(12); PREPARE TRANSACTION 'restored'")
    holder.execute("SELECT pg_advisory_lock(11)")
    leader_of(servers).kill()
    try:
        with pytest.raises(psycopg.OperationalError):
            holder.execute("SELECT pg_sleep(60)")
    finally:
        leader_of(servers).start()
        servers.await_whole()
    other = connect(servers.computes[1])
    tries = "SELECT pg_try_advisory_xact_lock(11), pg_try_advisory_xact_lock(12)"
    assert other.execute(tries).fetchone() == (True, False)
    other.execute("COMMIT PREPARED 'restored'")
    assert other.execute(tries).fetchone() == (True, True)
