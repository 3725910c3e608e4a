"""Two-phase commit: what is prepared survives the server, and transaction managers find it again."""

import shutil
import subprocess
from collections.abc import Iterator

import psycopg
import psycopg.errors
import pytest
from harness.paths import BUILD, TEST
from harness.target import Server, make_server

PREPARED_COUNT_MAX = 3


@pytest.fixture
def own(target: str) -> Iterator[Server]:
    """A server of the test's own, durable, that lets transactions be prepared."""
    server = make_server(target, durable=True, prepared_count_max=PREPARED_COUNT_MAX)
    try:
        server.start()
        with psycopg.connect(server.info.dsn, autocommit=True) as connection:
            connection.execute("CREATE TABLE account (id int PRIMARY KEY, name text UNIQUE, v int)")
            connection.execute("INSERT INTO account VALUES (1, 'ann', 100), (2, 'bob', 100)")
        yield server
    finally:
        server.close()


def connect(server: Server) -> psycopg.Connection:
    return psycopg.connect(server.info.dsn, autocommit=True)


def crash(server: Server) -> None:
    server.kill()
    server.restart()


def accounts(server: Server) -> list[tuple]:
    with connect(server) as connection:
        return connection.execute("SELECT * FROM account ORDER BY id").fetchall()


def prepare(server: Server, gid: str, *statements: str, begin: str = "BEGIN") -> None:
    with connect(server) as connection:
        for statement in (begin, *statements, f"PREPARE TRANSACTION '{gid}'"):
            connection.execute(statement)


def test_prepared_transactions_survive_a_crash(own: Server) -> None:
    prepare(
        own,
        "kept",
        "UPDATE account SET v = v - 10 WHERE id = 1",
        "INSERT INTO account VALUES (3, 'eve', 10)",
        "SELECT pg_advisory_xact_lock(7)",
    )
    prepare(own, "undone", "DELETE FROM account WHERE id = 2")
    before = accounts(own)
    for _ in range(2):
        crash(own)
        assert accounts(own) == before == [(1, "ann", 100), (2, "bob", 100)]
        with connect(own) as connection:
            listed = connection.execute("SELECT gid FROM pg_prepared_xacts ORDER BY gid").fetchall()
            assert listed == [("kept",), ("undone",)]
            connection.execute("SET lock_timeout = '100ms'")
            for statement in (
                "UPDATE account SET v = 0 WHERE id = 1",
                "DELETE FROM account WHERE id = 2",
                "INSERT INTO account VALUES (3, 'other', 0)",
                "INSERT INTO account VALUES (4, 'eve', 0)",
                "ALTER TABLE account ADD COLUMN w int",
                "TRUNCATE account",
                "SELECT pg_advisory_lock(7)",
            ):
                with pytest.raises(psycopg.errors.LockNotAvailable):
                    connection.execute(statement)
    with connect(own) as connection:
        connection.execute("COMMIT PREPARED 'kept'")
        connection.execute("ROLLBACK PREPARED 'undone'")
    crash(own)
    assert accounts(own) == [(1, "ann", 90), (2, "bob", 100), (3, "eve", 10)]
    with connect(own) as connection:
        assert connection.execute("SELECT count(*) FROM pg_prepared_xacts").fetchone() == (0,)
        connection.execute("SELECT pg_advisory_lock(7)")
        connection.execute("DELETE FROM account WHERE id = 2")


def test_large_transactions_survive_a_crash(own: Server) -> None:
    """Their writes lie in the store already, and no start may sweep them away."""
    with connect(own) as connection:
        connection.execute("CREATE TABLE large (id int PRIMARY KEY, pad text)")
        connection.execute("CREATE TABLE gone (id int PRIMARY KEY, pad text)")
    fill = "INSERT INTO {} SELECT g, repeat(md5(g::text), 100) FROM generate_series(1, {}) g"
    prepare(own, "large", fill.format("large", 30_000), "DELETE FROM large WHERE id % 3 = 0")
    prepare(own, "gone", fill.format("gone", 5_000))
    crash(own)
    count = "SELECT (SELECT count(*) FROM large), (SELECT count(*) FROM gone)"
    with connect(own) as connection:
        assert connection.execute(count).fetchone() == (0, 0)
        connection.execute("ROLLBACK PREPARED 'gone'")
        connection.execute("COMMIT PREPARED 'large'")
        assert connection.execute(count).fetchone() == (20_000, 0)
    crash(own)
    with connect(own) as connection:
        assert connection.execute(count).fetchone() == (20_000, 0)
        wrong = "SELECT count(*) FROM large WHERE pad <> repeat(md5(id::text), 100)"
        assert connection.execute(wrong).fetchone() == (0,)


def withdraw_from_the_other(connection: psycopg.Connection) -> None:
    connection.execute("SELECT sum(v) FROM account")
    connection.execute("UPDATE account SET v = v - 100 WHERE id = 2")
    connection.execute("COMMIT")


def test_a_serializable_one_is_committed_in_any_case(own: Server) -> None:
    """Whoever writes what it has read fails instead, before and after a restart."""
    prepare(
        own,
        "skewed",
        "SELECT sum(v) FROM account",
        "UPDATE account SET v = v - 100 WHERE id = 1",
        begin="BEGIN ISOLATION LEVEL SERIALIZABLE",
    )
    for restart in (False, True):
        if restart:
            crash(own)
        with connect(own) as connection:
            connection.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
            with pytest.raises(psycopg.errors.SerializationFailure):
                withdraw_from_the_other(connection)
    with connect(own) as connection:
        connection.execute("COMMIT PREPARED 'skewed'")
    assert accounts(own) == [(1, "ann", 0), (2, "bob", 100)]


def test_there_is_a_bound(own: Server) -> None:
    for number in range(PREPARED_COUNT_MAX):
        prepare(own, f"of {number}")
    with pytest.raises(psycopg.errors.OutOfMemory, match="maximum number of prepared transactions"):
        prepare(own, "too many")
    with connect(own) as connection:
        connection.execute("COMMIT PREPARED 'of 0'")
    prepare(own, "one more")


def test_databases_in_use(own: Server) -> None:
    with connect(own) as connection:
        connection.execute("CREATE DATABASE other")
    with psycopg.connect(own.info.with_database("other").dsn, autocommit=True) as connection:
        connection.execute("BEGIN")
        connection.execute("PREPARE TRANSACTION 'elsewhere'")
    with connect(own) as connection:
        for statement in ("DROP DATABASE other", "DROP DATABASE other WITH (FORCE)"):
            with pytest.raises(psycopg.errors.ObjectInUse):
                connection.execute(statement)
        with pytest.raises(psycopg.errors.FeatureNotSupported, match="another database"):
            connection.execute("COMMIT PREPARED 'elsewhere'")
    with psycopg.connect(own.info.with_database("other").dsn, autocommit=True) as connection:
        connection.execute("ROLLBACK PREPARED 'elsewhere'")


def test_refused_by_default(server: Server) -> None:
    with connect(server) as connection:
        assert connection.execute("SHOW max_prepared_transactions").fetchone() == ("0",)
        connection.execute("BEGIN")
        with pytest.raises(psycopg.errors.ObjectNotInPrerequisiteState) as error:
            connection.execute("PREPARE TRANSACTION 'x'")
        assert "--max-prepared-transactions" in error.value.diag.message_hint
        assert connection.info.transaction_status == psycopg.pq.TransactionStatus.IDLE
        with pytest.raises(psycopg.errors.CantChangeRuntimeParam):
            connection.execute("SET max_prepared_transactions = 5")


def test_psycopg_as_a_transaction_manager(own: Server) -> None:
    """The calls of Python's DB-API for two-phase commits."""
    connection = psycopg.connect(own.info.dsn)
    connection.tpc_begin(connection.xid(42, "global", "branch"))
    connection.execute("UPDATE account SET v = 1 WHERE id = 1")
    connection.tpc_prepare()
    connection.tpc_commit()
    connection.tpc_begin(connection.xid(42, "global", "lost"))
    connection.execute("UPDATE account SET v = 2 WHERE id = 2")
    connection.tpc_prepare()
    connection.close()
    crash(own)
    with psycopg.connect(own.info.dsn) as connection:
        (found,) = connection.tpc_recover()
        assert (found.format_id, found.gtrid, found.bqual) == (42, "global", "lost")
        assert (found.owner, found.database) == (own.info.user, own.info.database)
        connection.tpc_rollback(found)
        # In one phase.
        connection.tpc_begin(connection.xid(42, "global", "short"))
        connection.execute("UPDATE account SET v = 3 WHERE id = 2")
        connection.tpc_commit()
    assert accounts(own) == [(1, "ann", 1), (2, "bob", 3)]


def test_pgjdbc_as_xa_resource(own: Server) -> None:
    if shutil.which("javac") is None:
        pytest.fail("javac is missing; run scripts/bootstrap test-full")
    classes = BUILD / "xa_session"
    classpath = f"{BUILD / 'jdbc'}/*"
    sources = TEST / "protocol" / "java"
    subprocess.run(
        ["javac", "-cp", classpath, "-d", str(classes), "XaSession.java"], cwd=sources, check=True
    )

    def run(part: str) -> None:
        info = own.info
        url = f"jdbc:postgresql://{info.host}:{info.port}/{info.database}"
        done = subprocess.run(
            ["java", "-cp", f"{classes}:{classpath}", "XaSession", url, info.user, info.password, part],
            capture_output=True,
            text=True,
            timeout=110,
            check=False,
        )
        assert done.stdout == "done\n", done.stdout + done.stderr

    run("prepare")
    crash(own)
    run("recover")
