"""Nothing is lost and nothing applied twice, while pgbench runs and servers die."""

import contextlib
import subprocess
from collections.abc import Iterator

from harness.compute import ComputeServer
from harness.group import Group
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo
from subscribing import Pair, await_true, rows, value

# pgbench's own, but small. The history has no key, so a change that came twice would show there.
TABLES = ("pgbench_accounts", "pgbench_branches", "pgbench_tellers", "pgbench_history")
SCHEMA = """
    CREATE TABLE pgbench_branches (bid int PRIMARY KEY, bbalance int);
    CREATE TABLE pgbench_tellers (tid int PRIMARY KEY, tbalance int);
    CREATE TABLE pgbench_accounts (aid int PRIMARY KEY, abalance int);
    CREATE TABLE pgbench_history (tid int, bid int, aid int, delta int, mtime timestamp)"""
FILL = """
    INSERT INTO pgbench_branches VALUES (1, 0);
    INSERT INTO pgbench_tellers SELECT i, 0 FROM generate_series(1, 10) i;
    INSERT INTO pgbench_accounts SELECT i, 0 FROM generate_series(1, 100000, 5) i"""
# Holds after each transaction of the publisher.
BALANCED = """SELECT (SELECT bbalance FROM pgbench_branches) = (SELECT sum(delta) FROM pgbench_history)
                 AND (SELECT bbalance FROM pgbench_branches) = (SELECT sum(tbalance) FROM pgbench_tellers)"""


def test_a_subscription_waits_for_room_among_the_workers(postgres_db: ConnInfo) -> None:
    def restart_with(worker_count: int) -> None:
        server.stop()
        server.set_options(["--set", f"max_logical_replication_workers={worker_count}"])
        server.start()
        pair.target = server.info

    with contextlib.closing(HeliosServer()) as server:
        pair = Pair(postgres_db, server.info)
        restart_with(0)
        pair.both("CREATE TABLE t (a int)")
        pair.subscribe("disable_on_error = true")
        pair.write("INSERT INTO t VALUES (1)")
        pair.await_state("error_sqlstate = '53400' AND error_relid IS NULL")
        restart_with(1)
        pair.await_state("error_sqlstate = '53400' AND error_relid = 't'::regclass")
        restart_with(2)
        pair.assert_same("t")


@contextlib.contextmanager
def under_load(pair: Pair) -> Iterator[None]:
    """Subscribes while pgbench runs, and compares all tables when it has ended."""
    pair.both(SCHEMA)
    pair.write(FILL, "CREATE PUBLICATION p FOR ALL TABLES")
    name = f"load_{pair.name}"
    command = [str(POSTGRES_BIN / "pgbench"), "-n", "-c2", "-R500", "-T600", "-Mprepared"]
    with subprocess.Popen(
        [*command, f"{pair.source.dsn} application_name={name}"], stdout=subprocess.DEVNULL
    ) as load:
        try:
            await_true(pair.source, "SELECT count(*) > 0 FROM pgbench_history")
            pair.subscribe()
            yield
            assert load.poll() is None
        finally:
            load.kill()
    await_true(pair.source, f"SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = '{name}'")
    pair.assert_same(*TABLES)


def await_more(pair: Pair) -> None:
    """Returns once further transactions have arrived, each as a whole."""
    pair.await_ready()
    count = value(pair.target, "SELECT count(*) FROM pgbench_history")
    await_true(pair.target, f"SELECT count(*) > {count} + 20 FROM pgbench_history")
    assert value(pair.target, BALANCED) == "t"


def test_the_subscriber_and_the_sender_are_killed(postgres_db: ConnInfo) -> None:
    with contextlib.closing(HeliosServer()) as server:
        server.start()
        pair = Pair(postgres_db, server.info)

        def crash() -> None:
            server.kill()
            server.restart()
            pair.target = server.info

        with under_load(pair):
            # The lock keeps one copy from its end, while the others finish.
            with pair.target.connect() as blocker:
                blocker.query("BEGIN; LOCK pgbench_accounts")
                await_true(pair.target, "SELECT count(*) >= 3 FROM pg_subscription_rel WHERE srsublsn IS NOT NULL")
                crash()
            for _ in range(4):
                await_more(pair)
                crash()
            await_more(pair)
            rows(
                pair.source,
                "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots "
                f"WHERE slot_name = '{pair.name}'",
            )
            await_more(pair)


def test_the_next_leader_goes_on(postgres_db: ConnInfo) -> None:
    with Group() as group:
        leader = group.await_leader()
        pair = Pair(postgres_db, leader.info)
        with under_load(pair):
            await_more(pair)
            (follower,) = group.followers()
            assert value(follower.info, "SELECT count(pid) FROM pg_stat_subscription") == "0"
            leader.kill()
            pair.target = group.await_leader().info
            await_more(pair)


def test_a_cluster_has_one_worker_that_all_servers_see(postgres_db: ConnInfo) -> None:
    with contextlib.closing(ComputeServer(2, [])) as cluster:
        cluster.start()
        pair = Pair(postgres_db, cluster.info)
        with under_load(pair):
            await_more(pair)
            await_true(pair.target, "SELECT count(pid) = 1 FROM pg_stat_subscription")
        rows(pair.target, f"DROP SUBSCRIPTION {pair.name}")
        assert rows(pair.source, f"SELECT FROM pg_replication_slots WHERE slot_name = '{pair.name}'") == []
