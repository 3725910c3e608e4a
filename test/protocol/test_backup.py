"""heliosdb backup and restore: whole copies of a server that is being written to. HeliosDB only."""

import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import HELIOSDB
from harness.target import Server

ACCOUNT_COUNT = 50
TOTAL = "5000"


@pytest.fixture
def written(target: str) -> Iterator[HeliosServer]:
    """A server with accounts that somebody moves money between until the test ends."""
    if target == "pg":
        pytest.skip("about HeliosDB's own command")
    server = HeliosServer()
    server.start()
    ended = threading.Event()
    with server.info.connect() as connection:
        connection.query("CREATE TABLE account (id int PRIMARY KEY, balance int)")
        connection.query(f"INSERT INTO account SELECT g, 100 FROM generate_series(1, {ACCOUNT_COUNT}) g")
        connection.query(
            "CREATE TABLE document AS SELECT g AS id, repeat(md5(g::text), 500) AS body FROM generate_series(1, 300) g"
        )
    mover = threading.Thread(target=move_money, args=(server, ended))
    mover.start()
    try:
        yield server
    finally:
        ended.set()
        mover.join()
        server.close()


def move_money(server: HeliosServer, ended: threading.Event) -> None:
    with server.info.connect() as connection:
        for step in range(1_000_000):
            if ended.is_set():
                return
            giver, taker = step % ACCOUNT_COUNT + 1, (step * 7 + 3) % ACCOUNT_COUNT + 1
            connection.query(
                f"BEGIN; UPDATE account SET balance = balance - 1 WHERE id = {giver};"
                f" UPDATE account SET balance = balance + 1 WHERE id = {taker}; COMMIT"
            )


def run(*words: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(HELIOSDB), *map(str, words)], capture_output=True, text=True, timeout=120, check=False)


def back_up(server: Server, directory: Path, *options: str) -> str:
    info = server.info
    done = run("backup", directory, *options, "-h", info.host, "-p", str(info.port), "-U", info.user)
    assert done.returncode == 0, done.stderr
    return done.stdout


def restored_answer(backups: Path, data_dir: Path, sql: str, *options: str) -> list[tuple[str | None, ...]]:
    done = run("restore", backups, "--data-dir", data_dir, *options)
    assert done.returncode == 0, done.stderr
    server = HeliosServer(data_dir=data_dir)
    try:
        server.start()
        with server.info.connect() as connection:
            return connection.query(sql)[-1].text_rows()
    finally:
        server.close()


def test_a_backup_holds_one_moment(written: HeliosServer, tmp_path: Path) -> None:
    backups = tmp_path / "backups"
    assert back_up(written, backups).startswith(f"backup 1 in {backups}: ")
    sums = "SELECT sum(balance), (SELECT count(*) FROM document WHERE body = repeat(md5(id::text), 500)) FROM account"
    assert restored_answer(backups, tmp_path / "first", sums) == [(TOTAL, "300")]
    with written.info.connect() as connection:
        connection.query("CREATE TABLE later AS SELECT 1 AS a; DELETE FROM document WHERE id > 100")
    back_up(written, backups)
    assert restored_answer(backups, tmp_path / "second", f"{sums}, later") == [(TOTAL, "100")]
    # The older one is still what it was.
    assert restored_answer(backups, tmp_path / "older", sums, "--backup", "1") == [(TOTAL, "300")]


def test_older_backups_go(written: HeliosServer, tmp_path: Path) -> None:
    backups = tmp_path / "backups"
    for _ in range(3):
        back_up(written, backups, "--keep", "2")
    listed = run("restore", backups, "--list").stdout.splitlines()
    assert [line.split()[0] for line in listed] == ["2", "3"]


def test_what_cannot_be(written: HeliosServer, tmp_path: Path) -> None:
    info = written.info
    (tmp_path / "other").mkdir()
    (tmp_path / "other" / "letter").write_text("dear")
    connection = ("-h", info.host, "-p", str(info.port), "-U", info.user)
    refused = run("backup", tmp_path / "other", *connection)
    assert refused.returncode == 1
    assert "is not empty and holds no backups" in refused.stderr
    assert "holds no backups" in run("restore", tmp_path / "other", "--list").stderr
    back_up(written, tmp_path / "backups")
    refused = run("restore", tmp_path / "backups", "--data-dir", tmp_path / "other")
    assert "is not empty" in refused.stderr
    missing = run("restore", tmp_path / "backups", "--data-dir", tmp_path / "new", "--backup", "7")
    assert "has no backup 7" in missing.stderr
    damaged = max(tmp_path.glob("backups/**/shared_checksum/*"), key=lambda path: path.stat().st_size)
    data = bytearray(damaged.read_bytes())
    data[len(data) // 2] ^= 1
    damaged.write_bytes(data)
    refused = run("restore", tmp_path / "backups", "--data-dir", tmp_path / "third")
    assert refused.returncode == 1
    assert not (tmp_path / "third" / "FORMAT").exists()


def test_only_a_superuser_takes_one(written: HeliosServer, tmp_path: Path) -> None:
    with written.info.connect() as connection:
        connection.query("CREATE ROLE clerk LOGIN")
    address = ["-h", written.info.host, "-p", str(written.info.port)]
    refused = run("backup", tmp_path / "b", *address, "-U", "clerk", "-d", "helios")
    assert "must be superuser" in refused.stderr
    assert not (tmp_path / "b").exists()
