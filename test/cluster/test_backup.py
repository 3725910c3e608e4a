"""Backups of a cluster that serves, and their restores into clusters of other sizes."""

import contextlib
import dataclasses
import errno
import fcntl
import itertools
import os
import re
import shutil
import subprocess
import threading
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from harness import encryption, ledger
from harness.cluster import Cluster
from harness.group import Host
from harness.machines import MachineCluster, Shape
from harness.paths import HELIOSDB
from harness.target import wait_until

BANKS = ("pg_default", "g1", "g2", "g3")
SECONDS_MAX = 60.0
COMMITS = "heliosdb_storage_commits"
HIDDEN_COUNT_OFFSET = 53  # In a cut: docs/formats/cluster-backup.md.

# Indexes are built over rows that change afterwards: so GIN has posting lists, and entries above them.
SETUP = """
CREATE EXTENSION vector;
CREATE TABLE item (id int PRIMARY KEY, code text UNIQUE, size int, tags int[], at vector(3), body text, old text)
  WITH (shards = 6);
INSERT INTO item SELECT g, 'c' || g, g % 50, ARRAY[g % 7, 100 + g % 3], ARRAY[g, g % 10, 1]::vector,
  CASE WHEN g % 100 = 0 THEN (SELECT string_agg(md5(g || '/' || n), '') FROM generate_series(1, 300) n) END,
  CASE WHEN g % 100 = 0 THEN repeat('old', 2000) END FROM generate_series(1, 900) g;
CREATE INDEX ON item (size);
CREATE INDEX ON item USING gin (tags);
CREATE INDEX ON item USING hnsw (at vector_l2_ops);
UPDATE item SET tags = ARRAY[3, 200], size = 7 WHERE id % 11 = 0;
DELETE FROM item WHERE id % 13 = 0;
ALTER TABLE item DROP COLUMN old;
CREATE TABLE cold (id int PRIMARY KEY, v int) WITH (storage_format = 'HCC');
INSERT INTO cold SELECT g, g % 1000 FROM generate_series(1, 20000) g;
VACUUM cold;
CREATE TABLE loaded TABLESPACE pg_default AS SELECT generate_series(1, 60000) AS n;
DELETE FROM loaded WHERE n % 1000 = 0;
CREATE TABLE note (line text) TABLESPACE g3;
INSERT INTO note VALUES ('first'), ('second');
CREATE TABLE keyed (client int) WITH (shards = 6, shard_key = 'client');
INSERT INTO keyed SELECT generate_series(1, 20);
CREATE TABLE drifted (n int) TABLESPACE g2;
CALL helios_set_shards('drifted', 2);
INSERT INTO drifted SELECT generate_series(1, 20);
CALL helios_move_shard('drifted', 0, 'g1');
CALL helios_move_shard('drifted', 1, 'g1');
CREATE TABLE by_year (year int) PARTITION BY LIST (year) TABLESPACE g3;
SELECT lo_from_bytea(4711, 'large');
"""
# By the index that each has to use.
INDEXED = {
    "item_size_idx": "SELECT count(*), sum(id) FROM item WHERE size = 7",
    "item_code_key": "SELECT id FROM item WHERE code = 'c500'",
    "item_tags_idx": "SELECT count(*), sum(id) FROM item WHERE tags @> ARRAY[3] OR tags @> ARRAY[101, 5]",
    "item_at_idx": "SELECT id FROM item ORDER BY at <-> '[400.1,0,1]' LIMIT 3",
}
QUERIES = (
    *INDEXED.values(),
    "SELECT count(*), md5(string_agg(body, '' ORDER BY id)) FROM item",
    "SELECT count(*), sum(v), sum(id) FROM cold",
    "SELECT count(*), sum(n) FROM loaded",
    "SELECT line FROM note ORDER BY 1",
    "SELECT (SELECT sum(client) FROM keyed), (SELECT sum(n) FROM drifted)",
    "SELECT lo_get(4711)",
)
# Each round leaves one table whose name and rows tell the round.
DDL = """
BEGIN;
CREATE TABLE round{new} (id int PRIMARY KEY, round int) TABLESPACE {tablespace};
INSERT INTO round{new} SELECT g, {new} FROM generate_series(1, 10) g;
CREATE INDEX ON round{new} (round);
DROP TABLE IF EXISTS round{old};
COMMIT"""


def connect(cluster: Cluster | MachineCluster) -> psycopg.Connection:
    return psycopg.connect(cluster.dsn, autocommit=True)


def heliosdb(*words: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([HELIOSDB, *words], capture_output=True, text=True, check=False)


def restore(backups: Path, data_dir: Path, *options: str) -> None:
    done = heliosdb("restore", backups, "--data-dir", data_dir, *options)
    assert done.returncode == 0, done.stderr


def refusal(*words: str | Path) -> str:
    done = heliosdb("restore", *words)
    assert done.returncode == 1
    return done.stderr


def listed(backups: Path, *options: str) -> list[int]:
    done = heliosdb("restore", backups, "--list", *options)
    assert done.returncode == 0, done.stderr
    return [int(line.split()[0]) for line in done.stdout.splitlines()]


def back_up(cluster: Cluster | MachineCluster, backups: Path, keep: int = 0) -> str:
    with connect(cluster) as connection:
        [(told,)] = connection.execute("SELECT helios_backup(%s, %s)", [str(backups), keep]).fetchall()
    return told


@contextlib.contextmanager
def restored(backups: Path, names: tuple[str, ...], *options: str) -> Iterator[Cluster]:
    """A new cluster with these data groups; without any, a single server."""
    cluster = Cluster(names)
    try:
        if not names:
            cluster.sql.group_options = []
        restore(backups, cluster.sql.data_dir, *options, *(["--group", "g0"] if names else []))
        for name, member in cluster.groups.items():
            restore(backups, member.data_dir, *options, "--group", name)
        cluster.start()
        yield cluster
    finally:
        cluster.close()


def answers(connection: psycopg.Connection) -> list[list[tuple]]:
    connection.execute("SET enable_seqscan = off")
    for index, query in INDEXED.items():
        assert index in str(connection.execute(f"EXPLAIN {query}").fetchall())
    found = [connection.execute(query).fetchall() for query in QUERIES]
    connection.execute("RESET enable_seqscan")
    return found


@contextlib.contextmanager
def changing_schema(cluster: Cluster) -> Iterator[None]:
    is_over = threading.Event()

    def change(connection: psycopg.Connection, number: int) -> None:
        connection.execute(DDL.format(new=number + 1, old=number, tablespace=BANKS[number % len(BANKS)]))

    def run() -> None:
        with connect(cluster) as connection:
            for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count(1)):
                change(connection, number)

    with connect(cluster) as connection:
        change(connection, 0)
    with ThreadPoolExecutor() as pool:
        changes = pool.submit(run)
        try:
            yield
        finally:
            is_over.set()
        changes.result()


@dataclasses.dataclass
class Source:
    cluster: Cluster
    backups: Path
    answers: list[list[tuple]]
    acknowledged: dict[int, set[int]]  # By backup: the transfers from before it began.


@pytest.fixture(scope="module")
def source() -> Iterator[Source]:
    """Two backups that were taken under transfers and DDL."""
    with Cluster(BANKS[1:]) as cluster, connect(cluster) as connection:
        for statement in SETUP.split(";\n")[:-1]:
            connection.execute(statement)
        ledger.set_up(connection, BANKS)
        source = Source(cluster, cluster.home / "backups", answers(connection), {})
        info = cluster.sql.info
        with ledger.transfers(cluster.dsn, len(BANKS)) as load, changing_schema(cluster):
            for number in (1, 2):
                source.acknowledged[number] = set(load.acknowledged.copy())
                done = heliosdb("backup", source.backups, "-h", info.host, "-p", str(info.port), "-U", info.user)
                assert re.fullmatch(f"backup {number} in .*, from 4 groups\n", done.stdout), done.stderr
                load.await_progress()
        assert load.errors == []
        yield source


def check_and_go_on(cluster: Cluster | MachineCluster, source: Source, number: int) -> None:
    with connect(cluster) as connection:
        before = ledger.check(connection)
        assert before >= source.acknowledged[number]
        assert answers(connection) == source.answers
        [(table,)] = connection.execute("SELECT tablename FROM pg_tables WHERE tablename LIKE 'round%'").fetchall()
        rows = f"SELECT count(*) FROM {table} WHERE round = {table.removeprefix('round')}"
        assert connection.execute(rows).fetchone() == (10,)

        # A row id or a value of the sequence that came again would replace a row, or be refused.
        with ledger.transfers(cluster.dsn, len(BANKS), first_number=10**9) as load:
            connection.execute("INSERT INTO note VALUES ('third')")
        assert load.errors == []
        assert ledger.check(connection) == before | set(load.acknowledged)
        assert connection.execute("SELECT count(*) FROM note").fetchone() == (3,)
        with pytest.raises(psycopg.errors.UniqueViolation):
            connection.execute("INSERT INTO item (id, code) VALUES (5000, 'c500')")
        connection.execute("UPDATE item SET tags = ARRAY[999] WHERE tags @> ARRAY[200] AND id > 11")
        connection.execute("SET enable_seqscan = off")
        assert connection.execute("SELECT id FROM item WHERE tags @> ARRAY[200]").fetchall() == [(11,)]
        connection.execute("CREATE TABLE of_2026 PARTITION OF by_year FOR VALUES IN (2026)")
        connection.execute("INSERT INTO by_year VALUES (2026)")


def tablespace_of(cluster: Cluster, table: str) -> str | None:
    with connect(cluster) as connection:
        [(name,)] = connection.execute("SELECT tablespace FROM pg_tables WHERE tablename = %s", [table]).fetchall()
    return name


def test_all_groups_become_one_single_server(source: Source) -> None:
    with restored(source.backups, (), "--backup", "1") as cluster:
        check_and_go_on(cluster, source, 1)
        assert tablespace_of(cluster, "account3") is None
        with connect(cluster) as connection:
            # Rows come in the order of their ids, which had slots in the cluster.
            connection.execute("INSERT INTO keyed VALUES (0)")
            assert connection.execute("SELECT client FROM keyed").fetchall()[-1] == (0,)


def test_groups_are_merged_into_fewer(source: Source) -> None:
    with restored(source.backups, ("g1",), "--merge", "g3=g1,g2=g0") as cluster:
        check_and_go_on(cluster, source, 2)
        assert [tablespace_of(cluster, f"account{bank}") for bank in range(4)] == [None, "g1", None, "g1"]


def test_the_same_groups_become_a_new_cluster_that_takes_only_its_own_data(source: Source) -> None:
    with restored(source.backups, BANKS[1:]) as cluster:
        check_and_go_on(cluster, source, 2)
        assert (cluster.sql.data_dir / "CLUSTER").read_text() != (source.cluster.sql.data_dir / "CLUSTER").read_text()
        with connect(cluster) as connection:
            # It has come into one group, which gives its row ids now, and leaves that again.
            connection.execute("CALL helios_set_shards('drifted', 3)")
            connection.execute("INSERT INTO drifted SELECT generate_series(21, 2000)")
            assert connection.execute("SELECT count(*) FROM drifted").fetchone() == (2000,)
        member = cluster.groups["g2"]
        member.stop()
        shutil.rmtree(member.data_dir)
        restore(source.backups, member.data_dir, "--group", "g2", "--backup", "1")
        member.launch()
        assert member.await_exit() != 0
        assert "g2 comes with other data than it had" in member.log_tail()


def test_machines_take_the_groups_and_a_server_without_storage_backs_them_up(source: Source, tmp_path: Path) -> None:
    cluster = MachineCluster(Shape(machine_count=3, group_count=3, metadata_count=1, sql_count=1))
    restore(source.backups, cluster.first[0].data_dir, "--group", "g0")
    restore(source.backups, cluster.machines[0].data_dir, "--groups", "g1,g3")
    restore(source.backups, cluster.machines[1].data_dir, "--groups", "g2")
    with cluster, connect(cluster) as connection:
        check_and_go_on(cluster, source, 2)
        expected = answers(connection)
        with ledger.transfers(cluster.dsn, len(BANKS), first_number=2 * 10**9) as load, ThreadPoolExecutor() as pool:
            acknowledged = set(load.acknowledged.copy())
            move = pool.submit(connection.execute, "CALL helios_set_shards('item', 11)")
            back_up(cluster, tmp_path / "backups")
            move.result()
    with restored(tmp_path / "backups", ()) as single, connect(single) as connection:
        assert ledger.check(connection) >= acknowledged | source.acknowledged[2]
        assert answers(connection) == expected


def test_a_later_backup_copies_only_new_files(source: Source) -> None:
    parts = re.findall(r"part g\d \d+ (\d+) (\d+)", (source.backups / "manifest-2").read_text())
    assert len(parts) == len(BANKS)
    assert all(int(new) < int(whole) for whole, new in parts)


@contextlib.contextmanager
def stalled_backup(cluster: Cluster, backups: Path, names: tuple[str, ...]) -> Iterator[Future[str]]:
    """The block runs when the timestamp is chosen, and these groups have not copied a file yet.

    A group first reads the lists of its earlier parts. One of them is a pipe here.
    """
    pipes = [backups / name / "meta" / "50" for name in names]
    ends: list[int] = []

    def is_read(pipe: Path) -> bool:
        assert not backup.done(), backup.result()
        try:
            ends.append(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))
        except OSError as error:
            if error.errno != errno.ENXIO:
                raise
            return False
        return True

    for pipe in pipes:
        os.mkfifo(pipe)
    with ThreadPoolExecutor() as pool:
        backup = pool.submit(back_up, cluster, backups)
        try:
            for pipe in pipes:
                wait_until(lambda pipe=pipe: is_read(pipe), SECONDS_MAX, f"a reader of {pipe}")
            yield backup
        finally:
            for pipe in pipes:
                pipe.unlink()
            for end in ends:
                os.close(end)


def test_what_happens_behind_the_timestamp_is_not_in_the_backup(source: Source, tmp_path: Path) -> None:
    cluster, backups = source.cluster, tmp_path / "backups"
    tables = [f"{kind}{bank}" for kind in ("dropped", "emptied", "narrowed", "loaded") for bank in (0, 1)]
    contents = "SELECT count(*), sum(length(body)) FROM {}"
    with connect(cluster) as connection, connect(cluster) as loader:
        # First: rows that have reached a table file would outlast their erasure for a while.
        back_up(cluster, backups)
        for table in tables:
            tablespace = BANKS[int(table[-1])]
            connection.execute(f"CREATE TABLE {table} (id int PRIMARY KEY, body text) TABLESPACE {tablespace}")
            connection.execute(f"INSERT INTO {table} SELECT g, repeat('x', 5000) FROM generate_series(1, 5) g")
        connection.execute("CREATE SEQUENCE counter START 500; SELECT nextval('counter')")
        connection.execute("CREATE TABLE moved (LIKE cold INCLUDING ALL) WITH (storage_format = 'HCC')")
        connection.execute("INSERT INTO moved SELECT * FROM cold")
        connection.execute("VACUUM moved")
        # The large object has all writes staged: they lie in the stores, below the backup's timestamp.
        loader.execute("BEGIN")
        for table in ("loaded0", "loaded1"):
            loader.execute(f"DELETE FROM {table} WHERE id = 1; INSERT INTO {table} VALUES (10, 'y'), (11, 'y')")
        loader.execute("SELECT lo_from_bytea(4712, '')")
        loader.execute("SELECT lo_put(4712, g << 20, repeat('y', 1 << 20)::bytea) FROM generate_series(0, 32) g")
        loader.execute("SELECT lo_unlink(4712)")

        with stalled_backup(cluster, backups, ("g0", "g1")) as backup:
            loader.execute("COMMIT")
            connection.execute("ALTER TABLE narrowed0 DROP body; ALTER TABLE narrowed1 DROP body")
            connection.execute("SELECT setval('counter', 1); UPDATE moved SET v = -1 WHERE id % 10 = 0")
            connection.execute("VACUUM moved")
            with pytest.raises(psycopg.errors.ObjectInUse):
                back_up(cluster, backups)
            # A data group is told of dropped tables a little later, by a commit.
            commits = cluster.groups["g1"].metrics()[COMMITS]
            connection.execute("DROP TABLE dropped0, dropped1; TRUNCATE emptied0, emptied1")
            wait_until(lambda: cluster.groups["g1"].metrics()[COMMITS] > commits, SECONDS_MAX, "an erasure")
        assert backup.result().startswith("backup 2 ")
        for name in ("g0", "g1"):
            [cut] = [path for path in (backups / name).glob("cut-*") if path.name != "cut-1"]
            assert cut.read_bytes()[HIDDEN_COUNT_OFFSET] > 0, "nothing was staged"
        connection.execute("DROP TABLE loaded0, loaded1, moved")

    with restored(backups, ()) as single, connect(single) as connection:
        assert {table: connection.execute(contents.format(table)).fetchone() for table in tables} == dict.fromkeys(
            tables, (5, 25000)
        )
        assert connection.execute("SELECT nextval('counter') > 500").fetchone() == (True,)
        assert connection.execute("SELECT count(*) FROM moved JOIN cold USING (id, v)").fetchone() == (20000,)


def test_a_branch_that_has_not_heard_of_its_commit_is_in_the_backup(source: Source, tmp_path: Path) -> None:
    cluster = source.cluster
    decider, branch = cluster.groups["g1"], cluster.groups["g2"]
    counts = "SELECT (SELECT count(*) FROM decided), (SELECT count(*) FROM prepared)"

    def prepare_count() -> list[str]:
        return re.findall(r'_count{(?=.*"g2").*"prepare_branch".*', cluster.sql.fetch("/metrics"))

    with connect(cluster) as connection, ThreadPoolExecutor() as pool:
        connection.execute("CREATE TABLE decided (id int PRIMARY KEY) TABLESPACE g1")
        connection.execute("CREATE TABLE prepared (id int PRIMARY KEY) TABLESPACE g2")
        connection.execute("BEGIN; INSERT INTO decided SELECT generate_series(1, 9); INSERT INTO prepared VALUES (1)")
        before = prepare_count()
        decider.pause()
        try:
            commit = pool.submit(connection.execute, "COMMIT")
            wait_until(lambda: prepare_count() != before, SECONDS_MAX, "a prepared branch")
            branch.kill()
        finally:
            decider.resume()
        # On a slow machine, the commit may give up the group that was paused.
        outcomes = [(9, 1)] if commit.exception() is None else [(9, 1), (0, 0)]
    branch.start()
    for name in ("g1", "g2"):
        cluster.await_reachable(name)
    back_up(cluster, tmp_path / "backups")
    with restored(tmp_path / "backups", ()) as single, connect(single) as connection:
        assert connection.execute(counts).fetchone() in outcomes


def test_a_group_that_is_killed_leaves_no_backup(source: Source, tmp_path: Path) -> None:
    cluster, backups = source.cluster, tmp_path / "backups"
    back_up(cluster, backups)
    with stalled_backup(cluster, backups, ("g2",)) as backup:
        cluster.groups["g2"].kill()
        with pytest.raises(psycopg.errors.ConnectionFailure, match="g2"):
            backup.result()
    cluster.groups["g2"].start()
    cluster.await_reachable("g2")
    assert listed(backups) == [1]
    assert "has no backup 2" in refusal(backups, "--data-dir", tmp_path / "new", "--backup", "2")

    # The next ones succeed, and remove what is left of it with the oldest.
    back_up(cluster, backups)
    back_up(cluster, backups, keep=2)
    assert listed(backups) == [2, 3]
    assert [len(list((backups / f"g{group}" / "meta").iterdir())) for group in range(4)] == [2] * 4
    assert heliosdb("restore", backups, "--verify").stdout.endswith("All backups are whole.\n")


def test_a_backup_begins_again_while_a_former_leader_still_writes(source: Source, tmp_path: Path) -> None:
    cluster, backups = source.cluster, tmp_path / "backups"
    back_up(cluster, backups)

    def retry_count() -> int:
        return cluster.sql.log_path.read_text().count("the backup begins again")

    before = retry_count()
    with ThreadPoolExecutor() as pool, (backups / "g1.lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        backup = pool.submit(back_up, cluster, backups)
        wait_until(lambda: retry_count() > before, SECONDS_MAX, "another attempt")
    assert backup.result().startswith("backup 2 ")
    assert listed(backups) == [1, 2]


def flip_a_bit(path: Path) -> None:
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 1
    path.write_bytes(data)


@pytest.mark.parametrize("harm", ["no part", "no file", "file", "cut", "other cut", "manifest"])
def test_a_damaged_backup_is_refused(source: Source, tmp_path: Path, harm: str) -> None:
    backups = Path(shutil.copytree(source.backups, tmp_path / "backups"))
    part = backups / "g1"
    table_file = max((part / "shared_checksum").iterdir(), key=lambda path: path.stat().st_size)
    {
        "no part": lambda: shutil.rmtree(part),
        "no file": table_file.unlink,
        "file": lambda: flip_a_bit(table_file),
        "cut": lambda: flip_a_bit(part / "cut-2"),
        "other cut": lambda: shutil.copy(part / "cut-1", part / "cut-2"),
        "manifest": lambda: flip_a_bit(backups / "manifest-2"),
    }[harm]()
    expected = 'manifest-2" is damaged' if harm == "manifest" else "the part of g1"
    assert expected in refusal(backups, "--verify")
    assert expected in refusal(backups, "--data-dir", tmp_path / "new", "--group", "g1")
    assert list(tmp_path.glob("new/*")) == []


def test_wrong_orders_are_refused(source: Source, tmp_path: Path) -> None:
    def refused(*options: str) -> str:
        return refusal(source.backups, "--data-dir", tmp_path / "new", *options)

    assert "has no tables for g3" in refused("--group", "g3", "--merge", "g3=g1")
    assert "has no tables in g9" in refused("--group", "g1", "--merge", "g9=g1")
    assert "it is merged itself" in refused("--group", "g1", "--merge", "g3=g2,g2=g1")
    assert "needs --group" in refused("--merge", "g3=g1")
    assert "g0 does not lie on a machine" in refused("--groups", "g0,g1")
    assert not (tmp_path / "new").exists()
    (tmp_path / "letter").write_text("dear")
    with pytest.raises(psycopg.errors.ConfigFileError, match="is not empty"):
        back_up(source.cluster, tmp_path)


def test_a_group_that_sees_another_directory_says_so(source: Source, tmp_path: Path) -> None:
    cluster, member = source.cluster, source.cluster.groups["g3"]
    # For each server this path leads into its own working directory.
    relative = Path("/proc/self/cwd") / os.path.relpath(tmp_path / "backups")
    elsewhere = tmp_path.joinpath(*["deep"] * (len(Path.cwd().parts) + 1))
    elsewhere.mkdir(parents=True)
    member.stop()
    member.host = Host(prefix=("env", "-C", str(elsewhere)))
    member.start()
    cluster.await_reachable("g3")
    with pytest.raises(psycopg.errors.UndefinedFile, match="the server of g3 does not see directory"):
        back_up(cluster, relative)
    assert "holds no backups" in refusal(tmp_path / "backups", "--list")


def test_encrypted_data_stay_encrypted(tmp_path: Path) -> None:
    backups, keys = tmp_path / "backups", [encryption.new_key(), encryption.new_key()]
    markers = {"row": b"a secret in a row", "catalog": b"secret_column"}
    cluster = Cluster(("g1",))
    for member, key in zip(cluster.members, keys, strict=True):
        member.options = [*member.options, *encryption.write_keys(member.home / "key", key)]
    with cluster, connect(cluster) as connection:
        connection.execute("CREATE TABLE hidden (secret_column text) TABLESPACE g1")
        connection.execute("INSERT INTO hidden VALUES ('a secret in a row')")
        back_up(cluster, backups)
        back_up(cluster, backups, keep=1)
    assert "master key" in refusal(backups, "--data-dir", tmp_path / "plain")
    both = encryption.write_keys(tmp_path / "keys", *keys)
    assert listed(backups, *both) == [2]
    single = Cluster((), options=both)
    single.sql.group_options = []
    restore(backups, single.sql.data_dir, *both)
    for directory in (backups, single.sql.data_dir):
        assert encryption.found_in(encryption.contents_below(directory), markers) == set()
    with single, connect(single) as connection:
        assert connection.execute("SELECT * FROM hidden").fetchall() == [("a secret in a row",)]
