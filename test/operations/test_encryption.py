"""Encryption at rest: what a disk shows, keys that change, and keys that are wrong.

Each search for markers also runs on a plain server, where it must find them all.
"""

import os
import random
import signal
import string
import struct
import subprocess
import threading
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness import encryption
from harness.encryption import contents_below, found_in, new_key, spilled_contents, write_keys
from harness.group import Group, Member
from harness.helios import HeliosServer
from harness.paths import HELIOSDB
from harness.pgbench import pgbench
from harness.target import ConnInfo, wait_until
from harness.wire import ServerError

Start = Callable[..., HeliosServer]
WAIT_SECONDS_MAX = 120.0

# No four letters of a marker occur anywhere else, so compression leaves it as it is.
RANDOM = random.Random(62)
PLACES = ("row", "index", "large", "load", "catalog", "log", "sort")
TEXTS = {place: "".join(RANDOM.choices(string.ascii_uppercase, k=24)) for place in PLACES}
VECTOR = struct.pack("<8f", *(RANDOM.uniform(1, 2) for _ in range(8)))
VECTOR_TEXT = str(list(struct.unpack("<8f", VECTOR)))
MARKERS = {name: text.encode() for name, text in TEXTS.items()} | {"vector": VECTOR}
STORED = set(MARKERS) - {"sort"}

# The marker of the index is in no row.
FILL = [
    "CREATE EXTENSION IF NOT EXISTS vector",
    "CREATE TABLE secret (id int PRIMARY KEY, word text)",
    "CREATE INDEX ON secret (reverse(word))",
    f"COMMENT ON TABLE secret IS '{TEXTS['catalog']}'",
    f"INSERT INTO secret VALUES (1, '{TEXTS['row']}'), (2, '{TEXTS['index'][::-1]}')",
    "CREATE TABLE large (body text)",
    f"INSERT INTO large SELECT '{TEXTS['large']}' || string_agg(md5(g::text), '') FROM generate_series(1, 500) g",
    "CREATE TABLE bulk (id int PRIMARY KEY, word text)",
    f"""INSERT INTO bulk SELECT g, CASE g WHEN 7 THEN '{TEXTS["load"]}' ELSE md5(g::text) END
        FROM generate_series(1, 60000) g""",
    "CREATE TABLE item (id int PRIMARY KEY, v vector(8))",
    f"INSERT INTO item VALUES (0, '{VECTOR_TEXT}')",
    "INSERT INTO item SELECT g, array_fill(g, ARRAY[8])::vector FROM generate_series(3, 400) g",
    "CREATE INDEX ON item USING hnsw (v vector_l2_ops)",
    f"INSERT INTO secret VALUES (3, '{TEXTS['log']}')",
]


@pytest.fixture(autouse=True)
def own_choice_of_keys(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(encryption.VARIABLE, raising=False)


def rows(info: ConnInfo, *statements: str) -> list[tuple[str | None, ...]]:
    """Of the last statement."""
    with info.connect() as connection:
        return [connection.query(sql)[0].text_rows() for sql in statements][-1]


def check_data(info: ConnInfo) -> None:
    assert rows(info, f"SELECT id FROM secret WHERE reverse(word) = '{TEXTS['index']}'") == [("2",)]
    assert rows(info, "SELECT word FROM secret WHERE id <> 2 ORDER BY id") == [(TEXTS["row"],), (TEXTS["log"],)]
    assert rows(info, "SELECT left(body, 24) FROM large") == [(TEXTS["large"],)]
    assert rows(info, "SELECT count(*) FROM bulk WHERE word = md5(id::text)") == [("59999",)]
    nearest = f"SELECT id FROM item ORDER BY v <-> '{VECTOR_TEXT}' LIMIT 3"
    assert rows(info, "SET enable_seqscan = off", nearest) == [("0",), ("3",), ("4",)]


def await_newest_key(info: ConnInfo) -> None:
    stale = "SELECT sum(bytes) FROM helios_encryption WHERE state <> 'current'"
    wait_until(lambda: rows(info, stale) == [("0",)], WAIT_SECONDS_MAX, "all files to be under the newest key")


def master_key(info: ConnInfo) -> str:
    return str(rows(info, "SELECT master_key FROM helios_encryption WHERE state = 'current'")[0][0])


def run(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    command = ["setpriv", "--pdeathsig", "KILL", HELIOSDB, *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=WAIT_SECONDS_MAX)


def picture(directory: Path) -> dict[Path, tuple[int, bytes]]:
    paths = [directory, *directory.rglob("*")]
    return {path: (path.stat().st_mtime_ns, path.read_bytes() if path.is_file() else b"") for path in paths}


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_markers_are_on_disk_only_without_a_key(start_server: Start, tmp_path: Path, is_encrypted: bool) -> None:
    def check(contents: Iterator[bytes] | list[bytes], if_plain: set[str]) -> None:
        assert found_in(contents, MARKERS) == (set() if is_encrypted else if_plain)

    key = write_keys(tmp_path / "key") if is_encrypted else []
    server = start_server(*key)
    rows(server.info, *FILL)
    with server.info.connect() as connection:
        connection.query("SET work_mem = '1MB'; BEGIN")
        connection.query(
            f"""DECLARE sorted CURSOR FOR SELECT md5(g::text) || '{TEXTS["sort"]}'
                FROM generate_series(1, 300000) g ORDER BY 1"""
        )
        assert str(connection.query("FETCH 1 FROM sorted")[0].text_rows()[0][0]).endswith(TEXTS["sort"])
        spilled = spilled_contents(server.pid, server.data_dir)
        assert sum(map(len, spilled)) > 1_000_000
        check(spilled, {"sort"})
        server.kill()
    check(contents_below(server.data_dir), STORED)

    server.restart()
    check_data(server.info)
    rows(server.info, f"SELECT helios_backup('{tmp_path}/backups')")
    check(contents_below(tmp_path / "backups"), STORED)
    server.stop()
    assert list(server.data_dir.glob("vectors/*/graph.*"))
    check(contents_below(server.data_dir / "vectors"), {"vector"})
    check(contents_below(server.data_dir), STORED)
    saved = picture(server.data_dir / "vectors")
    server.restart()
    check_data(server.info)
    server.stop()
    assert picture(server.data_dir / "vectors") == saved, "the saved graph was built again"

    server.data_dir = tmp_path / "restored"
    restored = run("restore", tmp_path / "backups", "--data-dir", server.data_dir, *key)
    assert restored.returncode == 0, restored.stderr
    check(contents_below(server.data_dir), STORED)
    server.restart()
    check_data(server.info)


def test_a_plain_directory_is_encrypted_in_place(start_server: Start, tmp_path: Path) -> None:
    server = start_server()
    rows(server.info, *FILL, f"SELECT helios_backup('{tmp_path}/plain')")
    assert rows(server.info, "SELECT * FROM helios_encryption") == []
    with pytest.raises(ServerError, match="not encrypted"):
        rows(server.info, "SELECT helios_rotate_key()")
    server.stop()
    assert found_in(contents_below(server.data_dir), MARKERS) == STORED

    key = write_keys(tmp_path / "key")
    server.set_options(key)
    server.restart()
    server.kill()  # Wherever the rewriting has got to.
    server.restart()
    await_newest_key(server.info)
    assert found_in(contents_below(server.data_dir), MARKERS) == set()
    check_data(server.info)

    def metrics() -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{server.http_port}/metrics") as answer:
            return answer.read().decode()

    wait_until(lambda: "\nheliosdb_encryption_plain_bytes 0\n" in metrics(), WAIT_SECONDS_MAX, "the metric")
    with pytest.raises(ServerError, match="backups that are not encrypted"):
        rows(server.info, f"SELECT helios_backup('{tmp_path}/plain')")
    assert run("restore", tmp_path / "plain", "--data-dir", tmp_path / "new", *key).returncode == 0
    assert found_in(contents_below(tmp_path / "new"), MARKERS) == set()


def test_the_key_rotates_during_pgbench_and_backups(start_server: Start, tmp_path: Path) -> None:
    key = write_keys(tmp_path / "key")
    server = start_server(*key)
    rows(server.info, *FILL)
    server.stop()  # Saves the vector index.
    server.restart()
    pgbench(server.info, ["-i", "-q", "-I", "dtGp"])
    rotation_count = 0
    with ThreadPoolExecutor() as pool:
        load = pool.submit(pgbench, server.info, ["-n", "-c", "4", "-t", "1500"])
        while rotation_count < 2 or not load.done():
            backup = pool.submit(rows, server.info, f"SELECT helios_backup('{tmp_path}/backups', 1)")
            rotation_count += 1
            assert f"data key {rotation_count + 1} " in str(rows(server.info, "SELECT helios_rotate_key()"))
            backup.result()
            await_newest_key(server.info)
        assert "number of failed transactions: 0" in load.result()
    keys = rows(server.info, "SELECT state, bytes > 0, created <= now() FROM helios_encryption ORDER BY key_number")
    assert keys == [("plain", "f", None), *[("old", "f", "t")] * rotation_count, ("current", "t", "t")]

    balanced = "SELECT sum(abalance) = (SELECT coalesce(sum(delta), 0) FROM pgbench_history) FROM pgbench_accounts"
    server.kill()
    server.restart()
    assert rows(server.info, "SELECT count(*) FROM pgbench_history") == [("6000",)]
    assert rows(server.info, balanced) == [("t",)]
    check_data(server.info)
    server.stop()
    server.data_dir = tmp_path / "restored"
    assert run("restore", tmp_path / "backups", "--data-dir", server.data_dir, *key).returncode == 0
    server.restart()
    assert rows(server.info, balanced) == [("t",)]
    check_data(server.info)


def test_keys_are_for_superusers_and_monitors(start_server: Start, tmp_path: Path) -> None:
    info = start_server(*write_keys(tmp_path / "key")).info
    rows(info, "CREATE ROLE anna", "CREATE ROLE watcher IN ROLE pg_monitor")
    assert rows(info, "SET ROLE watcher", "SELECT count(*) FROM helios_encryption") == [("2",)]
    for role, sql in [("anna", "TABLE helios_encryption"), ("watcher", "SELECT helios_rotate_key()")]:
        with pytest.raises(ServerError) as refused:
            rows(info, f"SET ROLE {role}", sql)
        assert refused.value.sqlstate == "42501"


def test_the_master_key_changes_while_the_server_runs(start_server: Start, tmp_path: Path) -> None:
    path, first, second, third = tmp_path / "key", new_key(), new_key(), new_key()
    key = write_keys(path, first)
    server = start_server("--encryption-key-command", f"cat {path}")
    rows(server.info, "CREATE TABLE t AS SELECT 7 AS n", f"SELECT helios_backup('{tmp_path}/backups')")
    names = [master_key(server.info)]

    write_keys(path, second)
    with pytest.raises(ServerError, match=f"no longer gives master key {names[0]}"):
        rows(server.info, "SELECT helios_rotate_key()")
    write_keys(path, second, first)
    rows(server.info, "SELECT helios_rotate_key()")
    names.append(master_key(server.info))
    write_keys(path, third, second)
    os.kill(server.pid, signal.SIGHUP)
    wait_until(lambda: master_key(server.info) not in names, WAIT_SECONDS_MAX, "the third master key")
    await_newest_key(server.info)

    server.kill()
    write_keys(path, third)
    server.restart()
    assert rows(server.info, "TABLE t") == [("7",)]
    for options in ([], key):
        refused = run("restore", tmp_path / "backups", "--data-dir", tmp_path / "new", *options)
        assert (refused.returncode, names[0] in refused.stderr, (tmp_path / "new").exists()) == (1, True, False)
    write_keys(path, third, first)
    assert "UTC" in run("restore", tmp_path / "backups", "--list", *key).stdout
    assert not any(secret in server.log_path.read_text() for secret in (first, second, third))


def test_a_start_without_the_right_key_names_it_and_changes_nothing(start_server: Start, tmp_path: Path) -> None:
    right = new_key()
    key = write_keys(tmp_path / "key", right)
    server = start_server(*key)
    rows(server.info, "CREATE TABLE t AS SELECT 7 AS n")
    name = master_key(server.info)
    server.kill()
    before = picture(server.data_dir)
    readable = write_keys(tmp_path / "readable", right)
    (tmp_path / "readable").chmod(0o644)
    command = "--encryption-key-command"
    for options, reason in [
        ([], "no key is given"),
        (write_keys(tmp_path / "wrong"), f'key file "{tmp_path}/wrong" gives key'),
        (write_keys(tmp_path / "short", right[1:]), "line 1 of key file"),
        (["--encryption-key-file", f"{tmp_path}/absent"], "No such file"),
        (readable, "group or world access"),
        ([command, f"echo {right}; sleep 600", f"{command}-timeout", "200ms"], "did not end within 200 ms"),
        ([command, f"echo {right} >&2; exit 3"], "failed with status 3"),
        ([command, "true"], "gives no key"),
        ([command, "true", *key], "not from both"),
    ]:
        refused = run("start", "--data-dir", server.data_dir, "--pg-port", "0", "--http-port", "0", *options)
        assert refused.returncode == 1, options
        assert reason in refused.stderr
        assert f"master key {name}" in refused.stderr
        assert right[1:] not in refused.stderr + refused.stdout
        assert picture(server.data_dir) == before
    server.restart()
    assert rows(server.info, "TABLE t") == [("7",)]


def found_until(is_over: threading.Event, folders: list[Path]) -> set[str]:
    found: set[str] = set()
    while not is_over.wait(0.005):
        for folder in folders:
            found |= found_in(contents_below(folder), MARKERS)
    return found


def change_master_key_without_sql(member: Member) -> None:
    path = member.home / "master.key"
    write_keys(path, new_key(), *path.read_text().split())
    os.kill(member.pid, signal.SIGHUP)
    done = "all files are under the newest data key"
    wait_until(lambda: done in member.log_path.read_text(), WAIT_SECONDS_MAX, f"{member.name} to rewrite its files")
    assert member.metrics()["heliosdb_encryption_old_key_bytes"] == 0
    write_keys(path, path.read_text().split()[0])


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_members_of_a_group_have_keys_of_their_own(monkeypatch: pytest.MonkeyPatch, is_encrypted: bool) -> None:
    if is_encrypted:
        monkeypatch.setenv(encryption.VARIABLE, "1")
    with Group() as group:
        leader, lost = group.await_leader(), group.followers()[0]
        rows(leader.info, *FILL)
        group.await_applied()
        lost.kill()
        assert found_in(contents_below(lost.data_dir), MARKERS) == (set() if is_encrypted else STORED)

        # The new member gets a copy. What lies in passing is searched as often as time allows.
        folders = [leader.data_dir / "outgoing", lost.home.parent / f"{lost.name}-new/data/incoming"]
        is_replaced = threading.Event()
        with ThreadPoolExecutor() as pool:
            passing = pool.submit(found_until, is_replaced, folders)
            try:
                new = group.replace(lost)
            finally:
                is_replaced.set()
        assert not is_encrypted or passing.result() == set()
        check_data(new.info)
        if is_encrypted:
            assert master_key(new.info) != master_key(leader.info)
            rows(new.info, "SELECT helios_rotate_key()")
            await_newest_key(new.info)
            change_master_key_without_sql(group.members[-1])
        for member in group.members:
            member.kill()
            found = found_in(contents_below(member.data_dir), MARKERS)
            assert (member.data_dir / "kv/KEYS").exists() == is_encrypted
            assert found == (set() if is_encrypted or member is group.witness else STORED)
        group.start()
        check_data(group.await_leader().info)
