"""The audit log: each event once, by whichever way it comes."""

import json
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pymysql
import pytest
from harness.helios import HeliosServer
from harness.paths import HELIOSDB
from harness.target import wait_until

StartServer = Callable[..., HeliosServer]

SCHEMA = """
CREATE ROLE auditor; CREATE ROLE app LOGIN;
CREATE TABLE team (id int PRIMARY KEY); INSERT INTO team VALUES (1), (2);
CREATE TABLE pay (id int PRIMARY KEY, team int REFERENCES team ON DELETE CASCADE, amount int);
INSERT INTO pay VALUES (1, 1, 10), (2, 2, 20);
CREATE TABLE note (pay int REFERENCES pay);
CREATE TABLE person (id int, name text, birthday date);
CREATE TABLE visit (day int) PARTITION BY RANGE (day);
CREATE TABLE visit_1 PARTITION OF visit FOR VALUES FROM (0) TO (10);
CREATE TABLE visit_2 PARTITION OF visit FOR VALUES FROM (10) TO (20);
CREATE VIEW pay_view AS SELECT * FROM pay;
CREATE FUNCTION total() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT sum(amount) FROM pay';
CREATE FUNCTION all_pay() RETURNS SETOF pay LANGUAGE sql STABLE AS 'SELECT * FROM pay';
CREATE FUNCTION often() RETURNS void LANGUAGE plpgsql SECURITY DEFINER
  AS 'BEGIN FOR i IN 1..500 LOOP PERFORM amount FROM pay WHERE id = i; END LOOP; END';
SELECT lo_from_bytea(7, 'contract');
GRANT SELECT, INSERT, UPDATE, DELETE ON pay, visit TO auditor;
GRANT SELECT (birthday) ON person TO auditor;
GRANT SELECT, UPDATE ON LARGE OBJECT 7 TO auditor;
GRANT SELECT ON team TO PUBLIC;
"""

# A statement, and its lines: the event and what it is about.
EVENTS = [
    ("SELECT * FROM pay", ["read pay"]),
    *[(f"SELECT amount FROM pay WHERE id = {number}", ["read pay"]) for number in range(4)],
    ("SELECT count(*) FROM pay", ["read pay"]),
    ("SELECT FROM pay FOR UPDATE", ["read pay"]),
    ("TABLE pay_view", ["read pay"]),
    ("SELECT FROM team WHERE id IN (SELECT team FROM pay)", ["read pay"]),
    ("SELECT total()", ["read pay"]),
    ("SELECT * FROM all_pay()", ["read pay"]),
    ("SELECT often()", ["read pay"]),
    ("DO $$ BEGIN EXECUTE 'TABLE p' || 'ay'; END $$", ["read pay"]),
    ("BEGIN; DECLARE c CURSOR FOR TABLE pay; FETCH c; FETCH c; COMMIT", ["read pay"]),
    ("PREPARE q AS TABLE pay", []),
    ("EXECUTE q", ["read pay"]),
    ("EXECUTE q", ["read pay"]),
    ("EXPLAIN TABLE pay", []),
    ("EXPLAIN ANALYZE TABLE pay", ["read pay"]),
    ("SELECT * FROM helios_estimate('SELECT sum(amount) FROM pay')", ["read pay"]),
    ("INSERT INTO pay VALUES (3, 1, 30)", ["write pay"]),
    ("UPDATE pay SET amount = 1", ["write pay"]),
    ("UPDATE pay_view SET amount = 2", ["write pay"]),
    ("DELETE FROM pay WHERE id = 3", ["read pay", "write pay"]),
    ("DELETE FROM team WHERE id = 2", ["write pay"]),
    ("INSERT INTO note VALUES (1)", []),
    ("TABLE team", []),
    ("SELECT name FROM person", []),
    ("SELECT name FROM person WHERE birthday IS NULL", ["read person"]),
    ("TABLE visit", ["read visit"]),
    ("TABLE visit_2", ["read visit"]),
    ("INSERT INTO visit VALUES (1), (11)", ["write visit"]),
    ("SELECT lo_get(7)", ["read 7"]),
    ("SELECT lo_put(7, 0, 'x')", ["write 7"]),
    ("SELECT loread(lo_open(7, 262144), 3)", ["read 7"]),
    ("SELECT lo_unlink(7)", ["write 7"]),
    ("CREATE TABLE copy AS TABLE pay", ["ddl CREATE TABLE AS", "read pay"]),
    ("ALTER TABLE copy ADD COLUMN b int", ["ddl ALTER TABLE"]),
    ("TRUNCATE copy", ["ddl TRUNCATE TABLE"]),
    ("DO $$ BEGIN EXECUTE 'DROP TABLE copy'; END $$", ["ddl DROP TABLE"]),
    ("CREATE ROLE other", ["role CREATE ROLE"]),
    ("GRANT other TO app", ["role GRANT ROLE"]),
    ("REVOKE ALL ON person FROM auditor", ["role REVOKE"]),
    ("SELECT helios_create_token('t')", ["call helios_create_token"]),
    ("SELECT pg_create_logical_replication_slot('s', 'wal2json')", []),
    ("SELECT FROM pg_logical_slot_peek_changes('s', NULL, NULL)", ["call pg_logical_slot_peek_changes"]),
    ("SET log_statement = 'none'; SET audit.file = ''; SET session_replication_role = replica", []),
    ("SET track_activities = off; SET pg_stat_statements.track = 'none'; TABLE pay", ["read pay"]),
]


class Audited:
    """A server with an audit log, whose new lines a test takes."""

    def __init__(self, start_server: StartServer, path: Path, *options: str, auth: str = "trust") -> None:
        self.path = path
        self.server = start_server("--audit-file", str(path), "--audit-role", "auditor", *options, auth=auth)
        self.admin = psycopg.connect(self.server.info.dsn, autocommit=True, prepare_threshold=None)
        self._taken = 0

    def take(self) -> list[dict[str, object]]:
        lines = self.path.read_bytes().split(b"\n")[self._taken : -1]
        self._taken += len(lines)
        return [json.loads(line) for line in lines]

    def take_short(self) -> list[str]:
        keys = ("table", "large_object", "command", "function", "user")
        return sorted(f"{line['event']} {next(line[key] for key in keys if key in line)}" for line in self.take())


@pytest.fixture
def audited(start_server: StartServer, tmp_path: Path) -> Iterator[Audited]:
    made = Audited(start_server, tmp_path / "audit", "--mysql-port", "0")
    made.admin.execute(SCHEMA)
    made.take()
    yield made
    made.admin.close()


def test_each_event_gives_its_line_and_nothing_else_does(audited: Audited) -> None:
    found = []
    for sql, _ in EVENTS:
        audited.admin.execute(sql)
        found.append((sql, audited.take_short()))
    assert found == EVENTS


def test_prepared_statements_copy_and_other_doors_are_audited(audited: Audited) -> None:
    for number in range(3):
        audited.admin.execute("SELECT amount FROM pay WHERE id = %s", [number], prepare=True)
    assert audited.take_short() == ["read pay"] * 3
    with audited.admin.cursor() as cursor:
        with cursor.copy("COPY pay FROM STDIN") as load:
            load.write_row((9, 1, 90))
        with cursor.copy("COPY pay TO STDOUT") as dump:
            list(dump)
    assert audited.take_short() == ["read pay", "write pay"]
    port = audited.server.mysql_port
    with pymysql.connect(host="127.0.0.1", port=port, user="helios", database="public") as mysql:
        mysql.query("SELECT * FROM `pay`")
    assert audited.take_short() == ["login helios", "read pay"]


def test_a_line_says_who_as_whom_and_by_which_statement(audited: Audited) -> None:
    with psycopg.connect(audited.server.info.with_user("app").dsn, autocommit=True) as app:
        app.execute("SELECT 1; SELECT often() /* why */")
        pid = app.info.backend_pid
    login, read = audited.take()
    assert (login["event"], login["method"], login["pid"]) == ("login", "trust", pid)
    del read["time"]
    assert read == {
        "event": "read", "user": "app", "role": "helios", "database": "helios", "client": "127.0.0.1",
        "pid": pid, "schema": "public", "table": "pay", "statement": "SELECT often() /* why */",
    }


def test_refused_attempts_are_written_even_if_they_are_caught(audited: Audited) -> None:
    with psycopg.connect(audited.server.info.with_user("app").dsn, autocommit=True) as app:
        audited.take()
        for sql, parameters in (("TABLE pay", None), ("SELECT FROM pay WHERE id = %s", [1]), ("SELECT total()", None)):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                app.execute(sql, parameters)
        app.execute("DO $$ BEGIN PERFORM FROM pay; EXCEPTION WHEN OTHERS THEN NULL; END $$")
    denied = [(line["event"], line["reason"]) for line in audited.take()]
    assert denied == [("denied", "permission denied for table pay")] * 4


def test_refused_logins_are_written_with_any_name(start_server: StartServer, tmp_path: Path) -> None:
    audited = Audited(start_server, tmp_path / "audit", auth="scram")
    audited.take()
    forged = 'x\n{"event":"login"}'
    for info in (audited.server.info.with_user(forged, "wrong"), audited.server.info.with_database("none")):
        with pytest.raises(Exception, match=r"authentication failed|does not exist"):
            info.connect()
    assert [(line["event"], line["user"], line["sqlstate"]) for line in audited.take()] == [
        ("login_refused", forged, "28P01"),
        ("login_refused", "helios", "3D000"),
    ]


def test_passwords_never_appear_and_hide_nothing_behind_them(audited: Audited) -> None:
    audited.admin.execute("CREATE ROLE a PASSWORD 'hunter2' SUPERUSER")
    assert audited.take()[0]["statement"] == "CREATE ROLE a PASSWORD $1 SUPERUSER"
    audited.admin.execute("DO $$ BEGIN EXECUTE 'ALTER ROLE a PASS' || 'WORD ''hunter2'''; END $$")
    audited.admin.execute("CREATE ROLE b /*" + "x" * 20_000 + "*/ SUPERUSER")
    assert audited.take()[-1]["statement"] == "CREATE ROLE b SUPERUSER"
    with pymysql.connect(host="127.0.0.1", port=audited.server.mysql_port, user="helios") as mysql:
        mysql.query("CREATE USER c IDENTIFIED BY 'hunter2'")
        with pytest.raises(pymysql.MySQLError):
            mysql.query("CREATE USER c IDENTIFIED BY 'hunter2'")
    assert "role CREATE ROLE" in audited.take_short()
    assert "hunter2" not in audited.path.read_text() + audited.server.log_path.read_text()


def point_to(audited: Audited, target: Path) -> None:
    """Changes where the link that the server writes to leads, and has it opened anew."""
    before = audited.server.log_path.read_text().count("configuration read again")
    audited.path.unlink()
    audited.path.symlink_to(target)
    os.kill(audited.server.pid, signal.SIGHUP)
    log = audited.server.log_path
    wait_until(lambda: log.read_text().count("configuration read again") > before, 30, "the reload")


@pytest.mark.parametrize("on_error", ["refuse", "continue"])
def test_a_full_disk_refuses_or_goes_on(start_server: StartServer, tmp_path: Path, on_error: str) -> None:
    audited = Audited(start_server, tmp_path / "audit", "--audit-on-error", on_error)
    point_to(audited, Path("/dev/full"))
    if on_error == "refuse":
        with pytest.raises(psycopg.errors.DiskFull, match="audit log"):
            audited.admin.execute("CREATE TABLE t ()")
    else:
        audited.admin.execute("CREATE TABLE t ()")
    assert audited.admin.execute("SELECT to_regclass('t') IS NULL").fetchone() == (on_error == "refuse",)
    assert ("HeliosDBAuditFails",) in audited.admin.execute("SELECT name FROM helios_alerts").fetchall()
    point_to(audited, tmp_path / "next")
    audited.admin.execute("CREATE TABLE u ()")
    gap, made = audited.take()
    assert (gap["event"], gap["count"], gap["refused"], made["event"]) == ("gap", 1, on_error == "refuse", "ddl")


def test_a_start_without_it_leaves_a_line(start_server: StartServer, tmp_path: Path) -> None:
    audited = Audited(start_server, tmp_path / "audit")
    audited.admin.execute("CREATE TABLE t ()")
    audited.server.kill()
    plain = HeliosServer(data_dir=audited.server.data_dir)
    try:
        plain.start()
        assert "the audit log is switched off" in plain.log_path.read_text()
    finally:
        plain.close()
    assert [line["event"] for line in audited.take()] == ["start", "login", "ddl", "off"]


def test_a_role_without_a_file_is_refused(tmp_path: Path) -> None:
    command = [HELIOSDB, "start", "--data-dir", tmp_path, "--audit-role", "auditor"]
    result = subprocess.run(command, capture_output=True, text=True, check=False, timeout=30)
    assert (result.returncode, "audit.role does nothing without audit.file" in result.stderr) == (2, True)
