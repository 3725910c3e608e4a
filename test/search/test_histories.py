"""Random writes, rollbacks, crashes and failovers. SEARCH_SEED replays a history."""

import os
import random

import psycopg
import pytest
from harness.group import Group
from harness.helios import HeliosServer
from harness.target import wait_until
from search import corpus

ID_COUNT = 6000


@pytest.fixture
def rng() -> random.Random:
    seed = int(os.environ.get("SEARCH_SEED", random.SystemRandom().getrandbits(32)))
    print(f"SEARCH_SEED={seed}")
    return random.Random(seed)


def change(session: psycopg.Connection, rng: random.Random) -> None:
    ids = rng.sample(range(ID_COUNT), rng.choice((1, 30, 1500, 4000)))
    match rng.randrange(5):
        case 0:
            session.execute("DELETE FROM doc WHERE id = ANY (%s) AND id > 100", (ids,))
        case 1:
            session.execute("UPDATE doc SET tenant = 39 - tenant WHERE id = ANY (%s)", (ids,))
        case 2:
            # Building a vector index stages the transaction's writes, as its size would.
            corpus.put(session, rng, ids)
            session.execute("CREATE TABLE spare AS SELECT '[1]'::vector(1) AS v")
            session.execute("CREATE INDEX ON spare USING hnsw (v vector_l2_ops)")
            session.execute("DROP TABLE spare")
        case _:
            corpus.put(session, rng, ids)


def begin_and_change(writer: psycopg.Connection, rng: random.Random) -> None:
    writer.execute("BEGIN")
    for _ in range(rng.randint(1, 3)):
        writer.execute("SAVEPOINT step")
        change(writer, rng)
        if rng.random() < 0.3:
            writer.execute("ROLLBACK TO step")
    corpus.check(writer, rng)


@pytest.mark.parametrize("server", ["plain", "encrypted", "sharded"], indirect=True)
def test_each_snapshot_has_its_answers_through_crashes(server: HeliosServer, rng: random.Random) -> None:
    with corpus.connect(server.info.dsn) as session:
        corpus.create(session, rng)
    for _ in range(3):
        writer, reader = corpus.connect(server.info.dsn), corpus.connect(server.info.dsn)
        for _ in range(2):
            reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            corpus.check(reader, rng)
            begin_and_change(writer, rng)
            writer.execute(rng.choice(("COMMIT", "COMMIT", "ROLLBACK")))
            corpus.check(reader, rng)
            reader.execute("COMMIT")
        writer.execute("VACUUM doc")
        begin_and_change(writer, rng)
        corpus.check(reader, rng)
        rng.choice((server.kill, server.kill, server.stop))()
        writer.close()
        reader.close()
        server.restart()
    with corpus.connect(server.info.dsn) as session:
        corpus.check(session, rng)


@pytest.mark.parametrize("server", ["groups"], indirect=True)
def test_the_indexes_follow_their_rows_to_other_groups(server: HeliosServer, rng: random.Random) -> None:
    with corpus.connect(server.info.dsn) as session:
        corpus.create(session, rng)
        for move in ("SET TABLESPACE g1", "SET (shards = 4)", "SET (shards = 6)"):
            session.execute(f"ALTER TABLE doc {move}")
            corpus.check(session, rng)
            change(session, rng)


def test_a_mirror_has_the_indexes_before_a_failover(rng: random.Random) -> None:
    with Group() as group:
        leader = group.await_leader()
        (mirror,) = (member for member in group.copies if member is not leader)
        writer = corpus.connect(group.dsn())
        corpus.create(writer, rng)
        wait_until(lambda: len(list(mirror.data_dir.rglob("*.segments/manifest"))) == 2, 120, "the mirror's indexes")
        for end in ("COMMIT", "ROLLBACK", "COMMIT"):
            begin_and_change(writer, rng)
            writer.execute(end)
        begin_and_change(writer, rng)
        leader.kill()
        writer.close()
        group.await_leader()
        with corpus.connect(group.dsn()) as session:
            corpus.check(session, rng)
