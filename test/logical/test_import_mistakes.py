"""What `heliosdb import` does about obstacles, interruptions and mistakes."""

import contextlib
import dataclasses
import os
import signal
import subprocess
from collections.abc import Iterator

import pytest
from harness.importing import WAIT_SECONDS_MAX, Import, run_import
from harness.paths import HELIOSDB
from harness.postgres import PostgresServer
from harness.target import wait_until
from harness.wire import Connection, ServerError
from moves import Move, Servers, leftovers, rows, running_servers, takes_writes, value


@pytest.fixture(scope="module")
def servers() -> Iterator[Servers]:
    with running_servers() as running:
        yield running


@pytest.fixture
def move(servers: Servers) -> Move:
    """The source has one table."""
    made = servers.new_move()
    rows(made.source, "CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) VALUES (1), (2), (3)")
    return made


def assert_untouched(move: Move) -> None:
    assert takes_writes(move.source) and leftovers(move.source) == []
    assert not move.has_target() and leftovers(move.target.with_database("postgres")) == []


@contextlib.contextmanager
def in_the_pause(move: Move) -> Iterator[tuple[Import, Connection]]:
    """A switch that waits for an unlogged table, until the session at the target ends."""
    rows(move.source, "CREATE UNLOGGED TABLE cart (id int); CREATE TABLE keyless (id int)")
    move.run("--detach", "--unlogged", "copy", "--replica-identity-full")
    with move.target.connect() as holder:
        holder.query("BEGIN; LOCK cart IN ACCESS SHARE MODE")
        with move.start("--switch") as run:
            run.await_line("Stopping the writes")
            waiting = "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SET LOCAL%TRUNCATE%' AND state = 'active'"
            wait_until(lambda: bool(rows(move.target, waiting)), WAIT_SECONDS_MAX, "the copy in the pause")
            assert not takes_writes(move.source) and not takes_writes(move.target)
            yield run, holder


def test_the_checks_name_every_obstacle_at_once(move: Move) -> None:
    rows(
        move.source,
        """CREATE TABLE keyless (n int); CREATE TABLE deferred (n int PRIMARY KEY DEFERRABLE);
           CREATE TABLE nameless (n int PRIMARY KEY); ALTER TABLE nameless REPLICA IDENTITY NOTHING;
           CREATE UNLOGGED TABLE cart (n int); SELECT lo_create(0);
           CREATE INDEX rare ON t (int4inc(n))""",
    )
    output = move.run("--switch", exit_code=1)
    assert "refuse UPDATE and DELETE: public.deferred, public.keyless, public.nameless." in output
    for advice in ("--replica-identity-full", "--unlogged copy", "--large-objects copy", "--skip-refused"):
        assert advice in output
    assert "refuses INDEX public rare" in output and "found 4 problems" in output
    assert_untouched(move)
    rows(move.source, "INSERT INTO cart VALUES (1)")
    choices = ("--replica-identity-full", "--unlogged", "skip", "--large-objects", "skip", "--skip-refused")
    assert "will lack INDEX public rare" in move.run("--detach", *choices)
    rows(move.source, "UPDATE keyless SET n = 1; DELETE FROM deferred; DELETE FROM nameless")
    move.run("--switch")
    assert value(move.source, "SELECT relreplident FROM pg_class WHERE relname = 'nameless'") == "n"
    lacking = "SELECT (SELECT count(*) FROM cart), count(*), to_regclass('rare') FROM pg_largeobject_metadata"
    assert rows(move.target, lacking) == [("0", "0", None)]


def test_a_source_without_logical_decoding_can_only_be_copied(servers: Servers) -> None:
    with contextlib.closing(PostgresServer(settings={"max_replication_slots": "1"})) as plain:
        plain.start()
        target = servers.helios.with_database("from_plain")
        rows(plain.info, "CREATE ROLE stranger; CREATE TABLE t AS SELECT 7 AS n; ALTER TABLE t OWNER TO stranger")
        output = run_import(plain.info, target, "--check", exit_code=1)
        assert "ALTER SYSTEM SET wal_level = logical" in output and "Raise max_replication_slots" in output
        run_import(plain.info, target, "--copy-only", "--no-owner")
        assert rows(target, "SELECT n, tableowner FROM t, pg_tables WHERE tablename = 't'") == [("7", "helios")]


def test_a_user_is_told_which_rights_it_lacks(move: Move) -> None:
    database = move.source.database
    rows(move.source, "CREATE ROLE mover LOGIN PASSWORD 'few-rights'; CREATE ROLE owner")
    rows(move.source, f"ALTER TABLE t OWNER TO owner; ALTER DATABASE {database} OWNER TO owner")
    limited = Move(move.source.with_user("mover", "few-rights"), move.target)
    output = limited.run("--switch", exit_code=1)
    assert "cannot read all rows of public.t" in output
    for advice in ("ALTER ROLE mover REPLICATION", "GRANT owner, pg_signal_backend TO mover"):
        assert advice in output
        rows(move.source, advice)
    limited.run("--detach")
    with move.source.connect():
        assert "only a superuser can end the sessions of helios" in limited.run("--switch", exit_code=1)
    limited.run("--switch")
    move.assert_moved()


def test_wrong_targets_are_refused(move: Move, servers: Servers) -> None:
    assert "the target is the source" in Move(move.source, move.source).run("--switch", exit_code=1)
    denied = Move(move.source, dataclasses.replace(move.target, password="not-this-one"))
    assert "at the target: " in denied.run("--switch", exit_code=1)
    taken = Move(move.source, move.target.with_database("taken"))
    taken.create_target()
    rows(taken.target, "CREATE TABLE mine (n int)")
    assert "is not empty" in taken.run("--switch", exit_code=1)
    assert_untouched(move)
    move.run("--detach")
    assert "into another target" in taken.run("--switch", exit_code=1)
    assert "followed by another target" in taken.run("--abandon", exit_code=1)
    assert "from another database" in Move(servers.new_move().source, move.target).run("--switch", exit_code=1)
    move.run("--abandon")
    assert_untouched(move)


@pytest.mark.parametrize(
    ("arguments", "exit_code", "text"),
    [
        (["--help"], 0, "--way-back"),
        ([], 2, "SOURCE is required"),
        (["shop"], 1, "no address of PostgreSQL"),
        (["postgresql://a:hush@[/shop"], 1, "error: "),
        (["host=a password=hush nonsense"], 1, "error: "),
        (["postgresql:///a", "postgresql://a:hush@/b"], 2, "too many arguments"),
        (["postgresql:///a", "--password=hush"], 2, "unknown option --password"),
        (["postgresql:///a", "--switch", "--abandon"], 2, "--switch excludes --abandon"),
        (["postgresql:///a", "--copy-only", "--way-back"], 2, "--copy-only excludes --way-back"),
        (["postgresql:///a", "--unlogged", "maybe"], 2, "--unlogged"),
        (["postgresql:///a", "--pause-limit", "soon"], 2, "--pause-limit takes a time"),
    ],
)
def test_wrong_arguments_end_before_any_connection(arguments: list[str], exit_code: int, text: str) -> None:
    done = subprocess.run([HELIOSDB, "import", *arguments], capture_output=True, text=True, check=False)
    output = done.stdout + done.stderr
    assert done.returncode == exit_code and text in output and "hush" not in output, output


@pytest.mark.parametrize(("how", "then"), [(signal.SIGINT, "--abandon"), (signal.SIGKILL, "--switch")])
def test_an_interruption_while_the_slot_is_made(move: Move, how: signal.Signals, then: str) -> None:
    with move.source.connect() as writer:
        writer.query("BEGIN; INSERT INTO t (n) VALUES (4)")
        with move.start() as run:
            run.await_line("Subscribing")
            slots = "SELECT 1 FROM pg_replication_slots WHERE database = current_database()"
            wait_until(lambda: bool(rows(move.source, slots)), WAIT_SECONDS_MAX, "the slot")
            assert "another heliosdb import" in move.run("--abandon", exit_code=1)
            run.process.send_signal(how)
            run.await_end(1 if how == signal.SIGINT else -how)
        if then == "--abandon":
            move.run(then)
            assert_untouched(move)
            return
        writer.query("COMMIT")
    move.run(then)
    move.assert_moved()


@pytest.mark.parametrize("mode", ["--switch", "--copy-only"])
def test_an_interruption_while_indexes_are_built(move: Move, mode: str) -> None:
    rows(
        move.source,
        """CREATE FUNCTION slow(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql
             AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN n; END';
           CREATE INDEX a ON t (n); CREATE INDEX b ON t (slow(n)); ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES t""",
    )
    move.create_target()
    with move.target.connect() as holder:
        holder.query("SELECT pg_advisory_lock(7)")
        with move.start(mode, "-j1") as run:
            run.await_line("Copied")
            has_index = "SELECT 1 FROM pg_class WHERE relname = 'a'"
            wait_until(lambda: bool(rows(move.target, has_index)), WAIT_SECONDS_MAX, "the first index")
            run.process.terminate()
            assert "resumes the import" in run.await_end(1)
    assert "Resuming" in move.run(mode)
    move.assert_equal()


def test_an_interrupted_switch_is_undone(move: Move) -> None:
    with in_the_pause(move) as (run, _):
        run.process.send_signal(signal.SIGINT)
        assert "The source takes writes again" in run.await_end(1)
    rows(move.source, "INSERT INTO t (n) VALUES (4)")
    move.run("--switch")
    move.assert_moved()


def test_a_switch_that_was_killed_can_be_abandoned(move: Move) -> None:
    with in_the_pause(move) as (run, _):
        run.process.kill()
    assert not takes_writes(move.source)
    move.run("--abandon")
    assert_untouched(move)


def test_a_switch_gives_up_at_its_limit(move: Move) -> None:
    move.run("--detach")
    with move.source.connect() as stuck:
        backend = int(stuck.query("SELECT pg_backend_pid()")[0].text_rows()[0][0] or 0)
        os.kill(backend, signal.SIGSTOP)
        try:
            assert "sessions do not end" in move.run("--switch", "--pause-limit", "500ms", exit_code=1)
        finally:
            os.kill(backend, signal.SIGCONT)
    assert takes_writes(move.source) and not takes_writes(move.target)
    move.run("--abandon")


def test_a_write_that_defies_the_switch_is_reported(move: Move) -> None:
    with in_the_pause(move) as (run, holder):
        is_read = "SELECT 1 FROM pg_replication_slots WHERE database = current_database() AND active"
        wait_until(lambda: not rows(move.source, is_read), WAIT_SECONDS_MAX, "the end of the subscription")
        rows(
            move.source,
            "SET session_replication_role = replica; BEGIN READ WRITE; INSERT INTO t (n) VALUES (4); COMMIT",
        )
        holder.query("COMMIT")
        assert "has taken 1 change after the switch" in run.await_end(3)
    assert rows(move.source, "SELECT 1 FROM pg_replication_slots WHERE database = current_database()")
    move.run("--switch")
    assert leftovers(move.source) == []


def test_the_comparison_finds_a_changed_row(move: Move) -> None:
    move.run("--detach")
    rows(move.target, "BEGIN READ WRITE; UPDATE t SET n = 9 WHERE id = 2; COMMIT")
    assert "has other rows in these tables: public.t" in move.run("--switch", exit_code=1)
    move.run("--abandon")
    assert_untouched(move)


def test_no_client_lifts_the_fence_but_the_owner_of_the_database(move: Move) -> None:
    move.run("--switch")
    with pytest.raises(ServerError, match="has moved"):
        rows(move.source, "BEGIN READ WRITE; DELETE FROM t; COMMIT")
    rows(move.source, f"BEGIN READ WRITE; ALTER DATABASE {move.source.database} RESET ALL; COMMIT")
    rows(move.source, "DELETE FROM t")


def test_changed_rights_and_partitions_stop_the_switch_until_the_target_has_them(move: Move) -> None:
    rows(move.source, "CREATE ROLE intern LOGIN PASSWORD 'a'; GRANT UPDATE ON t TO intern")
    rows(move.source, "CREATE TABLE log (day int PRIMARY KEY) PARTITION BY LIST (day)")
    rows(move.source, "CREATE TABLE log_1 PARTITION OF log FOR VALUES IN (1)")
    rows(move.source, "CREATE PUBLICATION whole FOR ALL TABLES")
    assert "changes of the schema are not sent" in move.run("--detach")
    changes = {
        "ALTER ROLE intern NOLOGIN": "still has role intern with LOGIN",
        "ALTER ROLE intern PASSWORD 'b'": "still has the password of intern",
        "REVOKE UPDATE ON t FROM intern": "still has UPDATE on public.t for intern",
        "CREATE POLICY few ON t USING (n < 3)": "lacks PERMISSIVE policy few",
        "DROP TABLE log_1": "still has public.log_1 as a part of public.log",
    }
    rows(move.source, ";".join(changes))
    rows(move.source, "CREATE TABLE log_2 PARTITION OF log FOR VALUES IN (2); INSERT INTO log VALUES (2)")
    output = move.run("--switch", exit_code=1)
    assert [words for words in changes.values() if words not in output] == [], output
    rows(move.target, f"BEGIN READ WRITE; {';'.join(changes)}; COMMIT")
    move.run("--switch")
    move.assert_moved()


def test_a_new_table_stops_the_switch_until_the_target_has_it(move: Move) -> None:
    move.run("--detach", "--no-owner")
    rows(move.source, "CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)")
    assert "lacks these tables, or has other columns in them: public.late" in move.run("--switch", exit_code=1)
    assert takes_writes(move.source)
    rows(move.target, "BEGIN READ WRITE; CREATE TABLE late (id int PRIMARY KEY); COMMIT")
    assert "schema has changed" in move.run("--switch")
    move.assert_moved()


def test_the_source_is_freed_when_the_target_is_lost(move: Move) -> None:
    move.run("--detach")
    name = value(move.source, "SELECT pubname FROM pg_publication")
    rows(move.target, f"BEGIN READ WRITE; ALTER SUBSCRIPTION {name} DISABLE; COMMIT")
    is_read = f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{name}' AND active"
    wait_until(lambda: not rows(move.source, is_read), WAIT_SECONDS_MAX, "the end of the subscription")
    lost = Move(move.source, move.target.with_user("nobody", "no-such-login"))
    assert "Abandoned at the source" in lost.run("--abandon")
    assert leftovers(move.source) == []
    move.run("--abandon")
    assert_untouched(move)
