"""The schema changes while `heliosdb import` follows."""

from collections.abc import Iterator

import pytest
from harness.importing import WAIT_SECONDS_MAX
from harness.target import wait_until
from harness.wire import ServerError
from moves import Move, Servers, rows, running_servers, takes_writes, value

MIGRATIONS = [
    "ALTER TABLE t ADD made timestamptz DEFAULT now(); INSERT INTO t (n) VALUES (4); ALTER TABLE t RENAME n TO m",
    "BEGIN; ALTER TABLE t ADD undone int; ROLLBACK; SELECT 1; ALTER TABLE t ADD done int; UPDATE t SET done = m",
    "SET timezone = 'Asia/Tokyo'; ALTER TABLE t ALTER made TYPE timestamp, ALTER m TYPE text USING m * 2",
    "CREATE TEMP TABLE t (x int); CREATE INDEX ON t (x); DROP TABLE t; CREATE VIEW v AS SELECT id FROM t",
    "CREATE EXTENSION hstore; CREATE SCHEMA s; SET search_path = s, public; CREATE TABLE u (id int, h hstore)",
    "ALTER TABLE s.u ADD PRIMARY KEY (id); INSERT INTO s.u VALUES (1, 'a=>b'); ALTER TABLE s.u RENAME TO w",
    "CREATE INDEX CONCURRENTLY by_m ON t (m)",
    (
        "CREATE TABLE kinds AS SELECT m FROM t; ALTER TABLE kinds ADD PRIMARY KEY (m); "
        "ALTER TABLE t ADD FOREIGN KEY (m) REFERENCES kinds"
    ),
    "SELECT id INTO ids FROM t; ALTER TABLE ids ADD PRIMARY KEY (id)",
    "CREATE TYPE mood AS ENUM ('a'); ALTER TABLE t ADD mood mood",
    "ALTER TYPE mood ADD VALUE 'b'",
    "UPDATE t SET mood = 'b'; ALTER TABLE t DROP done; GRANT SELECT ON v TO PUBLIC; COMMENT ON VIEW v IS 'a;b'",
    "CREATE TABLE brief (id int PRIMARY KEY); INSERT INTO brief VALUES (1); DROP TABLE brief",
]
OBJECTS = """SELECT relname, relkind, relowner::regrole::text, relacl::text, obj_description(oid, 'pg_class')
             FROM pg_class WHERE relnamespace::regnamespace::text IN ('public', 's') ORDER BY 1"""


@pytest.fixture(scope="module")
def servers() -> Iterator[Servers]:
    with running_servers() as running:
        yield running


@pytest.fixture
def move(servers: Servers) -> Move:
    """It follows a source with one table."""
    made = servers.new_move()
    rows(made.source, "CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) VALUES (1), (2), (3)")
    rows(made.source, "DO $$ BEGIN CREATE ROLE app; EXCEPTION WHEN duplicate_object THEN END $$")
    rows(made.source, "GRANT CREATE ON SCHEMA public TO app")
    made.run("--detach")
    return made


def test_migrations_arrive_between_the_same_rows(move: Move) -> None:
    for migration in MIGRATIONS:
        rows(move.source, migration)
    move.run("--switch")
    move.assert_moved()
    assert rows(move.target, OBJECTS) == rows(move.source, OBJECTS)


def test_partitions_of_a_job_follow_while_the_command_does_not_run(move: Move) -> None:
    rows(
        move.source,
        """SET ROLE app; CREATE TABLE log (day int PRIMARY KEY) PARTITION BY LIST (day);
           DO $$ BEGIN FOR day IN 1..3 LOOP
             EXECUTE format('CREATE TABLE log_%s (LIKE log)', day);
             EXECUTE format('ALTER TABLE log ATTACH PARTITION log_%s FOR VALUES IN (%1$s)', day);
             INSERT INTO log VALUES (day);
           END LOOP; DROP TABLE log_1; END $$""",
    )
    wait_until(lambda: value(move.target, "SELECT to_regclass('public.log')") == "log", WAIT_SECONDS_MAX, "log")
    assert value(move.target, "SELECT sum(day) FROM log") == "5"
    move.run("--switch")
    assert rows(move.target, OBJECTS) == rows(move.source, OBJECTS)


def test_a_refused_statement_stops_the_switch_and_one_made_by_hand_does_not(move: Move) -> None:
    rows(move.target, "BEGIN READ WRITE; ALTER TABLE t ADD early int; COMMIT")
    rows(move.source, "ALTER TABLE t ADD early int; CREATE INDEX rare ON t (int4inc(n))")
    rows(move.source, "UPDATE t SET early = 1")
    output = move.run("--switch", exit_code=1)
    assert "CREATE INDEX rare" in output and "early" not in output and takes_writes(move.source)
    rows(move.target, "BEGIN READ WRITE; DELETE FROM heliosdb_ddl.log; COMMIT")
    rows(move.source, "DROP INDEX rare")
    move.run("--switch")
    move.assert_moved()


def test_a_statement_that_is_half_made_by_hand_stops_the_switch(move: Move) -> None:
    rows(move.target, "BEGIN READ WRITE; ALTER TABLE t ADD early int; COMMIT")
    rows(move.source, "ALTER TABLE t ADD early int, ADD CHECK (n > 0)")
    assert "ADD CHECK" in move.run("--switch", exit_code=1)
    move.run("--abandon")


def test_the_log_lends_no_rights(move: Move) -> None:
    with pytest.raises(ServerError, match="check constraint"):
        rows(move.source, "SET ROLE app; INSERT INTO heliosdb_ddl.log (role) VALUES (session_user)")
    rows(
        move.source,
        """SET ROLE app; INSERT INTO heliosdb_ddl.log VALUES (DEFAULT, 'DROP TABLE t', 'DROP TABLE', 1, DEFAULT,
             DEFAULT, 'public', 'UTC', 'ISO', 'postgres', 'on', 'on', 0)""",
    )
    assert "must be owner of table t" in move.run("--switch", exit_code=1)
    move.run("--abandon")
