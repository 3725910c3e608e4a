"""Machines come and go while clients move money between their groups."""

import shutil
from collections.abc import Iterator

import psycopg
import pytest
from harness.group import Member
from harness.machines import MachineCluster, Shape
from harness.target import wait_until
from harness.transfers import SETUP, Transfers

pytestmark = pytest.mark.timeout(400)

WAIT_SECONDS = 60.0


def ask(cluster: MachineCluster, query: str) -> list[tuple[object, ...]]:
    with psycopg.connect(cluster.sql.info.dsn, autocommit=True) as connection:
        cursor = connection.execute(query.encode())
        return cursor.fetchall() if cursor.description else []


def folders(machine: Member) -> list[str]:
    return sorted(path.name for path in (machine.data_dir / "groups").iterdir())


def await_more(transfers: Transfers) -> None:
    count = len(transfers.answered_at)
    wait_until(lambda: len(transfers.answered_at) > count + 50, WAIT_SECONDS, "more transfers")


@pytest.fixture
def cluster() -> Iterator[MachineCluster]:
    with MachineCluster(Shape(options=("--repair-after", "1h"))) as running:
        ask(running, SETUP)
        yield running


def test_a_machine_joins_and_another_leaves_under_load(cluster: MachineCluster) -> None:
    old = cluster.machines[0]
    assert folders(old) == ["g1", "g2", "g3", "g4"]
    refused = cluster.command("drain", old.address)
    assert (refused.returncode, "cannot do without" in refused.stderr) == (1, True)
    with Transfers([cluster.dsn]) as transfers:
        await_more(transfers)
        new = cluster.make_machine("--zone", "east")
        new.start()
        cluster.change("add", new.address)
        assert ask(cluster, "SELECT copies FROM helios_machines") == [(2,)] * 4
        assert ask(cluster, "SELECT address FROM helios_machines WHERE zone = 'east'") == [(new.address,)]
        assert "heliosdb_cluster_machines 4" in cluster.sql.fetch("/metrics").splitlines()
        assert new.metrics()["heliosdb_machine_copied_bytes_total"] > 0
        assert old.address not in cluster.change("remove", old.address)
        assert old.await_exit() == 1
        assert "has been removed" in old.log_tail()
        assert folders(old) == []
        await_more(transfers)
    assert (dict(transfers.failed), transfers.problems()) == ({}, [])
    cluster.machines.remove(old)
    cluster.await_whole()
    roles = ask(cluster, "SELECT role, state, count(*) FROM helios_copies GROUP BY 1, 2 ORDER BY 1")
    assert roles == [("follower", "current", 4), ("leader", "current", 4), ("witness", "current", 4)]
    cluster.stop()
    cluster.start()
    assert transfers.problems() == []


def test_lost_disks_and_dead_machines_are_replaced(cluster: MachineCluster) -> None:
    emptied, dead, _ = cluster.machines
    with Transfers([cluster.dsn]) as transfers:
        await_more(transfers)
        emptied.kill()
        shutil.rmtree(emptied.data_dir)
        await_more(transfers)
        emptied.start()
        cluster.await_whole()
        assert folders(emptied) == ["g1", "g2", "g3", "g4"]
        dead.kill()
        await_more(transfers)
        cluster.make_machine().start()
        cluster.change("remove", dead.address)
        await_more(transfers)
    assert transfers.problems() == []
    dead.launch()
    assert dead.await_exit() == 1
    assert "has been removed" in dead.log_tail()


def test_groups_with_one_copy_move_too() -> None:
    with MachineCluster(Shape(machine_count=1, group_count=2, copy_count=1)) as cluster:
        ask(cluster, SETUP)
        [old] = cluster.machines
        with Transfers([cluster.dsn]) as transfers:
            cluster.make_machine().start()
            assert "drained" in cluster.change("drain", old.address)
            old.stop()
            assert "heliosdb_cluster_machines_down 0" in cluster.sql.fetch("/metrics").splitlines()
            assert cluster.command("add", old.address, "--no-wait").stdout.count(" down ") == 1
            await_more(transfers)
        assert (dict(transfers.failed), transfers.problems()) == ({}, [])
        # Its tables would be lost to a server that takes the directory for an empty one.
        old.options, old.group_options = [], []
        old.launch()
        assert old.await_exit() == 1
        assert "is that of a machine" in old.log_tail()
        for arguments, code, message in [
            (["drain", "127.0.0.1:1"], 1, "has no machine"),
            (["drain", "nowhere"], 2, "host:port"),
            (["grow"], 2, "list, add, drain, remove, recover and wait"),
            (["recover", "g1"], 2, "--accept-data-loss"),
            (["recover", "one", "--accept-data-loss"], 2, "no name of a data group"),
            (["recover", "g1", "--accept-data-loss"], 1, "has a leader"),
            (["add", "127.0.0.1:1", "--timeout", "1ms"], 1, "not done after 1ms"),
        ]:
            done = cluster.command(*arguments)
            assert (done.returncode, message in done.stderr) == (code, True), done.stderr


def machine_of(cluster: MachineCluster, role: str) -> Member:
    [(address,)] = ask(cluster, f"SELECT machine FROM helios_copies WHERE role = '{role}'")
    return next(machine for machine in cluster.machines if machine.address == address)


@pytest.mark.parametrize("loses_disk", [True, False])
def test_a_group_without_a_majority_is_recovered(*, loses_disk: bool) -> None:
    with MachineCluster(Shape(group_count=1)) as cluster:
        ask(cluster, "CREATE TABLE kept TABLESPACE g1 AS SELECT generate_series(1, 100) AS id")
        ask(cluster, "CREATE TABLE late (id int) TABLESPACE g1")
        cluster.await_whole()
        follower = machine_of(cluster, "follower")
        follower.stop()
        ask(cluster, "INSERT INTO late VALUES (0)")
        # The witness too: its log would bring the follower up to date.
        lost = [machine for machine in cluster.machines if machine is not follower]
        for machine in lost:
            machine.kill()
            if loses_disk:
                shutil.rmtree(machine.data_dir)
        follower.start()
        recover = ("recover", "g1", "--accept-data-loss")
        wait_until(lambda: cluster.command(*recover).returncode == 0, WAIT_SECONDS, "the recovery")
        assert "are whole" not in cluster.command("list").stdout
        # The SQL server still has row ids that the recovered copy has not heard of.
        ask(cluster, "INSERT INTO late VALUES (1); INSERT INTO late SELECT generate_series(2, 100000)")
        for machine in lost:
            machine.start()
        whole = "SELECT count(*) FROM helios_copies WHERE state = 'current'"
        wait_until(lambda: ask(cluster, whole) == [(3,)], WAIT_SECONDS, "three members")
        assert ask(cluster, "SELECT count(*), min(id), (SELECT count(*) FROM kept) FROM late") == [(100000, 1, 100)]


def test_a_damaged_copy_is_replaced() -> None:
    with MachineCluster(Shape(group_count=1, options=("--repair-after", "5s"))) as cluster:
        ask(cluster, "CREATE TABLE kept TABLESPACE g1 AS SELECT generate_series(1, 100) AS id")
        follower = machine_of(cluster, "follower")
        follower.stop()
        max(follower.data_dir.rglob("MANIFEST-*")).unlink()
        follower.start()
        wait_until(lambda: "a copy is erased" in follower.log_tail(), WAIT_SECONDS, "the end of the copy")
        cluster.await_whole()
        machine_of(cluster, "leader").stop()
        assert ask(cluster, "SELECT count(*) FROM kept") == [(100,)]


def test_witnesses_become_copies_when_three_are_wanted() -> None:
    with MachineCluster(Shape(group_count=2)) as cluster:
        ask(cluster, SETUP)
        cluster.sql.stop()
        for options in (cluster.sql.options, cluster.sql.group_options):
            if "--copies" in options:
                options[options.index("--copies") + 1] = "3"
        cluster.sql.start()
        cluster.await_whole()
        assert ask(cluster, "SELECT copies, witnesses FROM helios_machines") == [(2, 0)] * 3
