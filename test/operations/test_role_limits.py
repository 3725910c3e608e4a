"""What the sessions of a role may take together, and that the role cannot lift it."""

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pymysql
import pytest
from harness.helios import HeliosServer
from harness.target import wait_until
from psycopg import errors

SECONDS_MAX = 30.0
LIMITS = ("role_memory_limit", "role_max_threads", "role_max_statements")
# Some 40 MB that cannot be spilled.
LARGE = "SELECT length(string_agg(repeat('x', 1000), '')) FROM generate_series(1, 40000)"


class Site:
    """A server with the role `app`, which owns the database."""

    def __init__(self, server: HeliosServer, pool: ThreadPoolExecutor) -> None:
        self.server = server
        self.pool = pool
        self.connections: list[psycopg.Connection] = []
        self.admin = self.connect("helios")
        self.admin.execute("CREATE ROLE free; CREATE ROLE app LOGIN CREATEROLE IN ROLE free")
        self.admin.execute("ALTER DATABASE helios OWNER TO app")

    def connect(self, user: str = "app", options: str = "") -> psycopg.Connection:
        self.connections.append(psycopg.connect(self.server.info.with_user(user).dsn, autocommit=True, options=options))
        return self.connections[-1]

    def await_use(self, running: int, waiting: int) -> None:
        query = "SELECT running, waiting FROM helios_role_limits WHERE rolname = 'app'"
        wait_until(lambda: self.admin.execute(query).fetchone() == (running, waiting), SECONDS_MAX, query)


@pytest.fixture
def site(start_server: Callable[..., HeliosServer]) -> Iterator[Site]:
    server = start_server("--threads", "4", "--mysql-port", "0")
    with ThreadPoolExecutor(8) as pool:
        made = Site(server, pool)
        yield made
        server.kill()  # Whatever still waits ends.
    for connection in made.connections:
        connection.close()


def test_a_role_runs_out_of_memory_alone(site: Site) -> None:
    site.admin.execute("ALTER ROLE app SET role_memory_limit = '24MB'")
    app = site.connect()
    with pytest.raises(errors.OutOfMemory, match='in "role app"'):
        app.execute(LARGE)
    assert site.admin.execute(LARGE).fetchone() == (40_000_000,)
    # What can be spilled still runs.
    sort = "SELECT repeat('x', 200) || g AS t FROM generate_series(1, 200000) g ORDER BY t OFFSET 1"
    assert app.execute(f"SELECT count(t) FROM ({sort}) s").fetchone() == (199_999,)

    # Its sessions have the limit together.
    hold = "SELECT length(set_config('my.text' || g, repeat('x', 1000000), true)) FROM generate_series(1, 7) g"
    with app.transaction():
        app.execute(hold)
        [(limit, used)] = app.execute("SELECT memory_limit, memory_used FROM helios_role_limits").fetchall()
        assert 7_000_000 < used < limit == 24 << 20
        with pytest.raises(errors.OutOfMemory):
            site.connect().execute(hold)
    site.connect().execute(hold)

    link = pymysql.connect(host="127.0.0.1", port=site.server.mysql_port, user="app")
    with link, link.cursor() as cursor, pytest.raises(pymysql.MySQLError, match=r"(?i)out of memory"):
        cursor.execute("SET @a = repeat('x', 40000000)")


def test_a_role_cannot_lift_its_limits(site: Site) -> None:
    for name, value in zip(LIMITS, ("24MB", "1", "2"), strict=True):
        site.admin.execute(f"ALTER ROLE app SET {name} = '{value}'")
    app = site.connect()
    for name in LIMITS:
        for statement in (
            f"SET {name} = 0",
            f"RESET {name}",
            f"SELECT set_config('{name}', '0', false)",
            f"ALTER ROLE app SET {name} = 0",
            f'ALTER ROLE app SET "{name.upper()}" = 0',
            f"ALTER ROLE app RESET {name}",
            f"ALTER ROLE app IN DATABASE helios SET {name} = 0",
            f"ALTER DATABASE helios SET {name} = 0",
            f"CREATE FUNCTION f() RETURNS int LANGUAGE sql SET {name} = 0 AS 'SELECT 1'",
        ):
            with pytest.raises((errors.InsufficientPrivilege, errors.CantChangeRuntimeParam)):
                app.execute(statement)
        with pytest.raises(psycopg.OperationalError, match="cannot be changed"):
            site.connect(options=f"-c {name}=0")
    for statement in ("ALTER ROLE app RESET ALL", "RESET ALL", "DISCARD ALL", "SET ROLE free"):
        app.execute(statement)
    for session in (app, site.connect(options="-c role=free")):
        assert [session.execute(f"SHOW {name}").fetchall()[0][0] for name in LIMITS] == ["24MB", "1", "2"]
        with pytest.raises(errors.OutOfMemory):
            session.execute(LARGE)
    assert app.execute("SELECT * FROM helios_role_limits").fetchall() == []

    with pytest.raises(errors.InvalidParameterValue):
        site.admin.execute("ALTER ROLE app SET role_max_threads = -1")
    site.admin.execute("ALTER ROLE app RESET ALL")
    assert site.connect().execute(LARGE).fetchone() == (40_000_000,)


def helper_nanoseconds(pid: int) -> int:
    """How long the threads which help queries have run."""
    tasks = [task for task in Path(f"/proc/{pid}/task").iterdir() if task.exists()]
    helpers = [task for task in tasks if (task / "comm").read_text() == "exec\n"]
    assert helpers
    return sum(int((task / "schedstat").read_text().split()[0]) for task in helpers)


def test_a_role_with_one_thread_gets_no_helper(site: Site) -> None:
    site.admin.execute("ALTER ROLE app SET role_max_threads = 1")
    site.admin.execute("CREATE TABLE t AS SELECT generate_series(1, 300000) AS a; GRANT SELECT ON t TO app")
    query = "SELECT count(DISTINCT a % 1000), max(md5(a::text)) FROM t"
    before = helper_nanoseconds(site.server.pid)
    answer = site.admin.execute(query).fetchone()
    wait_until(lambda: helper_nanoseconds(site.server.pid) > before, SECONDS_MAX, "helpers")
    unlimited = helper_nanoseconds(site.server.pid) - before
    assert site.connect().execute(query).fetchone() == answer
    assert helper_nanoseconds(site.server.pid) - before < unlimited + 5_000_000

    site.admin.execute("ALTER ROLE app SET role_max_threads = 2")
    assert site.connect().execute(query).fetchone() == answer


def test_further_statements_wait_and_can_be_canceled(site: Site) -> None:
    site.admin.execute("ALTER ROLE app SET role_max_statements = 2")
    sessions = [site.connect() for _ in range(5)]
    sessions[4].execute("SET statement_timeout = '50ms'")
    sleepers = [site.pool.submit(session.execute, "SELECT pg_sleep(100)") for session in sessions[:2]]
    site.await_use(running=2, waiting=0)
    # By the simple and the extended protocol, and inside of a transaction.
    canceled = site.pool.submit(sessions[2].execute, "SELECT 1")
    sessions[3].execute("BEGIN")
    patient = site.pool.submit(sessions[3].execute, "SELECT %s", [7])
    site.await_use(running=2, waiting=2)

    with pytest.raises(errors.QueryCanceled, match="statement timeout"):
        sessions[4].execute("SELECT 1")
    sessions[2].cancel()
    assert isinstance(canceled.exception(), errors.QueryCanceled)
    site.await_use(running=2, waiting=1)
    sessions[0].cancel()
    assert patient.result().fetchone() == (7,)
    site.admin.execute("SELECT pg_terminate_backend(%s)", [sessions[1].info.backend_pid])
    assert all(sleeper.exception() for sleeper in sleepers)
    site.await_use(running=0, waiting=0)


@pytest.mark.parametrize("lock", ["UPDATE t SET a = a + 1", "LOCK t", "SELECT pg_advisory_xact_lock(1)"])
def test_the_holder_of_a_lock_borrows_the_place_of_its_waiter(site: Site, lock: str) -> None:
    site.admin.execute("ALTER ROLE app SET role_max_statements = 1")
    holder, blocked, other = site.connect(), site.connect(), site.connect()
    holder.execute("CREATE TABLE t AS SELECT 0 AS a")
    holder.execute(f"BEGIN; {lock}")
    behind_lock = site.pool.submit(blocked.execute, f"BEGIN; {lock}; COMMIT")
    site.await_use(running=1, waiting=0)
    behind_place = site.pool.submit(other.execute, "SELECT 1")
    site.await_use(running=1, waiting=1)
    assert holder.execute("SELECT 2").fetchone() == (2,)
    assert not behind_place.done()
    holder.execute("COMMIT")
    behind_lock.result()
    behind_place.result()


def test_transactions_on_one_row_all_end(site: Site) -> None:
    site.admin.execute("ALTER ROLE app SET role_max_statements = 2")
    site.connect().execute("CREATE TABLE t AS SELECT 0 AS a")
    together = threading.Barrier(8)

    def add(session: psycopg.Connection) -> None:
        together.wait()
        for _ in range(10):
            with session.transaction():
                session.execute("UPDATE t SET a = a + 1")
                session.execute("SELECT a FROM t")

    list(site.pool.map(add, [site.connect() for _ in range(8)]))
    assert site.admin.execute("SELECT a FROM t").fetchone() == (80,)
