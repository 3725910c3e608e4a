"""What clients and operators of a cluster count on, and which servers it refuses."""

import itertools
import re
import shutil
import socketserver
import struct
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.cluster import Cluster, await_reachable
from harness.group import Group, Host, Member, StorageMember
from harness.paths import HELIOSDB
from harness.target import wait_until

# How long a statement may wait for a group that has stopped to answer.
SILENCE_SECONDS_MAX = 10.0
# Of a data group with copies, until another member leads.
FAILOVER_SECONDS_MAX = 30.0

SETUP = """
CREATE TABLE here (id int PRIMARY KEY, v int);
CREATE TABLE account (id int PRIMARY KEY, balance int) TABLESPACE g1;
CREATE TABLE purchase (id int PRIMARY KEY, amount int) TABLESPACE g2;
INSERT INTO here SELECT g, g FROM generate_series(1, 100) g;
INSERT INTO account SELECT g, 1000 FROM generate_series(1, 100) g;
INSERT INTO purchase SELECT g, 0 FROM generate_series(1, 100) g;
"""
TOTAL = "SELECT (SELECT sum(balance) FROM account) + (SELECT sum(amount) FROM purchase)"


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    """Whole at the start of each test: whoever strikes a server heals it."""
    with Cluster() as cluster:
        with psycopg.connect(cluster.dsn, autocommit=True) as connection:
            connection.execute(SETUP)
        yield cluster


@pytest.fixture
def client(cluster: Cluster) -> Iterator[psycopg.Connection]:
    connection = psycopg.connect(cluster.dsn, autocommit=True)
    yield connection
    connection.close()


def buy(connection: psycopg.Connection, number: int) -> None:
    """Moves money from a table of one group to one of the other."""
    with connection.transaction():
        connection.execute(f"UPDATE account SET balance = balance - 5 WHERE id = {number}")
        connection.execute(f"UPDATE purchase SET amount = amount + 5 WHERE id = {number}")


def test_statements_join_tables_of_all_groups(client: psycopg.Connection) -> None:
    joined = "SELECT count(*), sum(v + balance) FROM here JOIN account USING (id) JOIN purchase USING (id)"
    [(count, _)] = client.execute(joined).fetchall()
    assert count == 100


def test_transactions_take_effect_in_all_groups_or_in_none(client: psycopg.Connection) -> None:
    buy(client, 1)
    client.execute("BEGIN")
    client.execute("UPDATE account SET balance = 0")
    client.execute("UPDATE purchase SET amount = 0")
    client.execute("ROLLBACK")
    assert client.execute(TOTAL).fetchone() == (100_000,)
    assert client.execute("SELECT amount FROM purchase WHERE id = 1").fetchone() == (5,)


def test_health_names_the_group(cluster: Cluster) -> None:
    health = cluster.groups["g2"].health()
    assert health["group"] == "g2"
    assert health["status"] != "not ready"


def test_a_killed_group_comes_back_with_its_tables(cluster: Cluster, client: psycopg.Connection) -> None:
    """Others go on meanwhile, also on a connection that has met the error."""
    buy(client, 2)
    cluster.groups["g2"].kill()
    with pytest.raises(psycopg.OperationalError, match="data group g2") as caught:
        client.execute("SELECT sum(amount) FROM purchase")
    assert caught.value.sqlstate in ("08006", "57P03")
    assert client.execute("SELECT count(*) FROM account").fetchone() == (100,)
    client.execute("UPDATE here SET v = v")
    cluster.groups["g2"].start()
    cluster.await_reachable("g2")
    assert client.execute(TOTAL).fetchone() == (100_000,)


def test_searches_find_the_same_in_a_group_that_was_killed(cluster: Cluster, client: psycopg.Connection) -> None:
    """Vector indexes come back from their entries, and with them what a transaction left half way."""
    client.execute("CREATE EXTENSION IF NOT EXISTS vector")
    client.execute("CREATE TABLE place (id int PRIMARY KEY, tags text[], at vector(2)) TABLESPACE g2")
    client.execute(
        "INSERT INTO place SELECT g, ARRAY['t' || g % 10], ARRAY[g, 0]::vector FROM generate_series(1, 2000) g"
    )
    client.execute("CREATE INDEX ON place USING gin (tags)")
    client.execute("CREATE INDEX CONCURRENTLY ON place USING hnsw (at vector_l2_ops)")
    with client.transaction():
        client.execute("UPDATE place SET tags = '{moved}', at = '[-5, 0]' WHERE id = 7")
        client.execute("UPDATE account SET balance = balance WHERE id = 7")
    cluster.groups["g2"].kill()
    cluster.groups["g2"].start()
    cluster.await_reachable("g2")
    nearest = "SELECT id FROM place ORDER BY at <-> '[-4, 0]' LIMIT 3"
    assert client.execute(nearest).fetchall() == [(7,), (1,), (2,)]
    client.execute("SET enable_seqscan = off")
    assert client.execute("SELECT id FROM place WHERE tags @> '{moved}'").fetchall() == [(7,)]
    assert client.execute("SELECT count(*) FROM place WHERE tags @> '{t7}'").fetchone() == (199,)
    client.execute("DROP TABLE place")


def test_sharded_tables_need_only_the_groups_of_their_rows(cluster: Cluster, client: psycopg.Connection) -> None:
    client.execute(
        "CREATE TABLE visit (guest int, id int, PRIMARY KEY (guest, id)) WITH (shards = 8, shard_key = 'guest')"
    )
    client.execute("INSERT INTO visit SELECT g % 50, g FROM generate_series(1, 1000) g")
    cluster.groups["g2"].kill()
    with pytest.raises(psycopg.OperationalError, match="data group g2"):
        client.execute("SELECT count(*) FROM visit")
    counts, refusals = [], []
    for guest in range(50):
        try:
            counts += client.execute(f"SELECT count(*) FROM visit WHERE guest = {guest}").fetchall()
        except psycopg.OperationalError as error:
            refusals.append(str(error))
    assert counts and refusals
    assert set(counts) == {(20,)}
    assert all("data group g2" in refusal for refusal in refusals)

    cluster.groups["g2"].start()
    cluster.await_reachable("g2")
    assert client.execute("SELECT count(*), sum(id) FROM visit").fetchone() == (1000, 500_500)
    client.execute("DROP TABLE visit")


def test_a_group_that_hangs_is_given_up(cluster: Cluster, client: psycopg.Connection) -> None:
    cluster.groups["g2"].pause()
    started = time.monotonic()
    try:
        with pytest.raises(psycopg.OperationalError, match="data group g2"):
            client.execute("SELECT sum(amount) FROM purchase")
        assert time.monotonic() - started < SILENCE_SECONDS_MAX
        assert client.execute("SELECT count(*) FROM account").fetchone() == (100,)
    finally:
        cluster.groups["g2"].resume()
    cluster.await_reachable("g2")
    assert client.execute(TOTAL).fetchone() == (100_000,)


def test_locks_of_a_lost_server_for_sql_are_released(cluster: Cluster) -> None:
    with psycopg.connect(cluster.dsn) as connection:
        connection.execute("UPDATE account SET balance = 0 WHERE id = 3")
        connection.execute("UPDATE purchase SET amount = 0 WHERE id = 3")
        cluster.sql.kill()
        with pytest.raises(psycopg.OperationalError):
            connection.execute("SELECT 1")
    cluster.sql.start()
    with psycopg.connect(cluster.dsn, autocommit=True) as connection:
        connection.execute("SET lock_timeout = '20s'")
        buy(connection, 3)
        assert connection.execute(TOTAL).fetchone() == (100_000,)


def test_all_servers_start_again(cluster: Cluster) -> None:
    cluster.stop()
    cluster.start()
    with psycopg.connect(cluster.dsn, autocommit=True) as connection:
        assert connection.execute(TOTAL).fetchone() == (100_000,)


def refusal(member: Member) -> str:
    """What a server says that is started and must refuse."""
    member.launch()
    assert member.await_exit() == 1
    return member.log_tail(8)


def test_second_group_of_a_name(cluster: Cluster) -> None:
    second = StorageMember("second", cluster.home / "second", Host(), [], "")
    second.group_options = cluster.storage_options("g2")
    assert "the cluster has another data group g2" in refusal(second)


def test_group_that_nobody_expects(cluster: Cluster) -> None:
    unknown = StorageMember("unknown", cluster.home / "unknown", Host(), [], "")
    unknown.group_options = cluster.storage_options("g7")
    text = refusal(unknown)
    assert "the cluster has no data group g7" in text
    assert f"--data-group g7={unknown.address}" in text


def test_group_without_its_data(cluster: Cluster, client: psycopg.Connection) -> None:
    """Its tables would look empty."""
    group = cluster.groups["g2"]
    kept = group.home / "kept"
    group.stop()
    group.data_dir.rename(kept)
    assert "g2 comes with other data than it had" in refusal(group)
    shutil.rmtree(group.data_dir)
    kept.rename(group.data_dir)
    group.start()
    cluster.await_reachable("g2")
    assert client.execute(TOTAL).fetchone() == (100_000,)


def test_group_of_another_cluster(cluster: Cluster) -> None:
    group = cluster.groups["g2"]
    with Cluster(("g2",)) as other:
        other.groups["g2"].stop()
        group.stop()
        stranger = StorageMember("stranger", cluster.home / "stranger", Host(), [], "")
        shutil.copytree(other.groups["g2"].data_dir, stranger.data_dir)
        stranger.hidb_port = group.hidb_port
        stranger.group_options = group.group_options
        assert "the data of g2 belong to another cluster" in refusal(stranger)
        group.start()
        other.groups["g2"].start()
    cluster.await_reachable("g2")


@pytest.mark.parametrize(
    ("version", "sentence"),
    [
        (0, "the other side speaks the versions 0 to 0 of the protocol between servers"),
        (1, "knows no data groups: its version is too old"),
    ],
)
def test_group_0_of_an_older_release(tmp_path: Path, version: int, sentence: str) -> None:
    class OlderServer(socketserver.StreamRequestHandler):
        """Greets, and ends the connection at the first frame, whose kind it does not know."""

        def handle(self) -> None:
            preface = struct.pack("<8sHH", b"HeliosDB", version, 0)
            self.wfile.write(preface)
            self.rfile.read(len(preface))
            self.rfile.read(1)

    with socketserver.TCPServer(("127.0.0.1", 0), OlderServer) as older:
        threading.Thread(target=older.serve_forever).start()
        try:
            group = StorageMember("g2", tmp_path / "g2", Host(), [], "")
            address = f"127.0.0.1:{older.server_address[1]}"
            group.group_options = ["--roles", "storage", "--group", "g2", "--cluster", address]
            assert sentence in refusal(group)
        finally:
            older.shutdown()


def test_data_of_a_group_are_no_database(cluster: Cluster) -> None:
    group = cluster.groups["g2"]
    group.stop()
    wrong = Member("wrong", cluster.home / "wrong", Host(), ["--auth", "trust"], "")
    shutil.copytree(group.data_dir, wrong.data_dir)
    assert "belongs to data group g2, and not to the metadata group" in refusal(wrong)
    group.start()
    cluster.await_reachable("g2")


STORAGE = ["--roles", "storage", "--group", "g2", "--cluster", "127.0.0.1:7001"]


@pytest.mark.parametrize(
    ("options", "sentence"),
    [
        (["--roles", "storage"], "the role storage needs --cluster"),
        (["--group", "g2"], "--group and --cluster are for servers with --roles storage"),
        (["--lost-data", "x"], "--lost-data is for servers with --roles storage"),
        ([*STORAGE, "--pg-port", "7002"], "a server with the role storage serves no SQL"),
        ([*STORAGE, "--auth", "trust"], "says nothing to a server with the role storage"),
        (["--data-group", "two=127.0.0.1:7001"], '"two" is not the name of a data group'),
        (["--data-group", "g2=127.0.0.1"], "is not an address of the form host:port"),
        (["--data-group", "g2=127.0.0.1:7001", "--data-group", "g2=127.0.0.1:7002"], "g2 is there twice"),
    ],
)
def test_options_that_make_no_cluster(cluster: Cluster, options: list[str], sentence: str) -> None:
    data_dir = cluster.home / "none"
    done = subprocess.run(
        [str(HELIOSDB), "start", "--data-dir", str(data_dir), "--http-port", "0", *options],
        check=False,
        capture_output=True,
        text=True,
        timeout=20,
    )
    assert done.returncode == 2
    assert sentence in done.stderr
    assert not data_dir.exists()


def test_a_group_with_copies_survives_its_leader() -> None:
    """Acknowledged commits are there, and nobody restarts the server for SQL."""
    cluster = Cluster(())
    group = Group(memory_limit="256MB", storage_options=cluster.storage_options("g1"))
    copies = ",".join(member.address for member in group.copies)
    cluster.sql.group_options += ["--data-group", f"g1={copies}"]
    try:
        cluster.start()
        with group:
            cluster.await_reachable("g1")
            with psycopg.connect(cluster.dsn, autocommit=True) as connection:
                connection.execute("CREATE TABLE t (a int PRIMARY KEY) TABLESPACE g1")
                connection.execute("INSERT INTO t SELECT generate_series(1, 100)")
                leader = group.await_leader()
                leader.kill()
                written = insert_again(connection)
                assert connection.execute("SELECT count(*) FROM t WHERE a <= 100").fetchone() == (100,)
                assert connection.execute(f"SELECT a FROM t WHERE a = {written}").fetchone() == (written,)
            leader.start()
            group.await_whole()
    finally:
        cluster.close()


def test_the_next_leader_of_group_0_takes_the_data_groups(tmp_path: Path) -> None:
    """Its predecessor had a transaction open there, whose locks hold up nobody."""
    data = StorageMember("g1", tmp_path / "g1", Host(), ["--memory-limit", "256MB"], "")
    first = Group(memory_limit="256MB", options=["--data-group", f"g1={data.address}"])
    servers = ",".join(copy.address for copy in first.copies)
    data.group_options = ["--roles", "storage", "--group", "g1", "--cluster", servers]
    with first:
        data.start()
        try:
            await_reachable(first.await_leader(), "g1")
            with psycopg.connect(first.dsn(), autocommit=True) as connection:
                connection.execute("CREATE TABLE t (a int PRIMARY KEY) TABLESPACE g1")
                connection.execute("INSERT INTO t SELECT generate_series(1, 100)")
                connection.execute("BEGIN")
                connection.execute("UPDATE t SET a = -1 WHERE a = 1")
                leader = first.await_leader()
                leader.kill()
                with pytest.raises(psycopg.OperationalError):
                    connection.execute("SELECT 1")
            first.await_leader()
            with psycopg.connect(first.dsn(), autocommit=True) as connection:
                connection.execute("SET lock_timeout = '20s'")
                connection.execute("UPDATE t SET a = 0 WHERE a = 1")
                assert connection.execute("SELECT count(*), min(a) FROM t").fetchone() == (100, 0)
            leader.start()
            first.await_whole()
        finally:
            data.stop()


def test_the_next_leader_of_group_0_knows_the_data_of_a_group(tmp_path: Path) -> None:
    """Otherwise tables would look empty after a failover and the loss of a disk."""
    data = StorageMember("g1", tmp_path / "g1", Host(), ["--memory-limit", "256MB"], "")
    first = Group(memory_limit="256MB", options=["--data-group", f"g1={data.address}"])
    servers = ",".join(copy.address for copy in first.copies)
    data.group_options = ["--roles", "storage", "--group", "g1", "--cluster", servers]
    with first:
        data.start()
        try:
            leader = first.await_leader()
            await_reachable(leader, "g1")
            leader.kill()
            await_reachable(first.await_leader(), "g1")
            data.stop()
            shutil.rmtree(data.data_dir)
            text = refusal(data)
            assert "g1 comes with other data than it had" in text
            lost = re.search(r"--lost-data (\w+)", text)
            assert lost is not None
            data.group_options += ["--lost-data", lost[1]]
            data.start()
            await_reachable(first.await_leader(), "g1")
            leader.start()
            first.await_whole()
        finally:
            data.stop()


def insert_again(connection: psycopg.Connection) -> int:
    """Inserts rows until one is acknowledged; returns it."""
    numbers = itertools.count(1000)
    acknowledged: list[int] = []

    def insert() -> bool:
        number = next(numbers)
        try:
            connection.execute(f"INSERT INTO t VALUES ({number})")
        except psycopg.OperationalError:
            return False
        acknowledged.append(number)
        return True

    wait_until(insert, FAILOVER_SECONDS_MAX, "a new leader of the data group")
    return acknowledged[0]
