"""`heliosdb import` moves databases from PostgreSQL, and back."""

import contextlib
import os
import pty
import select
import signal
import subprocess
import termios
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.importing import WAIT_SECONDS_MAX, clean_environment, import_command, run_import
from harness.paths import POSTGRES_BIN
from harness.peers import POSTGRESQL_18
from harness.postgres import PostgresServer
from harness.programs import run_program, run_script
from harness.target import ConnInfo, wait_until
from harness.wire import ServerError
from moves import SOURCE_SETTINGS, Move, Servers, leftovers, rows, running_servers, takes_writes, value

SHOP = (Path(__file__).parent / "import_shop.sql").read_text()
UNPUBLISHED = """
CREATE UNLOGGED TABLE cart (id int PRIMARY KEY, customer int REFERENCES customer);
INSERT INTO cart VALUES (1, 1);
SELECT lo_from_bytea(4711, 'picture'), lo_create(4712);
COMMENT ON LARGE OBJECT 4711 IS 'A logo';
GRANT SELECT ON LARGE OBJECT 4711 TO PUBLIC;
"""
NEW_CUSTOMER = "INSERT INTO customer (mail) VALUES ('{}') RETURNING id"


@pytest.fixture(scope="module")
def servers() -> Iterator[Servers]:
    with running_servers() as running:
        yield running


@pytest.fixture
def move(servers: Servers) -> Move:
    return servers.new_move()


@contextlib.contextmanager
def pgbench_load(info: ConnInfo) -> Iterator[subprocess.Popen[str]]:
    """Runs until a switch ends its sessions."""
    command = ["setpriv", "--pdeathsig", "KILL", str(POSTGRES_BIN / "pgbench"), "-n", "-c2", "-R200", "-T3600"]
    with subprocess.Popen(
        command, env=os.environ | info.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def await_more_history(info: ConnInfo) -> None:
    def count() -> int:
        return int(value(info, "SELECT count(*) FROM pgbench_history") or 0)

    before = count()
    wait_until(lambda: count() >= before + 20, WAIT_SECONDS_MAX, "transactions of pgbench")


def test_pgbench_runs_while_the_import_follows(move: Move) -> None:
    run_program(move.source, "pgbench", "-i", "-q", "--foreign-keys")
    with pgbench_load(move.source) as load:
        await_more_history(move.source)
        with move.start("--replica-identity-full") as run:
            run.await_line("The target follows")
            await_more_history(move.target)
            assert load.poll() is None
            assert not takes_writes(move.target)
            arguments = Path(f"/proc/{run.process.pid}/cmdline").read_text()
            assert move.source.password not in arguments and move.target.password not in arguments
            run.process.send_signal(signal.SIGUSR1)
            output = run.await_end()
        load.wait(WAIT_SECONDS_MAX)
    assert "Switched after a pause of" in output and "Compared 4 tables" in output
    move.assert_moved()


def test_all_kinds_of_objects_move(move: Move) -> None:
    run_script(move.source, SHOP + UNPUBLISHED)
    rows(
        move.source,
        """CREATE TRIGGER ever AFTER INSERT ON customer FOR EACH ROW EXECUTE FUNCTION note();
           ALTER TABLE customer ENABLE ALWAYS TRIGGER ever;
           CREATE TABLE visit (page text, at int);
           INSERT INTO visit VALUES ('a', 1), ('a', 1), (NULL, 2)""",
    )
    move.run("--detach", "--unlogged", "copy", "--large-objects", "copy", "--replica-identity-full")
    rows(move.source, NEW_CUSTOMER.format("late@example.org"))
    rows(
        move.source,
        """UPDATE purchase SET day = day - 100, total = total + 9; DELETE FROM dog; INSERT INTO cart VALUES (2, 2);
           UPDATE visit SET at = 3 WHERE page IS NULL; DELETE FROM visit WHERE ctid = '(0,1)';
           SELECT lo_put(4712, 0, 'new'); REFRESH MATERIALIZED VIEW z_best; REFRESH MATERIALIZED VIEW a_count""",
    )
    move.run("--switch")
    move.assert_moved()
    assert value(move.target, "SELECT * FROM a_count") == value(move.source, "SELECT * FROM a_count") == "50"
    assert value(move.target, NEW_CUSTOMER.format("first@example.org")) == "52"
    assert value(move.target, "SELECT nextval('untouched')") == "77"


def test_roles_and_settings_move(move: Move) -> None:
    database = move.source.database
    rows(
        move.source,
        f"""CREATE ROLE readers; CREATE ROLE ada LOGIN PASSWORD 'lovelace' IN ROLE readers CONNECTION LIMIT 9;
            SET password_encryption = md5; CREATE ROLE bob LOGIN PASSWORD 'old'; CREATE ROLE keeper;
            CREATE SCHEMA "A, b"; CREATE TABLE "A, b".t AS SELECT 1 AS one; ALTER TABLE "A, b".t OWNER TO keeper;
            GRANT USAGE ON SCHEMA "A, b" TO readers; GRANT SELECT ON "A, b".t TO readers;
            ALTER DATABASE {database} OWNER TO keeper; ALTER DATABASE {database} SET search_path = "A, b", public;
            REVOKE ALL ON DATABASE {database} FROM PUBLIC; GRANT CONNECT ON DATABASE {database} TO readers;
            ALTER ROLE ada SET timezone = 'Asia/Tokyo'; ALTER ROLE ada IN DATABASE {database} SET work_mem = '7MB'""",
    )
    move.run("--check", "--copy-only")
    assert rows(move.target.with_database("postgres"), "SELECT 1 FROM pg_roles WHERE rolname = 'ada'") == []
    assert not move.has_target()
    assert "password at the target: bob." in move.run("--copy-only")
    move.assert_equal()
    ada = move.target.with_user("ada", "lovelace")
    settings = "SELECT one, current_setting('timezone'), current_setting('work_mem') FROM t"
    assert rows(ada, settings) == [("1", "Asia/Tokyo", "7MB")]
    access = "SELECT datdba::regrole, has_database_privilege('bob', oid, 'CONNECT') FROM pg_database"
    assert rows(move.target, f"{access} WHERE datname = '{database}'") == [("keeper", "f")]
    with pytest.raises(ServerError, match="42501"):
        rows(ada, "DELETE FROM t")


def test_a_copy_changes_nothing_at_the_source(move: Move) -> None:
    run_script(move.source, SHOP + UNPUBLISHED + "CREATE TABLE keyless AS SELECT 1 AS one;")
    with move.source.connect() as bystander:
        move.run("--copy-only")
        bystander.query("SELECT 1")
    move.assert_equal()
    assert takes_writes(move.source) and takes_writes(move.target)
    assert leftovers(move.source) + leftovers(move.target) == []
    assert "counts and sums are equal" in move.run("--compare")
    rows(move.target, "UPDATE keyless SET one = 2; DROP TABLE dog; SELECT lo_put(4711, 0, 'P')")
    output = move.run("--compare", exit_code=3)
    assert "public.keyless: both have 1 row, with other values" in output
    assert "Differs: public.dog" in output and "Differs: large objects" in output


def test_the_way_back_returns_what_was_written_since(move: Move) -> None:
    run_script(move.source, SHOP + UNPUBLISHED + "CREATE TABLE keyless AS SELECT 1 AS one;")
    move.run("--switch", "--way-back", "--unlogged", "copy", "--large-objects", "copy", "--replica-identity-full")
    assert value(move.target, NEW_CUSTOMER.format("new@example.org")) == "51"
    rows(move.target, "UPDATE keyless SET one = 2; INSERT INTO cart VALUES (2, 51); SELECT lo_unlink(4712)")
    wait_until(lambda: value(move.source, "SELECT one FROM keyless") == "2", WAIT_SECONDS_MAX, "the way back")
    assert not takes_writes(move.source)
    assert "the import has switched" in move.run("--abandon", exit_code=1)
    assert "Switched after a pause of" in move.run("--switch-back")
    Move(move.target, move.source).assert_moved()
    assert value(move.source, NEW_CUSTOMER.format("back@example.org")) == "52"


def test_the_way_back_can_be_given_up(move: Move) -> None:
    rows(move.source, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
    assert "does not follow the target" in move.run("--finish", exit_code=1)
    move.run("--switch", "--way-back")
    assert leftovers(move.source) != []
    move.run("--finish")
    move.assert_moved()


def test_a_client_that_knows_both_servers_loses_no_commit(move: Move) -> None:
    rows(move.source, "CREATE TABLE t (id serial PRIMARY KEY); CREATE ROLE app LOGIN SUPERUSER PASSWORD 'both'")
    move.run("--detach")
    both = (
        f"host=127.0.0.1,127.0.0.1 port={move.source.port},{move.target.port} dbname={move.source.database}"
        " user=app password=both target_session_attrs=read-write"
    )
    acknowledged: set[str] = set()

    def writes_to_target() -> bool:
        with contextlib.suppress(psycopg.OperationalError), psycopg.connect(both, autocommit=True) as connection:
            for _ in range(20):
                acknowledged.update(str(n) for (n,) in connection.execute("INSERT INTO t DEFAULT VALUES RETURNING id"))
            return connection.info.port == move.target.port
        return False

    assert not writes_to_target()
    with move.start("--switch") as run:
        wait_until(writes_to_target, WAIT_SECONDS_MAX, "the switch")
        assert "counts and sums are equal" in run.await_end()
    assert acknowledged <= {number for (number,) in rows(move.target, "SELECT id FROM t")}


def test_a_terminal_asks_for_the_password_shows_a_bar_and_takes_a_key(move: Move) -> None:
    rows(move.source, "CREATE TABLE t (id int PRIMARY KEY)")
    screen, device = pty.openpty()
    shown = b""

    def await_text(text: bytes) -> None:
        nonlocal shown
        while text not in shown:
            assert select.select([screen], [], [], WAIT_SECONDS_MAX)[0], shown
            shown += os.read(screen, 4096)

    command = import_command(move.source.with_user(move.source.user), move.target, [])
    with subprocess.Popen(
        ["setsid", "--ctty", *command], stdin=device, stdout=device, stderr=device, env=clean_environment()
    ) as process:
        try:
            await_text(b"Password for the source: ")
            os.write(screen, move.source.password.encode() + b"\n")
            await_text(b"Press s to switch")
            os.write(screen, b"s")
            await_text(b"Done.")
            assert process.wait(WAIT_SECONDS_MAX) == 0
            assert termios.tcgetattr(device)[3] & termios.ECHO
        finally:
            process.kill()
            os.close(screen)
            os.close(device)
    assert b"\rCreating tables [" in shown and move.source.password.encode() not in shown
    move.assert_moved()


def test_postgresql_18_moves_with_its_own_pg_dump(servers: Servers) -> None:
    if reason := POSTGRESQL_18.why_missing():
        pytest.skip(reason)
    programs = POSTGRESQL_18.programs()
    with contextlib.closing(PostgresServer(settings=SOURCE_SETTINGS, programs=programs)) as newer:
        newer.start()
        target = servers.helios.with_database("from_18")
        rows(
            newer.info,
            """CREATE TABLE t (id serial PRIMARY KEY, name text NOT NULL); INSERT INTO t (name) VALUES ('a');
               CREATE TABLE derived (a int, b int GENERATED ALWAYS AS (a + 1) STORED)""",
        )
        options = ("--switch", "--replica-identity-full", "--pg-bin")
        output = run_import(newer.info, target, *options, str(POSTGRES_BIN), exit_code=1)
        assert "pg_dump here has version 15" in output
        assert "would have a generated column: public.derived" in output
        rows(newer.info, "ALTER TABLE derived ADD PRIMARY KEY (a); INSERT INTO derived VALUES (1)")
        run_import(newer.info, target, "--way-back", *options, str(programs))
        assert rows(target, "SELECT name, b, nextval('t_id_seq') FROM t, derived") == [("a", "2", "2")]
        rows(target, "UPDATE t SET name = 'b'")
        run_import(newer.info, target, "--switch-back")
        assert value(newer.info, "SELECT name FROM t") == "b"
        assert leftovers(newer.info) == []
