"""The servers of a cluster change their protocols one by one, under load, and change them back.

With HELIOSDB_OTHER_BINARY=PATH the cluster begins with that program, and cannot go back. Otherwise
this program poses as a release with older protocols.
"""

import itertools
import os
from pathlib import Path

import psycopg
import pytest
from harness import ledger
from harness.cluster import Cluster
from harness.group import Host, Member
from harness.paths import HELIOSDB

BANKS = ("pg_default", "g1", "g2")
OTHER_BINARY = os.environ.get("HELIOSDB_OTHER_BINARY")
EARLIER = Host(prefix=("env", "HELIOSDB_TEST_PROTOCOL=1-1", "HELIOSDB_TEST_STORAGE_PROTOCOL=2"))
# What clients get while a server is away, and try again after. None: the connection broke.
RETRIED = {None, "08006", "40001", "40003", "57P01", "57P03"}
ALL_GROUPS = """
SELECT count(*) FROM account1 JOIN account2 USING (id)
UNION ALL SELECT count(DISTINCT transfer) * 2 - count(*) FROM journal"""


def make_earlier(member: Member) -> None:
    if OTHER_BINARY:
        member.binary = Path(OTHER_BINARY)
    else:
        member.host = EARLIER


def make_current(member: Member) -> None:
    member.binary, member.host = HELIOSDB, Host()


def test_a_cluster_changes_its_release_forth_and_back(tmp_path: Path) -> None:
    cluster = Cluster(BANKS[1:])
    for member in cluster.members:
        make_earlier(member)
    # As docs/operate/sharding.md says: group 0 first. Back, it is the last.
    steps = [(member, make_current) for member in cluster.members]
    if not OTHER_BINARY:
        steps += [(member, make_earlier) for member in reversed(cluster.members)]
    with cluster:
        with psycopg.connect(cluster.dsn, autocommit=True) as connection:
            ledger.set_up(connection, BANKS)
        with ledger.transfers(cluster.dsn, len(BANKS)) as load:
            for step, (member, change) in enumerate(steps, start=1):
                member.stop()
                change(member)
                member.start()
                for name in cluster.groups:
                    cluster.await_reachable(name)
                load.await_progress()
                with psycopg.connect(cluster.dsn, autocommit=True) as connection:
                    assert connection.execute(ALL_GROUPS).fetchall() == [(ledger.ACCOUNT_COUNT,), (0,)]
                    # What version 3 has brought works once all speak it, and is refused until then.
                    # The last release speaks it.
                    backup = f"SELECT helios_backup('{tmp_path / 'backups'}')"
                    if OTHER_BINARY or step == len(cluster.members):
                        connection.execute(backup)
                    else:
                        with pytest.raises(psycopg.errors.FeatureNotSupported, match="backups"):
                            connection.execute(backup)
        with psycopg.connect(cluster.dsn, autocommit=True) as connection:
            assert ledger.check(connection) >= set(load.acknowledged)
    assert [error for error in load.errors if error.sqlstate not in RETRIED] == []
    times = sorted(load.acknowledged.values())
    pause = max(later - earlier for earlier, later in itertools.pairwise(times))
    print(f"{len(times)} transfers, none lost; the longest pause took {pause:.2f} s")
