"""Directories, archives and backups of format 4 open, and answer each protocol as their release did."""

import contextlib
import subprocess
import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import databricks_clients
import oracledb
import psycopg
import pymssql
import pymysql
import pytest
import snowflake_clients
from harness.group import Host, Member, StorageMember
from harness.helios import DATABASE, USER, HeliosServer
from harness.paths import HELIOSDB, RELEASES

FOLDER = RELEASES / "format-4"
STATEMENTS = tomllib.loads((FOLDER / "statements.toml").read_text())
# A restore begins a new history, in which the slot is lost.
LOST_SLOT = "SELECT wal_status, (SELECT count(*) FROM helios_tokens) FROM pg_replication_slots"
STATEMENTS["restored"] = STATEMENTS["server"] | {"pg": {"statements": [LOST_SLOT], "rows": [["lost", "1"]]}}
OPTIONS = ["--memory-limit", "512MB", "--mysql-port", "0", "--tds-port", "0", "--oracle-port", "0"]
HOST = "127.0.0.1"
PASSWORD = "sample"
# The cluster's directories hold the addresses of its servers.
FIRST_PORT = 27640


def connect_oracle(server: HeliosServer) -> oracledb.Connection:
    """Its clients always prove a password."""
    with server.info.connect() as admin:
        admin.query(f"ALTER ROLE {USER} PASSWORD '{PASSWORD}'")
    connection = oracledb.connect(user=USER, password=PASSWORD, dsn=f"{HOST}:{server.oracle_port}/{DATABASE}")
    connection.autocommit = True
    return connection


# Each returns a connection of Python's database API that commits every statement.
CONNECT: dict[str, Callable[[HeliosServer], Any]] = {
    "pg": lambda server: psycopg.connect(server.info.dsn, autocommit=True),
    "mysql": lambda server: pymysql.connect(
        host=HOST, port=server.mysql_port, user=USER, database="public", autocommit=True
    ),
    "tds": lambda server: pymssql.connect(HOST, USER, PASSWORD, DATABASE, port=server.tds_port, autocommit=True),
    "oracle": connect_oracle,
    "snowflake": lambda server: snowflake_clients.connect(server, database=DATABASE, schema="public"),
    "databricks": lambda server: databricks_clients.connect(server, catalog=DATABASE, schema="public"),
}


@pytest.fixture
def samples(tmp_path: Path) -> Path:
    subprocess.run(["tar", "--zstd", "-C", tmp_path, "-xf", FOLDER / "samples.tar.zst"], check=True)
    return tmp_path


def assert_answers(server: HeliosServer | Member, sample: str) -> None:
    for protocol, case in STATEMENTS[sample].items():
        with contextlib.closing(CONNECT[protocol](server)) as connection:
            cursor = connection.cursor()
            for statement in case["statements"]:
                cursor.execute(statement)
            assert [[str(value) for value in row] for row in cursor.fetchall()] == case["rows"], protocol


def assert_opens(directory: Path, sample: str, *options: str) -> None:
    with contextlib.closing(HeliosServer(data_dir=directory, options=[*OPTIONS, *options])) as server:
        server.start()
        assert_answers(server, sample)


def test_a_directory_opens(samples: Path) -> None:
    assert_opens(samples / "plain", "server")


def test_definitions_are_bound_once_and_marked_keys_become_primary(samples: Path) -> None:
    with contextlib.closing(HeliosServer(data_dir=samples / "plain", options=OPTIONS)) as server:
        server.start()
        server.kill()
        server.restart()
        log = server.log_path.read_text()
        assert log.count("bound the definitions of an earlier release") == 1
        assert "does not bind" not in log
        assert log.count("old_format=4 new_format=5") == 1
        with server.info.connect() as connection:
            key = connection.query("SELECT contype FROM pg_constraint WHERE conrelid = 'my_code'::regclass")
            assert key[0].text_rows() == [("p",)]
            connection.query("ALTER TABLE my_item RENAME name TO title; ALTER TABLE my_code RENAME at TO changed")
            connection.query("ALTER TABLE my_item ADD name text; UPDATE my_code SET n = 2")
            assert connection.query("SELECT s FROM my_view")[0].text_rows() == [("Tea!",)]
            assert connection.query("SELECT count(changed) FROM my_code")[0].text_rows() == [("2",)]


def test_an_encrypted_directory_opens(samples: Path) -> None:
    key = samples / "master.key"
    key.write_text("ab" * 32)
    key.chmod(0o600)
    assert_opens(samples / "encrypted", "server", "--encryption-key-file", str(key))


@pytest.mark.parametrize(
    ("source", "sample"), [("archive", "restored"), ("backup", "restored"), ("cluster-backup", "cluster")]
)
def test_archives_and_backups_restore(samples: Path, source: str, sample: str) -> None:
    subprocess.run([HELIOSDB, "restore", samples / source, "--data-dir", samples / "restored"], check=True)
    assert_opens(samples / "restored", sample)


def test_a_cluster_opens(samples: Path) -> None:
    joining = ["--cluster", f"{HOST}:{FIRST_PORT}"]
    options = ["--auth", "trust", "--memory-limit", "512MB", "--data-group-count", "3"]
    members = [Member("first", samples / "first-home", Host(), options, "")]
    for name in ("machine1", "machine2", "machine3"):
        options = ["--roles", "storage", "--memory-limit", "1GB", *joining]
        members.append(StorageMember(name, samples / f"{name}-home", Host(), options, ""))
    with contextlib.ExitStack() as stack:
        for port, member in enumerate(members, start=FIRST_PORT):
            (samples / member.name).rename(member.data_dir)
            member.hidb_port = port
            member.launch()
            stack.callback(member.kill)
        for member in members:
            member.await_ready()
        subprocess.run([HELIOSDB, "cluster", "wait", *joining], check=True)
        assert_answers(members[0], "cluster")
