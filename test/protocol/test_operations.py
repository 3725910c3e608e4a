"""What an operator does to a running server: reloads, log files, certificates, probes. HeliosDB only."""

import os
import signal
import ssl
import stat
import struct
import subprocess
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.paths import HELIOSDB
from harness.target import ConnInfo, Server, wait_until
from harness.wire import SSL_REQUEST, Connection


@pytest.fixture(autouse=True)
def _only_for_helios(target: str) -> None:
    if target == "pg":
        pytest.skip("about HeliosDB's own program")


class Operated(HeliosServer):
    """A server with a configuration file, a log file and a Unix socket."""

    def __init__(self, folder: Path) -> None:
        self.config = folder / "heliosdb.toml"
        self.log = folder / "server.log"
        self.sockets = folder
        super().__init__(options=["--config", str(self.config)])

    def configure(self, settings: str, more: str = "") -> None:
        self.config.write_text(
            f'socket_dir = "{self.sockets}"\n{more}\n[log]\nfile = "{self.log}"\n[settings]\n{settings}\n'
        )

    def reload(self, answer: str) -> str:
        """Sends SIGHUP, waits for `answer` in the log, returns what the log has since then."""
        begin = self.log.stat().st_size if self.log.exists() else 0
        os.kill(self.pid, signal.SIGHUP)
        return self.await_log(answer, begin)

    def await_log(self, text: str, begin: int = 0) -> str:
        wait_until(
            lambda: self.log.exists() and text in self.log.read_text()[begin:], 20, f"{text!r} in the log"
        )
        return self.log.read_text()[begin:]


@pytest.fixture(scope="module")
def operated(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Operated]:
    server = Operated(tmp_path_factory.mktemp("operated"))
    server.configure('log_statement = "ddl"\nlog_connections = true\nlog_disconnections = true')
    try:
        server.start()
        yield server
    finally:
        server.close()


def show(connection: Connection, name: str) -> str | None:
    return connection.query(f"SHOW {name}")[0].text_rows()[0][0]


def certificate(info: ConnInfo) -> bytes:
    """What the server shows to a new client, in DER."""
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection = Connection(info.host, info.port)
    connection.send_raw(struct.pack("!ii", 8, SSL_REQUEST))
    assert connection.socket.recv(1) == b"S"
    with context.wrap_socket(connection.socket) as encrypted:
        shown = encrypted.getpeercert(binary_form=True)
    assert shown is not None
    return shown


def test_a_reload_takes_new_settings_and_opens_the_log_anew(operated: Operated) -> None:
    with operated.info.connect() as connection:
        assert show(connection, "work_mem") == "256MB"
        operated.log.rename(operated.log.with_suffix(".1"))
        operated.configure('work_mem = "8MB"\nhnsw.ef_search = 77', "threads = 3")
        lines = operated.reload("configuration read again")
        assert "changes only with a restart setting=threads" in lines
        assert show(connection, "work_mem") == "8MB" and show(connection, "hnsw.ef_search") == "77"
        # What the session says itself stays.
        connection.query("SET work_mem = '1MB'")
        operated.configure('work_mem = "9MB"', "threads = 3")
        assert connection.query("SELECT pg_reload_conf()")[0].text_rows() == [("t",)]
        with operated.info.connect() as other:
            wait_until(lambda: show(other, "work_mem") == "9MB", 20, "the new value")
        assert show(connection, "work_mem") == "1MB"


def test_a_broken_file_changes_nothing(operated: Operated) -> None:
    with operated.info.connect() as connection:
        before = show(connection, "work_mem")
        operated.configure('work_mem = "lots"')
        lines = operated.reload("old values stay")
        assert f'{operated.config}, line 6: work_mem: invalid value' in lines.replace('\\"', '"')
        assert show(connection, "work_mem") == before
        operated.configure("port = 1")
        assert 'cannot be set here' in operated.reload("old values stay")


def test_a_reload_takes_a_new_certificate(operated: Operated) -> None:
    operated.configure("")
    before = certificate(operated.info)
    key = operated.data_dir / "server.key"
    kept = key.read_bytes()
    key.write_text("nonsense")
    assert "what=certificate" in operated.reload("old values stay")
    assert certificate(operated.info) == before
    # Without a key the server makes a new pair.
    key.unlink()
    operated.reload("configuration read again")
    after = certificate(operated.info)
    assert after != before and key.read_bytes() != kept
    assert after == ssl.PEM_cert_to_DER_cert((operated.data_dir / "server.crt").read_text())


def test_the_unix_socket_is_for_everybody(operated: Operated) -> None:
    path = operated.sockets / f".s.PGSQL.{operated.info.port}"
    assert stat.S_IMODE(path.stat().st_mode) == 0o777
    with operated.info.connect() as connection:
        assert show(connection, "unix_socket_permissions") == "0777"


def test_log_of_statements(operated: Operated) -> None:
    operated.configure(
        'log_statement = "ddl"\nlog_connections = true\nlog_disconnections = true\nlog_line_prefix = "<%u %e> "'
    )
    operated.reload("configuration read again")
    begin = operated.log.stat().st_size
    with operated.info.connect(application_name="shop") as connection:
        connection.query("CREATE ROLE clerk LOGIN PASSWORD 'secret'")
        connection.try_query("SELECT no_such FROM pg_class")
        connection.query("SELECT 'unseen'")
        connection.query("SET log_min_duration_statement = 0")
        connection.query("SELECT 'slow'")
        connection.query("SET log_min_duration_statement = -1; SET log_min_error_statement = 'panic'")
        connection.try_query("SELECT 1/0")
        connection.parse("SELECT $1::int")
        connection.bind((b"x",))
        connection.sync()
        connection.until_ready()
    lines = operated.await_log("disconnection", begin).splitlines()

    def line(text: str) -> str:
        found = [line for line in lines if text in line]
        assert len(found) == 1, lines
        return found[0]

    assert "application=shop" in line("connection authorized")
    assert 'statement="CREATE ROLE clerk LOGIN PASSWORD ..."' in line("CREATE ROLE")
    failed = line("no_such")
    assert " ERROR " in failed and "<helios 42703>" in failed
    assert "database=helios" in failed and 'statement="SELECT no_such FROM pg_class"' in failed
    assert " LOG " in line("slow") and "duration_ms=" in line("slow")
    assert "SELECT 1/0" not in line("division by zero")
    assert "22P02" in line("invalid input syntax")
    assert not any("unseen" in line or "secret" in line for line in lines)


def test_who_may_change_what_is_logged(operated: Operated) -> None:
    with operated.info.connect() as connection:
        connection.query("CREATE ROLE watched LOGIN; ALTER ROLE watched SET log_statement = 'all'")
        assert connection.try_query("SET log_connections = on")[0].error.sqlstate == "55P02"
        assert connection.try_query("SET log_line_prefix = ''")[0].error.sqlstate == "55P02"
    user = operated.info.with_user("watched")
    begin = operated.log.stat().st_size
    with user.connect() as connection:
        connection.query("SELECT 'seen'")
        for statement in ("SET log_statement = 'none'", "RESET log_statement", "SELECT pg_reload_conf()"):
            assert connection.try_query(statement)[0].error.sqlstate == "42501"
    operated.await_log("seen", begin)
    with pytest.raises(psycopg.OperationalError, match="permission denied"):
        psycopg.connect(user.dsn, options="-c log_statement=none")


def test_log_of_lock_waits(operated: Operated) -> None:
    with operated.info.connect() as holder, operated.info.connect() as waiter:
        holder.query("CREATE TABLE held ()")
        holder.query("BEGIN; LOCK held")
        waiter.query("SET log_lock_waits = on; SET deadlock_timeout = 1")
        begin = operated.log.stat().st_size
        waiter.send("Q", b"TABLE held\0")
        line = operated.await_log("still waiting for a lock", begin)
        assert f"holders={holder.backend_pid}" in line and 'statement="TABLE held"' in line
        holder.query("COMMIT")
        waiter.until_ready()
    operated.await_log("end of the wait for a lock", begin)


def test_a_password_has_one_form(scram_server: Server) -> None:
    """SASLprep: what libpq makes of a password is what the server has stored."""
    with scram_server.info.connect() as connection:
        connection.query("CREATE ROLE metric LOGIN PASSWORD 'm²-kg'")
    for password in ("m²-kg", "m2-kg"):
        psycopg.connect(scram_server.info.with_user("metric", password).dsn).close()


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        (["start", "--port", "5433"], "--pg-port"),
        (["start", "-D", "data"], "--data-dir"),
        (["start", "--datadir", "data"], "--data-dir"),
        (["--data-dir", "data"], "heliosdb start --data-dir"),
        (["reload"], "kill -HUP"),
        (["start", "--set", "log_statment=all"], 'parameter "log_statment"'),
        (["start", "--set", "standard_conforming_strings=off"], "does not support this value"),
        (["start", "--unix-socket-permissions", "rwx"], "0770"),
        (["restore"], "heliosdb restore --help"),
    ],
    ids=" ".join,
)
def test_mistyped_commands_get_advice(arguments: list[str], advice: str) -> None:
    done = subprocess.run([str(HELIOSDB), *arguments], capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == 2 and advice in done.stderr, done.stderr


def test_an_address_that_is_not_there_does_not_stop_the_others() -> None:
    # The second is for documentation: no machine has it.
    server = HeliosServer(auth="scram", options=["--listen", "192.0.2.1"])
    try:
        server.start()
        with server.info.connect() as connection:
            assert connection.query("SELECT 1")[0].text_rows() == [("1",)]
        log = server.log_path.read_text()
        assert "an address is not served" in log and "192.0.2.1" in log, log
    finally:
        server.close()


def test_files_that_cannot_be_used_get_advice(tmp_path: Path) -> None:
    def start(*options: str) -> str:
        command = [str(HELIOSDB), "start", "--data-dir", str(tmp_path / "data"), "--pg-port", "0", "--http-port", "0"]
        done = subprocess.run([*command, *options], capture_output=True, text=True, timeout=30, check=False)
        assert done.returncode == 1, done.stderr
        return done.stderr

    files = [tmp_path / "server.crt", tmp_path / "server.key"]
    options = ["--tls-cert-file", str(files[0]), "--tls-key-file", str(files[1])]
    assert f'tls.cert_file: could not open file "{files[0]}"' in start(*options)
    for file in files:
        file.touch(0o600)
    assert "The files are PEM" in start(*options)
    assert "Make the directory first" in start("--socket-dir", str(tmp_path / "none"))
