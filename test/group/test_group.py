"""What clients and operators of a group count on, and how servers refuse what cannot be a group."""

import contextlib
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import asyncpg
import psycopg
import pytest
from harness.group import Group, Member
from harness.helios import HeliosServer
from harness.paths import HELIOSDB
from harness.target import wait_until


@pytest.fixture(scope="module")
def group() -> Iterator[Group]:
    """Whole at the start of each test: whoever strikes a member heals it."""
    with Group() as group:
        yield group


@pytest.fixture
def leading(group: Group) -> Iterator[psycopg.Connection]:
    connection = psycopg.connect(group.dsn(), autocommit=True)
    yield connection
    connection.close()


def role_of(group: Group, port: int) -> str:
    return next(m for m in group.members if m.info.port == port).health()["role"]


def test_members_agree_who_leads(group: Group) -> None:
    healths = [member.health() for member in group.members]
    assert sorted(health["role"] for health in healths) == ["follower", "leader", "witness"]
    assert {health["leader"] for health in healths} == {group.await_leader().address}
    assert group.members[2].health()["role"] == "witness"


def test_follower_reads_but_does_not_write(group: Group, leading: psycopg.Connection) -> None:
    leading.execute("CREATE TABLE seen AS SELECT generate_series(1, 100) AS a")
    group.await_applied()
    [follower] = group.followers()
    with psycopg.connect(follower.info.dsn, autocommit=True) as connection:
        assert connection.execute("SELECT pg_is_in_recovery()").fetchone() == (True,)
        while not connection.execute("SELECT to_regclass('seen')").fetchone()[0]:
            pass  # Readers see what is applied a moment later; the test's timeout ends this.
        assert connection.execute("SELECT sum(a) FROM seen").fetchone() == (5050,)
        for sql in (
            "INSERT INTO seen VALUES (1)",
            "UPDATE seen SET a = 1",
            "DELETE FROM seen",
            "CREATE TABLE other (a int)",
            "DROP TABLE seen",
            "LISTEN something",
            "NOTIFY something",
        ):
            with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
                connection.execute(sql)
        with pytest.raises(psycopg.errors.FeatureNotSupported, match="hot standby"):
            connection.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
        connection.execute("ROLLBACK")
        connection.execute("SET default_transaction_isolation = 'serializable'")
        with pytest.raises(psycopg.errors.FeatureNotSupported, match="hot standby"):
            connection.execute("SELECT count(*) FROM seen")


def test_follower_shows_databases_as_they_come_and_go(
    group: Group, leading: psycopg.Connection
) -> None:
    leading.execute("CREATE DATABASE passing")
    with psycopg.connect(group.dsn(dbname="passing"), autocommit=True) as other:
        other.execute("CREATE TABLE here AS SELECT 7 AS a")
    group.await_applied()
    [follower] = group.followers()
    there = follower.info.with_database("passing")
    with psycopg.connect(there.dsn, autocommit=True) as connection:
        while not connection.execute("SELECT to_regclass('here')").fetchone()[0]:
            pass  # As above.
        assert connection.execute("SELECT a FROM here").fetchone() == (7,)
        leading.execute("DROP DATABASE passing")
        with pytest.raises(psycopg.OperationalError):  # noqa: PT012
            while True:
                connection.execute("SELECT 1")  # Until the follower has heard of it.


def test_new_indexes_hide_nothing_from_old_snapshots(group: Group, leading: psycopg.Connection) -> None:
    """A follower's transaction goes on without an index that has no entries for its snapshot."""
    leading.execute("CREATE TABLE searched AS SELECT generate_series(1, 5000) AS a")
    group.await_applied()
    [follower] = group.followers()
    with psycopg.connect(follower.info.dsn, autocommit=True) as connection:
        while not connection.execute("SELECT to_regclass('searched')").fetchone()[0]:
            pass  # As above.
        connection.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        assert connection.execute("SELECT a FROM searched WHERE a = 7").fetchall() == [(7,)]
        leading.execute("CREATE INDEX searched_a ON searched (a)")
        await_shown(follower, "to_regclass('searched_a') IS NOT NULL")
        assert connection.execute("SELECT a FROM searched WHERE a = 7").fetchall() == [(7,)]
        connection.execute("COMMIT")
        assert connection.execute("SELECT a FROM searched WHERE a = 7").fetchall() == [(7,)]


def await_shown(follower: Member, condition: str) -> None:
    """Until a new transaction at the follower finds the condition true."""
    with psycopg.connect(follower.info.dsn, autocommit=True) as connection:
        while connection.execute(f"SELECT {condition}").fetchone() != (True,):
            pass  # The test's timeout ends this.


def test_old_snapshots_see_tables_that_the_leader_empties(
    group: Group, leading: psycopg.Connection
) -> None:
    """The leader's DDL waits for no reader of the follower, so readers keep the catalog as it was."""
    for name in ("emptied", "dropped", "rewritten"):
        leading.execute(f"CREATE TABLE {name} AS SELECT generate_series(1, 1000) AS a")
    group.await_applied()
    [follower] = group.followers()
    await_shown(follower, "to_regclass('rewritten') IS NOT NULL")
    totals = "SELECT (SELECT sum(a) FROM emptied), (SELECT sum(a) FROM dropped)"
    with (
        psycopg.connect(follower.info.dsn, autocommit=True) as reader,
        psycopg.connect(follower.info.dsn, autocommit=True) as importer,
    ):
        reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        reader.execute("SAVEPOINT before")
        [name] = reader.execute("SELECT pg_export_snapshot()").fetchone()
        leading.execute("TRUNCATE emptied")
        leading.execute("INSERT INTO emptied VALUES (7)")
        leading.execute("ALTER TABLE rewritten ALTER a TYPE text")
        leading.execute("DROP TABLE dropped")
        await_shown(follower, "to_regclass('dropped') IS NULL")
        importer.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        importer.execute(f"SET TRANSACTION SNAPSHOT '{name}'")
        for connection in (reader, importer):
            assert connection.execute(totals).fetchone() == (500500, 500500)
            assert connection.execute("SELECT sum(a) FROM rewritten").fetchone() == (500500,)
        reader.execute("ROLLBACK TO before")
        assert reader.execute(totals).fetchone() == (500500, 500500)
        for connection in (reader, importer):
            connection.execute("COMMIT")
            assert connection.execute("SELECT a FROM emptied").fetchall() == [(7,)]
            with pytest.raises(psycopg.errors.UndefinedTable):
                connection.execute("SELECT FROM dropped")


def test_witness_lets_nobody_in(group: Group) -> None:
    with pytest.raises(psycopg.OperationalError, match="this member is a witness and holds no rows"):
        psycopg.connect(group.members[2].info.dsn)


@pytest.mark.parametrize(
    ("wanted", "role"),
    [
        ("read-write", "leader"),
        ("primary", "leader"),
        ("read-only", "follower"),
        ("standby", "follower"),
        ("prefer-standby", "follower"),
    ],
)
async def test_drivers_find_the_member_they_want(group: Group, wanted: str, role: str) -> None:
    with psycopg.connect(group.dsn(target_session_attrs=wanted)) as connection:
        assert role_of(group, connection.info.port) == role
    infos = [member.info for member in group.members]
    connection = await asyncpg.connect(
        host=[info.host for info in infos],
        port=[info.port for info in infos],
        user=infos[0].user,
        database=infos[0].database,
        target_session_attrs=wanted,
    )
    try:
        assert await connection.fetchval("SELECT pg_is_in_recovery()") == (role == "follower")
    finally:
        await connection.close()


def test_leader_lists_its_followers(group: Group, leading: psycopg.Connection) -> None:
    rows = leading.execute("SELECT application_name, state, sync_state FROM pg_stat_replication")
    [follower] = group.followers()
    assert sorted(rows.fetchall()) == sorted(
        [(follower.address, "streaming", "sync"), (group.members[2].address, "streaming", "quorum")]
    )


def begin_insert(connection: psycopg.Connection, a: int) -> int:
    """Leaves a transaction open that has inserted `a`; returns its id."""
    connection.execute("BEGIN")
    connection.execute(f"INSERT INTO doubt VALUES ({a})")
    return connection.execute("SELECT txid_current()").fetchone()[0]


def test_txid_status_outlives_the_leader(group: Group, leading: psycopg.Connection) -> None:
    leading.execute("CREATE TABLE doubt (a int)")
    committed = begin_insert(leading, 1)
    leading.execute("COMMIT")
    interrupted = begin_insert(leading, 2)
    leader = group.await_leader()
    leader.kill()
    group.await_leader()
    with psycopg.connect(group.dsn(), autocommit=True) as connection:
        statuses = connection.execute(f"SELECT txid_status({committed}), txid_status({interrupted})")
        assert statuses.fetchone() == ("committed", "aborted")
        assert connection.execute("SELECT a FROM doubt").fetchall() == [(1,)]
    leader.start()
    group.await_whole()


def test_loads_reach_the_follower_whole_or_not_at_all(group: Group, leading: psycopg.Connection) -> None:
    """Each load is long enough to pass by the write set, and takes several records of the log."""
    load = "INSERT INTO loaded SELECT n, n % 1000, md5(n::text) FROM generate_series({}, {}) n"
    leading.execute("CREATE TABLE loaded (id int PRIMARY KEY, k int, t text)")
    with pytest.raises(psycopg.errors.DivisionByZero):
        leading.execute(load.format(1, 200_000) + " WHERE 1 / (150000 - n) >= 0")
    leading.execute(load.format(1, 100_000))
    leading.execute("CREATE INDEX ON loaded (k)")
    leading.execute("BEGIN")
    leading.execute(load.format(100_001, 200_000))
    leader = group.await_leader()
    leader.kill()
    group.await_leader()
    with psycopg.connect(group.dsn(), autocommit=True) as connection:
        assert connection.execute("SELECT count(*), max(id) FROM loaded").fetchone() == (100_000, 100_000)
        connection.execute(load.format(100_001, 160_000))
        assert connection.execute("SELECT count(*) FROM loaded WHERE k = 7").fetchone() == (160,)
    leader.start()
    group.await_whole()
    with psycopg.connect(leader.info.dsn, autocommit=True) as connection:
        wait_until(
            lambda: connection.execute("SELECT count(*), max(id) FROM loaded").fetchone() == (160_000, 160_000),
            60,
            "the loads at the follower",
        )


def refusal(member: Member) -> str:
    """What a server says that is started and must refuse."""
    member.launch()
    assert member.await_exit() == 1
    return member.log_tail(5)


@contextlib.contextmanager
def stopped(member: Member) -> Iterator[None]:
    """The rest of the group goes on while `member` is down and its directory is another one."""
    kept = member.home / "kept"
    member.stop()
    member.data_dir.rename(kept)
    try:
        yield
    finally:
        shutil.rmtree(member.data_dir, ignore_errors=True)
        kept.rename(member.data_dir)
        member.start()


def test_empty_directory_in_place_of_a_members(group: Group) -> None:
    [follower] = group.followers()
    with stopped(follower):
        text = refusal(follower)
        assert f"the group is there already, and {follower.address} has an empty data directory" in text
    group.await_whole()


def test_directory_of_another_group(group: Group) -> None:
    [follower] = group.followers()
    with Group() as other:
        other.stop()
        with stopped(follower):
            shutil.copytree(other.members[0].data_dir, follower.data_dir)
            text = refusal(follower)
            assert f'data directory "{follower.data_dir}" belongs to another group' in text
        other.start()
    group.await_whole()


def test_address_that_another_server_has(group: Group) -> None:
    """A second server with a member's options and a directory of its own."""
    member = group.followers()[0]
    second = Member("second", member.home / "second", member.host, member.options, "")
    second.hidb_port = member.hidb_port
    second.group_options = member.group_options
    text = refusal(second)
    assert f"could not listen on {member.address}: Address already in use" in text
    assert "Another server may run with this address" in text


LOCAL = "127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003"
REMOTE = LOCAL.replace("127.0.0.", "192.0.2.")


def start_in_vain(data_dir: Path, options: list[str]) -> subprocess.CompletedProcess[str]:
    """Starts a server that must refuse before it opens or calls any address."""
    return subprocess.run(
        [str(HELIOSDB), "start", "--data-dir", str(data_dir), "--pg-port", "0", "--http-port", "0", *options],
        check=False,
        capture_output=True,
        text=True,
        timeout=20,
    )


@pytest.mark.parametrize(
    ("options", "sentence"),
    [
        (["--group-members", "127.0.0.1:7001,127.0.0.1:7002"], "needs three different addresses"),
        (["--group-members", LOCAL.replace("7002", "7001")], "needs three different addresses"),
        (["--group-members", LOCAL.replace(":7002", "")], '"127.0.0.1" is not an address of the form'),
        (["--group-members", LOCAL.replace("7002", "70002")], "is not an address of the form host:port"),
        (["--group-members", LOCAL, "--witness", "127.0.0.1:7009"], "is not among --group-members"),
        (["--group-members", ""], "--group-members: no address"),
        (["--witness", "127.0.0.1:7001"], "--witness and --group-self say nothing without"),
        (["--group-members", REMOTE], "a group over a network needs --group-secret-file"),
    ],
)
def test_options_that_make_no_group(tmp_path: Path, options: list[str], sentence: str) -> None:
    done = start_in_vain(tmp_path / "data", options)
    assert done.returncode == 2
    assert sentence in done.stderr
    assert not (tmp_path / "data").exists()


@pytest.mark.parametrize(
    ("secret", "mode", "sentence"),
    [
        ("", 0o600, "has fewer than 16 characters"),
        ("0123456789abcdef\n", 0o644, "has group or world access"),
    ],
)
def test_secrets_that_keep_nobody_out(tmp_path: Path, secret: str, mode: int, sentence: str) -> None:
    path = tmp_path / "secret"
    path.write_text(secret)
    path.chmod(mode)
    options = ["--group-members", REMOTE, "--group-self", REMOTE.split(",")[0]]
    done = start_in_vain(tmp_path / "data", [*options, "--group-secret-file", str(path)])
    assert done.returncode != 0
    assert sentence in done.stderr


def test_group_begins_with_the_data_of_one() -> None:
    """A server that ran alone becomes the first copy; the witness must not have any."""
    group = Group()
    first, second, witness = group.members
    try:
        alone = HeliosServer(data_dir=first.data_dir)
        alone.start()
        with psycopg.connect(alone.info.dsn, autocommit=True) as connection:
            connection.execute("CREATE TABLE old AS SELECT generate_series(1, 100000) AS a")
            connection.execute("DELETE FROM old WHERE a = 1")
        alone.close()
        shutil.copytree(first.data_dir, witness.data_dir)
        assert f'the witness {witness.address} has data in "{witness.data_dir}"' in refusal(witness)
        shutil.rmtree(witness.data_dir)
        group.start()
        group.await_whole()
        for member in (first, second):
            with psycopg.connect(member.info.dsn) as connection:
                assert connection.execute("SELECT sum(a) FROM old").fetchone() == (5000049999,)
        # A second copy would take back what the follower has told the leader to have.
        assert second.log_path.read_text().count("the data are copied") == 1
    finally:
        group.close()


def test_new_parameters_outlive_a_change_of_roles(tmp_path: Path) -> None:
    """A reload reaches the engine that runs now, and the one that a member opens when it leads."""
    config = tmp_path / "heliosdb.toml"

    def configure(work_mem: str) -> None:
        config.write_text(f'[settings]\nwork_mem = "{work_mem}"\n')

    def shows(member: Member, work_mem: str) -> bool:
        with psycopg.connect(member.info.dsn) as connection:
            return connection.execute("SHOW work_mem").fetchone() == (work_mem,)

    configure("5MB")
    with Group(options=["--config", str(config)]) as group:
        assert all(shows(member, "5MB") for member in group.copies)
        configure("6MB")
        for member in group.members:
            os.kill(member.pid, signal.SIGHUP)
        for member in group.copies:
            wait_until(lambda member=member: shows(member, "6MB"), 20, "the new value")
        group.await_leader().kill()
        assert shows(group.await_leader(), "6MB")


def test_members_that_disagree() -> None:
    """Whoever learns of it first gives up, and says how the two differ."""
    group = Group()
    group.members[2].group_options = [*group.group_options()[:3], group.members[1].address]
    for member in group.members:
        member.launch()
    wait_until(lambda: not all(member.is_alive() for member in group.members), 20, "a refusal")
    ended = [member for member in group.members if not member.is_alive()]
    try:
        for member in ended:
            assert member.await_exit() == 1
            assert "was started for another group than" in member.log_tail(5)
            assert "Give all of them the same --group-members and --witness." in member.log_tail(5)
    finally:
        for member in group.members:
            with contextlib.suppress(RuntimeError):  # Others may have given up meanwhile.
                member.kill()
        group.close()


# The last ones, since the group has other members from now on.
def test_follower_comes_back_without_its_directory(group: Group, leading: psycopg.Connection) -> None:
    """Under its own address; what it had promised is forgotten, so it counts as a new member."""
    leading.execute("CREATE TABLE kept AS SELECT generate_series(1, 1000) AS a")
    [lost] = group.followers()
    lost.kill()
    shutil.rmtree(lost.data_dir)
    lost.group_options = ["--group-self", lost.address, "--group-join", group.await_leader().address]
    lost.start()
    group.await_whole()
    lost.group_options = []
    group.await_leader().kill()
    assert group.await_leader() is lost
    with psycopg.connect(lost.info.dsn) as connection:
        assert connection.execute("SELECT sum(a) FROM kept").fetchone() == (500500,)
    for member in group.members:
        if not member.is_alive():
            member.start()
    group.await_whole()


def test_new_witness_votes(group: Group) -> None:
    [lost] = [member for member in group.members if member.health()["role"] == "witness"]
    lost.kill()
    witness = group.replace(lost)
    assert witness.health()["role"] == "witness"
    assert f"{lost.address} has left its group" in refusal(lost)
    before = group.await_leader()
    before.kill()
    after = group.await_leader()
    assert after is not before
    with psycopg.connect(after.info.dsn, autocommit=True) as connection:
        connection.execute("CREATE TABLE voted (a int)")
    before.start()
    group.await_whole()


def test_new_server_takes_the_place_of_a_lost_one(group: Group, leading: psycopg.Connection) -> None:
    leading.execute("CREATE TABLE copied AS SELECT generate_series(1, 1000) AS a")
    [lost] = group.followers()
    lost.kill()
    new = group.replace(lost)
    with psycopg.connect(new.info.dsn) as connection:
        assert connection.execute("SELECT sum(a) FROM copied").fetchone() == (500500,)
    assert f"{lost.address} has left its group" in refusal(lost)
    new.stop()
    new.start()
    group.await_whole()


@pytest.mark.parametrize("role", ["follower", "witness"])
def test_member_that_is_replaced_while_it_runs(group: Group, role: str) -> None:
    """It must not go on answering with the data of that moment."""
    [replaced] = [member for member in group.members if member.health()["role"] == role]
    group.replace(replaced)
    assert replaced.await_exit() == 1
    assert f"{replaced.address} has left its group" in replaced.log_tail(5)
    assert f"{replaced.address} has left its group" in refusal(replaced)
