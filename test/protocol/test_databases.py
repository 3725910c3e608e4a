"""Several databases in one server: what is a database's own, copies of templates, and their end."""

import itertools
import os
import subprocess
import threading
from collections.abc import Callable, Iterator

import pytest
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo, Server, make_server, wait_until
from harness.wire import Connection, ConnectionLost, ServerError

_numbers = itertools.count(1)

Make = Callable[..., ConnInfo]

# Every kind of thing that has rows or a state, with values that hold OIDs.
CONTENT = """
CREATE EXTENSION citext;
CREATE TABLE label (name citext PRIMARY KEY);
INSERT INTO label VALUES ('Red');
CREATE TYPE mood AS ENUM ('sad', 'happy');
CREATE TYPE pair AS (a int, b mood);
CREATE TABLE customer (id serial PRIMARY KEY, name text UNIQUE, moods mood[], p pair, kind regclass);
CREATE TABLE purchase (
  customer int REFERENCES customer, total numeric CHECK (total > 0), during tsrange,
  double numeric GENERATED ALWAYS AS (total * 2) STORED, note text,
  EXCLUDE USING gist (during WITH &&)
);
CREATE INDEX purchase_total ON purchase (total DESC) WHERE total > 5;
CREATE INDEX ON purchase USING gin (to_tsvector('simple', note));
INSERT INTO customer (name, moods, p, kind)
  SELECT 'n' || g, ARRAY['sad', 'happy']::mood[], (g, 'happy')::pair, 'customer' FROM generate_series(1, 50) g;
INSERT INTO purchase (customer, total, during, note)
  SELECT g, g, tsrange('2024-01-01'::timestamp + g * interval '1 day', '2024-01-02'::timestamp + g * interval '1 day'),
  repeat('word' || g || ' ', 2000) FROM generate_series(1, 50) g;
ALTER TABLE customer ADD late int DEFAULT 7;
CREATE TABLE visit (day int, page text) PARTITION BY RANGE (day);
CREATE TABLE visit_low PARTITION OF visit FOR VALUES FROM (0) TO (10);
CREATE TABLE visit_rest PARTITION OF visit DEFAULT;
INSERT INTO visit SELECT g, 'p' || g FROM generate_series(1, 20) g;
CREATE VIEW happy AS SELECT name FROM customer WHERE 'happy' = ANY (moods);
CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM purchase;
CREATE FUNCTION twice(a int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a * 2';
CREATE INDEX ON visit_low (twice(day));
SELECT lo_from_bytea(4711, decode(repeat('ab', 5000), 'hex'));
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC;
"""
QUESTIONS = [
    "SELECT * FROM label WHERE name = 'RED'",
    "SELECT * FROM customer ORDER BY id",
    "SELECT customer, total, during, double, md5(note) FROM purchase ORDER BY 1",
    "SELECT tableoid::regclass, * FROM visit ORDER BY day",
    "SELECT count(*) FROM happy",
    "SELECT n FROM counted",
    "SELECT total FROM purchase WHERE to_tsvector('simple', note) @@ 'word7'",
    "SELECT total FROM purchase WHERE total > 45 ORDER BY total DESC",
    "SELECT page FROM visit WHERE twice(day) = 8",
    "SELECT md5(lo_get(4711))",
    "SELECT oid, relname FROM pg_class WHERE relname IN ('customer', 'purchase') ORDER BY 1",
    "SELECT defaclacl FROM pg_default_acl",
]


@pytest.fixture
def make(info: ConnInfo) -> Iterator[Make]:
    """Makes databases that go at the end: make("TEMPLATE …")."""
    names = []

    def create(options: str = "") -> ConnInfo:
        names.append(f"several_{next(_numbers)}")
        with info.connect() as connection:
            connection.query(f"CREATE DATABASE {names[-1]} {options}")
        return info.with_database(names[-1])

    yield create
    with info.connect() as connection:
        for name in names:
            connection.try_query(f"ALTER DATABASE {name} IS_TEMPLATE false")
            connection.query(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)")


def answer(connection: Connection, sql: str) -> list[tuple[str | None, ...]]:
    return connection.query(sql)[-1].text_rows()


def state_of(connection: Connection, sql: str) -> str:
    error = connection.try_query(sql)[-1].error
    return "00000" if error is None else error.sqlstate


def run(info: ConnInfo, program: str, *arguments: str, script: str | None = None) -> str:
    done = subprocess.run(
        [str(POSTGRES_BIN / program), *arguments],
        env=os.environ | info.environment | {"PSQLRC": "/dev/null"},
        input=script, capture_output=True, text=True, timeout=120, check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_same_names_different_content(make: Make) -> None:
    with make().connect() as one, make().connect() as two:
        for connection, value in ((one, "one"), (two, "two")):
            connection.query("CREATE TABLE t (id serial PRIMARY KEY, v text)")
            connection.query(f"INSERT INTO t (v) VALUES ('{value}')")
        assert answer(one, "SELECT * FROM t") == [("1", "one")]
        assert answer(two, "SELECT * FROM t") == [("1", "two")]
        assert answer(one, "SELECT current_database() = current_catalog") == [("t",)]
        # A plan of one is not disturbed by DDL in the other, nor its transaction by locks there.
        one.query("PREPARE q AS SELECT * FROM t")
        two.query("BEGIN; ALTER TABLE t ADD w int; LOCK TABLE t")
        one.query("SET lock_timeout = '10s'; ALTER TABLE t RENAME v TO x")
        assert answer(one, "SELECT x FROM t") == [("one",)]
        two.query("COMMIT; DROP TABLE t")
        assert answer(one, "SELECT count(*) FROM t") == [("1",)]
        assert state_of(two, "SELECT * FROM t") == "42P01"


def test_what_is_a_databases_own(make: Make) -> None:
    here, there = make(), make()
    with here.connect() as one, there.connect() as two, here.connect() as three:
        one.query("SELECT pg_advisory_lock(7)")
        assert answer(two, "SELECT pg_try_advisory_lock(7)") == [("t",)]
        assert answer(three, "SELECT pg_try_advisory_lock(7)") == [("f",)]
        shown = answer(two, "SELECT datname, pid FROM pg_locks JOIN pg_database d ON d.oid = database "
                            "WHERE locktype = 'advisory' AND objid = 7 ORDER BY 1")
        assert shown == sorted([(here.database, str(one.backend_pid)), (there.database, str(two.backend_pid))])
        for connection in (two, three):
            connection.query("LISTEN news")
        one.query("NOTIFY news, 'here'")
        for connection, wanted in ((two, []), (three, ["here"])):
            connection.query("SELECT 1")
            assert [payload for _, _, payload in connection.notifications] == wanted
        one.query("BEGIN ISOLATION LEVEL REPEATABLE READ")
        name = answer(one, "SELECT pg_export_snapshot()")[0][0]
        two.query("BEGIN ISOLATION LEVEL REPEATABLE READ")
        assert state_of(two, f"SET TRANSACTION SNAPSHOT '{name}'") == "0A000"
        activity = "SELECT datname FROM pg_stat_activity WHERE pid = "
        assert answer(three, activity + str(two.backend_pid)) == [(there.database,)]


def test_settings_and_rights(make: Make, info: ConnInfo) -> None:
    here = make()
    role = f"several_role_{next(_numbers)}"
    with info.connect() as owner:
        owner.query(f"CREATE ROLE {role} LOGIN")
        owner.query(f"ALTER DATABASE {here.database} SET lock_timeout = '3s'")
        owner.query(f"ALTER ROLE {role} IN DATABASE {here.database} SET lock_timeout = '4s'")
        with here.connect() as one, here.with_user(role).connect() as two, info.with_user(role).connect() as three:
            assert answer(one, "SHOW lock_timeout") == [("3s",)]
            assert answer(two, "SHOW lock_timeout") == [("4s",)]
            assert answer(three, "SHOW lock_timeout") == [("0",)]
            one.query(f"CREATE TABLE t (a int); GRANT SELECT ON t TO {role}")
        # What keeps a role may lie in another database.
        error = owner.try_query(f"DROP ROLE {role}")[-1].error
        assert error.sqlstate == "2BP01"
        assert error.fields["D"] == f"1 object in database {here.database}"
        owner.query(f"REVOKE CONNECT ON DATABASE {here.database} FROM PUBLIC")
        with pytest.raises(ServerError, match="permission denied for database"):
            here.with_user(role).connect()
        owner.query(f"ALTER DATABASE {here.database} CONNECTION LIMIT 0")
        owner.query(f"GRANT CONNECT ON DATABASE {here.database} TO {role}")
        with pytest.raises(ServerError, match="too many connections for database"):
            here.with_user(role).connect()
        owner.query(f"ALTER DATABASE {here.database} ALLOW_CONNECTIONS false")
        with pytest.raises(ServerError, match="not currently accepting connections") as refused:
            here.connect()
        assert refused.value.sqlstate == "55000"
        owner.query(f"DROP DATABASE {here.database}; ")
        owner.query(f"DROP ROLE {role}")


def test_a_copy_has_everything(make: Make) -> None:
    source = make()
    with source.connect() as original:
        original.query(CONTENT)
        before = [answer(original, sql) for sql in QUESTIONS]
        sizes = answer(original, "SELECT last_value, is_called FROM customer_id_seq")
    copy = make(f"TEMPLATE {source.database}")
    with source.connect() as original, copy.connect() as connection:
        assert [answer(connection, sql) for sql in QUESTIONS] == before
        assert answer(connection, "SELECT last_value, is_called FROM customer_id_seq") == sizes
        # From here on they are two, though they have the same OIDs.
        original.query("BEGIN; LOCK TABLE customer; DELETE FROM purchase; SELECT lo_unlink(4711)")
        connection.query("SET lock_timeout = '10s'")
        assert answer(connection, "INSERT INTO customer (name) VALUES ('new') RETURNING id, late") == [("51", "7")]
        original.query("COMMIT; TRUNCATE purchase, customer RESTART IDENTITY")
        assert answer(connection, "SELECT count(*) FROM purchase") == [("50",)]
        assert answer(connection, "SELECT length(lo_get(4711))") == [("5000",)]
        assert state_of(connection, "INSERT INTO purchase (customer, total) VALUES (99, 1)") == "23503"
        assert state_of(connection, "INSERT INTO purchase (customer, total) VALUES (1, -1)") == "23514"
        assert state_of(connection, "INSERT INTO customer (name) VALUES ('n1')") == "23505"
        overlap = "INSERT INTO purchase SELECT customer, total, during FROM purchase LIMIT 1"
        assert state_of(connection, overlap) == "23P01"
        assert answer(connection, "SELECT nextval('customer_id_seq')") != answer(
            original, "SELECT nextval('customer_id_seq')")


def test_a_copy_owes_nothing_to_who_makes_it(make: Make, info: ConnInfo) -> None:
    """Functions in indexes find their names, and run as the owner of the table."""
    source = make()
    role = f"several_owner_{next(_numbers)}"
    with info.connect() as maker:
        maker.query(f"CREATE ROLE {role}; ALTER DATABASE {source.database} SET search_path = app")
    with source.connect() as owner:
        owner.query(f"CREATE SCHEMA app AUTHORIZATION {role}; SET ROLE {role}")
        owner.query(f"""
            CREATE FUNCTION low(a text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(a)';
            CREATE FUNCTION norm(a text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN
              IF current_user <> '{role}' THEN RAISE 'called by %', current_user; END IF;
              RETURN low(a);
            END $$;
            CREATE TABLE t (a text);
            CREATE INDEX ON t (norm(a));
            INSERT INTO t VALUES ('One'), ('Two');
            CREATE TABLE twice AS SELECT 1 AS a FROM generate_series(1, 2);
            CREATE TABLE word (id int PRIMARY KEY, name text);
            INSERT INTO word VALUES (1, 'one'), (2, 'one');
            CREATE FUNCTION name_of(a int) RETURNS text LANGUAGE plpgsql IMMUTABLE AS
              $$ BEGIN RETURN (SELECT name FROM app.word WHERE id = a); END $$;
            CREATE TABLE named (id int);
            CREATE UNIQUE INDEX ON named (name_of(id));
            INSERT INTO named VALUES (1);
            CREATE TABLE later AS TABLE word; DROP TABLE word; ALTER TABLE later RENAME TO word""")
        # Leaves an index that is not valid.
        assert state_of(owner, "CREATE UNIQUE INDEX CONCURRENTLY twice_a ON twice (a)") == "23505"
    copy = make(f"TEMPLATE {source.database}")
    with copy.connect() as connection:
        connection.query(f"SET ROLE {role}; SET search_path = app")
        assert answer(connection, "SELECT a FROM t WHERE norm(a) = 'two'") == [("Two",)]
        assert answer(connection, "SELECT count(*) FROM twice WHERE a = 1") == [("2",)]
        assert state_of(connection, "INSERT INTO named VALUES (2)") == "23505"
        assert state_of(connection, "REINDEX INDEX twice_a") == "23505"
        connection.query("DELETE FROM twice; REINDEX TABLE twice; INSERT INTO twice VALUES (1)")
        assert state_of(connection, "INSERT INTO twice VALUES (1)") == "23505"
    with info.connect() as maker:
        for name in (copy.database, source.database):
            maker.query(f"DROP DATABASE {name}")
        maker.query(f"DROP ROLE {role}")


def test_reindex_of_a_template_leaves_its_copies_alone(make: Make) -> None:
    """Their indexes have the same OIDs. Older transactions go on using them."""
    source = make()
    with source.connect() as original:
        original.query("CREATE TABLE t (a int UNIQUE, b int); INSERT INTO t VALUES (1, 1)")
    copy = make(f"TEMPLATE {source.database}")
    with source.connect() as original, copy.connect() as connection:
        connection.query("BEGIN ISOLATION LEVEL REPEATABLE READ")
        assert answer(connection, "SELECT b FROM t") == [("1",)]
        original.query("REINDEX TABLE t")
        connection.query("INSERT INTO t VALUES (1, 2) ON CONFLICT (a) DO UPDATE SET b = excluded.b")
        assert answer(connection, "SELECT b FROM t") == [("2",)]
        connection.query("COMMIT")


def test_who_is_in_the_way(make: Make, info: ConnInfo) -> None:
    source = make()
    with info.connect() as owner, source.connect() as user:
        for sql, subject in (
            (f"DROP DATABASE {source.database}", "database"),
            (f"CREATE DATABASE several_no TEMPLATE {source.database}", "source database"),
        ):
            error = owner.try_query(sql)[-1].error
            assert (error.sqlstate, error.message) == (
                "55006", f'{subject} "{source.database}" is being accessed by other users')
            assert error.fields["D"] == "There is 1 other session using the database."
        # It may copy the database that it is in itself.
        user.query(f"CREATE DATABASE {source.database}_twin TEMPLATE {source.database}")
        owner.query(f"DROP DATABASE {source.database}_twin")
        owner.query(f"DROP DATABASE {source.database} WITH (FORCE)")
        with pytest.raises((ServerError, ConnectionLost)):
            user.query("SELECT 1")
    with pytest.raises(ServerError, match="does not exist") as refused:
        source.connect()
    assert refused.value.sqlstate == "3D000"


def test_tools(make: Make, info: ConnInfo) -> None:
    source = make()
    with source.connect() as connection:
        connection.query(CONTENT)
        connection.query(f"ALTER DATABASE {source.database} SET work_mem = '5MB'")
        before = [answer(connection, sql) for sql in QUESTIONS[:10]]
    dump = run(source, "pg_dump", "--create", "--clean", "--if-exists")
    # As psql and its kin do it, from "postgres".
    run(info.with_database("postgres"), "psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", script=dump)
    with source.connect() as connection:
        assert [answer(connection, sql) for sql in QUESTIONS[:10]] == before
        assert answer(connection, "SHOW work_mem") == [("5MB",)]
    assert source.database in run(info, "psql", "-X", "-l")
    other = f"{source.database}_other"
    run(info, "createdb", "--template", source.database, other)
    script = f"\\c {other}\nSELECT 'in ' || current_database();"
    assert f"in {other}" in run(info, "psql", "-X", "-A", "-t", script=script)
    assert f"CREATE DATABASE {other}" in run(info, "pg_dumpall", "--schema-only")
    run(info, "dropdb", other)


@pytest.fixture
def own(target: str) -> Iterator[Server]:
    """A server that the test may stop and break."""
    server = make_server(target, durable=True)
    server.start()
    yield server
    server.close()


def test_they_outlive_a_crash(own: Server) -> None:
    with own.info.connect() as connection:
        connection.query("CREATE DATABASE kept; ")
        connection.query("CREATE DATABASE gone; ")
        connection.query("CREATE TABLE t (a int); INSERT INTO t VALUES (1)")
    with own.info.with_database("kept").connect() as connection:
        connection.query("CREATE TABLE t (a int); INSERT INTO t VALUES (2)")
    with own.info.connect() as connection:
        connection.query("DROP DATABASE gone")
        connection.query("CREATE DATABASE copied TEMPLATE kept")
    own.kill()
    own.restart()
    for database, wanted in ((own.info.database, "1"), ("kept", "2"), ("copied", "2")):
        with own.info.with_database(database).connect() as connection:
            assert answer(connection, "SELECT a FROM t") == [(wanted,)]
    with pytest.raises(ServerError, match="does not exist"):
        own.info.with_database("gone").connect()


def test_a_crash_leaves_all_or_nothing(own: Server) -> None:
    """Whenever the server is killed, a database is there with all its rows or not at all."""
    if not isinstance(own, HeliosServer):
        pytest.skip("about HeliosDB's own files")
    row_count = 20_000
    with own.info.connect() as connection:
        connection.query("CREATE DATABASE source")
    with own.info.with_database("source").connect() as connection:
        connection.query(f"CREATE TABLE t AS SELECT g AS a FROM generate_series(1, {row_count}) g")
    for round_number in range(3):
        name = f"copy_{round_number}"
        connection = own.info.connect()
        connection.send("Q", f"CREATE DATABASE {name} TEMPLATE source".encode() + b"\0")
        if round_number == 2:  # Once surely behind its end.
            connection.collect()
        own.kill()
        own.restart()
        with own.info.connect() as other:
            is_there = answer(other, f"SELECT count(*) FROM pg_database WHERE datname = '{name}'") == [("1",)]
        assert is_there or round_number < 2
        if is_there:
            with own.info.with_database(name).connect() as other:
                assert answer(other, "SELECT count(*), max(a) FROM t") == [(str(row_count),) * 2]


def test_sessions_wait_for_a_copy(own: Server) -> None:
    """Whoever connects to a template that is being copied gets in afterwards."""
    with own.info.connect() as connection:
        connection.query("CREATE DATABASE source")
    with own.info.with_database("source").connect() as connection:
        connection.query("CREATE TABLE t AS SELECT g AS a FROM generate_series(1, 50000) g")
    errors: list[Exception] = []

    def visit() -> None:
        try:
            with own.info.with_database("source").connect() as visitor:
                assert answer(visitor, "SELECT count(*) FROM t") == [("50000",)]
        except Exception as error:  # noqa: BLE001 - told below.
            errors.append(error)

    with own.info.connect() as connection:
        connection.send("Q", b"CREATE DATABASE copied TEMPLATE source\0")
        visitors = [threading.Thread(target=visit) for _ in range(4)]
        for visitor in visitors:
            visitor.start()
        connection.collect()
        for visitor in visitors:
            visitor.join()
        assert not errors
        gone = "SELECT count(*) FROM pg_stat_activity WHERE datname = 'source'"
        wait_until(lambda: answer(connection, gone) == [("0",)], 30, "the visitors' end")
        connection.query("DROP DATABASE source")


@pytest.mark.parametrize(
    ("tool", "sql"),
    [
        ("pg_dumpall", "CREATE ROLE a; CREATE ROLE b; GRANT a TO b WITH SET FALSE"),
        ("pg_dump", "CREATE TABLE t (n int); ALTER TABLE t ADD NOT NULL n NOT VALID"),
    ],
)
def test_a_dump_at_version_15_drops_no_restriction(own: Server, target: str, tool: str, sql: str) -> None:
    if target == "pg":
        pytest.skip("PostgreSQL 15 has neither")
    with own.info.connect() as connection:
        connection.query(sql)
    with pytest.raises(AssertionError, match="a dump at version 15 cannot hold"):
        run(own.info, tool)
