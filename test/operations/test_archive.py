"""The continuous archive: any moment comes back exactly, or the restore says why not.

HELIOSDB_ARCHIVE_MOMENTS=100 restores so many random moments of a single server, and half as many of a group.
"""

import datetime as dt
import os
import secrets
import shutil
import subprocess
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pytest
from archive_ledger import Ledger, Row, ask, heliosdb, now, restored, sync
from archive_store import KEY_ID, REGION, SECRET, WEB_TOKEN, Store
from harness.group import Group
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.target import wait_until

MOMENT_COUNT = int(os.environ.get("HELIOSDB_ARCHIVE_MOMENTS", "6"))
WAIT_SECONDS = 60

Start = Callable[..., HeliosServer]


@pytest.fixture(autouse=True)
def _no_variables_of_aws(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)


@pytest.fixture
def archive(tmp_path: Path) -> Iterator[Path]:
    yield tmp_path / "archive"
    shutil.rmtree(tmp_path)


@pytest.fixture
def store(monkeypatch: pytest.MonkeyPatch) -> Iterator[Store]:
    store = Store()
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", KEY_ID)
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", SECRET)
    monkeypatch.setenv("AWS_REGION", REGION)
    yield store
    store.close()


def await_view(dsn: str, condition: str) -> None:
    wait_until(lambda: ask(dsn, f"SELECT {condition} FROM helios_archive") == (True,), WAIT_SECONDS, condition)


def metric(server: HeliosServer, name: str) -> float:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{server.http_port}/metrics") as page:
        return next(float(line.split()[1]) for line in page.read().decode().splitlines() if line.startswith(f"{name} "))


def refusal(*arguments: object) -> str:
    result = heliosdb(*arguments)
    assert result.returncode != 0, result.stdout
    return result.stderr


def refused_start(data_dir: Path, *options: object) -> str:
    ports = ("--listen", "127.0.0.1", "--pg-port", "0", "--http-port", "off")
    return refusal("start", "--data-dir", data_dir, *ports, *options)


def check_moments(ledger: Ledger, moments: list[dt.datetime], *source: object) -> None:
    for moment in moments:
        with restored(*source, "--to", moment) as server:
            ledger.check(server.info.dsn, moment)


@pytest.mark.timeout(60 + 10 * MOMENT_COUNT)
def test_random_moments_have_exactly_their_commits(start_server: Start, archive: Path) -> None:
    server = start_server("--archive", str(archive), "--archive-interval", "200ms")
    ledger = Ledger(server.info.dsn)
    first = sync(server.info.dsn)
    ledger.commit(30)
    ledger.load()
    assert ask(server.info.dsn, "SELECT segment_rows > 0 FROM helios_table_storage WHERE relname = 'bulk'") == (True,)
    ledger.commit(20, note_bytes=10_000)
    ask(server.info.dsn, "VACUUM cold")
    # A base copy with rows that lie in segments alone, and with half a transaction.
    ledger.load(instead_of_commit=lambda: (sync(server.info.dsn, "helios_archive_base"), ledger.roll_back()))
    for crash in (lambda: ledger.load(instead_of_commit=server.kill), server.kill):
        ledger.commit(30)
        crash()
        server.restart()
        ledger.reconnect(server.info.dsn)
    ask(server.info.dsn, "CREATE INDEX CONCURRENTLY ON ledger (amount)")
    ledger.load()
    ledger.commit(30)
    ledger.close()
    assert ask(server.info.dsn, "SELECT gaps FROM helios_archive") == (0,)
    last = now()
    server.stop()
    verified = heliosdb("restore", archive, "--verify")
    assert verified.returncode == 0, verified.stderr
    assert verified.stdout.count("from '") == 1
    check_moments(ledger, ledger.moments(MOMENT_COUNT, first, last), archive)
    with restored(archive, "--backup", 1) as newest:
        ledger.check(newest.info.dsn, last)


@pytest.mark.timeout(90 + 5 * MOMENT_COUNT)
def test_a_new_leader_goes_on_without_a_gap(archive: Path) -> None:
    # The leader dies with a queue that it has not shipped.
    with Group(options=["--archive", str(archive), "--archive-interval", "1h"]) as group:
        ledger = Ledger(group.dsn())
        first = sync(group.dsn())
        ledger.commit(20)
        old = group.await_leader()
        assert ask(group.followers()[0].info.dsn, "SELECT state FROM helios_archive") == ("following",)
        ledger.load(instead_of_commit=old.kill)
        ledger.reconnect(group.await_leader().info.dsn)
        ledger.commit(20)
        ledger.load()
        sync(group.dsn(), "helios_archive_base")
        old.start()
        group.await_whole()
        ledger.commit(20)
        group.await_applied()
        group.await_leader().kill()
        ledger.reconnect(group.await_leader().info.dsn)
        ledger.commit(20)
        ledger.close()
        last = sync(old.info.dsn)
    verified = heliosdb("restore", archive, "--verify")
    assert verified.returncode == 0, verified.stderr
    assert verified.stdout.count("from '") == 1
    check_moments(ledger, [*ledger.moments(MOMENT_COUNT // 2, first, last), last], archive)


def test_commits_go_on_while_the_store_is_away(store: Store, start_server: Start) -> None:
    source = (f"s3://{store.bucket}/a b&c/db", "--archive-endpoint", store.endpoint)
    server = start_server("--archive", *source, "--archive-interval", "100ms", "--archive-queue-limit", "8MB")
    dsn = server.info.dsn
    ledger = Ledger(dsn)
    sync(dsn)
    store.loses_answers = True
    ledger.commit(5)
    sync(dsn)

    store.is_away = True
    ledger.commit(10)
    await_view(dsn, "state = 'failing' AND problem LIKE '%503%' AND lag_seconds > 0 AND queue_bytes > 0")
    with pytest.raises(psycopg.errors.IoError, match="503"):
        sync(dsn)
    queued = now()
    ledger.commit(30, note_bytes=800_000)
    lost = now()
    assert 0 < metric(server, "heliosdb_archive_queue_bytes") <= 8 << 20
    assert metric(server, "heliosdb_archive_broken") == 1
    assert metric(server, "heliosdb_archive_failures_total") > 0
    server.kill()
    server.restart()
    dsn = server.info.dsn
    ledger.reconnect(dsn)

    store.is_away = False
    await_view(dsn, "state = 'archiving' AND gaps = 1")
    assert metric(server, "heliosdb_archive_broken") == 0
    assert ask(dsn, "SELECT archived_count > 0, last_archived_wal LIKE 'log/%' FROM pg_stat_archiver") == (True, True)
    # More than the queue holds: the load waits for the store.
    ask(dsn, "CREATE TABLE noise AS SELECT md5(n::text) || md5((-n)::text) FROM generate_series(1, 400000) n")
    ledger.close()
    last = sync(dsn)
    assert ask(dsn, "SELECT gaps FROM helios_archive") == (1,)
    assert SECRET not in server.log_path.read_text()
    assert "the queue for the archive is full" in server.log_path.read_text()
    server.stop()
    told = refusal("restore", *source, "--to", lost, "--data-dir", server.data_dir.parent / "new")
    assert "does not lead to" in told
    assert told.count("from '") == 2
    assert heliosdb("restore", *source, "--verify").returncode == 0
    check_moments(ledger, [queued, last], *source)


def test_a_store_that_is_unfit_is_refused_at_the_start(store: Store, archive: Path) -> None:
    data = archive.parent / "data"
    url, endpoint = f"s3://{store.bucket}/db", ("--archive-endpoint", store.endpoint)
    credentials = archive.parent / "credentials"
    credentials.write_text(f"[default]\naws_access_key_id = {KEY_ID}\naws_secret_access_key = wrong\n")
    credentials.chmod(0o600)
    assert "403" in refused_start(data, "--archive", url, *endpoint, "--archive-credentials-file", credentials)
    assert "NoSuchBucket" in refused_start(data, "--archive", "s3://absent/db", *endpoint)
    assert "no endpoint" in refused_start(data, "--archive", url)
    store.ignores_conditions = True
    assert "conditional writes" in refused_start(data, "--archive", url, *endpoint)


def test_a_web_identity_reaches_a_virtual_host_through_a_proxy(
    store: Store, start_server: Start, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    token = tmp_path / "token"
    token.write_text(WEB_TOKEN + "\n")
    monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(token))
    monkeypatch.setenv("AWS_ROLE_ARN", "arn:aws:iam::1:role/archive")
    monkeypatch.setenv("AWS_ENDPOINT_URL_STS", f"{store.endpoint}/sts")
    source = (f"s3://{store.bucket}/db", "--archive-endpoint", "http://s3.localhost", "--archive-addressing", "virtual")
    proxy = ("--archive-proxy", store.endpoint)
    server = start_server("--archive", *source, *proxy, "--archive-store-encryption", "AES256")
    sync(server.info.dsn)
    assert (store.hosts, store.encryptions) == ({f"{store.bucket}.s3.localhost"}, {"AES256"})
    assert heliosdb("restore", *source, *proxy, "--verify").returncode == 0
    token.write_text("stale")
    assert "InvalidIdentityToken" in refusal("restore", *source, *proxy, "--verify")


def test_a_store_need_not_list_sizes(store: Store, start_server: Start) -> None:
    store.omits_sizes = True
    source = (f"s3://{store.bucket}/db", "--archive-endpoint", store.endpoint)
    sync(start_server("--archive", *source).info.dsn)
    assert heliosdb("restore", *source, "--verify").returncode == 0


def test_what_cannot_be_archived_is_refused_by_name(archive: Path) -> None:
    data = archive.parent / "data"
    assert "data groups" in refused_start(data, "--archive", archive, "--data-group", "g2=127.0.0.1:1")
    assert "in the data directory" in refused_start(data, "--archive", data / "archive")
    assert "archive.keep says nothing" in refused_start(data, "--archive-keep", "3d")
    assert "is not empty" in refused_start(data, "--archive", archive.parent)


def test_a_missing_or_damaged_object_is_named(start_server: Start, archive: Path) -> None:
    server = start_server("--archive", str(archive), "--archive-interval", "1h")
    ledger = Ledger(server.info.dsn)
    early = sync(server.info.dsn)
    ledger.commit(3)
    sync(server.info.dsn)
    ledger.commit(3)
    sync(server.info.dsn)
    victim = max((archive / "log").iterdir())
    ledger.commit(3)
    ledger.close()
    server.stop()
    target = ("--data-dir", archive.parent / "new")
    for moment in ("2001-01-01 00:00Z", now() + dt.timedelta(hours=1)):
        assert "--to takes the moments from '" in refusal("restore", archive, "--to", moment, *target)
    assert "time zone" in refusal("restore", archive, "--to", "2026-03-01 09:00", *target)

    for path in (victim, max((archive / "log").iterdir()), min((archive / "parts").iterdir())):
        whole = path.read_bytes()
        path.write_bytes(whole[:-9] + bytes([whole[-9] ^ 1]) + whole[-8:])
        for arguments in (("--verify",), target):
            assert f'"{path}" is damaged' in refusal("restore", archive, *arguments)
        path.unlink()
        for arguments in (("--verify",), ("--list",), target):
            assert f'"{path}" is missing' in refusal("restore", archive, *arguments)
        path.write_bytes(whole)
    assert list((archive.parent / "new").iterdir()) == []
    victim.unlink()
    check_moments(ledger, [early], archive)


def test_an_archive_has_one_history(start_server: Start, archive: Path) -> None:
    home, options = archive.parent, ["--archive", str(archive), "--archive-interval", "1h"]
    server = start_server(*options)
    ask(server.info.dsn, "CREATE TABLE who AS SELECT 'both' AS name")
    sync(server.info.dsn)
    ask(server.info.dsn, f"SELECT helios_backup('{home}/backups')")
    for source in (archive, home / "backups"):
        assert heliosdb("restore", source, "--data-dir", home / f"from-{source.name}").returncode == 0
        assert "another server" in refused_start(home / f"from-{source.name}", *options)

    # A copy by hand cannot be told from the original. The first of them that writes goes on.
    server.stop()
    twin = HeliosServer(data_dir=Path(shutil.copytree(server.data_dir, home / "twin")), options=options)
    server.restart()
    ask(server.info.dsn, "UPDATE who SET name = 'original'")
    sync(server.info.dsn)
    assert "another server" in refused_start(twin.data_dir, *options)
    archive.rename(home / "away")
    twin.start()
    try:
        await_view(twin.info.dsn, "problem LIKE '%vanished%'")
        (home / "away").rename(archive)
        ask(twin.info.dsn, "UPDATE who SET name = 'twin'")
        with pytest.raises(psycopg.errors.ConfigFileError, match="another server"):
            sync(twin.info.dsn, "helios_archive_base")
        assert metric(twin, "heliosdb_archive_broken") == 1
    finally:
        twin.close()
    server.stop()
    assert heliosdb("restore", archive, "--verify").returncode == 0
    with restored(archive, options=["--archive", str(home / "second")]) as new:
        assert ask(new.info.dsn, "SELECT name FROM who") == ("original",)
        sync(new.info.dsn)


def test_a_run_without_the_archive_leaves_a_gap(start_server: Start, archive: Path) -> None:
    server = start_server("--archive", str(archive))
    sync(server.info.dsn)
    server.stop()
    plain = HeliosServer(data_dir=server.data_dir)
    plain.start()
    try:
        ask(plain.info.dsn, "CREATE TABLE unseen AS SELECT 1 AS n")
        assert ask(plain.info.dsn, "SELECT archived_count FROM pg_stat_archiver") == (0,)
        with pytest.raises(psycopg.errors.ObjectNotInPrerequisiteState, match="no archive"):
            sync(plain.info.dsn)
        assert "the archive ends here" in plain.log_path.read_text()
    finally:
        plain.close()
    server.restart()
    sync(server.info.dsn)
    assert heliosdb("restore", archive, "--list").stdout.count("from '") == 2
    with restored(archive) as new:
        assert ask(new.info.dsn, "SELECT n FROM unseen") == (1,)


def test_rows_loaded_before_the_archive_began_are_restored(start_server: Start, archive: Path) -> None:
    plain = start_server()
    ask(plain.info.dsn, "CREATE TABLE loaded AS SELECT generate_series(1, 90000) AS n")
    plain.stop()
    server = HeliosServer(data_dir=plain.data_dir, options=["--archive", str(archive)])
    server.start()
    sums = "SELECT count(*), sum(n) FROM loaded"
    try:
        sync(server.info.dsn)
        for change in (
            "DELETE FROM loaded WHERE n % 1000 = 0",
            "UPDATE loaded SET n = -n WHERE n > 30000",
            "CREATE INDEX ON loaded (n)",
        ):
            ask(server.info.dsn, change)
            sync(server.info.dsn)
            with restored(archive) as new:
                assert ask(new.info.dsn, sums) == ask(server.info.dsn, sums)
    finally:
        server.close()


def test_the_server_takes_base_copies_and_removes_old_ones(start_server: Start, archive: Path) -> None:
    server = start_server("--archive", str(archive), "--archive-base-interval", "1s", "--archive-keep", "1ms")
    dsn = server.info.dsn
    sync(dsn)
    oldest = [min((archive / folder).iterdir()) for folder in ("base", "parts", "log")]
    ask(dsn, "CREATE ROLE clerk LOGIN")
    with pytest.raises(psycopg.errors.InsufficientPrivilege):
        sync(server.info.with_user("clerk").dsn)
    wait_until(lambda: not any(path.exists() for path in oldest), WAIT_SECONDS, "the first base copy to go")
    server.stop()
    assert heliosdb("restore", archive, "--verify").returncode == 0


def test_an_encrypted_server_seals_its_archive(start_server: Start, archive: Path) -> None:
    key = archive.parent / "key"
    key.write_text(secrets.token_hex(32))
    key.chmod(0o600)
    keys = ["--encryption-key-file", str(key)]
    server = start_server("--archive", str(archive), *keys)
    ask(server.info.dsn, "CREATE TABLE secret AS SELECT 'in the base copy' AS text")
    sync(server.info.dsn, "helios_archive_base")
    ask(server.info.dsn, "INSERT INTO secret VALUES ('in the log')")
    server.stop()
    # Objects are compressed, so a search for the texts would prove little.
    plain = [path.name for path in archive.rglob("*") if path.is_file() and b"HLA1" in path.read_bytes()[:100]]
    assert plain == []
    assert "key" in refusal("restore", archive, "--verify")
    with restored(archive, *keys, options=keys) as new:
        assert ask(new.info.dsn, "SELECT count(*) FROM secret") == (2,)
        assert not any(b"in the log" in path.read_bytes() for path in new.data_dir.rglob("*") if path.is_file())


MANY_KINDS = (
    "CREATE EXTENSION vector",
    "CREATE TABLE doc (id serial PRIMARY KEY, words text[], body text, embedding vector(2))",
    (
        "INSERT INTO doc (words, body, embedding) SELECT ARRAY['w' || n % 50], repeat(md5(n::text), n % 200), "
        "ARRAY[n, 1]::vector FROM generate_series(1, 3000) n"
    ),
    "SELECT helios_archive_base()",
    "CREATE INDEX CONCURRENTLY ON doc USING gin (words)",
    "CREATE INDEX ON doc USING hnsw (embedding vector_l2_ops)",
    "UPDATE doc SET body = body || 'x', words = words || 'new'::text WHERE id % 3 <> 0",
    "DELETE FROM doc WHERE id % 7 = 0",
    "VACUUM doc",
    "SELECT lo_from_bytea(4711, 'a large object')",
    "CREATE TABLE emptied AS SELECT generate_series(1, 100) AS n",
    "TRUNCATE emptied",
    "INSERT INTO emptied VALUES (1)",
    "CREATE DATABASE gone",
    "DROP DATABASE gone",
    "CREATE ROLE clerk LOGIN PASSWORD 'secret'",
)


def test_a_restore_has_all_that_concurrent_clients_have_done(start_server: Start, archive: Path) -> None:
    server = start_server("--archive", str(archive))
    dsn = server.info.dsn
    sync(dsn)
    subprocess.run([POSTGRES_BIN / "pgbench", "-qi", dsn], check=True, capture_output=True)
    with subprocess.Popen([POSTGRES_BIN / "pgbench", "-nc4", "-t300", dsn], stdout=subprocess.DEVNULL) as clients:
        for statement in MANY_KINDS:
            ask(dsn, statement)
    assert clients.returncode == 0

    def contents(running: HeliosServer) -> tuple[list[bytes], Row]:
        command = [POSTGRES_BIN / "pg_dumpall", "-l", "helios", "-d", running.info.dsn]
        lines = subprocess.run(command, check=True, capture_output=True).stdout.splitlines()
        # After a crash a sequence is ahead, and each dump has a random key.
        kept = sorted(line for line in lines if b"setval" not in line and b"restrict " not in line)
        searches = (
            "SELECT (SELECT count(*) FROM doc WHERE words @> '{w8, new}'), "
            "(SELECT id FROM doc ORDER BY embedding <-> '[699.9, 1]' LIMIT 1)"
        )
        return kept, ask(running.info.dsn, searches)

    expected = contents(server)
    # The machine is lost. Nobody has asked the server to ship.
    await_view(dsn, "queue_bytes = 0")
    server.kill()
    with restored(archive) as new:
        assert contents(new) == expected
        assert ask(new.info.dsn, "SELECT nextval('doc_id_seq') > 3000") == (True,)


def test_the_backup_of_one_server_is_verified(start_server: Start, tmp_path: Path) -> None:
    backups = tmp_path / "backups"
    ask(start_server().info.dsn, f"SELECT helios_backup('{backups}', 0)")
    assert "Backup 1 is whole" in heliosdb("restore", backups, "--verify").stdout
    manifest = next(backups.rglob("MANIFEST-*"))
    manifest.write_bytes(manifest.read_bytes()[::-1])
    assert "checksum" in refusal("restore", backups, "--verify")
